package io.raftkit.runtime.timer;

import io.raftkit.consensus.RaftCore;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.TimedCommand;
import io.raftkit.runtime.node.EventReporter;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.PreStartServices;
import io.raftkit.runtime.request.ClientRequests;
import io.raftkit.runtime.state.ApplicationState;
import io.raftkit.runtime.state.ConditionTracker;
import io.raftkit.shapes.Objections;
import io.raftkit.spi.EventLoop;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Announces that a leader is ready, and from then on proposes the commands of the state's timers (ADR 0058).
 *
 * <pre>
 *   raft loop: read the time of the log ──▶ apply loop: ask the state ──▶ due: propose, await the outcome
 *                                                                     └─▶ not due: wait
 * </pre>
 *
 * <p>Only one command is in flight, so a backlog of timers loads the group like one more client.
 *
 * <p>Nothing is scheduled until the state has a timer. On the apply loop, unless stated.
 */
@NodeScope
public final class LeaderTimers {
    /** The longest wait, which bounds the delay after a jump of the clock. */
    private static final long MAX_WAIT_MILLIS = 10_000;

    private final RaftCore core;
    private final ClientRequests requests;
    private final NodeLoops loops;
    private final Lifecycle lifecycle;
    private final EventReporter reporter;
    private final ConditionTracker condition;
    private final Objections objections;

    /** One lane per state machine. Lanes take turns, so that a stuck or busy lane delays no other. */
    private final List<TimerLane> lanes = new ArrayList<>();

    /** An immutable copy of {@link #lanes}, for other threads. */
    private final List<TimerLane> allLanes;

    /** The times of the scheduled checks for due timers. An event loop cannot cancel a scheduled task. */
    private final NavigableSet<Long> checks = new TreeSet<>();

    /** The term in which this node leads; 0 if it does not. */
    private volatile long leadingTerm;

    private long readyTerm;
    private boolean isInFlight;
    private volatile boolean hasHadTimers;

    @Inject
    LeaderTimers(
            RaftCore core,
            ClientRequests requests,
            ApplicationState application,
            NodeSettings settings,
            NodeLoops loops,
            PreStartServices early,
            ConditionTracker condition) {
        this.condition = condition;
        this.core = core;
        this.requests = requests;
        this.loops = loops;
        this.lifecycle = early.lifecycle();
        this.reporter = early.reporter();
        this.objections = application.objections();
        application.stack().timers().forEach((name, source) -> {
            String subject = (settings + ": the timers of the state machine " + name).strip();
            lanes.add(new TimerLane(subject, source, early.risks()));
        });
        this.allLanes = List.copyOf(lanes);
    }

    /** For how long the earliest timer has been due; zero unless this node leads. From any thread. */
    public Duration lateness() {
        long now = loops.raft().nanoTime();
        return Duration.ofNanos(
                allLanes.stream().mapToLong(lane -> lane.lateness(now)).reduce(0, Math::max));
    }

    /** Records a change of role or term. On the raft loop, after it was reported. */
    public void roleChanged(NodeStatus status) {
        leadingTerm = status.isLeader() ? status.term() : 0;
        if (hasHadTimers) {
            loops.apply().execute(lifecycle.guard(() -> lanes.forEach(TimerLane::reset)));
        }
    }

    /**
     * Lets entry timestamps run {@code millis} ahead of the wall clock, and checks for due timers; see
     * {@code SkippingLoops}. From any thread.
     */
    public CompletableFuture<?> skipTo(long millis) {
        return CompletableFuture.runAsync(
                () -> {
                    core.skipTimeTo(millis);
                    if (hasHadTimers) {
                        loops.apply()
                                .execute(lifecycle.guard(
                                        () -> schedule(loops.apply().nanoTime())));
                    }
                },
                loops.raft()::execute);
    }

    /**
     * Called after entries up to one of this term were applied. If this node leads that term, announces once that it is
     * ready, and schedules a check of the timers.
     */
    public void applied(long term) {
        if (term != leadingTerm) {
            return;
        }
        if (term != readyTerm) {
            readyTerm = term;
            isInFlight = false; // do not wait for an earlier term's proposal, which may stay undecided
            reporter.leaderReady(term);
        }
        if (hasHadTimers || objections.collect(this::hasTimer)) {
            hasHadTimers = true;
            // The delay lets one check cover many batches.
            checkAt(loops.apply().nanoTime() + TimerLane.PAUSE_NANOS);
        }
    }

    private boolean hasTimer() {
        for (TimerLane lane : lanes) {
            if (!lane.isEmpty()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Schedules a check for due timers. Does nothing if one is pending at or before this time, because each check
     * schedules the next one.
     */
    private void checkAt(long at) {
        if (checks.floor(at) == null) {
            schedule(at);
        }
    }

    private void schedule(long at) {
        checks.add(at);
        EventLoop raft = loops.raft();
        raft.schedule(at - loops.apply().nanoTime(), lifecycle.guard(() -> {
            long timeOfLog = core.timeOfLog(raft.clocks());
            long readAt = loops.apply().nanoTime();
            loops.apply().execute(lifecycle.guard(() -> {
                checks.remove(at);
                check(timeOfLog, readAt);
            }));
        }));
    }

    private void check(long timeOfLog, long readAt) {
        if (readyTerm != leadingTerm || !condition.canServe() || isInFlight) {
            return;
        }
        for (TimerLane lane : lanes) {
            TimedCommand<Bytes> timer = objections
                    .collect(() -> Optional.ofNullable(lane.next(timeOfLog, readAt)))
                    .orElse(null);
            if (timer != null && timer.dueAt() > timeOfLog) {
                checkAt(readAt + waitNanos(timer.dueAt() - timeOfLog));
            } else if (readAt < lane.retryAt()) {
                checkAt(lane.retryAt());
            } else if (timer != null) {
                propose(lane, timer, timeOfLog);
                return;
            }
        }
    }

    /**
     * Half of the remaining time, because log timestamps may advance at twice the normal speed (ADR 0021); at most
     * {@link #MAX_WAIT_MILLIS}.
     */
    private static long waitNanos(long millisLeft) {
        return TimeUnit.MILLISECONDS.toNanos(Math.min(millisLeft - millisLeft / 2, MAX_WAIT_MILLIS));
    }

    private void propose(TimerLane lane, TimedCommand<Bytes> timer, long timeOfLog) {
        lanes.remove(lane);
        lanes.add(lane);
        isInFlight = true;
        long term = readyTerm;
        var _ = send(timer.command())
                .whenComplete((result, failure) -> loops.apply().execute(lifecycle.guard(() -> {
                    if (term == leadingTerm) {
                        decided(lane, timer, timeOfLog, failure);
                    }
                })));
    }

    private CompletableFuture<Bytes> send(Bytes command) {
        try {
            return objections.collect(() -> requests.proposeOfTimer(command));
        } catch (Throwable e) { // the command is too long, or has failed the state machine's check
            return CompletableFuture.failedFuture(e);
        }
    }

    private void decided(TimerLane lane, TimedCommand<Bytes> timer, long proposedAt, @Nullable Throwable failure) {
        long now = loops.apply().nanoTime();
        if (failure == null) {
            lane.applied(timer, proposedAt, now);
        } else {
            lane.refused(failure, now);
        }
        isInFlight = false;
        checkAt(now);
    }
}
