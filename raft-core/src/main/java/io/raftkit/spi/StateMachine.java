package io.raftkit.spi;

import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;

/**
 * The application: applies the commands in the log, and answers queries.
 *
 * <pre>{@code
 * class Counter implements StateMachine {
 *     private long count;
 *
 *     public Bytes apply(ApplyContext context, Bytes command) {
 *         return Bytes.utf8(Long.toString(++count));
 *     }
 *
 *     public Bytes query(Bytes query) {
 *         return Bytes.utf8(Long.toString(count));
 *     }
 *
 *     public Capture capture() {
 *         long captured = count; // a copy, because the capture is written later
 *         return target -> new DataOutputStream(target).writeLong(captured);
 *     }
 *
 *     public void restore(InputStream source) throws IOException {
 *         count = new DataInputStream(source).readLong();
 *     }
 * }
 * }</pre>
 *
 * <p>It must be deterministic: the same commands in the same order give the same state and results on every server. An
 * exception from {@link #apply} stops the node; return errors of the application as results.
 *
 * <p>Each node needs a new, empty object, also when it starts again: the node restores the latest snapshot, and applies
 * all later commands once more.
 *
 * <p>To wrap a state machine, extend {@link ForwardingStateMachine}.
 *
 * <h2>Threads</h2>
 *
 * <p>The node calls the methods one at a time, and each call sees the effects of the earlier ones, so the state needs
 * no locks. Only these calls overlap with the others, on other threads: {@link #check}, {@link #wrappedStateMachines},
 * and the methods of a {@link Capture} or {@link QueryCapture}.
 *
 * <p>The calls run on the node's apply loop, the event loop that applies commands. For a state on the heap, that is
 * not always the same thread:
 *
 * <ul>
 *   <li>On a host of groups, each call can come from another thread of a pool.
 *   <li>On a standalone node, the apply loop is one thread. But the node's start and its clean stop make calls on other
 *       threads, such as the {@link #capture} of a checkpoint. So do queries with {@code Consistency.onCallingThread}.
 * </ul>
 *
 * <p>So keep no state in a {@link ThreadLocal}, and hold no lock from one call to the next. {@link DurableStateMachine}
 * has the rule for transactions.
 */
public interface StateMachine extends TimerSource<Bytes>, StateMachineLayer {
    /**
     * Applies a committed command.
     *
     * @param command may be part of a larger buffer: copy the bytes that the state keeps
     * @return the result for the client that proposed it
     */
    Bytes apply(ApplyContext context, Bytes command);

    /**
     * Checks a command before it is proposed, on the node that receives it. Any exception refuses the command: it does
     * not reach the log, and fails with {@code InvalidRequestException}. Otherwise {@link ApplyContext#checked} later
     * tells every node that the command is valid, so that a node that cannot read it may stop instead of skipping it.
     *
     * <p>Called on the threads of clients, concurrently with all other methods: it must not use the state, and must not
     * block. A state machine that wraps another must delegate this call. By default, nothing is checked.
     *
     * @return the application version that the command needs, 0 for any: the command is refused until all members have
     *     declared that version. Empty if the command was not checked
     * @throws IllegalArgumentException if the command is not valid; the client gets the message
     */
    default OptionalInt check(Bytes command) {
        return OptionalInt.empty();
    }

    /** Answers a query without changing the state. An exception fails that query only. */
    Bytes query(Bytes query);

    /**
     * Answers a slow query in two steps, so that it holds up no commands: this method takes an immutable view of the
     * current state, and must be fast; the returned {@link QueryCapture} computes the answer on another thread. The
     * consistency is that of {@link #query}. Called first for every query; an exception fails that query only.
     *
     * <p>A wrapper should delegate this call. Otherwise {@link #query} answers all queries.
     *
     * <p>On RocksDB, return {@code state().captureQuery(..)}; on MapDB, copy the rows. Do not use {@code freeze()},
     * which lacks the latest writes.
     *
     * <p>A node or group computes at most four such queries at a time. A host computes at most four for each of its
     * {@code threads}. Further queries wait, and are refused after a quarter of {@code requestTimeout}.
     *
     * @return empty, as by default, to let {@link #query} answer
     */
    default Optional<QueryCapture<Bytes>> captureQuery(Bytes query) {
        return Optional.empty();
    }

    /**
     * Captures the current state. This must be fast, because the node applies nothing meanwhile. The capture is written
     * later, while the node applies further commands.
     */
    Capture capture();

    /**
     * Replaces the state by one written by {@link Capture#writeTo}.
     *
     * <p>Drop all references to the old state before you read the new one. Otherwise a follower that receives a
     * snapshot needs enough heap for both. If this method throws, the node does not use the partial state. An
     * exception of {@code source} fails the restore even if this method hides it, as {@code Scanner} does.
     */
    void restore(InputStream source) throws IOException;

    /**
     * A client's session has expired or was closed, so it sends no more commands. The state may release what the
     * session held. Called like {@link #apply}, at the same place in the log on every server.
     */
    default void sessionEnded(ApplyContext context, long session) {}

    /**
     * The part of a result that must be equal on all servers and in each replay; by default all of it. The log records
     * checksums of these parts, see {@code RaftConfig.compareReplicas}. Leave out what may legitimately differ, such as
     * the text of a refusal, and keep what says that the command was refused. Called after each {@link #apply}, so it
     * must be cheap. A wrapper should delegate this call. A build that changes this method changes the checksums, as a
     * reworded result does.
     *
     * <p>After a mismatch, the members compare their states. RaftKit can compare declared states that have the same
     * schema, and the {@linkplain StateRows#freezeRows rows} of a state on disk. It can also compare hand-written
     * snapshots if equal states produce equal bytes, so write in a fixed order and omit the current date. If your
     * states cannot be compared, also raise {@code applicationVersion} whenever a release changes results or events.
     */
    default Bytes comparedPart(Bytes command, Bytes result) {
        return result;
    }

    /**
     * Whether a command has passed {@link #check}. All nodes agree on whether it was checked, but {@code YES} and
     * {@code BY_EARLIER_VERSION} depend on the local node's version. So use this only to choose how to read a command,
     * never for its effect.
     */
    enum Checked {
        /**
         * It was not checked, or was appended while the cluster's {@linkplain Levels#features feature level} was below
         * 2. The command may be any bytes.
         */
        NO,
        /** Checked by the application version that this node declares, or by a later one. */
        YES,
        /**
         * Checked by an earlier application version than this node declares. The command may have fields that were
         * removed since.
         */
        BY_EARLIER_VERSION
    }

    /**
     * The log position, time, session and versions of the command that is being applied.
     *
     * @param index its index in the log
     * @param term the term in which it was proposed
     * @param timestamp the leader's clock when the command was proposed, in milliseconds since 1970. It is the same on
     *     every server and never decreases; a state machine must not use any other clock
     * @param session the client's session; 0 if the command was proposed without one
     * @param applicationVersion the lowest version that all members have declared by
     *     {@code RaftNodeBuilder.applicationVersion}, when the command was proposed; 0 if any member has declared none.
     *     It never decreases
     * @param publisher takes the events of {@link #publish}
     * @param features the cluster's {@linkplain Levels#features feature level} when the command was proposed. It never
     *     decreases. RaftKit's own layers choose their rules by it, so a wrapper must preserve it
     * @param checked whether the command has passed {@link StateMachine#check}; a wrapper must preserve it
     */
    record ApplyContext(
            long index,
            long term,
            long timestamp,
            long session,
            int applicationVersion,
            Consumer<Bytes> publisher,
            int features,
            Checked checked) {
        /** The context of a command that was not checked. */
        public ApplyContext(
                long index,
                long term,
                long timestamp,
                long session,
                int applicationVersion,
                Consumer<Bytes> publisher,
                int features) {
            this(index, term, timestamp, session, applicationVersion, publisher, features, Checked.NO);
        }

        /** The context of an unchecked command at {@linkplain Levels#features feature level} 0. */
        public ApplyContext(
                long index,
                long term,
                long timestamp,
                long session,
                int applicationVersion,
                Consumer<Bytes> publisher) {
            this(index, term, timestamp, session, applicationVersion, publisher, 0);
        }

        /**
         * The context of a command without a session, in a cluster without declared versions. Its events are ignored.
         */
        public ApplyContext(long index, long term, long timestamp) {
            this(index, term, timestamp, 0, 0, ApplyContext::ignore);
        }

        private static void ignore(Bytes event) {}

        /** This context with another publisher, for a state machine that wraps another. */
        public ApplyContext withPublisher(Consumer<Bytes> value) {
            return new ApplyContext(index, term, timestamp, session, applicationVersion, value, features, checked);
        }

        /**
         * Publishes an event to the clients that follow events ({@code RaftAccess.events}), once the command is
         * applied. The event must not share the bytes of a larger buffer. Events are not part of the state: each server
         * keeps the latest 16 MiB.
         */
        public void publish(Bytes event) {
            publisher.accept(event);
        }
    }

    /** An immutable copy or view of the state. */
    interface Capture extends AutoCloseable {
        /**
         * Writes the state. Called once, on another thread and concurrently with {@link StateMachine#apply}. An
         * exception of {@code target} fails the snapshot even if this method hides it, as {@code PrintWriter} does.
         */
        void writeTo(OutputStream target) throws IOException;

        /** Releases the capture. */
        @Override
        default void close() {}
    }
}
