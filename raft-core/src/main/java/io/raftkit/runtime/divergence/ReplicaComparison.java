package io.raftkit.runtime.divergence;

import static io.raftkit.runtime.checksum.RunChecksums.RUN;

import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.Levels;
import io.raftkit.model.ReplicaDifference;
import io.raftkit.phrases.Log;
import io.raftkit.runtime.checksum.RunChecksums;
import io.raftkit.runtime.evidence.Disputes;
import io.raftkit.runtime.evidence.Standing;
import io.raftkit.runtime.evidence.Statement;
import io.raftkit.runtime.evidence.Statement.Claim;
import io.raftkit.runtime.evidence.Statement.Dispute;
import io.raftkit.runtime.evidence.Statements;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Peers;
import io.raftkit.runtime.node.PreStartServices;
import io.raftkit.runtime.request.PendingProposals;
import io.raftkit.runtime.request.PendingReads;
import io.raftkit.runtime.session.ReplicatedState;
import io.raftkit.runtime.state.ConditionTracker;
import io.raftkit.runtime.state.Divergence;
import io.raftkit.spi.EventLoop;
import jakarta.inject.Inject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes this node's {@link Statement}s, and reports what follows from those of all members (ADR 0031). On the apply
 * loop, unless stated.
 *
 * <p>Each step compares what the node has to say with the {@link Disputes}, and proposes the first thing that they
 * lack. So a lost statement is made again, and a node that has nothing to say sets no timer.
 */
@NodeScope
public final class ReplicaComparison {
    private static final Log LOG = Log.of(ReplicaComparison.class);
    private static final int HEARTBEATS_PER_STEP = 5;

    /** The most checksums in a claim: 2 KiB, which fits into the smallest frame. */
    private static final int MAX_RUNS = 256;

    private final NodeSettings settings;
    private final ReplicatedState state;
    private final RunChecksums checksums;
    private final Rounds rounds;
    private final Witness witness;
    private final OwnVerdict verdict;
    private final FirstStates firstStates;
    private final UpgradeCheck upgrade;
    private final ConditionTracker condition;
    private final PendingProposals proposals;
    private final PendingReads reads;
    private final Peers peers;
    private final PreStartServices node;
    private final EventLoop apply;
    private final Runnable step = this::step;

    /** The reported differences of all members, by the log. */
    private volatile List<ReplicaDifference> logged = List.of();

    private boolean hasReplayed;
    private boolean hasCaughtUp;
    private boolean hasLoggedVariation;
    private boolean isAsking;
    private boolean isTimerSet;
    private boolean isClaimDue;
    private long changeAtLastTimer;
    private long seenRound = -1;
    private long seenReplacements;

    @Inject
    ReplicaComparison(
            NodeSettings settings,
            ReplicatedState state,
            RunChecksums checksums,
            Rounds rounds,
            Witness witness,
            OwnVerdict verdict,
            FirstStates firstStates,
            UpgradeCheck upgrade,
            ConditionTracker condition,
            PendingProposals proposals,
            PendingReads reads,
            Peers peers,
            PreStartServices node,
            NodeLoops loops) {
        this.settings = settings;
        this.state = state;
        this.checksums = checksums;
        this.rounds = rounds;
        this.witness = witness;
        this.verdict = verdict;
        this.firstStates = firstStates;
        this.upgrade = upgrade;
        this.condition = condition;
        this.proposals = proposals;
        this.reads = reads;
        this.peers = peers;
        this.node = node;
        this.apply = loops.apply();
    }

    /**
     * The differences of this node and, while it leads, of the other members, except those that are only suspected.
     * From any thread.
     */
    public List<ReplicaDifference> differences() {
        Divergence found = condition.now().divergence();
        Stream<ReplicaDifference> own =
                (found != null && found.isReported()) ? Stream.of(found.difference()) : Stream.empty();
        Stream<ReplicaDifference> others = Stream.concat(logged.stream(), firstStates.differences().stream())
                .filter(each -> isLeader() && !each.node().equals(settings.self()));
        return Stream.concat(own, others).toList();
    }

    /** Whether this upgraded node has yet to compare its state with those of the active version. From any thread. */
    public boolean delaysReadiness() {
        return upgrade.delaysReadiness();
    }

    /** Whether this node has applied all that was committed at some time since its start. */
    public boolean hasCaughtUp() {
        return hasCaughtUp;
    }

    public boolean doFirstStatesDiffer() {
        return firstStates.doDiffer();
    }

    /** The entries that an earlier process may have applied are behind this node, and their results stand. */
    public void replayed(Statement.@Nullable Reason excuse) {
        hasReplayed = true;
        if (excuse != null) {
            rounds.excuse(excuse);
        }
        follow();
        step();
    }

    /** Called after each batch, with the statement in its last entry, before any read sees the new state. */
    public void stated(@Nullable Statement statement) {
        if (statement != null) {
            LOG.debug("{} applies {} at entry {}", settings, statement, checksums.lastApplied());
        }
        switch (statement) {
            case Claim claim -> rounds.claimed(claim, hasCaughtUp);
            case Dispute dispute
            when hasOpened() -> {
                witness.opened(dispute.mismatch());
                rounds.opened(dispute, hasCaughtUp);
            }
            case Statement.Notice _ -> rounds.forget();
            case null, default -> {}
        }
        if (statement != null || state.disputes().round() != seenRound) {
            follow();
        }
    }

    /** Whether the last applied entry has opened a round. */
    private boolean hasOpened() {
        return state.disputes().round() == checksums.lastApplied();
    }

    /** Called after {@link #stated}, once a state on disk can be committed with the batch. */
    public void applied(@Nullable Statement statement) {
        if (statement instanceof Dispute dispute && hasOpened() && hasCaughtUp && takesPart()) {
            witness.join(dispute.wantsHashes(), step);
        }
        if (statement != null || state.disputes().round() != seenRound) {
            step();
        } else if (!isTimerSet) {
            setTimerIfNeeded();
        }
    }

    /** A snapshot or a checkpoint has replaced the state. */
    public void restored() {
        witness.leave();
        rounds.forget();
        if (condition.replacements() != seenReplacements) {
            seenReplacements = condition.replacements();
            verdict.replaced();
        }
        follow();
        step();
    }

    private void follow() {
        Configuration members = state.configuration();
        if (!hasReplayed || members == null || !isActive(members)) {
            return;
        }
        verdict.follow();
        if (state.disputes().doResultsVary() && !hasLoggedVariation) {
            hasLoggedVariation = true;
            LOG.info(
                    "{}: results vary although the states are equal, so they do not confirm a replay. Leave the"
                            + " varying part out by StateMachine.comparedPart",
                    settings);
        }
        List<ReplicaDifference> before = logged;
        logged = state.disputes().open().stream()
                .filter(each -> !each.isSuspected())
                .map(Standing::divergence)
                .flatMap(Stream::ofNullable)
                .map(Divergence::difference)
                .toList();
        logged.stream()
                .filter(each -> hasCaughtUp && (isLeader() || each.node().equals(settings.self())))
                .filter(each -> before.stream().noneMatch(known -> known.node().equals(each.node())))
                .forEach(node.reporter()::replicaDiffers);
    }

    private boolean isActive(Configuration members) {
        return members.levels().features() >= Levels.EVIDENCE && verdict.isMemberOf(members);
    }

    private boolean takesPart() {
        return settings.config().compareReplicas();
    }

    private boolean isLeader() {
        return node.availability().isLeader();
    }

    private void step() {
        Configuration members = state.configuration();
        seenRound = state.disputes().round();
        if (hasReplayed && members != null && isActive(members) && condition.isConfirmed()) {
            if (hasCaughtUp) {
                condition.retrySaving();
                upgrade.update(state.disputes(), members);
                firstStates.update(isLeader(), step);
            }
            if (!isAsking && node.availability().leader() != null) {
                speak(members);
            }
        }
        setTimerIfNeeded();
    }

    private void speak(Configuration members) {
        if (!hasCaughtUp) {
            ask(reads::catchUp, () -> hasCaughtUp = true);
            return;
        }
        Statement statement = verdict.notice();
        if (statement == null && takesPart()) {
            statement = witness.testimony(members, step);
            statement = statement != null ? statement : claim();
            statement = statement != null ? statement : firstStates.statement(isLeader());
            statement = statement != null ? statement : rounds.dispute(members, isLeader());
        }
        if (statement != null) {
            var request = Statements.request(statement);
            ask(() -> proposals.submit(request).thenCompose(done -> reads.awaitApplied(done.index())), () -> {});
        }
    }

    /** Runs one request at a time. After a failure, whose cause shows in health and risks, the timer tries again. */
    private void ask(Supplier<CompletableFuture<?>> request, Runnable done) {
        isAsking = true;
        var _ = CompletableFuture.completedFuture(this)
                .thenCompose(_ -> request.get())
                .whenComplete((_, failure) -> later(failure == null ? 0 : HEARTBEATS_PER_STEP, () -> {
                    isAsking = false;
                    if (failure == null) {
                        done.run();
                    }
                    step();
                }));
    }

    /** The claim that is due; null if none is. It covers no more than its own entry, so it causes no further one. */
    private @Nullable Claim claim() {
        if (!isClaimDue || !hasToClaim()) {
            return null;
        }
        long first = Math.max(state.disputes().claimedTo() + 1, checksums.firstKnown());
        long start = RunChecksums.startOfRun(first);
        int runs = Math.clamp(peers.maxPayloadBytes() / (2 * Long.BYTES), 1, MAX_RUNS);
        long last = Math.min(checksums.lastApplied(), start - 1 + (long) runs * RUN);
        isClaimDue = last < checksums.lastApplied();
        ByteBuffer sums = ByteBuffer.allocate((int) ((last - start) / RUN + 1) * Long.BYTES);
        for (long end = start - 1 + RUN; sums.hasRemaining(); end += RUN) {
            sums.putLong(checksums.at(Math.min(end, last)));
        }
        return new Claim(settings.self(), settings.levels().application(), first, last, Bytes.wrap(sums.array()));
    }

    private boolean hasToClaim() {
        return isLeader()
                && checksums.lastChange() > state.disputes().claimedTo()
                && checksums.at(checksums.lastApplied()) != RunChecksums.UNKNOWN
                && condition.report().isEmpty();
    }

    private void setTimerIfNeeded() {
        Configuration members = state.configuration();
        if (isTimerSet || !hasReplayed || members == null || members.levels().features() < Levels.EVIDENCE) {
            return;
        }
        boolean hasPlans = !hasCaughtUp
                || verdict.notice() != null
                || condition.hasUnsavedMarker()
                || (takesPart()
                        && (hasToClaim()
                                || witness.hasMoreToSay()
                                || rounds.hasPlans(isLeader())
                                || upgrade.delaysReadiness()
                                || firstStates.hasPlans(isLeader())));
        if (hasPlans && isActive(members)) {
            isTimerSet = true;
            changeAtLastTimer = checksums.lastChange();
            later(HEARTBEATS_PER_STEP, this::onTimer);
        }
    }

    /** A group of a host claims once per run, and when it becomes quiet: all groups together could fill the log. */
    private void onTimer() {
        isTimerSet = false;
        isClaimDue = !settings.limits().isShared()
                || checksums.lastChange() == changeAtLastTimer
                || checksums.lastChange() - state.disputes().claimedTo() >= RUN;
        step();
    }

    private void later(int heartbeats, Runnable task) {
        apply.schedule(
                heartbeats * settings.config().heartbeatInterval().toNanos(),
                node.lifecycle().guard(task));
    }

    /** See {@code RaftNode.acceptState}. From any thread. */
    public void accept(CompletableFuture<Long> answer) {
        later(0, () -> {
            try {
                verdict.accept();
            } catch (IOException | RuntimeException e) {
                answer.completeExceptionally(
                        new StorageException(settings + " cannot update its divergence marker: " + e, e));
                return;
            }
            LOG.info("{}: an operator has accepted its state", settings);
            witness.leave();
            rounds.forget();
            firstStates.accept();
            follow();
            step();
            answer.complete(checksums.lastApplied());
        });
    }
}
