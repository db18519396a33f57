package io.raftkit.testkit.simulation.observation;

import io.raftkit.consensus.Message;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;
import java.util.function.LongSupplier;

/**
 * Keeps the last changes of state for the report of a failure, and a hash of the whole run. {@code -Draftkit.trace=N}
 * sets the number of lines (40 by default); {@code -Draftkit.messages=true} adds a line for each message.
 */
public final class Trace implements Observer {
    private record Line(long at, Object what) {}

    private record Change(NodeStatus before, NodeStatus after) {
        @Override
        public String toString() {
            String role = before.role() == after.role() ? "" : before.role() + " -> ";
            return String.format(
                    Locale.ROOT,
                    "%s %s%s term %d leader %s commit %d applied %d log %d..%d snapshot %d",
                    after.id(),
                    role,
                    after.role(),
                    after.term(),
                    after.leader(),
                    after.commitIndex(),
                    after.lastApplied(),
                    after.firstIndex(),
                    after.lastIndex(),
                    after.snapshotIndex());
        }
    }

    private static final int KEPT = Integer.getInteger("raftkit.trace", 40);
    private static final boolean MESSAGES = Boolean.getBoolean("raftkit.messages");
    private static final double NANOS_PER_SECOND = 1e9;

    private final LongSupplier now;
    private final Deque<Line> lines = new ArrayDeque<>();
    private long hash;

    /** Creates an empty trace; {@code now} returns the virtual time in nanoseconds. */
    public Trace(LongSupplier now) {
        this.now = now;
    }

    /** The hash of the run so far; equal runs have equal hashes. */
    public long hash() {
        return hash;
    }

    /** Adds {@code value} and the current time to the hash. */
    public void mix(long value) {
        hash = Hashing.of(Hashing.of(hash, now.getAsLong()), value);
    }

    @Override
    public void noted(String what) {
        note(what);
    }

    /** Adds a line, and drops the oldest if there are too many; {@code what} is converted to text only for a report. */
    private void note(Object what) {
        lines.addLast(new Line(now.getAsLong(), what));
        if (lines.size() > KEPT) {
            lines.removeFirst();
        }
    }

    @Override
    public void started(NodeView node, NodeStatus status) {
        note(node.id() + " starts: " + new Change(status, status));
    }

    @Override
    public void changed(NodeView node, NodeStatus before, NodeStatus after) {
        mix(after.term());
        mix(after.commitIndex());
        boolean counts = before.role() != after.role()
                || before.term() != after.term()
                || before.commitIndex() != after.commitIndex()
                || before.lastIndex() > after.lastIndex()
                || before.snapshotIndex() != after.snapshotIndex();
        if (counts) {
            note(new Change(before, after));
        }
    }

    @Override
    public void sent(NodeView node, NodeId to, Message message) {
        if (MESSAGES) {
            note(node.id() + " -> " + to + ": " + message);
        }
    }

    @Override
    public void wiped(NodeId node) {
        note(node + " loses its disk");
    }

    /** Returns the lines, the newest last. */
    public String render() {
        StringBuilder text = new StringBuilder();
        for (Line line : lines) {
            text.append(String.format(Locale.ROOT, "%12.6f  %s%n", line.at / NANOS_PER_SECOND, line.what));
        }
        return text.toString();
    }
}
