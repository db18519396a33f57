package io.raftkit.testkit.simulation.oracle;

import io.raftkit.model.EntryType;
import io.raftkit.model.LogEntry;
import io.raftkit.session.SessionRequest;
import io.raftkit.testkit.simulation.observation.AppliedCommand;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observer;
import io.raftkit.testkit.simulation.observation.Violation;
import java.util.HashMap;
import java.util.Map;

/**
 * A state contains every command of the log once. The commands of a session are applied in the order in which its
 * client proposed them, however often it has sent them. The exception is a {@code PreparedCommand} that is applied
 * through {@code Session.ask}: that request has no sequence number ({@code SessionRequest.UNORDERED}).
 */
final class ExactlyOnce implements Observer {
    private static final String NAME = "Exactly Once";

    private final CommittedLog committedLog;

    /** The last command of each session that any node has applied. */
    private final Map<Long, AppliedCommand> latest = new HashMap<>();

    /** Compares states with {@code committedLog}. */
    ExactlyOnce(CommittedLog committedLog) {
        this.committedLog = committedLog;
    }

    @Override
    public void applied(NodeView node, AppliedCommand applied) {
        long index = applied.context().index();
        long expected = committedLog.commandsUpTo(index);
        if (applied.position() != expected) {
            throw new Violation(
                    NAME,
                    node.id() + " has applied " + applied.position() + " commands up to " + index + " instead of "
                            + expected);
        }
        if (applied.context().session() != 0 && isOrdered(index)) {
            latest.merge(applied.context().session(), applied, ExactlyOnce::later);
        }
    }

    private boolean isOrdered(long index) {
        LogEntry entry = committedLog.entry(index);
        return !(entry.type() == EntryType.SESSION
                && SessionRequest.of(entry) instanceof SessionRequest.Apply apply
                && apply.sequence() == SessionRequest.UNORDERED);
    }

    private static AppliedCommand later(AppliedCommand one, AppliedCommand other) {
        if (other.context().index() <= one.context().index()) {
            return one; // another node has applied both before
        }
        if (other.request() < one.request()) {
            throw new Violation(
                    NAME,
                    "session " + one.context().session() + " proposed write " + other.request() + " before write "
                            + one.request() + ", but they were applied in the other order");
        }
        return other;
    }
}
