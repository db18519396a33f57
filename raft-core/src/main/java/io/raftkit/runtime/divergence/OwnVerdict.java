package io.raftkit.runtime.divergence;

import io.raftkit.model.Configuration;
import io.raftkit.model.Levels;
import io.raftkit.model.RecoveredLog;
import io.raftkit.runtime.checksum.RunChecksums;
import io.raftkit.runtime.evidence.Standing;
import io.raftkit.runtime.evidence.Statement.Notice;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Outvoting;
import io.raftkit.runtime.node.Peers;
import io.raftkit.runtime.session.ReplicatedState;
import io.raftkit.runtime.state.ApplicationState;
import io.raftkit.runtime.state.ConditionTracker;
import io.raftkit.runtime.state.Divergence;
import jakarta.inject.Inject;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Keeps this node's marker equal to the log's verdict on it. The marker follows the log, unless it has news: an
 * acceptance needs no quorum, a rebuild needs no entry, and release 0.10.0 has stored its verdicts only in markers. The
 * log then follows the marker, by a {@link Notice}. On the apply loop.
 */
@NodeScope
final class OwnVerdict {
    private final NodeSettings settings;
    private final ReplicatedState state;
    private final ConditionTracker condition;
    private final RunChecksums checksums;
    private final ApplicationState application;
    private final Peers peers;
    private final RecoveredLog log;
    private boolean hasCompared;
    private boolean hasNews;

    @Inject
    OwnVerdict(
            NodeSettings settings,
            ReplicatedState state,
            ConditionTracker condition,
            RunChecksums checksums,
            ApplicationState application,
            Peers peers,
            RecoveredLog log) {
        this.settings = settings;
        this.state = state;
        this.condition = condition;
        this.checksums = checksums;
        this.application = application;
        this.peers = peers;
        this.log = log;
    }

    /** Whether the applied entries concern this node, and not an earlier disk under its id. */
    boolean isMemberOf(Configuration applied) {
        return applied.isOf(settings.self(), log.incarnation());
    }

    /** Adopts the log's verdict, unless the marker has news. Not during a replay, whose verdicts may be outdated. */
    void follow() {
        Standing logged = logged();
        Standing marked = marked();
        if (!hasCompared) {
            hasCompared = true;
            hasNews |= (marked.divergence() != null && logged.divergence() == null)
                    || (marked.isOutvoted() && !logged.isOutvoted())
                    || marked.acceptedAt() > logged.acceptedAt()
                    || (settings.outvoting() == Outvoting.NEVER && logged.isOutvoted())
                    || !settings.config().compareReplicas();
        }
        hasNews |= !logged.isClear() && condition.replacedOrAcceptedAt() > logged.asOf();
        hasNews &=
                !Objects.equals(marked.divergence(), logged.divergence()) || marked.acceptedAt() != logged.acceptedAt();
        if (!hasNews) {
            condition.adopt(logged.divergence(), logged.acceptedAt());
        }
    }

    /** What the log has yet to learn; null if nothing. */
    @Nullable
    Notice notice() {
        return hasNews ? new Notice(settings.self(), marked()) : null;
    }

    void replaced() {
        hasNews = true;
    }

    /** Ends the report, unless the state is proven to differ. An only member differs from nobody. */
    void accept() throws IOException {
        Standing present = hasCompared && !hasNews ? logged() : marked();
        Divergence open = condition.now().divergence();
        Divergence remaining =
                open != null && present.isProven() && !peers.members().isEmpty()
                        ? new Divergence(open.difference(), Divergence.Verdict.UNDECIDED, List.of(), open.evidence())
                        : null;
        // Statements advance the log between the acceptances of several members, so the last change of the state
        // counts.
        long changedAt = Math.max(
                checksums.lastChange(), open == null ? 0 : open.difference().lastIndex());
        condition.accept(Math.max(changedAt, checksums.lastApplied()), changedAt, remaining);
        hasNews = true;
    }

    private Standing logged() {
        return state.disputes().standingOf(settings.self());
    }

    /**
     * A marker does not tell how its verdict was reached. One that has outlasted an acceptance was proven. Below
     * {@link Levels#EVIDENCE}, none counts as proven, because no equal hashes could end it.
     */
    private Standing marked() {
        Divergence open = condition.now().divergence();
        boolean isProven = open != null
                && peers.features() >= Levels.EVIDENCE
                && (open.isOutvoted()
                        ? open.verdict() == Divergence.Verdict.WRONG || !application.isOnDisk()
                        : open.isReported() && open.difference().lastIndex() <= condition.acceptedAt());
        long asOf = Math.max(checksums.lastApplied(), condition.replacedOrAcceptedAt());
        return new Standing(open, isProven, condition.acceptedAt(), asOf);
    }
}
