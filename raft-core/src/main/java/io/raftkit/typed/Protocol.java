package io.raftkit.typed;

import io.raftkit.RaftAccess;
import io.raftkit.Session;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.ResultLostException;
import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.StateMachine;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The commands, queries and results of an application as bytes, for the state machine and its clients alike.
 *
 * <pre>{@code
 * sealed interface Command {
 *     record Deposit(String account, long amount) implements Command {}
 *     record Withdraw(String account, long amount) implements Command {}
 * }
 *
 * Protocol<Command, String, Long> bank =
 *         new Protocol<>(JsonCodec.of(Command.class), Codec.TEXT, JsonCodec.of(Long.class));
 *
 * builder.stateMachine(bank.stateMachine(new Bank()));            // a TypedStateMachine<Command, String, Long>
 * TypedClient<Command, String, Long> client = bank.connect(node).get();
 * long balance = client.propose(new Command.Deposit("alice", 5)).get();
 * }</pre>
 *
 * <p>The node that receives a command checks it. If it cannot read the command, that changes nothing and fails with
 * {@link InvalidRequestException}. A checked command counts on all nodes, and a node that cannot read it stops. So mark
 * new types and fields with {@link Since}.
 *
 * @param commands the codec of commands
 * @param queries the codec of queries
 * @param results the codec of the results of both
 */
public record Protocol<C, Q, R>(Codec<C> commands, Codec<Q> queries, Codec<R> results) {
    /** The state machine for a node. It is a {@link DurableStateMachine} if {@code machine} is durable. */
    public StateMachine stateMachine(TypedStateMachine<C, Q, R> machine) {
        return machine instanceof DurableTypedStateMachine<C, Q, R> durable
                ? durableStateMachine(durable)
                : new ProtocolStateMachine<>(this, machine);
    }

    /**
     * The same as {@link #stateMachine}, with the type that contracts and simulations of a state on disk ask for. The
     * result is {@link AutoCloseable}, and closes {@code machine} if that is.
     */
    public DurableStateMachine durableStateMachine(DurableTypedStateMachine<C, Q, R> machine) {
        return new DurableProtocolStateMachine<>(this, machine);
    }

    /** A client of the state machine, which sends its commands through a session. See {@link Session#open}. */
    public CompletableFuture<TypedClient<C, Q, R>> connect(RaftAccess access) {
        return Session.open(access).thenApply(session -> new TypedClient<>(this, access, session));
    }

    /**
     * The result in an answer of {@link #stateMachine}, for a client that proposes or queries with bytes.
     *
     * @throws InvalidRequestException if the state machine could not read the command, which has changed nothing
     * @throws ResultLostException if it has applied the command, but could not encode the result
     */
    public R result(Bytes answer) {
        // The command has been applied, so a field that a later version has added to its result is no reason to fail.
        return decodeOrLegacy(results, results::decodeEarlier, Answers.result(answer));
    }

    Q query(Bytes encoded) {
        return decodeOrLegacy(queries, queries::decode, encoded);
    }

    /** Queries and results cannot make replicas differ, so a codec stays as lenient with them as it has ever been. */
    private static <T> T decodeOrLegacy(Codec<T> codec, Function<Bytes, T> decode, Bytes encoded) {
        try {
            return decode.apply(encoded);
        } catch (IllegalArgumentException refusal) {
            try {
                return codec.decodeLegacy(encoded);
            } catch (IllegalArgumentException unused) {
                throw refusal;
            }
        }
    }
}
