package io.raftkit.examples.ondisk;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.Session;
import io.raftkit.fixtures.Eventually;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.recovery.Restore;
import io.raftkit.server.Backups;
import io.raftkit.server.RaftServer;
import io.raftkit.spi.StateMachine;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two servers with states on disk begin one cluster from a backup. */
@Tag("full")
@Timeout(600)
class RestoredMembersIT {
    @TempDir
    private Path directory;

    private final String[] members = {"n1=127.0.0.1:" + LoopbackPorts.next(), "n2=127.0.0.1:" + LoopbackPorts.next()};

    private RaftServer start(String id, Function<Path, StateMachine> state) {
        return RaftServer.builder()
                .id(id)
                .members(members)
                .directory(directory.resolve(id))
                .stateOnDisk(state)
                .set("segmentBytes", "64KiB")
                .set("electionTimeout", "500ms")
                .neverBootstrap()
                .start();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theyMayRestartBeforeAndAfterTheyHaveMet(boolean isInRocksDb) throws Exception {
        Function<Path, StateMachine> state = isInRocksDb ? RocksScores::new : Scores::new;
        Path file = directory.resolve("backup.raft");
        try (RaftServer old = RaftServer.builder()
                .id("old")
                .members("old=memory:1")
                .transport(new MemoryNetwork().transport(NodeId.of("old")))
                .directory(directory.resolve("old"))
                .set("segmentBytes", "64KiB")
                .stateOnDisk(state)
                .start()) {
            addPoint(old);
            Backups.save(old.node().administration(), file, (done, total) -> {});
        }
        List<Endpoint> all = Stream.of(members).map(Endpoint::parse).toList();
        for (Endpoint each : all) {
            Backups.restore(
                    file,
                    directory.resolve(each.id().value()),
                    Restore.among(Backups.groupOf(file), each.id(), all),
                    (done, total) -> {});
        }
        try (RaftServer early = start("n1", state)) {
            Eventually.holds(
                    "the state is restored", () -> early.node().status().lastApplied() > 0);
        }

        for (String points : List.of("2", "3")) {
            try (RaftServer first = start("n1", state);
                    RaftServer second = start("n2", state)) {
                assertThat(addPoint(second)).isEqualTo(points);
                first.node().snapshot().join();
            }
        }
    }

    private static String addPoint(RaftServer server) {
        return Session.open(server.node())
                .join()
                .propose(Bytes.utf8("ada 1"))
                .join()
                .toUtf8();
    }
}
