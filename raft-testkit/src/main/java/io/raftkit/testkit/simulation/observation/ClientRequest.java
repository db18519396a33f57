package io.raftkit.testkit.simulation.observation;

import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A request of a client and its outcome. */
public final class ClientRequest {
    /** The outcome as the client sees it. */
    public enum Outcome {
        /** The request is in progress. */
        PENDING,
        /** The request succeeded. */
        OK,
        /** The request had no effect and never will. */
        DEFINITELY_NOT,
        /** The request may have taken effect, or may still do so. */
        UNKNOWN
    }

    private final long number;
    private final boolean write;
    private final NodeId node;
    private final Bytes request;
    private final ReadLevel level;
    private Outcome outcome = Outcome.PENDING;
    private long position;
    private @Nullable Throwable failure;
    private Bytes result = Bytes.EMPTY;
    private Consumer<ClientRequest> whenDone = request -> {};

    /** Creates a request without a payload, for tests of oracles. */
    public ClientRequest(long number, boolean write, NodeId node) {
        this(number, write, node, Bytes.EMPTY);
    }

    /** Creates a command or linearizable query to {@code node}. */
    public ClientRequest(long number, boolean write, NodeId node, Bytes request) {
        this(number, write, node, request, ReadLevel.LINEARIZABLE);
    }

    private ClientRequest(long number, boolean write, NodeId node, Bytes request, ReadLevel level) {
        this.number = number;
        this.write = write;
        this.node = node;
        this.request = request;
        this.level = level;
    }

    /** Creates a query to {@code node}. */
    public static ClientRequest query(long number, NodeId node, Bytes query, ReadLevel level) {
        return new ClientRequest(number, false, node, query, level);
    }

    /** The number of the request, unique in a simulation. */
    public long number() {
        return number;
    }

    /** Whether the request is a command; otherwise it is a query. */
    public boolean isWrite() {
        return write;
    }

    /** The node that received the request. */
    public NodeId node() {
        return node;
    }

    /** Whether the answer must contain every write acknowledged before the request, as that of a command does. */
    public boolean isLinearizable() {
        return level.isLinearizable();
    }

    /** The consistency that a query requires. */
    public ReadLevel level() {
        return level;
    }

    /** The command or query. */
    public Bytes request() {
        return request;
    }

    public Outcome outcome() {
        return outcome;
    }

    /**
     * For a successful request: the number of commands in the state that answered it, counting the request itself if it
     * is a command.
     */
    public long position() {
        return position;
    }

    /** For a successful request: the result of the state machine. */
    public Bytes result() {
        return result;
    }

    /** Sets the listener for the outcome. */
    public void whenDone(Consumer<ClientRequest> listener) {
        whenDone = listener;
    }

    /** Passes this request to the listener that {@link #whenDone} has set. */
    public void done() {
        whenDone.accept(this);
    }

    /** Completes the request successfully. */
    public void succeed(long atPosition, Bytes answer) {
        position = atPosition;
        result = answer;
        outcome = Outcome.OK;
    }

    /** The cause if the request failed. */
    @Nullable
    public Throwable failure() {
        return failure;
    }

    /**
     * Completes the request with a failure.
     *
     * @param definitely whether the request certainly had no effect
     */
    public void fail(Throwable cause, boolean definitely) {
        failure = cause;
        outcome = definitely ? Outcome.DEFINITELY_NOT : Outcome.UNKNOWN;
    }

    @Override
    public String toString() {
        return (write ? "write " : "read ") + number + " at " + node + ": " + outcome;
    }
}
