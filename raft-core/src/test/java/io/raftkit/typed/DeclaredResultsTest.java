package io.raftkit.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.Consistency;
import io.raftkit.PreparedCommand;
import io.raftkit.RaftNode;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.typed.state.StateType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A command or query names its result with {@link Returns}. */
@SuppressWarnings("SameNameButDifferent") // schemas contain the names
class DeclaredResultsTest {
    sealed interface Result {}

    sealed interface Removal extends Result {}

    record Stored(long count) implements Result {}

    record Removed() implements Removal {}

    record Absent() implements Removal {}

    interface Storing<U, T> extends Returns<T> {}

    sealed interface Command {
        record Put(String key) implements Command, Returns<Stored> {}

        record Remove(String key) implements Command, Returns<Removal> {}

        record Mistaken() implements Command, Storing<Absent, Stored> {}

        record Touch() implements Command {}
    }

    /** The commands before they named their results. */
    interface Before {
        sealed interface Command {
            record Put(String key) implements Command {}

            record Remove(String key) implements Command {}

            record Mistaken() implements Command {}

            record Touch() implements Command {}
        }

        record State(List<Command> pending) {}
    }

    record State(List<Command> pending) {}

    record Count() implements Returns<Stored> {}

    private static final Protocol<Command, Count, Result> PROTOCOL =
            new Protocol<>(JsonCodec.of(Command.class), JsonCodec.of(Count.class), JsonCodec.of(Result.class));

    private static final class Store extends DeclaredStateMachine<Command, Count, Result, Long> {
        Store() {
            super(0L);
        }

        @Override
        public Result apply(ApplyContext context, Command command) {
            setState(state() + 1);
            return command instanceof Command.Put ? new Stored(state()) : new Absent();
        }

        @Override
        public Result query(Count query) {
            return new Stored(state());
        }
    }

    private final VirtualCluster cluster = new VirtualCluster();

    @AfterEach
    void close() {
        cluster.close();
    }

    private TypedClient<Command, Count, Result> client() {
        RaftNode node =
                cluster.start("n1", each -> each.members("n1=n1").stateMachine(PROTOCOL.stateMachine(new Store())));
        cluster.await(() -> node.health().isReady());
        return PROTOCOL.client(node);
    }

    @Test
    void eachMethodReturnsTheNamedTypeWithoutACast() throws InterruptedException {
        var client = client();
        var put = new Command.Put("a");
        List<Stored> results = new ArrayList<>();

        results.add(cluster.get(client.propose(put)));
        results.add(cluster.get(client.propose(put, Duration.ofSeconds(5))));
        results.add(cluster.get(client.proposeWhenRoom(put)));
        PreparedCommand<Stored> prepared = cluster.get(client.prepare(put));
        results.add(cluster.get(prepared.propose()));
        results.add(cluster.get(client.query(new Count())));
        results.add(cluster.get(client.query(new Count(), Consistency.LOCAL)));
        results.add(cluster.get(client.read(new Count(), Consistency.LOCAL)).value());
        var _ = client.follow(new Count(), results::add, Codec.TEXT, _ -> {});
        cluster.await(() -> results.size() == 8);
        Removal removal = cluster.get(client.propose(new Command.Remove("b")));

        assertThat(results).map(Stored::count).containsExactly(1L, 2L, 3L, 4L, 4L, 4L, 4L, 4L);
        assertThat(removal).isEqualTo(new Absent());
    }

    @Test
    void otherCommandsKeepTheGeneralType() {
        var client = client();
        Function<Command, CompletableFuture<Result>> call = client::propose;

        assertThat(cluster.get(call.apply(new Command.Touch()))).isEqualTo(new Absent());
    }

    @Test
    void resultOfAnotherTypeFailsTheFuture() {
        var client = client();

        assertThatThrownBy(() -> cluster.get(client.propose(new Command.Mistaken())))
                .rootCause()
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("Mistaken was executed", "$Absent instead of", "$Stored");
        assertThat(cluster.get(client.query(new Count()))).isEqualTo(new Stored(1));
    }

    @Test
    void queryIsNotProposedAsACommand() {
        var client = client();

        assertThatIllegalArgumentException().isThrownBy(() -> client.propose(new Count()));
        assertThatIllegalArgumentException().isThrownBy(() -> client.query(new Command.Put("a")));
    }

    @Test
    void namingAResultChangesNeitherJsonNorSchemas() {
        Codec<Before.Command> before = JsonCodec.of(Before.Command.class);

        assertThat(PROTOCOL.command(new Command.Put("a"))).isEqualTo(before.encode(new Before.Command.Put("a")));
        assertThat(schema(PROTOCOL.commands())).isEqualTo(schema(before));
        assertThat(new StateType<>(State.class, new State(List.of())).shape())
                .isEqualTo(new StateType<>(Before.State.class, new Before.State(List.of())).shape());
    }

    private static Bytes schema(Codec<?> codec) {
        return Descriptions.of(codec).orElseThrow().shape();
    }
}
