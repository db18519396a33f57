package io.raftkit.typed;

import io.raftkit.spi.QueryCapture;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.spi.StateMachineLayer;
import io.raftkit.spi.TimerSource;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/**
 * A {@link StateMachine} whose commands, queries and results are Java objects instead of bytes. The rules of
 * {@code StateMachine} apply. The state is on the heap: for a state on disk, implement
 * {@link DurableTypedStateMachine}.
 *
 * @param <C> the type of commands, usually a sealed interface of records
 * @param <Q> the type of queries
 * @param <R> the result type of commands and queries
 */
public interface TypedStateMachine<C, Q, R> extends TimerSource<C>, StateMachineLayer {
    /** Applies a committed command. See {@link StateMachine#apply}. */
    R apply(ApplyContext context, C command);

    /**
     * Checks a decoded command before it is proposed, also that of a timer. Any exception refuses the command: it does
     * not reach the log, and fails with {@code InvalidRequestException}. By default, every command is accepted.
     *
     * <p>Called on the threads of clients, concurrently with all other methods: it must not use the state, and must not
     * block. See {@link StateMachine#check}. {@link #apply} still gets the commands that an earlier build has accepted.
     *
     * <p>Called only if your class overrides it. For a proxy, such as Spring's, the class of its target decides.
     *
     * @throws IllegalArgumentException if the command is not valid; the client gets the message
     */
    default void checkProposal(C command) {}

    /**
     * Internal: whether the class of this object overrides {@link #checkProposal(Object)}. A proxy is asked once, and
     * delegates the question to its target. The name is the same, so that a proxy that intercepts the check itself
     * also intercepts the question: unless the answer is false, the proxy gets each command to check.
     */
    default boolean checkProposal() {
        return ProtocolStateMachine.overridesCheck(getClass());
    }

    /** Answers a query without changing the state. See {@link StateMachine#query}. */
    R query(Q query);

    /** Answers a slow query in two steps; empty to let {@link #query} answer. See {@link StateMachine#captureQuery}. */
    default Optional<QueryCapture<R>> captureQuery(Q query) {
        return Optional.empty();
    }

    /** Captures the current state. See {@link StateMachine#capture}. */
    Capture capture();

    /** Replaces the state. See {@link StateMachine#restore}. */
    void restore(InputStream source) throws IOException;

    /** A client's session has ended. See {@link StateMachine#sessionEnded}. */
    default void sessionEnded(ApplyContext context, long session) {}
}
