package io.raftkit.testkit.simulation.oracle;

import io.raftkit.model.Bytes;
import io.raftkit.model.LogEntry;
import io.raftkit.session.SessionRequest;
import io.raftkit.session.SessionRequest.Silent;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Derives from the committed log which commands the state machine must apply (diss. 6.3). A session's command is
 * applied if the session is open, the previous command was applied, and this one was not applied yet. Several requests
 * may carry the same {@code PreparedCommand}, which a number, its ticket, identifies. Only the first counts: it applies
 * the command, unless it is a {@code Skip} request.
 *
 * <p>Like the session table of a node, but without the cached results, and without its size limits, which no simulation
 * reaches.
 */
final class ExpectedCommands {
    private static final class Session {
        private final Set<Long> tickets = new HashSet<>();
        private long applied;
        private long lastIndex;

        private Session(long opened) {
            lastIndex = opened;
        }
    }

    private final Map<Long, Session> open = new HashMap<>();

    /** Takes the next committed entry, and returns the command that it applies; null if there is none. */
    @Nullable
    Bytes next(LogEntry entry) {
        return switch (entry.type()) {
            case COMMAND -> entry.payload();
            case SESSION -> next(entry.index(), SessionRequest.of(entry));
            case NO_OP, CONFIGURATION -> null;
        };
    }

    private @Nullable Bytes next(long index, SessionRequest request) {
        switch (request) {
            case SessionRequest.Apply apply -> {
                return isNext(index, apply.session(), apply.sequence(), apply.ticket()) ? apply.command() : null;
            }
            case SessionRequest.Skip skip -> isNext(index, skip.session(), skip.sequence(), skip.ticket());
            case SessionRequest.KeepAlive alive -> heard(index, alive.session());
            case SessionRequest.Open _ -> open.put(index, new Session(index));
            case SessionRequest.Close close -> open.remove(close.session());
            case SessionRequest.Expire expire ->
                expire.sessions().stream().filter(this::isSilent).forEach(silent -> open.remove(silent.session()));
            case SessionRequest.Declare _, SessionRequest.Compare _ -> {}
        }
        return null;
    }

    private boolean isNext(long index, long id, long sequence, long ticket) {
        Session session = heard(index, id);
        if (session == null) {
            return false;
        }
        boolean isInOrder = sequence == session.applied + 1;
        if (isInOrder) {
            session.applied++;
        }
        if (ticket == 0) {
            return isInOrder;
        }
        return (isInOrder || sequence == SessionRequest.UNORDERED) && session.tickets.add(ticket);
    }

    private @Nullable Session heard(long index, long id) {
        Session session = open.get(id);
        if (session != null) {
            session.lastIndex = index;
        }
        return session;
    }

    private boolean isSilent(Silent silent) {
        Session session = open.get(silent.session());
        return session != null && session.lastIndex == silent.since();
    }
}
