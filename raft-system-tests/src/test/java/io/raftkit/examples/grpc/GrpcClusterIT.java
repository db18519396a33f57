package io.raftkit.examples.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.examples.kv.Commands;
import io.raftkit.examples.kv.KeyValueStore;
import io.raftkit.examples.kv.Queries;
import io.raftkit.fixtures.Leaders;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.testkit.cluster.TestCluster;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three nodes on {@link GrpcTransport}. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("full")
class GrpcClusterIT {
    /** Together, the values are longer than a message, so a snapshot takes several. */
    private static final int KEYS = 100;

    private static final int VALUE_BYTES = 1 << 16;

    @Test
    void aRestartedLeaderCatchesUpBySnapshotAndForwardsCommands() {
        RaftConfig config = RaftConfig.builder().trailingEntries(0).build();
        try (TestCluster<KeyValueStore> cluster = TestCluster.builder(3, id -> new KeyValueStore())
                .config(config)
                .transport(id -> new GrpcTransport())
                .start()) {
            Leaders.propose(cluster::leader, set(0));
            NodeId away = cluster.leader().id();
            cluster.crash(away);
            for (int key = 1; key < KEYS; key++) {
                Leaders.propose(cluster::leader, set(key));
            }
            cluster.awaitApplied();
            cluster.nodes().forEach(node -> node.snapshot().join());

            RaftNode restarted = cluster.restart(away);
            cluster.awaitApplied();

            assertThat(restarted.status().snapshotIndex())
                    .as("the index of the snapshot that the node has received")
                    .isGreaterThan(KEYS);
            Leaders.ask(cluster::leader, leader -> restarted.propose(set(KEYS)));
            for (int key = 0; key <= KEYS; key++) {
                Bytes query = Queries.get("key " + key);
                Bytes read = Leaders.ask(cluster::leader, leader -> restarted.query(query));
                assertThat(Queries.value(read)).contains(value(key));
            }
        }
    }

    private static Bytes set(int key) {
        return Commands.set("key " + key, value(key));
    }

    private static Bytes value(int key) {
        byte[] bytes = new byte[VALUE_BYTES];
        new SplittableRandom(key).nextBytes(bytes);
        return Bytes.wrap(bytes);
    }
}
