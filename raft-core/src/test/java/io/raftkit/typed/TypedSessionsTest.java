package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.Consistency;
import io.raftkit.PreparedCommand;
import io.raftkit.error.SessionExpiredException;
import io.raftkit.error.UnreachableException;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The sessions, queries and events of a typed client at n1, in virtual time. */
class TypedSessionsTest {
    private static final Protocol<String, String, Integer> NOTES =
            new Protocol<>(Codec.TEXT, Codec.TEXT, JsonCodec.of(Integer.class));
    private static final Queries<String, String> TEXT = new Queries<>(Codec.TEXT, Codec.TEXT);

    private final VirtualCluster cluster = new VirtualCluster();
    private TypedClient<String, String, Integer> client;

    /** Appends and publishes each command, and returns the length of the text. */
    private static final class Notes implements TypedStateMachine<String, String, Integer> {
        private String text = "";

        @Override
        public Integer query(String query) {
            throw new AssertionError("the queries were replaced");
        }

        @Override
        public Integer apply(ApplyContext context, String command) {
            text += command;
            context.publish(Codec.TEXT.encode(command));
            return text.length();
        }

        @Override
        public Capture capture() {
            return Bytes.utf8(text)::writeTo;
        }

        @Override
        public void restore(InputStream source) throws IOException {
            text = Bytes.wrap(source.readAllBytes()).toUtf8();
        }
    }

    @BeforeEach
    void start() {
        List<String> ids = List.of("n1", "n2", "n3");
        for (String id : ids) {
            Notes notes = new Notes();
            cluster.start(
                    id,
                    builder -> builder.members(
                                    ids.stream().map(VirtualCluster::endpoint).toList())
                            .stateMachine(NOTES.stateMachine(notes, TEXT, prefix -> prefix + notes.text)));
        }
        cluster.awaitLeaderOtherThan("n1");
        cluster.pass(Duration.ofSeconds(1));
        client = NOTES.client(cluster.node("n1"));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private String text() {
        return cluster.get(client.query(TEXT, ""));
    }

    @Test
    void readsNeedNoSessionAndEventsContinueThem() {
        long before = cluster.leader().status().lastIndex();
        Indexed<String> state = cluster.get(client.read(TEXT, "text:", Consistency.LINEARIZABLE));
        assertThat(state).isEqualTo(new Indexed<>(before, "text:"));

        Stream.of("a", "b").map(client::propose).forEach(cluster::get);
        assertThat(text()).isEqualTo("ab");

        Indexed<List<String>> events = cluster.get(client.events(state.index(), Codec.TEXT));
        assertThat(events.value()).containsExactly("a", "b");
        assertThat(client.events(events.index(), Codec.TEXT)).isNotDone();
    }

    @Test
    void commandsThatWaitForTheSessionKeepTheirOrderAndCanBeWithdrawn() {
        List<CompletableFuture<Integer>> answers =
                Stream.of("a", "x", "b", "c").map(client::propose).toList();
        assertThat(answers.get(1).cancel(false)).isTrue();
        assertThat(cluster.get(answers.get(3))).isEqualTo(3);
        assertThat(client.propose("d").cancel(false)).as("it was sent").isFalse();
        cluster.get(client.propose("e"));
        assertThat(text()).isEqualTo("abcde");
    }

    @Test
    void newSessionFollowsAnExpiryAndDoesNotSendPendingCommands() {
        cluster.get(client.propose("a"));
        cluster.cut("n1", Duration.ofSeconds(70));
        CompletableFuture<Integer> pending = client.propose("x");
        cluster.pass(Duration.ofSeconds(70));
        assertThatThrownBy(() -> cluster.get(pending)).hasCauseInstanceOf(SessionExpiredException.class);

        cluster.get(client.propose("b"));

        assertThat(text()).isEqualTo("ab");
    }

    @Test
    void chosenTimeoutHoldsForEverySession() {
        client = cluster.get(NOTES.connect(cluster.node("n1"), Duration.ofSeconds(3)));
        for (int session = 0; session < 2; session++) {
            Bytes handle = cluster.get(client.prepare("x")).handle();
            cluster.cut("n1", Duration.ofSeconds(6));
            cluster.pass(Duration.ofSeconds(10));
            assertThatThrownBy(() -> cluster.get(client.ask(handle, Duration.ofSeconds(5))))
                    .hasCauseInstanceOf(SessionExpiredException.class);
        }
    }

    @Test
    void deadlineAlsoHoldsWhileTheSessionOpens() {
        cluster.cut("n1", Duration.ofSeconds(3));
        CompletableFuture<Integer> brief = client.propose("x", Duration.ofSeconds(1));
        cluster.pass(Duration.ofMillis(1_001));
        assertThatThrownBy(() -> brief.getNow(0)).hasCauseInstanceOf(UnreachableException.class);
        assertThat(cluster.get(client.propose("a"))).isOne();
    }

    @Test
    void anotherClientAsksForAPreparedCommand() {
        PreparedCommand<Integer> prepared = cluster.get(client.prepare("a"));
        assertThat(cluster.get(NOTES.client(cluster.node("n2")).ask(prepared.handle(), Duration.ofSeconds(5))))
                .isOne();
        assertThat(cluster.get(prepared.propose())).isOne();
    }

    @Test
    void closedClientOpensNoSession() {
        CompletableFuture<Integer> waiting = client.propose("x");
        client.close();
        cluster.pass(Duration.ofSeconds(1));
        for (CompletableFuture<Integer> answer : List.of(waiting, client.propose("y"))) {
            assertThatThrownBy(() -> cluster.get(answer)).hasCauseInstanceOf(SessionExpiredException.class);
        }
        assertThat(text()).isEmpty();
    }
}
