package io.raftkit.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.fixtures.VirtualHosts;
import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine;
import io.raftkit.testkit.files.CrashFileSystem;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clean stops in virtual time, with snapshots and checkpoints on a volume of limited size. */
@Tag("full")
@Tag("stores")
class StopOnSmallVolumeTest {
    private static final int MIB = 1024; // in KiB, the unit of all sizes here
    private static final List<String> GROUPS =
            IntStream.range(10, 50).mapToObj(number -> "g" + number).toList();

    private final CrashFileSystem files = CrashFileSystem.create();
    private final VirtualHosts hosts = new VirtualHosts();

    /** A command sets the size of the state. */
    private static final class Padding implements StateMachine {
        private long size;

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            size = Long.parseLong(command.toUtf8());
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.utf8(Long.toString(size));
        }

        @Override
        public Capture capture() {
            long captured = size;
            return target -> {
                byte[] piece = new byte[1024];
                for (long i = 0; i < captured; i++) {
                    target.write(piece);
                }
            };
        }

        @Override
        public void restore(InputStream source) throws IOException {
            size = source.transferTo(OutputStream.nullOutputStream()) / 1024;
        }
    }

    private void leaveFree(long size) {
        files.limit(files.used() + 1024 * size);
    }

    private static RaftNode start(VirtualCluster cluster, Path directory) {
        RaftNode node = cluster.start(
                "n1",
                builder -> builder.members(List.of(VirtualCluster.endpoint("n1")))
                        .stateMachine(new Padding())
                        .snapshots(FileSnapshotStore.open(directory)));
        cluster.await(() -> node.health().isReady());
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT);
        return node;
    }

    @Test
    void aSingleNodeStartsFromTheFallbackAfterACheckpointThatFits() throws IOException {
        Path directory = files.directory("snapshots");
        try (VirtualCluster cluster = new VirtualCluster()) {
            RaftNode node = start(cluster, directory);
            for (int size : List.of(1, 34 * MIB)) {
                cluster.get(node.propose(Bytes.utf8("" + size)));
                cluster.get(node.snapshot());
            }
            cluster.get(node.propose(Bytes.utf8("" + (34 * MIB + 1))));
            leaveFree(67 * MIB);

            cluster.stop("n1");

            assertThat(directory.resolve("checkpoint")).exists();
            List<Path> snapshots = new SnapshotFiles(directory).newestFirst();
            assertThat(snapshots).hasSize(2);
            files.flip(snapshots.get(0), 8L << 20);
            assertThat(cluster.text(start(cluster, directory).query(Bytes.EMPTY)))
                    .isEqualTo("" + (34 * MIB + 1));
        }
    }

    private RaftHost startHost() {
        RaftHost host = hosts.start(
                "h1",
                group -> group.stateMachine(new Padding())
                        .snapshots(FileSnapshotStore.open(
                                files.directory(group.id().value()))));
        GROUPS.forEach(group -> hosts.create(group, "h1"));
        hosts.loop.pass(VirtualCluster.ELECTION_TIMEOUT.multipliedBy(5));
        return host;
    }

    private void snapshot(String group, int size) {
        hosts.write(group, "" + size);
        hosts.result(hosts.node("h1", group).snapshot());
    }

    private void assertAllCheckpointsExist() {
        assertThat(GROUPS)
                .allSatisfy(group ->
                        assertThat(files.getPath("/" + group, "checkpoint")).exists());
    }

    @Test
    void fortyGroupsThatHaveGrownByHalfSaveTheirCheckpoints() {
        RaftHost host = startHost();
        for (String group : GROUPS) {
            snapshot(group, 100);
            snapshot(group, 100);
            hosts.write(group, "150");
        }
        leaveFree(40 * 50 + 100);

        host.close();

        assertAllCheckpointsExist();
    }

    /** The large checkpoint leaves 33 MiB. The later groups need 38 MiB, and have no fallback of their own. */
    @Test
    void aLargeGroupGivesUpItsFallbackForTheGroupsThatStopAfterIt() {
        RaftHost host = startHost();
        String large = GROUPS.get(20);
        snapshot(large, 8 * MIB);
        snapshot(large, 34 * MIB);
        GROUPS.subList(0, 20).forEach(group -> hosts.write(group, "1"));
        hosts.write(large, "" + 34 * MIB);
        GROUPS.subList(21, 40).forEach(group -> hosts.write(group, "" + 2 * MIB));
        leaveFree(67 * MIB);

        host.close();

        assertAllCheckpointsExist();
    }
}
