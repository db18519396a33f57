package io.raftkit.system.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.deployment.LocalHost;
import io.raftkit.deployment.Step;
import io.raftkit.error.StorageException;
import io.raftkit.fixtures.Counter;
import io.raftkit.fixtures.VirtualLoop;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.storage.mapdb.MapDbOptions;
import io.raftkit.storage.mapdb.MapDbSharedLog;
import io.raftkit.testkit.files.CrashFileSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The power fails at each change of the files during a step. Only the copy of a replica uses a real thread. */
@Tag("soak")
class RecoveryPowerLossIT {
    private static final GroupId A = GroupId.of("a");
    private static final MapDbOptions SMALL = MapDbOptions.defaults().withSegmentBytes(64 << 10);
    private static final List<Endpoint> MEMBERS = List.of(Endpoint.parse("n1=n1:7000"), Endpoint.parse("n2=n2:7000"));

    /** Larger than a segment of the copy. */
    private static final Bytes LARGE = Bytes.wrap(new byte[300 << 10]);

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void repeatedStepKeepsAllWrites(boolean setsAside, boolean keepsNothing) throws IOException {
        boolean wasCut = true;
        for (int changes = 0; wasCut; changes++) {
            CrashFileSystem files = CrashFileSystem.create();
            Path directory = files.directory("n1");
            Boot before = new Boot(directory);
            ClusterId old = before.writeTwiceAndLoseN2();
            Step recover = new Step.Recover(A, old, List.of(NodeId.of("n2")));
            Step step = setsAside ? new Step.SetAside(A, old) : recover;

            files.powerOffAfter(changes);
            boolean isReported = !before.run(step).isCompletedExceptionally();
            wasCut = files.isPoweredOff();
            assertThat(isReported || wasCut).isTrue();
            files.powerOff();
            before.releaseLocks();
            if (keepsNothing) {
                files.crashKeepingNothing();
            } else {
                files.crash(new SplittableRandom(changes));
            }

            Boot after = new Boot(directory);
            if (!isReported) {
                after.run(step).join();
            }
            if (setsAside) {
                assertThat(after.host.stored()).isEmpty();
                after.host.close();
                after = new Boot(onlyChild(directory.resolve("set-aside")));
                after.run(recover).join();
            }
            assertThat(after.end(after.node().query(Bytes.EMPTY)))
                    .as("after %d changes", changes)
                    .isCompletedWithValue(Bytes.utf8("2"));
            after.host.close();
        }
    }

    private static Path onlyChild(Path directory) throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            return assertThat(children).singleElement().actual();
        }
    }

    /** The host n1 between two power failures. */
    private static final class Boot {
        final VirtualLoop loop = new VirtualLoop();
        final MemoryNetwork network = new MemoryNetwork(loop);
        final RaftHost host;

        Boot(Path directory) {
            host = start(MEMBERS.get(0), directory);
            loop.pass(Duration.ofSeconds(5));
        }

        private RaftHost start(Endpoint self, Path directory) {
            return RaftHost.builder()
                    .id(self.id())
                    .address(self.address())
                    .directory(directory)
                    .log(MapDbSharedLog.open(directory.resolve("log"), SMALL))
                    .transport(network.transport(self.id()))
                    .loops(loop)
                    .random(new SplittableRandom(MEMBERS.indexOf(self)))
                    .config(RaftConfig.DEFAULTS.toBuilder().trailingEntries(1).build())
                    .groups(group -> group.stateMachine(new Counter()))
                    .start();
        }

        ClusterId writeTwiceAndLoseN2() {
            try (RaftHost lost = start(MEMBERS.get(1), CrashFileSystem.create().directory("n2"))) {
                Stream.of(host, lost)
                        .forEach(each -> each.group(A).members(MEMBERS).start());
                loop.pass(Duration.ofSeconds(5));
                end(node().propose(Bytes.utf8("1"))).join();
                end(node().snapshot()).join();
                end(node().propose(LARGE)).join();
            }
            return node().status().configuration().clusterId();
        }

        RaftNode node() {
            return host.node(A).orElseThrow();
        }

        CompletableFuture<Void> run(Step step) {
            return end(LocalHost.of(host).run(step));
        }

        <T> CompletableFuture<T> end(CompletableFuture<T> work) {
            loop.pass(Duration.ofSeconds(10));
            assertThat(work).isDone();
            return work;
        }

        void releaseLocks() {
            try {
                host.close();
            } catch (StorageException expected) {
                // The files cannot be written.
            }
        }
    }
}
