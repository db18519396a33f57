package io.raftkit.runtime.divergence;

import static io.raftkit.runtime.checksum.RunChecksums.RUN;

import io.raftkit.consensus.Input;
import io.raftkit.consensus.Message.ChecksumsResponse;
import io.raftkit.consensus.Message.RequestChecksums;
import io.raftkit.consensus.RaftCore;
import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeId;
import io.raftkit.model.ReplicaDifference;
import io.raftkit.phrases.Log;
import io.raftkit.runtime.checksum.RunChecksums;
import io.raftkit.runtime.checksum.StateDigest;
import io.raftkit.runtime.divergence.LeaderComparison.Reach;
import io.raftkit.runtime.node.EventReporter;
import io.raftkit.runtime.node.Inbox;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Peers;
import io.raftkit.runtime.snapshot.StateHasher;
import io.raftkit.runtime.state.ConditionTracker;
import io.raftkit.runtime.state.Divergence;
import io.raftkit.spi.EventLoop;
import jakarta.inject.Inject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Compares the {@link RunChecksums} of the members (ADR 0031): answers the leader, and lets a {@link LeaderComparison}
 * ask while this node leads. All of that runs on the apply loop, so that the checksums need no lock.
 *
 * <p>A node that was found to differ reports that to each later leader, and {@link Suspicion} decides what follows.
 */
@NodeScope
public final class ReplicaComparison {
    /** The most checksums in a message: 2 KiB, which fits into the smallest frame. */
    static final int MAX_RUNS = 256;

    private static final Log LOG = Log.of(ReplicaComparison.class);

    private static final int HEARTBEATS_PER_ROUND = 5;

    /** The most messages that wait for the apply loop. Further ones are dropped: the next round repeats them. */
    private static final int MAX_WAITING = 64;

    private final NodeSettings settings;
    private final RunChecksums checksums;
    private final InitialStateComparison firstStates;
    private final Peers peers;
    private final EventReporter reporter;
    private final ConditionTracker condition;
    private final Suspicion suspicion;
    private final UpgradeCheck upgrade;
    private final StateSurvey survey;
    private final StateHasher hasher;
    private final Inbox inbox;
    private final Lifecycle lifecycle;
    private final EventLoop apply;
    private final LeaderComparison asLeader;
    private final Reminders reminders;
    private final long roundNanos;
    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicBoolean isRoundWaiting = new AtomicBoolean();

    /** When the last round was due. Used on the raft loop. */
    private long roundAt;

    private volatile Map<NodeId, Reach> followers = Map.of();

    private volatile List<ReplicaDifference> ofFollowers = List.of();
    private volatile boolean hasFailed;

    private boolean isStepPending;

    /** This node's own divergence as it was last sent to the other members; null for none. */
    private @Nullable ReplicaDifference announced;

    @Inject
    ReplicaComparison(
            NodeSettings settings,
            RunChecksums checksums,
            InitialStateComparison firstStates,
            Peers peers,
            EventReporter reporter,
            ConditionTracker condition,
            Suspicion suspicion,
            UpgradeCheck upgrade,
            StateSurvey survey,
            StateHasher hasher,
            Inbox inbox,
            Lifecycle lifecycle,
            NodeLoops loops) {
        this.settings = settings;
        this.checksums = checksums;
        this.firstStates = firstStates;
        this.peers = peers;
        this.reporter = reporter;
        this.condition = condition;
        this.suspicion = suspicion;
        this.upgrade = upgrade;
        this.survey = survey;
        this.hasher = hasher;
        this.inbox = inbox;
        this.lifecycle = lifecycle;
        this.apply = loops.apply();
        this.asLeader = new LeaderComparison(settings, checksums, new Host());
        this.reminders = new Reminders(settings.self(), peers);
        this.roundNanos = settings.config().heartbeatInterval().toNanos() * HEARTBEATS_PER_ROUND;
        this.roundAt = loops.raft().nanoTime();
    }

    /**
     * The divergences of this node and, while it leads, of its followers, except those that are only suspected. From
     * any thread.
     */
    public List<ReplicaDifference> differences() {
        List<ReplicaDifference> all = new ArrayList<>();
        ReplicaDifference own = ownDifference();
        if (own != null && Divergence.isReported(own)) {
            all.add(own);
        }
        all.addAll(ofFollowers);
        all.addAll(firstStates.differences());
        return List.copyOf(all);
    }

    /** Starts a round of checksum requests to the followers if one is due. On the raft loop, after each tick. */
    public void tick(RaftCore core, long now) {
        if (!takesPart() || now - roundAt < roundNanos) {
            return;
        }
        roundAt = now;
        List<RaftCore.Replica> replicas = core.followers();
        if (replicas.isEmpty() && followers.isEmpty()) {
            return;
        }
        int inUse = core.status(0).configuration().levels().features();
        Map<NodeId, Reach> present = new LinkedHashMap<>();
        replicas.forEach(replica -> present.put(replica.id(), reach(replica, inUse)));
        followers = present;
        if (isRoundWaiting.compareAndSet(false, true)) {
            execute(() -> {
                isRoundWaiting.set(false);
                asLeader.round(followers);
                firstStates.round(followers);
            });
        }
    }

    private boolean takesPart() {
        return settings.config().compareReplicas() && settings.levels().features() >= Levels.REVISED_RULES;
    }

    /**
     * Whether a follower can be asked for checksums. Below {@link Levels#REVISED_RULES}, replicas are not
     * compared.
     */
    private Reach reach(RaftCore.Replica follower, int featuresInUse) {
        if (Math.max(featuresInUse, follower.levels().features()) < Levels.REVISED_RULES) {
            return Reach.NEVER;
        }
        return follower.silentNanos() < roundNanos ? Reach.NOW : Reach.LATER;
    }

    /**
     * Answers a request for checksums from the leader, or from a member that holds a {@link DivergenceVote}. From any
     * thread.
     */
    public void onRequest(NodeId from, RequestChecksums request) {
        offer(() -> {
            ReplicaDifference recalled = reminders.onRequest(from, request);
            ReplicaDifference told = recalled != null && condition.mayHaveForgotten() ? recalled : request.difference();
            if (told != null && takesPart() && told.node().equals(settings.self()) && suspicion.begin(told)) {
                reporter.replicasDiffer(List.of(told));
            }
            if (!request.equals(InitialStateComparison.REQUEST) || !takesPart()) {
                peers.send(from, answer(request));
            } else if (checksums.lastApplied() > 0) { // until then, a snapshot may replace the initial state
                firstStates.answer(from);
            }
        });
    }

    private ChecksumsResponse answer(RequestChecksums request) {
        int version = settings.levels().application();
        ReplicaDifference own = ownDifference();
        long first = request.firstIndex();
        long last = request.lastIndex();

        if ((DivergenceVote.asksToConfirm(request) && !suspicion.mayConfirm()) || last < first || !takesPart()) {
            return new ChecksumsResponse(first, last, Bytes.EMPTY, version, own);
        }
        if (checksums.lastApplied() < last) {
            // only complete runs of RUN entries
            last = Math.max(first, RunChecksums.startOfRun(checksums.lastApplied() + 1)) - 1;
        }
        last = first - 1 + Math.min(last - (first - 1), (long) MAX_RUNS * RUN);
        ByteBuffer runs = ByteBuffer.allocate((int) ((last - first + RUN) / RUN) * Long.BYTES);
        for (long end = first - 1 + RUN; runs.hasRemaining(); end += RUN) {
            runs.putLong(checksums.at(Math.min(end, last)));
        }
        return new ChecksumsResponse(first, last, Bytes.wrap(runs.array()), version, own);
    }

    /** Takes another member's response, or its request for a hash. From any thread. */
    public void onResponse(NodeId from, ChecksumsResponse response) {
        HashReport report = HashReport.in(response);
        if (report != null) {
            offer(() -> {
                reminders.onResponse(from, response);
                survey.onReport(from, report);
            });
        } else if (InitialStateComparison.isAnswer(response)) {
            offer(() -> {
                suspicion.onFirstState(from, StateDigest.decode(response.checksums()));
                if (followers.containsKey(from)) {
                    firstStates.onResponse(from, response);
                }
            });
        } else if (response.runs() <= MAX_RUNS) {
            offer(() -> {
                reminders.onResponse(from, response);
                suspicion.onChecksum(from, response, asLeader.checksum(response, 0));
                asLeader.onResponse(from, response);
            });
        }
    }

    /** Resumes a divergence check from before the restart, and starts the check of a new application version. */
    public void start() {
        if (suspicion.isOpen() || upgrade.isOpen()) {
            execute(() -> {});
        }
    }

    /**
     * Whether this upgraded node is not ready until it has compared its state with members on the active version. From
     * any thread.
     */
    public boolean delaysReadiness() {
        return !hasFailed && upgrade.delaysReadiness();
    }

    private void step() {
        suspicion.step();
        long earliest =
                Math.max(Math.max(suspicion.entryToSurvey(), upgrade.step()), firstStates.needsSurvey() ? 1 : 0);
        Evidence found = earliest == 0 ? null : survey.step(earliest).orElse(null);
        if (found == null) {
            stepAfter(earliest == 0 || survey.isBackingOff() ? HEARTBEATS_PER_ROUND : StateSurvey.HEARTBEATS_PER_STEP);
            return;
        }
        Runnable conclude = () -> execute(() -> {
            // Run the upgrade check first: it can prove a difference that Suspicion would leave undecided.
            upgrade.surveyed(found);
            suspicion.surveyed(found);
            firstStates.surveyed(found, hasher);
            stepAfter(HEARTBEATS_PER_ROUND);
        });
        boolean mayBeOutvoted = suspicion.dependsOnRepeatable(found);
        if (mayBeOutvoted || firstStates.dependsOnRepeatable(found)) {
            hasher.checkRepeatable(mayBeOutvoted, conclude);
        } else {
            conclude.run();
        }
    }

    private void stepAfter(int heartbeats) {
        apply.schedule(
                heartbeats * settings.config().heartbeatInterval().toNanos(),
                () -> execute(() -> isStepPending = false));
    }

    /**
     * Tells all members when this node's recorded divergence changes, because the leader of a quiet (idle) group does
     * not poll.
     */
    private void announce() {
        ReplicaDifference own = ownDifference();
        if (!Objects.equals(own, announced) && peers.features() >= Levels.REVISED_RULES) {
            announced = own;
            inbox.offer(
                    new Input.HostChanged(settings.self())); // wakes a quiet group, whose leader or version may change

            peers.members().forEach(member -> peers.send(member, answer(new RequestChecksums(1, 0, null))));
        }
    }

    private @Nullable ReplicaDifference ownDifference() {
        Divergence own = condition.now().divergence();
        return own == null ? null : own.toSend();
    }

    /**
     * See {@code RaftNode.acceptState}. Forgets the checksums, which would show the same difference. From any thread.
     */
    public void accept(CompletableFuture<Long> answer) {
        apply.execute(lifecycle.guard(() -> {
            try {
                if (condition.now().divergence() != null) {
                    checksums.restored(checksums.lastApplied());
                    upgrade.end();
                }
                checksums.ignoreUpTo(checksums.lastApplied());
                suspicion.accept();
                LOG.info("{}: an operator has accepted its state", settings);
                firstStates.accept();
                execute(this::announce);
                answer.complete(checksums.lastApplied());
            } catch (IOException | RuntimeException e) {
                answer.completeExceptionally(
                        new StorageException(settings + " cannot update its divergence marker: " + e, e));
            }
        }));
    }

    /** Records that the connection to a server was lost. From any thread. */
    public void disconnected(NodeId peer) {
        if (followers.containsKey(peer) || suspicion.isOpen() || upgrade.isOpen()) {
            offer(() -> {
                survey.disconnected(peer);
                asLeader.repeat(peer);
                firstStates.repeat(peer);
            });
        }
    }

    private void offer(Runnable task) {
        if (hasFailed) {
            return;
        }
        if (waiting.incrementAndGet() > MAX_WAITING) {
            waiting.decrementAndGet();
            return;
        }
        execute(() -> {
            waiting.decrementAndGet();
            task.run();
        });
    }

    /**
     * Runs a task on the apply loop. If the task throws, the comparison ends, but the node keeps running.
     */
    private void execute(Runnable task) {
        apply.execute(lifecycle.guard(() -> {
            if (hasFailed) {
                return;
            }
            try {
                task.run();
                if (!isStepPending && (suspicion.isOpen() || firstStates.needsSurvey() || upgrade.isOpen())) {
                    isStepPending = true;
                    step();
                }
                announce();
                ofFollowers = asLeader.differences();
            } catch (RuntimeException | AssertionError | LinkageError e) {
                hasFailed = true;
                ofFollowers = List.of();
                LOG.warn(
                        "{} no longer compares its results with those of other members, because the comparison has"
                                + " failed. The node keeps running; restart it to resume the comparison",
                        settings,
                        e);
            }
        }));
    }

    /** Whether a failure has ended the comparison. From any thread. */
    public boolean hasFailed() {
        return hasFailed;
    }

    private final class Host implements LeaderComparison.Host {
        @Override
        public void ask(NodeId follower, RequestChecksums request) {
            peers.send(follower, request);
        }

        @Override
        public void found(List<ReplicaDifference> verdict) {
            verdict.stream().filter(each -> each.node().equals(settings.self())).forEach(suspicion::begin);
            reporter.replicasDiffer(verdict);
        }

        @Override
        public boolean differs() {
            return condition.now().divergence() != null;
        }

        @Override
        public Configuration members() {
            return peers.configuration();
        }
    }
}
