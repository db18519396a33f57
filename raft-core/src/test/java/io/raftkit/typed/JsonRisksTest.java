package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.Risk;
import io.raftkit.model.TimedCommand;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** In {@code apply}, a timer or a capture, a value that would change is encoded nevertheless, and is a risk. */
class JsonRisksTest {
    sealed interface Command {
        record Echo(long number) implements Command {}

        record Arm() implements Command {}

        record Expire(Object id, Set<String> keys) implements Command {
            public Expire {
                keys = Set.copyOf(keys);
            }
        }
    }

    record Result(Object number) {}

    static final class Row {
        public int count = 1;

        @SuppressWarnings("UnusedVariable") // the codec reads it by reflection
        private int hidden;
    }

    private static final Protocol<Command, String, Result> PROTOCOL =
            new Protocol<>(JsonCodec.of(Command.class), Codec.TEXT, JsonCodec.of(Result.class));
    private static final Codec<Row> ROWS = JsonCodec.of(Row.class);
    private static final Command EXPIRE = new Command.Expire(5L, Set.of("a"));

    private final VirtualCluster cluster = new VirtualCluster();
    private final Machine machine = new Machine();
    private final RaftNode node =
            cluster.start("n1", builder -> builder.members("n1=n1").stateMachine(PROTOCOL.stateMachine(machine)));

    private static final class Machine implements TypedStateMachine<Command, String, Result> {
        boolean isArmed;
        boolean hasExpired;

        @Override
        public Result apply(ApplyContext context, Command command) {
            isArmed = command instanceof Command.Arm;
            hasExpired = command instanceof Command.Expire;
            return new Result(command instanceof Command.Echo(long number) ? number : "done");
        }

        @Override
        public Optional<TimedCommand<Command>> nextTimer() {
            return isArmed ? Optional.of(new TimedCommand<>(0, EXPIRE)) : Optional.empty();
        }

        @Override
        public Result query(String query) {
            return new Result(Long.parseLong(query));
        }

        @Override
        public Capture capture() {
            return target -> ROWS.encode(new Row()).writeTo(target);
        }

        @Override
        public void restore(InputStream source) {}
    }

    @BeforeEach
    void elect() {
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT.multipliedBy(3));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private Result propose(Command command) {
        return PROTOCOL.result(cluster.get(node.propose(PROTOCOL.command(command))));
    }

    private List<String> risks() {
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT.multipliedBy(3));
        return node.risks().stream()
                .map(Risk::description)
                .filter(text -> text.contains("JSON"))
                .toList();
    }

    @Test
    void resultIsARiskOnceItChanges() {
        assertThat(propose(new Command.Echo(1L << 40))).isEqualTo(new Result(1L << 40));
        assertThat(risks()).isEmpty();

        assertThat(propose(new Command.Echo(12345))).isEqualTo(new Result(12345));
        assertThat(risks()).singleElement().asString().contains("Result.number").doesNotContain("12345");
    }

    @Test
    void answerToAQueryIsRefused() {
        assertThatThrownBy(() -> cluster.get(node.query(Bytes.utf8("5")))).hasMessageContaining("Result.number");
        assertThat(propose(new Command.Echo(1L << 40))).isEqualTo(new Result(1L << 40));
        assertThat(risks()).isEmpty();
    }

    @Test
    void timerFiresWithACommandThatAClientMayNotSend() {
        assertThatThrownBy(() -> cluster.get(node.propose(PROTOCOL.commands().encode(EXPIRE))))
                .hasCauseInstanceOf(InvalidRequestException.class);

        propose(new Command.Arm());
        cluster.await(() -> machine.hasExpired);

        assertThat(risks())
                .satisfiesExactly(
                        first -> assertThat(first).contains("Expire.id"),
                        second -> assertThat(second).contains("Expire.keys"));
    }

    @Test
    void snapshotIsTakenWithAnUnmappedField() {
        propose(new Command.Echo(1L << 40));
        cluster.get(node.snapshot());

        assertThat(risks()).singleElement().asString().contains("Row.hidden");
    }

    @Test
    void clientRefusesATypeOfEventsWithAnUnmappedField() {
        TypedClient<Command, String, Result> client = PROTOCOL.client(node);

        assertThatIllegalArgumentException().isThrownBy(() -> client.events(0, ROWS));
        assertThatIllegalArgumentException().isThrownBy(() -> client.follow("", _ -> {}, ROWS, _ -> {}));
    }
}
