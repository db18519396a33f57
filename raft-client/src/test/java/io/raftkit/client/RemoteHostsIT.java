package io.raftkit.client;

import static io.raftkit.client.ServedCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.fixtures.Counter;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.spi.SnapshotStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Hosts without a server, which have only their client ports. */
@Tag("full")
class RemoteHostsIT {
    private static final NodeId N1 = NodeId.of("n1");

    private final ServedHosts hosts = new ServedHosts(2, ClientPortOptions.DEFAULTS);

    @AfterEach
    void closeHosts() {
        hosts.close();
    }

    @Test
    void hostAsksTheOthersOverTlsBeforeItCreatesOrJoinsAGroup(@TempDir Path directory) throws Exception {
        Authority authority = new Authority("ca", directory);
        String token = "the token to administer";
        ClientPortOptions options = ClientPortOptions.DEFAULTS.tokens("the token to read", "the token to write", token);
        ClientOptions tool = ClientOptions.DEFAULTS.token(token).tls("tool", authority.tls(authority, "tool"));
        hosts.create("taken", "n2");
        try (ClientPort two = ClientPort.open(hosts.host("n2"), ":0", options.tls(authority.tls(authority, "n2")));
                ClientPort one = ClientPort.open(
                        hosts.host("n1"),
                        ":0",
                        options.tls(authority.tls(authority, "n1"))
                                .hosts(List.of(Endpoint.parse("n2=:" + two.port()))));
                RaftClient client = RaftClient.connect(tool, List.of(Endpoint.parse("n1=:" + one.port())))) {
            assertThatThrownBy(() -> get(client.hosts().create(N1, GroupId.of("taken"), hosts.endpoints("n1"))))
                    .hasMessageContaining("exists on [n2]");
            assertThatThrownBy(() -> get(client.hosts().join(N1, GroupId.of("misspelt"), hosts.endpoints("n2"))))
                    .hasMessageContaining("n2 has no group");
            assertThat(hosts.host("n1").stored()).isEmpty();
        }
    }

    @Test
    void changesOfOneGroupKeepTheirOrder() {
        GroupId group = GroupId.of("a");
        try (RaftClient client = hosts.connect(ClientOptions.DEFAULTS, "n1")) {
            CompletableFuture<?> created = client.hosts().create(N1, group, hosts.endpoints("n1"));
            CompletableFuture<?> createdAgain = client.hosts().create(N1, group, hosts.endpoints("n1"));
            get(CompletableFuture.allOf(created, createdAgain, client.hosts().remove(N1, group)));
        }
        assertThat(hosts.host("n1").stored()).isEmpty();
    }

    @Test
    void stateOfSeveralPiecesIsRestored() throws IOException {
        byte[] state = Bytes.utf8("0".repeat(1_300_000) + "7").toByteArray();
        Counter large = new Counter() {
            @Override
            public Capture capture() {
                return target -> target.write(state);
            }
        };
        RaftNode source = hosts.host("n2")
                .group("source")
                .members(hosts.endpoints("n2"))
                .stateMachine(large)
                .start();
        ServedHosts.await("a leader", () -> source.health().isReady());
        List<Long> progress = new ArrayList<>();

        try (RaftClient client = hosts.connect(ClientOptions.DEFAULTS.maxPendingBytes(1 << 20), "n1");
                SnapshotStream backup = get(source.administration().backup())) {
            client.hosts().restore(N1, GroupId.of("copy"), backup, progress::add);

            assertThat(progress).hasSize(3).endsWith(backup.snapshot().sizeBytes());
            assertThat(Counter.countIn(get(client.group("copy").query(Bytes.EMPTY, Consistency.LINEARIZABLE))))
                    .isEqualTo(7);
        }
    }
}
