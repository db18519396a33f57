package io.raftkit.client;

import static io.raftkit.client.ServedCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.UnreachableException;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.spi.SnapshotStream;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(600)
@Tag("full")
class RemoteBackupIT {
    private static final String LARGE = "x".repeat(700_000);

    /** What precedes the state in a snapshot, without sessions, versions and verdicts. */
    private static final int TABLE_BYTES = 117;

    private static String text(SnapshotStream backup) throws IOException {
        try (backup) {
            backup.state().skipNBytes(TABLE_BYTES);
            return Bytes.wrap(backup.state().readAllBytes()).toUtf8();
        }
    }

    private static void write(ServedCluster cluster, String text) {
        get(cluster.node(cluster.leader()).propose(Bytes.utf8(text)));
    }

    @Test
    void backupOfSeveralPiecesIsNotDisturbedByLaterSnapshots() throws IOException {
        try (ServedCluster cluster = new ServedCluster(ClientPortOptions.DEFAULTS);
                RaftClient client = RaftClient.connect(ClientOptions.DEFAULTS, cluster.servers())) {
            for (int i = 0; i < 4; i++) {
                write(cluster, LARGE);
            }
            String follower = cluster.follower();
            write(cluster, "last");
            SnapshotStream backup = get(client.administration().backup(NodeId.of(follower)));
            for (int i = 0; i < 3; i++) {
                write(cluster, "later");
                text(get(cluster.node(follower).administration().backup()));
            }
            String saved = text(backup);
            assertThat(saved).hasSize(4 * LARGE.length() + 4).endsWith("last");
            assertThat(cluster.node(follower).status().configuration().clusterId())
                    .isEqualTo(backup.snapshot().metadata().configuration().clusterId());

            for (int i = 0; i < 6; i++) { // more than a client may keep open
                get(client.administration().backup(NodeId.of(follower))).close();
            }
        }
    }

    @Test
    void serverThatIsCutOffMakesNoBackupButAnotherOneDoes() throws IOException {
        try (ServedCluster cluster = new ServedCluster(ClientPortOptions.DEFAULTS)) {
            String cutOff = cluster.follower();
            String leader = cluster.leader();
            cluster.isolate(cutOff);
            get(cluster.node(leader).propose(Bytes.utf8("acknowledged")));
            List<Endpoint> servers = List.of(cluster.server(cutOff), cluster.server(leader));
            try (RaftClient client = RaftClient.connect(ClientOptions.DEFAULTS, servers)) {
                CompletableFuture<SnapshotStream> ofAny =
                        client.administration().backup();
                assertThatThrownBy(() -> get(client.administration().backup(NodeId.of(cutOff))))
                        .isInstanceOf(UnreachableException.class)
                        .hasMessageContaining("leader");
                assertThat(text(get(ofAny))).isEqualTo("acknowledged");
            }
        }
    }

    @Test
    void onlyAdministratorsGetBackups() {
        String toWrite = "write-0123456789abcdef";
        ClientPortOptions tokens =
                ClientPortOptions.DEFAULTS.tokens("read-0123456789abcdef", toWrite, "admin-0123456789abcdef");
        try (ServedCluster cluster = new ServedCluster(tokens);
                RaftClient client = RaftClient.connect(ClientOptions.DEFAULTS.token(toWrite), cluster.servers())) {
            assertThatThrownBy(() -> get(client.administration().backup()))
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("token of administrators");
        }
    }
}
