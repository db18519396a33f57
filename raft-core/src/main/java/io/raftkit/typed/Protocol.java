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
import org.jspecify.annotations.Nullable;

/**
 * The codecs for an application's commands, queries and results. A protocol creates both the node's state machine and
 * its clients, so that they use the same encoding.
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
 * <p>The node that receives a command checks it. A command that this node cannot decode, or that
 * {@link TypedStateMachine#checkProposal} refuses, has no effect, and fails with {@link InvalidRequestException}. Once
 * a checked command is committed, every node must apply it, and a node that cannot decode it stops. So mark new types
 * and fields with {@link Since}.
 *
 * <p>The check runs on the proposing thread, or on the client port's thread for remote clients. It adds 12 bytes to the
 * entry, which count towards the limit of the transport, but not towards {@code maxCommandBytes}.
 *
 * @param results the codec for the results of commands and queries. Use {@link Queries} if query results need a
 *     different type
 * @param events the codec of the events; null unless {@link #withEvents} has named it
 */
public record Protocol<C, Q, R>(
        Codec<C> commands,
        Codec<Q> queries,
        Codec<R> results,
        @Nullable Codec<?> events) {
    /**
     * Checks the types of JSON codecs.
     *
     * @throws IllegalArgumentException if a type breaks the rules of {@link JsonCodec}; the message names the field
     */
    public Protocol {
        Descriptions.requireMappedFields(commands);
        Descriptions.requireMappedFields(queries);
        Descriptions.requireMappedFields(results);
        if (events != null) {
            Descriptions.requireMappedFields(events);
        }
    }

    /** A protocol that does not name its events. */
    public Protocol(Codec<C> commands, Codec<Q> queries, Codec<R> results) {
        this(commands, queries, results, null);
    }

    /**
     * Names the codec with which the state machine encodes its events for {@code ApplyContext.publish}. The cluster
     * then records their schema, as that of the results, and refuses a build that has renamed a field.
     */
    public Protocol<C, Q, R> withEvents(Codec<?> codec) {
        return new Protocol<>(commands, queries, results, codec);
    }

    /**
     * The state machine for a node. It is a {@link DurableStateMachine} if {@code machine} is a
     * {@link DurableTypedStateMachine}.
     */
    public StateMachine stateMachine(TypedStateMachine<C, Q, R> machine) {
        return stateMachine(machine, ownQueries(), machine::query, machine::captureQuery);
    }

    /**
     * Like {@link #stateMachine(TypedStateMachine)}, for queries whose result type differs from that of commands.
     *
     * @param answer is called instead of {@link TypedStateMachine#query}, and must follow that method's rules
     */
    public <P, A> StateMachine stateMachine(
            TypedStateMachine<C, Q, R> machine, Queries<P, A> queries, Function<P, A> answer) {
        return stateMachine(machine, queries, answer, query -> Optional.empty());
    }

    /**
     * Like {@link #stateMachine(TypedStateMachine, Queries, Function)}, with slow queries in two steps.
     *
     * @param capture is called instead of {@link TypedStateMachine#captureQuery}, and must follow that method's rules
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
     * Like {@link #stateMachine}, but returns a {@link DurableStateMachine}, as contract tests and simulations of
     * on-disk state require. The result is {@link AutoCloseable}: it closes {@code machine} if that is closeable too.
     */
    public DurableStateMachine durableStateMachine(DurableTypedStateMachine<C, Q, R> machine) {
        return (DurableStateMachine) stateMachine(machine);
    }

    /** Creates a client. Its first command opens a session, so a client that only reads never opens one. */
    public TypedClient<C, Q, R> client(RaftAccess access) {
        return new TypedClient<>(this, access, new Sessions(access, () -> Session.open(access), null));
    }

    /** Like {@link #client}, but opens the first session now. See {@link Session#open}. */
    public CompletableFuture<TypedClient<C, Q, R>> connect(RaftAccess access) {
        return connect(access, () -> Session.open(access));
    }

    /**
     * Like {@link #connect(RaftAccess)}, with this timeout for all sessions of the client instead of a minute. If the
     * client crashes, the handles of its commands (see {@link TypedClient#ask}) stay valid until this timeout expires.
     * See {@link Session#open(RaftAccess, Duration)}.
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
     * Encodes a command, for a client that proposes raw bytes. Empty collections marked with {@link Since} are omitted,
     * so that earlier versions can read the command. Calling the codec directly does not omit them, because its output
     * may be used as a stored key and must stay stable.
     *
     * @throws IllegalArgumentException if the command cannot be encoded, or would arrive changed
     */
    public Bytes command(C command) {
        return EncodingMode.COMMAND.run(() -> commands.encode(command));
    }

    /**
     * Decodes a raw response of {@link #stateMachine}, for a client that proposes or queries with bytes.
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
