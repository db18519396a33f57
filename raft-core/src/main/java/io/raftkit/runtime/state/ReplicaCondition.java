package io.raftkit.runtime.state;

import io.raftkit.model.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a replica may do with its state right now (ADR 0031). Its log and its vote count in every condition, and it
 * leads if no other voter can. Immutable; {@link ConditionTracker} has the current value.
 *
 * @param damage describes the corrupt files of the state; null if there are none
 * @param divergence how the replica differs from other members; null if they agree
 */
public record ReplicaCondition(
        Content content,
        Activity activity,
        @Nullable String damage,
        @Nullable Divergence divergence) {
    static final ReplicaCondition HEALTHY = new ReplicaCondition(Content.INTACT, Activity.APPLYING, null, null);

    /** What the state machine holds. */
    public enum Content {
        INTACT,
        /** Some files are corrupt, but no command or commit has failed yet. */
        CORRUPT,
        /** Corrupt files have failed a command or a commit, or the node has started without a state. */
        UNUSABLE,
        /** A snapshot has overwritten a part of the state. The leader's snapshot can do that during any activity. */
        RESTORING
    }

    /** How far a rebuild from another member's snapshot has come. */
    public enum Activity {
        APPLYING,
        CHOOSING_SOURCE,
        /** Applying is paused, so that the state does not pass the snapshot that will replace it. */
        FETCHING
    }

    /** Whether the state is complete and consistent with an entry, so that queries, timers and captures may use it. */
    public boolean canRead() {
        return content == Content.INTACT || content == Content.CORRUPT;
    }

    public boolean canCommit() {
        return canRead();
    }

    public boolean canApply() {
        return canRead() && activity != Activity.FETCHING;
    }

    /**
     * False for a corrupt state, whose snapshot would displace an intact one, and during a rebuild, when a new snapshot
     * would displace the one being fetched.
     */
    public boolean canSnapshot() {
        return content == Content.INTACT && activity == Activity.APPLYING;
    }

    public boolean canSendSnapshot() {
        return !isOutvoted();
    }

    /** False if the replica is outvoted, so that clients ask another member. */
    public boolean canReadLinearizably() {
        return divergence == null || !divergence.isOutvoted();
    }

    /** Whether an exact comparison has proven the state wrong: see {@link Divergence.Verdict#WRONG}. */
    public boolean isProvenWrong() {
        return divergence != null && divergence.verdict() == Divergence.Verdict.WRONG;
    }

    /** False if another voter should lead: this replica is corrupt, being rebuilt, or at odds with a majority. */
    public boolean shouldLead() {
        return canReplaceVoter() && majority().isEmpty();
    }

    /**
     * Whether this replica, as a spare (a learner in reserve), may replace a dead voter. Results that differ from the
     * majority's prevent that only once its state is proven to differ.
     */
    public boolean canReplaceVoter() {
        return damage == null && activity == Activity.APPLYING && !isOutvoted();
    }

    /** Whether nothing is applied until another member's snapshot arrives. */
    public boolean awaitsSnapshot() {
        return content == Content.UNUSABLE || activity == Activity.FETCHING;
    }

    public boolean isRestoring() {
        return content == Content.RESTORING;
    }

    public boolean isOutvoted() {
        return divergence != null && divergence.isOutvoted();
    }

    /** The majority of the voters that agrees against this replica; empty if none is known. */
    public List<NodeId> majority() {
        return divergence == null ? List.of() : divergence.majority();
    }

    public ReplicaCondition corrupted(String description) {
        return new ReplicaCondition(
                content == Content.INTACT ? Content.CORRUPT : content, activity, description, divergence);
    }

    public ReplicaCondition unusable() {
        require(damage != null, "only a corrupt state becomes unusable");
        return new ReplicaCondition(Content.UNUSABLE, activity, damage, divergence);
    }

    public ReplicaCondition restoring() {
        return new ReplicaCondition(Content.RESTORING, activity, damage, divergence);
    }

    /** The condition after the node has restored its own snapshot, which clears neither corruption nor divergence. */
    ReplicaCondition restored() {
        require(isRestoring(), "no restore has begun");
        return new ReplicaCondition(damage == null ? Content.INTACT : Content.CORRUPT, activity, damage, divergence);
    }

    /** Another member's snapshot has replaced the state. */
    ReplicaCondition replaced() {
        require(isRestoring(), "no restore has begun");
        return new ReplicaCondition(Content.INTACT, activity, null, null);
    }

    /** The condition at the start of a rebuild. If applying is paused already, it stays paused. */
    ReplicaCondition choosingSource() {
        return activity == Activity.FETCHING
                ? this
                : new ReplicaCondition(content, Activity.CHOOSING_SOURCE, damage, divergence);
    }

    public ReplicaCondition fetching() {
        return new ReplicaCondition(content, Activity.FETCHING, damage, divergence);
    }

    ReplicaCondition rebuildEnded() {
        require(activity != Activity.APPLYING, "no rebuild has begun");
        return new ReplicaCondition(content, Activity.APPLYING, damage, divergence);
    }

    ReplicaCondition differing(Divergence found) {
        require(found.isOutvoted() || !isOutvoted(), "an outvoted replica stays outvoted until it agrees");
        return new ReplicaCondition(content, activity, damage, found);
    }

    ReplicaCondition agreeing() {
        return new ReplicaCondition(content, activity, damage, null);
    }

    private void require(boolean holds, String rule) {
        if (!holds) {
            throw new IllegalStateException(rule + ", but the replica is " + this);
        }
    }
}
