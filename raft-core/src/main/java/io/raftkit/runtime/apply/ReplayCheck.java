package io.raftkit.runtime.apply;

import io.raftkit.model.EntryType;
import io.raftkit.model.Levels;
import io.raftkit.model.LogEntry;
import io.raftkit.model.RecoveredLog;
import io.raftkit.phrases.Log;
import io.raftkit.runtime.divergence.ReplicaComparison;
import io.raftkit.runtime.evidence.Statement;
import io.raftkit.runtime.node.Availability;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Peers;
import io.raftkit.runtime.session.EventFeed;
import io.raftkit.runtime.snapshot.Checkpoint;
import io.raftkit.runtime.state.ApplicationState;
import io.raftkit.runtime.state.ConditionTracker;
import io.raftkit.runtime.state.ConditionTracker.Replay;
import io.raftkit.session.SessionRequest;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.EventLoop;
import jakarta.inject.Inject;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a replay that contradicts the log from serving (ADR 0074). On the apply loop.
 *
 * <pre>
 *   snapshot ........ checkpoint .... end of the recovered log ........ caught up ........
 *            | no reads, snapshots or commits; confirmed events |  the same only after   | a difference
 *            |                                                  |  a contradiction       | is disputed
 * </pre>
 *
 * <p>Later entries may excuse a contradiction, so the replay goes on as far as it can do no harm: to the checkpoint,
 * which then replaces the state, or else to the last committed entry. There the node fetches a peer's snapshot, or
 * stops.
 */
@NodeScope
final class ReplayCheck {
    private static final Log LOG = Log.of(ReplayCheck.class);

    /**
     * How long a node asks its peers at least. It also waits as long as its own replay took, for they may replay too.
     */
    private static final int MIN_TIMEOUTS_FOR_PEERS = 10;

    private final NodeSettings settings;
    private final ReplayEvidence evidence;
    private final ApplyCursor cursor;
    private final Checkpoint checkpoint;
    private final ReplayGuard guard;
    private final ReplicaComparison comparison;
    private final ConditionTracker condition;
    private final EventFeed events;
    private final ApplicationState application;
    private final RecoveredLog recovered;
    private final Availability availability;
    private final Peers peers;
    private final EventLoop clock;
    private final long begunAt;
    private Runnable onChange = () -> {};

    /** Whether the next entry may be one that an earlier process has applied. */
    private boolean isRecovering = true;

    private boolean hasEnded;
    private @Nullable WayOn wayOn;
    private long stopsAt;

    /** What follows a contradiction that stands. */
    enum WayOn {
        CHECKPOINT,
        PEER
    }

    @Inject
    ReplayCheck(
            NodeSettings settings,
            ReplayEvidence evidence,
            ApplyCursor cursor,
            Checkpoint checkpoint,
            ReplayGuard guard,
            ReplicaComparison comparison,
            ConditionTracker condition,
            EventFeed events,
            ApplicationState application,
            RecoveredLog recovered,
            Availability availability,
            Peers peers,
            NodeLoops loops) {
        this.settings = settings;
        this.evidence = evidence;
        this.cursor = cursor;
        this.checkpoint = checkpoint;
        this.guard = guard;
        this.comparison = comparison;
        this.condition = condition;
        this.events = events;
        this.application = application;
        this.recovered = recovered;
        this.availability = availability;
        this.peers = peers;
        this.clock = loops.apply();
        this.begunAt = clock.nanoTime();
    }

    /** Sets the task that runs when the replay is confirmed, or must be replaced. */
    void onChange(Runnable task) {
        onChange = task;
    }

    /** How many of the next entries may be applied before {@link #applied}. A statement ends each batch. */
    int admit(List<LogEntry> batch) {
        if (isRecovering
                && isChecked()
                && condition.isConfirmed()
                && batch.getFirst().index() <= recovered.lastIndex()) {
            condition.setReplay(Replay.UNCONFIRMED);
            events.holdAfter(cursor.lastApplied());
        }
        boolean isInDoubt = !condition.isConfirmed();
        for (int i = 0; i < batch.size(); i++) {
            LogEntry entry = batch.get(i);
            if (SessionRequest.compares(entry)
                    || (isRecovering && (endsRecovery(entry) || entry.index() == checkpoint.index()))
                    || (isInDoubt && entry.type() == EntryType.NO_OP)) { // this node's own commands may follow
                return i + 1;
            }
        }
        return batch.size();
    }

    private boolean isChecked() {
        return settings.config().compareReplicas() && peers.features() >= Levels.EVIDENCE;
    }

    /** A later leader may have replaced the end of the recovered log by fewer entries. */
    private boolean endsRecovery(LogEntry entry) {
        return entry.index() >= recovered.lastIndex()
                || entry.term() > recovered.last().term();
    }

    /** Called after each batch, with its last entry and the statement in it. */
    void applied(LogEntry last, @Nullable Statement statement) {
        // A state on disk that has merely missed entries may be far too large to fetch.
        boolean isWeighed = isRecovering
                || !condition.isConfirmed()
                || (!comparison.hasCaughtUp() && (!application.isOnDisk() || recovered.lastIndex() == 0));
        if (statement != null && isWeighed && isChecked()) {
            evidence.weigh(last, statement, isRecovering ? recovered.lastIndex() - last.index() : -1);
            if (statement instanceof Statement.Claim claim && isRecovering && evidence.agreesWithClaims()) {
                events.holdAfter(claim.last());
            }
        }
        if (isRecovering && isChecked() && last.index() == checkpoint.index()) {
            evidence.compareLastRound(() -> evidence.compareCheckpoint(() -> afterCheckpoint(last)));
        } else {
            passed(last, isWeighed);
        }
    }

    private void afterCheckpoint(LogEntry last) {
        String contradiction = evidence.contradiction();
        if (contradiction != null && checkpoint.index() == last.index()) {
            warn(contradiction, "starts from the checkpoint of its last stop");
            replaceBy(WayOn.CHECKPOINT);
        } else {
            passed(last, true);
        }
    }

    private void passed(LogEntry last, boolean isWeighed) {
        checkpoint.applied(last.index());
        if (isRecovering && endsRecovery(last)) {
            isRecovering = false;
            evidence.compareLastRound(this::decide);
        } else if (isWeighed) {
            decide();
        }
    }

    private void decide() {
        String contradiction = evidence.contradiction();
        if (contradiction == null) {
            if (!isRecovering) {
                confirm();
            } else if (!condition.isConfirmed()) {
                condition.setReplay(Replay.UNCONFIRMED);
            }
            return;
        }
        if (condition.isConfirmed()) {
            events.holdAfter(0);
        }
        condition.setReplay(Replay.CONTRADICTED);
        boolean isAtEnd = !isRecovering && (availability.isLeader() || cursor.lastApplied() >= cursor.commitIndex());
        if (isAtEnd
                || application
                        .durable()
                        .filter(DurableStateMachine::isCommitDue)
                        .isPresent()) {
            askPeers(contradiction);
        }
    }

    private void askPeers(String contradiction) {
        long now = clock.nanoTime();
        long patience =
                MIN_TIMEOUTS_FOR_PEERS * settings.config().electionTimeout().toNanos();
        stopsAt = guard.hasSources() ? now + Math.max(patience, now - begunAt) : now;
        if (guard.hasSources()) {
            warn(contradiction, "asks the other members for a snapshot");
        }
        replaceBy(WayOn.PEER);
    }

    private void warn(String contradiction, String consequence) {
        LOG.warn(
                "{} {}, because its replay {}. If this build changes what commands do, raise applicationVersion, and"
                        + " guard the change by context.applicationVersion()",
                settings,
                consequence,
                contradiction);
    }

    private void replaceBy(WayOn way) {
        wayOn = way;
        condition.setReplay(Replay.CONTRADICTED);
        onChange.run();
    }

    private void confirm() {
        if (!hasEnded || !condition.isConfirmed()) {
            hasEnded = true;
            condition.setReplay(Replay.CONFIRMED);
            events.holdAfter(Long.MAX_VALUE);
            comparison.replayed(evidence.excuse());
            onChange.run();
        }
    }

    /** Null unless the state must be replaced before anything else is applied. */
    @Nullable
    WayOn wayOn() {
        return wayOn;
    }

    /** The checkpoint has turned out to be unreadable. */
    void lacksCheckpoint() {
        askPeers(String.valueOf(evidence.contradiction()));
    }

    /** Whether to ask the peers once more, or to stop. */
    ReplayGuard.Decision askOrStop() {
        if (clock.nanoTime() < stopsAt) {
            return new ReplayGuard.Fetch(true, false);
        }
        long millis = Math.max(clock.currentTimeMillis(), cursor.metadata().timestamp());
        Instant now =
                Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
        return new ReplayGuard.Stop(settings + " does not serve, because its replay " + evidence.contradiction()
                + ", and neither a checkpoint nor another member has the earlier state. Nothing is lost. Either"
                + " start the previous build and stop it cleanly, or take a snapshot with it, which saves that"
                + " state. Or accept the new results: start each member with acceptResultsBefore=" + now
                + " or a later time. To change what a command does, raise applicationVersion, and guard the change"
                + " by context.applicationVersion(). If the build is unchanged, its results vary: accept them, and"
                + " leave the varying part out by StateMachine.comparedPart."
                + " See docs/operations/RECOVERY.md#a-replay-contradicts-the-log");
    }

    /** A snapshot or the checkpoint has replaced the state. */
    void restored() {
        evidence.clear();
        wayOn = null;
        isRecovering &= cursor.lastApplied() < recovered.lastIndex();
        if (isRecovering) {
            condition.setReplay(Replay.CONFIRMED); // until the next batch
        } else {
            confirm();
        }
    }
}
