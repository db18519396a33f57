package io.raftkit.runtime;

import io.raftkit.error.NotLeaderException;
import io.raftkit.error.RaftException;
import io.raftkit.error.UnreachableException;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeHealth.Cause;
import io.raftkit.model.NodeStatus;
import io.raftkit.runtime.health.HealthCheck;
import io.raftkit.runtime.health.ServiceProbe;
import io.raftkit.runtime.health.ServiceProbe.Stalls;
import io.raftkit.runtime.node.EventReporter;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.QuietTime;
import io.raftkit.runtime.session.EventFeed;
import io.raftkit.spi.EventLoop;
import jakarta.inject.Inject;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Begins the turns of the {@link ServiceProbe}, and acts on a node's health: logs each cause once, and fails the
 * clients that would wait for events in vain.
 *
 * <p>A probe wakes a quiet group, so the turns pause there while the node has nothing left to do.
 */
@NodeScope
final class HealthWatch {
    private static final Logger LOG = LoggerFactory.getLogger(HealthWatch.class);

    /** Election timeouts between two probes of a quiet group's apply loop, at least. */
    private static final int TIMEOUTS_PER_QUIET_PROBE = 5;

    /** For programs of 0.2.0, whose loops over events end at a failure. A system property needs no change to them. */
    private static final String PATIENT_EVENTS = "io.raftkit.patientEvents";

    private final boolean areEventsPatient = Boolean.getBoolean(PATIENT_EVENTS);
    private final NodeSettings settings;
    private final RaftLoop raftLoop;
    private final ServiceProbe probe;
    private final HealthCheck check;
    private final EventFeed events;
    private final NodeLoops loops;
    private final Lifecycle lifecycle;
    private final QuietTime quiet;
    private final EventReporter reporter;

    /** The causes that were logged since the node last served. Guarded by this object. */
    private final Set<Cause> logged = EnumSet.noneOf(Cause.class);

    /** At most one task waits to fail them. */
    private final AtomicBoolean isFailingEvents = new AtomicBoolean();

    /** When the apply loop was last probed during a pause. Used on the raft loop. */
    private long probedAt;

    @Inject
    HealthWatch(
            NodeSettings settings,
            RaftLoop raftLoop,
            ServiceProbe probe,
            HealthCheck check,
            EventFeed events,
            NodeLoops loops,
            Lifecycle lifecycle,
            QuietTime quiet,
            EventReporter reporter) {
        this.settings = settings;
        this.raftLoop = raftLoop;
        this.probe = probe;
        this.check = check;
        this.events = events;
        this.loops = loops;
        this.lifecycle = lifecycle;
        this.quiet = quiet;
        this.reporter = reporter;
        this.probedAt = loops.raft().nanoTime();
    }

    /** Keeps time on the raft loop. If the state machine shares that loop and can block it, on the disk loop too. */
    void start() {
        awaitTurn(loops.raft());
        if (settings.isNonBlocking()) {
            awaitTurn(loops.disk());
        }
    }

    private void awaitTurn(EventLoop loop) {
        loop.schedule(probe.untilNextTurn(), lifecycle.guard(() -> {
            NodeStatus status = raftLoop.status();
            if (quiet.isQuiet() && probe.settles(status)) {
                review(check.of(status), probe.stalls(status));
                quiet.pause(this::afterPause);
                return;
            }
            if (probe.beginTurn(status)) {
                review(check.of(status), probe.stalls(status));
            }
            awaitTurn(loop);
        }));
    }

    private void afterPause() {
        if (quiet.isQuiet() && probe.settles(raftLoop.status())) {
            long now = loops.raft().nanoTime();
            if (now - probedAt
                    >= TIMEOUTS_PER_QUIET_PROBE
                            * settings.config().electionTimeout().toNanos()) {
                probedAt = now;
                probe.sendToApplyLoop();
            }
            quiet.pause(this::afterPause);
        } else {
            probe.resume(raftLoop.status());
            awaitTurn(loops.raft());
        }
    }

    /** Ends a pause of the turns, because the apply loop is held up. From any thread. */
    void resume() {
        if (quiet.isQuiet()) {
            loops.raft().execute(lifecycle.guard(() -> {
                probe.sendToApplyLoop();
                quiet.runPaused();
            }));
        }
    }

    private synchronized void review(NodeHealth health, Stalls stalls) {
        boolean isStalled = !stalls.reads().isZero()
                || !stalls.log().isZero()
                || !stalls.commits().isZero();
        if (health.cause() == Cause.NONE || health.cause() == Cause.REPLICAS_DIFFER) {
            if (!logged.isEmpty()) {
                logged.clear();
                reporter.info(LOG, "{} serves requests again", settings);
            }
            return;
        }
        if (isStalled && logged.add(health.cause())) {
            reporter.warn(LOG, "{} cannot serve requests ({}): {}", settings, health.cause(), health.reason());
        }
        // A node that is behind but catches up still has events for its clients.
        if (health.cause() == Cause.REMOVED
                || check.isSuperseded()
                || (!stalls.reads().isZero() && !stalls.isApplying())) {
            failEvents(health);
        }
    }

    /** Only once in a turn, so that a client that asks again at once does not spin. */
    private void failEvents(NodeHealth health) {
        if (!areEventsPatient && isFailingEvents.compareAndSet(false, true)) {
            loops.bulk().executeApart(lifecycle.guard(() -> {
                isFailingEvents.set(false);
                events.close(() -> noEvents(health));
            }));
        }
    }

    private static RaftException noEvents(NodeHealth health) {
        String message = "no events can be served here: " + health.reason()
                + ". Ask again, or start the node's JVM with -D" + PATIENT_EVENTS + "=true to keep waiting";
        return switch (health.cause()) {
            case REMOVED, LOST_DATA, NOT_A_MEMBER, NO_LEADER -> new NotLeaderException(message, null);
            default -> new UnreachableException(message);
        };
    }
}
