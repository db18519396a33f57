package io.raftkit.runtime.session;

import io.raftkit.model.EntryType;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.session.SessionRequest;
import jakarta.inject.Inject;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;

/**
 * Lets a leader confirm the renewal of a session as soon as it is committed, however far the state machine lags behind
 * (ADR 0073). The confirmation is the answer that applying the renewal will give: the session is open in the applied
 * state, and no entry after that state can end it.
 *
 * <pre>
 *   applied: sessions 3 and 5 are open │ 41 command   42 close 5   43 renew 3   44 renew 5 │ commit index
 *                                                                  confirmed    answered when it is applied
 * </pre>
 *
 * <p>Followers record the entries that can end sessions too, because a new leader inherits them. Used on the raft loop,
 * unless a method says otherwise.
 */
@NodeScope
public final class LoggedRenewals {
    /** If more entries wait, all are forgotten, and no renewal is confirmed until they are applied. */
    private static final int MAX_ENTRIES = 4 * SessionTable.MAX_SESSIONS;

    private record Mention(LogId entry, long session) {}

    /** Entries that name sessions, in the order of the log. */
    private static final class Mentions {
        private final Deque<Mention> all = new ArrayDeque<>(0);
        private final Map<Long, Integer> bySession = new HashMap<>();

        void add(Mention mention) {
            all.addLast(mention);
            count(mention, 1);
        }

        boolean contain(long session) {
            return bySession.containsKey(session);
        }

        void keepAfter(long index) {
            while (!all.isEmpty() && all.getFirst().entry().index() <= index) {
                count(all.removeFirst(), -1);
            }
        }

        void keepUpTo(long index) {
            while (!all.isEmpty() && all.getLast().entry().index() > index) {
                count(all.removeLast(), -1);
            }
        }

        private void count(Mention mention, int change) {
            bySession.merge(mention.session(), change, (count, more) -> count + more == 0 ? null : count + more);
        }
    }

    private final ReplicatedState state;
    private final Deque<Mention> uncommitted = new ArrayDeque<>(0);
    private long lastIndex;

    // Guarded by this object.
    private final Mentions renewals = new Mentions();
    private final Mentions ends = new Mentions();

    /** Each entry of the log after this index that can end a session is in {@link #ends}. */
    private long knownAfter;

    /** The sessions as of {@link #appliedIndex} or a later entry. */
    private SessionTable sessions = new SessionTable();

    private long appliedIndex;

    @Inject
    LoggedRenewals(ReplicatedState state) {
        this.state = state;
    }

    /** Records entries that this node appends to its log. They replace all entries from their first index on. */
    public void appended(List<LogEntry> entries, boolean isLeader) {
        if (entries.isEmpty()) {
            return;
        }
        long before = entries.getFirst().index() - 1;
        if (before > lastIndex) { // the node has started with these entries
            skipTo(before);
        } else if (before < lastIndex) {
            truncateAfter(before);
        }
        for (LogEntry entry : entries) {
            if (entry.type() == EntryType.SESSION && !SessionRequest.hasCommand(entry.payload())) {
                record(entry, isLeader);
            }
        }
        lastIndex = before + entries.size();
    }

    private synchronized void record(LogEntry entry, boolean isLeader) {
        SessionRequest.endedBy(entry).forEach(session -> ends.add(new Mention(entry.id(), session)));
        if (isLeader && SessionRequest.renews(entry.payload())) {
            Mention renewal = new Mention(entry.id(), SessionRequest.sessionOf(entry.payload()));
            renewals.add(renewal);
            uncommitted.addLast(renewal);
        }
        if (ends.all.size() + renewals.all.size() > MAX_ENTRIES) {
            skipTo(entry.index());
        }
    }

    /** Records that the log continues after {@code index}, and that the entries up to it are unknown. */
    public synchronized void skipTo(long index) {
        truncateAfter(0);
        knownAfter = Math.max(knownAfter, index);
        lastIndex = index;
    }

    private synchronized void truncateAfter(long index) {
        uncommitted.removeIf(renewal -> renewal.entry().index() > index);
        renewals.keepUpTo(index);
        ends.keepUpTo(index);
    }

    /**
     * Confirms the renewals up to a new commit index.
     *
     * @param lastTerm the term of the last entry in the log. The renewals of other terms may have been replaced
     * @param confirm receives the entry of a renewal, and the index that this node has applied
     */
    public void committed(long index, long lastTerm, ObjLongConsumer<LogId> confirm) {
        while (!uncommitted.isEmpty() && uncommitted.getFirst().entry().index() <= index) {
            Mention renewal = uncommitted.removeFirst();
            long applied = appliedIndexIfOpen(renewal.session());
            if (applied != 0 && renewal.entry().term() == lastTerm) {
                confirm.accept(renewal.entry(), applied);
            }
        }
    }

    /** The applied index if the session is certain to be open at the end of the log; otherwise 0. */
    private synchronized long appliedIndexIfOpen(long session) {
        boolean isOpen = appliedIndex >= knownAfter && sessions.isOpen(session) && !ends.contain(session);
        return isOpen ? appliedIndex : 0;
    }

    /** Records that the state is that of the entry at {@code index}. On the apply loop. */
    public synchronized void applied(long index) {
        sessions = state.sessions();
        appliedIndex = index;
        knownAfter = Math.max(knownAfter, index); // a rebuilt state may go back, but the forgotten ends do not return
        renewals.keepAfter(index);
        ends.keepAfter(index);
    }

    /** Whether this node has appended a renewal of the session, and has not applied it yet. From any thread. */
    synchronized boolean hasRenewalOf(long session) {
        return renewals.contain(session);
    }
}
