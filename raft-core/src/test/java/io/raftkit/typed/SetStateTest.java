package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.fixtures.Holder;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.spi.QueryCapture;
import io.raftkit.spi.StateMachine.ApplyContext;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A change of a declared state outside the callbacks that every member runs would make one replica diverge. */
class SetStateTest {
    private static final Protocol<String, String, String> PROTOCOL = new Protocol<>(Codec.TEXT, Codec.TEXT, Codec.TEXT);

    private static final class Notes extends Holder<String> {
        Notes() {
            super("");
        }

        @Override
        public String apply(ApplyContext context, String command) {
            if (command.equals("elsewhere")) {
                return CompletableFuture.supplyAsync(() -> set("wrong").get(), task -> new Thread(task).start())
                        .exceptionally(Throwable::getMessage)
                        .join();
            }
            return set(state() + command).get();
        }

        @Override
        public String query(String query) {
            return query.equals("query") ? set("wrong").get() : state();
        }

        @Override
        public Optional<QueryCapture<String>> captureQuery(String query) {
            if (query.equals("capture")) {
                setState("wrong");
            }
            return Optional.empty();
        }

        @Override
        public void sessionEnded(ApplyContext context, long session) {
            setState(state() + " ended");
        }

        @Override
        public void restore(InputStream source) throws IOException {
            super.restore(source);
            setState(state() + " restored");
        }
    }

    private final VirtualCluster cluster = new VirtualCluster();

    private RaftNode start(Notes notes) {
        RaftNode node =
                cluster.start("n1", builder -> builder.members("n1=n1").stateMachine(PROTOCOL.stateMachine(notes)));
        cluster.get(node.whenReady());
        return node;
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"query", "capture"})
    void aQueryThatSetsTheStateFailsWithoutAnEffect(String query) {
        var client = PROTOCOL.client(start(new Notes()));

        assertThatThrownBy(() -> cluster.get(client.query(query))).hasMessageContaining("setState is refused");
        assertThat(cluster.get(client.propose("a"))).isEqualTo("a");
    }

    @Test
    void otherCallersCanSetTheStateOnlyBeforeAndAfterTheNodeRuns() {
        Notes notes = new Notes();
        notes.set("before ");
        assertThat(cluster.get(PROTOCOL.client(start(notes)).propose("a"))).isEqualTo("before a");

        assertThatIllegalStateException()
                .isThrownBy(() -> notes.set("wrong"))
                .withMessageContaining("Propose a command");
        assertThat(notes.get()).isEqualTo("before a");

        cluster.stop("n1");
        assertThat(notes.set("after").get()).isEqualTo("after");
    }

    @Test
    void anotherThreadIsRefusedEvenWhileACommandIsApplied() {
        var client = PROTOCOL.client(start(new Notes()));

        assertThat(cluster.get(client.propose("elsewhere"))).contains("setState is refused");
        assertThat(cluster.get(client.query(""))).isEmpty();
    }

    @Test
    void theCommandOfAnotherNodeIsRefused() {
        Notes notes = new Notes();
        start(notes);
        RaftNode other = cluster.start(
                "n2",
                builder -> builder.members("n2=n2").stateMachine(PROTOCOL.stateMachine(new Holder<String>("") {
                    @Override
                    public List<?> wrappedStateMachines() {
                        return List.of();
                    }

                    @Override
                    public String apply(ApplyContext context, String command) {
                        assertThatIllegalStateException().isThrownBy(() -> notes.set(command));
                        return "refused";
                    }
                })));
        cluster.get(other.whenReady());

        assertThat(cluster.get(PROTOCOL.client(other).propose("a"))).isEqualTo("refused");
    }

    @Test
    void theEndOfASessionAndARestoreMaySetTheState() {
        RaftNode node = start(new Notes());
        Session session = cluster.get(Session.open(node));
        cluster.get(session.propose(PROTOCOL.command("a")));
        session.close();
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT);
        cluster.get(node.snapshot());
        cluster.stop("n1");

        assertThat(cluster.get(PROTOCOL.client(start(new Notes())).query(""))).isEqualTo("a ended restored");
    }
}
