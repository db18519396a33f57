package io.raftkit.typed;

import io.raftkit.RaftAccess;
import io.raftkit.Session;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.ResultLostException;
import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.QueryCapture;
import io.raftkit.spi.RequestFuture;
import io.raftkit.spi.StateMachine;
import io.raftkit.typed.json.EncodingMode;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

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
 * TypedClient<Command, String, Long> client = bank.client(node);
 * long balance = client.propose(new Command.Deposit("alice", 5)).get();
 * }</pre>
 *
 * <p>The node that receives a command checks it. If it cannot read the command, that changes nothing and fails with
 * {@link InvalidRequestException}. A checked command counts on all nodes, and a node that cannot read it stops. So mark
 * new types and fields with {@link Since}.
 *
 * <p>The check runs on the thread that proposes, or on that of the client port. It adds 12 bytes to the entry, which
 * count towards the limit of the transport, but not towards {@code maxCommandBytes}.
 *
 * @param results the codec of the results of both, unless {@link Queries} give the answers a type of their own
 */
public record Protocol<C, Q, R>(Codec<C> commands, Codec<Q> queries, Codec<R> results) {
    /** The state machine for a node. It is a {@link DurableStateMachine} if {@code machine} is durable. */
    public StateMachine stateMachine(TypedStateMachine<C, Q, R> machine) {
        return stateMachine(machine, ownQueries(), machine::query, machine::captureQuery);
    }

    /**
     * Like {@link #stateMachine(TypedStateMachine)}, for queries whose answers have a type of their own.
     *
     * @param answer is called instead of {@link TypedStateMachine#query}, by the same rules
     */
    public <P, A> StateMachine stateMachine(
            TypedStateMachine<C, Q, R> machine, Queries<P, A> queries, Function<P, A> answer) {
        return stateMachine(machine, queries, answer, query -> Optional.empty());
    }

    /**
     * Like {@link #stateMachine(TypedStateMachine, Queries, Function)}, with slow queries in two steps.
     *
     * @param capture is called instead of {@link TypedStateMachine#captureQuery}, by the same rules
     */
    public <P, A> StateMachine stateMachine(
            TypedStateMachine<C, Q, R> machine,
            Queries<P, A> queries,
            Function<P, A> answer,
            Function<P, Optional<QueryCapture<A>>> capture) {
        ProtocolStateMachine.Answering<P, A> answering = new ProtocolStateMachine.Answering<>(queries, answer, capture);
        return machine instanceof DurableTypedStateMachine<C, Q, R> durable
                ? new DurableProtocolStateMachine<>(this, durable, answering)
                : new ProtocolStateMachine<>(this, machine, answering);
    }

    /**
     * The same as {@link #stateMachine}, with the type that contracts and simulations of a state on disk ask for. The
     * result is {@link AutoCloseable}, and closes {@code machine} if that is.
     */
    public DurableStateMachine durableStateMachine(DurableTypedStateMachine<C, Q, R> machine) {
        return (DurableStateMachine) stateMachine(machine);
    }

    /** A client of the state machine. Its first command opens a session, so one that only reads has none. */
    public TypedClient<C, Q, R> client(RaftAccess access) {
        return new TypedClient<>(this, access, new Sessions(access, () -> Session.open(access), null));
    }

    /** Like {@link #client}, but opens the first session now. See {@link Session#open}. */
    public CompletableFuture<TypedClient<C, Q, R>> connect(RaftAccess access) {
        return connect(access, () -> Session.open(access));
    }

    /**
     * Like {@link #connect(RaftAccess)}, with this timeout for all sessions of the client instead of a minute. After a
     * crash, handles stay valid for so long. See {@link Session#open(RaftAccess, Duration)}.
     */
    public CompletableFuture<TypedClient<C, Q, R>> connect(RaftAccess access, Duration sessionTimeout) {
        return connect(access, () -> Session.open(access, sessionTimeout));
    }

    private CompletableFuture<TypedClient<C, Q, R>> connect(
            RaftAccess access, Supplier<CompletableFuture<Session>> opener) {
        return RequestFuture.map(
                opener.get(), first -> new TypedClient<>(this, access, new Sessions(access, opener, first)));
    }

    /**
     * Encodes a command, for a client that proposes bytes. Unlike the codec alone, whose bytes may be stored keys, this
     * also leaves out empty collections with {@link Since}, so that earlier versions can read the command.
     *
     * @throws IllegalArgumentException if the command cannot be encoded, or would lose the value of a field
     */
    public Bytes command(C command) {
        return EncodingMode.COMMAND.run(() -> commands.encode(command));
    }

    /**
     * The result in an answer of {@link #stateMachine}, for a client that proposes or queries with bytes.
     *
     * @throws InvalidRequestException if the state machine could not read the command, which has changed nothing
     * @throws ResultLostException if it has applied the command, but could not encode the result
     */
    public R result(Bytes answer) {
        return ownQueries().answer(answer);
    }

    Queries<Q, R> ownQueries() {
        return new Queries<>(queries, results);
    }
}
