package io.raftkit.runtime.session;

import io.raftkit.model.NodeStatus;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.QuietTime;
import io.raftkit.session.SessionRequest;
import io.raftkit.session.SessionRequest.Silent;
import io.raftkit.spi.EventLoop;
import jakarta.inject.Inject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Lets a leader end the sessions of silent clients, by an entry in the log. It counts only the time that it has
 * measured itself, in its current term: a change of leader, an outage, or a clock that is set expires no session. Nor
 * is a session silent while its renewal waits in the log for the state machine.
 */
@NodeScope
public final class SessionExpiry {
    private static final long CHECK_NANOS = 1_000_000_000;

    /** The minimum interval between checks when a session is about to expire. Each check visits all sessions. */
    private static final long MIN_CHECK_NANOS = CHECK_NANOS / 10;

    /** The longest interval between checks in a quiet group, where no session has been renewed since the last one. */
    private static final long MAX_QUIET_CHECK_NANOS = 10 * CHECK_NANOS;

    private static final long NANOS_PER_MILLI = 1_000_000;

    /**
     * The maximum time that is counted between two checks. If more time has passed, this node was stopped or held up,
     * and its clients' requests may still be in transit.
     */
    private static final long MAX_STEP_NANOS = 2 * CHECK_NANOS;

    /** The most sessions that one entry expires, to limit its size. */
    private static final int MAX_AT_ONCE = 1_000;

    /** The log index of a session's last request, and the time since this leader noticed that request. */
    private record Heard(long index, long silentNanos) {}

    private final ReplicatedState state;
    private final LoggedRenewals renewals;
    private final EventLoop apply;
    private final Lifecycle lifecycle;
    private final QuietTime quiet;
    private final int atOnce;

    /** The term in which this node leads; 0 if it does not. */
    private volatile long leadingTerm;

    // Used on the apply loop.
    private Map<Long, Heard> heard = new HashMap<>();
    private long measuredTerm;
    private long checkedAt;
    private long untilCheck = CHECK_NANOS;
    private boolean isScheduled;

    /** The shortest time that any session had left until its expiry at the last check. */
    private long leastLeft;

    /**
     * The delay of the pending timer if it was extended in a quiet group; otherwise 0. The next entry resets the timer.
     */
    private long quietWait;

    /**
     * How long the leader of a quiet (idle) group has chosen to wait for the next check. That check may age sessions by
     * this much more than {@link #MAX_STEP_NANOS}, because a planned wait is not a pause of the process.
     */
    private long plannedWait;

    /** Counts the timers, so that a replaced one does nothing. */
    private long timer;

    @Inject
    SessionExpiry(
            ReplicatedState state,
            LoggedRenewals renewals,
            NodeLoops loops,
            Lifecycle lifecycle,
            NodeSettings settings,
            QuietTime quiet) {
        this.atOnce = Math.max(
                1,
                Math.min(
                        MAX_AT_ONCE,
                        SessionRequest.Expire.fitting(settings.config().maxCommandBytes())));
        this.state = state;
        this.renewals = renewals;
        this.apply = loops.apply();
        this.lifecycle = lifecycle;
        this.quiet = quiet;
    }

    /** Records a change of role or term. */
    public void roleChanged(NodeStatus status) {
        leadingTerm = status.isLeader() ? status.term() : 0;
    }

    /**
     * Starts to watch the sessions, if there are any. On the apply loop, after entries were applied.
     *
     * @param propose proposes a request
     */
    public void applied(Consumer<SessionRequest.Expire> propose) {
        if (leadingTerm != measuredTerm) {
            check(propose); // a new leader begins to count now, not at the next check
        }
        if (!isScheduled || quietWait > 0) {
            quietWait = 0;
            schedule(untilCheck, propose);
        }
    }

    /** A follower needs no timer: it applies an entry when it becomes the leader. */
    private void schedule(long wait, Consumer<SessionRequest.Expire> propose) {
        long own = ++timer;
        isScheduled = measuredTerm != 0 && !state.sessions().all().isEmpty();
        if (isScheduled) {
            apply.schedule(wait, lifecycle.guard(() -> {
                if (own == timer) {
                    check(propose);
                    scheduleNext(propose);
                }
            }));
        }
    }

    /**
     * Schedules the next check. The leader of a quiet (idle) group waits for up to half of the time until the next
     * expiry, so that a pause of its process within that wait still expires no session.
     */
    private void scheduleNext(Consumer<SessionRequest.Expire> propose) {
        isScheduled = false;
        quietWait = 0;
        if (!quiet.isQuiet() || leadingTerm != measuredTerm) {
            applied(propose);
        } else {
            quietWait = leastLeft / 2 > CHECK_NANOS ? Math.min(leastLeft / 2, MAX_QUIET_CHECK_NANOS) : 0;
            plannedWait = quietWait;
            schedule(Math.max(quietWait, untilCheck), propose);
        }
    }

    private void check(Consumer<SessionRequest.Expire> propose) {
        untilCheck = CHECK_NANOS;
        long term = leadingTerm;
        if (term != measuredTerm) {
            measuredTerm = term;
            heard.clear();
        }
        if (term == 0) {
            return;
        }
        long now = apply.nanoTime();
        long step = Math.min(now - checkedAt, MAX_STEP_NANOS + plannedWait);
        plannedWait = 0;
        leastLeft = Long.MAX_VALUE;
        checkedAt = now;
        Map<Long, Heard> before = heard;
        List<Silent> silent = new ArrayList<>();
        heard = HashMap.newHashMap(before.size());
        for (SessionTable.Session session : state.sessions().all()) {
            Heard last = before.get(session.id);
            long silentNanos = last != null && last.index() == session.lastIndex ? last.silentNanos() + step : 0;
            long left = session.timeoutMillis * NANOS_PER_MILLI - silentNanos;
            leastLeft = Math.min(leastLeft, left);
            if (left > 0) {
                untilCheck = Math.min(untilCheck, Math.max(left, MIN_CHECK_NANOS));
            } else if (!renewals.hasRenewalOf(session.id)) {
                silent.add(new Silent(session.id, session.lastIndex));
            }
            heard.put(session.id, new Heard(session.lastIndex, silentNanos));
        }
        for (int from = 0; from < silent.size(); from += atOnce) {
            List<Silent> some = silent.subList(from, Math.min(silent.size(), from + atOnce));
            propose.accept(new SessionRequest.Expire(term, List.copyOf(some)));
        }
    }
}
