package io.raftkit.runtime;

import io.raftkit.consensus.Input;
import io.raftkit.consensus.Message;
import io.raftkit.consensus.RaftCore;
import io.raftkit.model.RaftConfig;
import io.raftkit.runtime.node.HeapBytes;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.spi.EventLoop;
import jakarta.inject.Inject;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Holds AppendEntries that have overtaken an earlier one until the gap is filled. The core would refuse them, and the
 * leader would send its whole window again. To the core this is a delay in the network, so it cannot affect safety.
 *
 * <p>If the gap stays for a heartbeat interval, the missing message counts as lost, and the core gets the held
 * messages. At most {@code maxInFlightBytes} and one message wait. Runs on the raft loop.
 */
@NodeScope
final class EarlyEntries {
    private static final long NO_TERM = -1;

    private record Held(Input input, long previousIndex, long bytes) {}

    private final RaftCore core;
    private final RaftConfig config;
    private final EventLoop clock;
    private final Queue<Held> held = new PriorityQueue<>(1, Comparator.comparingLong(Held::previousIndex));
    private long heldBytes;
    private long waitingSince;

    /**
     * The term whose entries have been arriving without a loss. Requests of other terms may be log probes, which must
     * not be delayed.
     */
    private long streamingTerm = NO_TERM;

    @Inject
    EarlyEntries(RaftCore core, NodeSettings settings, NodeLoops loops) {
        this.core = core;
        this.config = settings.config();
        this.clock = loops.raft();
    }

    /** Buffers the input if it has arrived out of order, and returns whether it was buffered. */
    boolean holds(Input input) {
        if (input instanceof Input.Disconnected) { // a buffered message would make the leader look alive
            held.clear();
            heldBytes = 0;
            streamingTerm = NO_TERM;
        }
        if (!(input instanceof Input.Receive received && received.message() instanceof Message.AppendEntries request)
                || request.entries().isEmpty()) {
            return false;
        }
        if (request.previous().index() <= core.lastIndex()) {
            if (request.term() >= core.currentTerm()) { // the core may ignore a higher term, as a newcomer does
                streamingTerm = request.term();
            }
            return false;
        }
        if (request.term() != streamingTerm || heldBytes >= config.maxInFlightBytes()) {
            return false;
        }
        if (held.isEmpty()) {
            waitingSince = clock.nanoTime();
        }
        long bytes = HeapBytes.of(request.entries());
        held.add(new Held(input, request.previous().index(), bytes));
        heldBytes += bytes;
        return true;
    }

    /** Takes the first held message if the gap before it is filled or {@link #deadline} has passed; otherwise null. */
    @Nullable
    Input nextDue() {
        Held first = held.peek();
        if (first == null) {
            return null;
        }
        if (first.previousIndex() <= core.lastIndex()) {
            waitingSince = clock.nanoTime();
        } else if (clock.nanoTime() >= deadline()) {
            streamingTerm = NO_TERM;
        } else {
            return null;
        }
        heldBytes -= held.remove().bytes();
        return first.input();
    }

    /** When to call {@link #nextDue} at the latest. */
    long deadline() {
        return held.isEmpty()
                ? Long.MAX_VALUE
                : waitingSince + config.heartbeatInterval().toNanos();
    }
}
