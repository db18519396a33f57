package io.raftkit.examples.filelog;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.examples.ondisk.Scores;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.testkit.cluster.TestCluster;
import io.raftkit.testkit.files.CrashFileSystem;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Real nodes on the example log, snapshots and state, on a file system with the restrictions of Windows. */
@Tag("full")
class ExampleStoresIT {
    private final CrashFileSystem files = CrashFileSystem.likeWindows();

    @AutoClose
    final TestCluster<Scores> cluster = TestCluster.builder(3, id -> new Scores(files.directory(id + "-state")))
            .log(id -> FileLog.open(files.directory(id + "-log")))
            .snapshots(id -> new FileSnapshots(files.directory(id + "-snapshots")))
            .start();

    @Test
    void nodesTakeSnapshotsAndRestart() throws Exception {
        Session session = Session.open(cluster.leader()).get();
        for (int round = 0; round < 3; round++) {
            session.propose(Bytes.utf8("ann 5")).get();
            cluster.awaitApplied();
            for (RaftNode node : cluster.nodes()) {
                node.snapshot().get();
            }
        }
        List<NodeId> ids = cluster.nodes().stream().map(RaftNode::id).toList();

        ids.forEach(cluster::crash);
        assertThat(files.openFiles()).isZero();
        ids.forEach(cluster::restart);
        cluster.awaitApplied();

        assertThat(ids)
                .extracting(
                        id -> cluster.stateMachine(id).query(Bytes.utf8("ann")).toUtf8())
                .containsOnly("15");
    }
}
