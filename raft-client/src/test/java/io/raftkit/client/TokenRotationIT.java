package io.raftkit.client;

import static io.raftkit.client.ServedCluster.get;
import static io.raftkit.client.ServedCluster.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.Session;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.Published;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(600)
@Tag("full")
class TokenRotationIT {
    private static final String OLD = "the old token to write";
    private static final String NEW = "the new token to write";

    private static AcceptedTokens toWrite(String... tokens) {
        return new AcceptedTokens(Set.of(), Set.of(tokens), Set.of());
    }

    @Test
    void aLeaderWithAnotherTokenDoesNotBlockAClient() {
        AtomicReference<String> odd = new AtomicReference<>("");
        try (ServedCluster cluster = new ServedCluster(
                id -> ClientPortOptions.DEFAULTS.tokens(() -> toWrite(id.equals(odd.get()) ? NEW : OLD)))) {
            String leader = cluster.leader();
            odd.set(leader);
            try (RaftClient client =
                    RaftClient.connect(ClientOptions.DEFAULTS.token(OLD), cluster.serversFrom(leader))) {
                Session session = get(Session.open(client));
                for (int i = 0; i < 10; i++) {
                    get(session.propose(Bytes.utf8("a")));
                }
                assertThat(text(client)).isEqualTo("a".repeat(10));
            }
        }
    }

    @Test
    void aSessionSurvivesARotationAndTheOldTokenEndsWithIt() {
        AtomicReference<AcceptedTokens> accepted = new AtomicReference<>(toWrite(OLD));
        AtomicReference<String> shown = new AtomicReference<>(OLD);
        try (ServedCluster cluster = new ServedCluster(ClientPortOptions.DEFAULTS.tokens(accepted::get));
                RaftClient rotated = RaftClient.connect(ClientOptions.DEFAULTS.token(shown::get), cluster.servers());
                RaftClient stale = RaftClient.connect(ClientOptions.DEFAULTS.token(OLD), cluster.servers())) {
            Session session = get(Session.open(rotated));
            assertThat(text(stale)).isEmpty();
            CompletableFuture<List<Published>> kept = rotated.machine("silent").events(0);
            CompletableFuture<List<Published>> revoked = stale.machine("silent").events(0);
            accepted.set(toWrite(OLD, NEW));
            shown.set(NEW);
            get(session.propose(Bytes.utf8("a")));
            accepted.set(toWrite(NEW));
            assertThatThrownBy(() -> get(revoked))
                    .isInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("the token is wrong");
            get(session.propose(Bytes.utf8("b")));
            assertThat(text(rotated)).isEqualTo("ab");
            assertThat(kept).isNotDone();
        }
    }

    @Test
    void theContentOfATokenFileWorksAsAToken() {
        String content = "\ufeff" + OLD + "\r\n";
        try (ServedCluster cluster = new ServedCluster(ClientPortOptions.DEFAULTS.tokens(() -> toWrite(OLD)));
                RaftClient fixed = RaftClient.connect(ClientOptions.DEFAULTS.token(content), cluster.servers());
                RaftClient reading =
                        RaftClient.connect(ClientOptions.DEFAULTS.token(() -> content), cluster.servers())) {
            assertThat(text(fixed)).isEmpty();
            assertThat(text(reading)).isEmpty();
        }
    }

    @Test
    void aSupplierThatThrowsIsNamedAndAskedAgain() {
        AtomicBoolean isBroken = new AtomicBoolean(true);
        ClientOptions options = ClientOptions.DEFAULTS.token(() -> {
            if (isBroken.get()) {
                throw new IllegalStateException("the vault is sealed");
            }
            return OLD;
        });
        try (ServedCluster cluster = new ServedCluster(ClientPortOptions.DEFAULTS.tokens(() -> toWrite(OLD)));
                RaftClient client = RaftClient.connect(options, cluster.servers())) {
            assertThatThrownBy(() -> get(client.administration().report(NodeId.of("n1"))))
                    .hasMessageContainingAll("supplier", "the vault is sealed");
            isBroken.set(false);
            assertThat(text(client)).isEmpty();
        }
    }
}
