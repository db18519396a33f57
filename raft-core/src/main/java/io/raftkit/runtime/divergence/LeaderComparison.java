package io.raftkit.runtime.divergence;

import static io.raftkit.runtime.checksum.RunChecksums.RUN;
import static io.raftkit.runtime.checksum.RunChecksums.UNKNOWN;
import static io.raftkit.runtime.checksum.RunChecksums.startOfRun;

import io.raftkit.consensus.Message.ChecksumsResponse;
import io.raftkit.consensus.Message.RequestChecksums;
import io.raftkit.model.Configuration;
import io.raftkit.model.NodeId;
import io.raftkit.model.ReplicaDifference;
import io.raftkit.phrases.Log;
import io.raftkit.runtime.checksum.RunChecksums;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.state.Divergence;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of the {@link ReplicaComparison}, on the apply loop. In each round it asks each follower for the
 * checksums that it has not compared yet, so lost messages and lagging followers only delay it. After a
 * {@link Mismatch}, it asks all followers for the mismatching range of entries alone, until it can identify the
 * minority.
 *
 * <p>A member that was found to differ is not compared again: it would differ in most later runs. If that is the
 * leader, it compares no checksums.
 */
final class LeaderComparison {
    private static final Log LOG = Log.of(LeaderComparison.class);

    /**
     * How many rounds to wait for the checksums of members that lag or are down, if there is no majority without them.
     */
    private static final int MAX_ROUNDS_OF_MISMATCH = 20;

    /** The operations that the comparison needs from its node. */
    interface Host {
        void ask(NodeId follower, RequestChecksums request);

        /** Reports the members that were found to differ, which may include this node. */
        void found(List<ReplicaDifference> verdict);

        /** Whether this node was found to differ. */
        boolean differs();

        Configuration members();
    }

    /** Whether a follower can be asked for its checksums. */
    enum Reach {
        /** The follower's release does not support checksum requests. */
        NEVER,
        /** The follower is not responding, and may restart with an older release. */
        LATER,
        NOW
    }

    private static final class Follower {
        boolean hasLoggedOtherVersion;
        Reach reach = Reach.NEVER;
        long comparedTo;

        @Nullable
        ReplicaDifference difference;

        /** Whether the follower has acknowledged its difference. From then on, only the follower can clear it. */
        boolean isTold;
    }

    private final NodeSettings settings;
    private final RunChecksums own;
    private final Host host;
    private final Map<NodeId, Follower> followers = new LinkedHashMap<>();

    private long appliedAtLastRound;

    /** The last entry that this round compares. */
    private long target;

    private @Nullable Mismatch mismatch;
    private int roundsOfMismatch;

    LeaderComparison(NodeSettings settings, RunChecksums own, Host host) {
        this.settings = settings;
        this.own = own;
        this.host = host;
    }

    /** The differences that followers have acknowledged as their own, except those that are only suspected. */
    List<ReplicaDifference> differences() {
        List<ReplicaDifference> told = new ArrayList<>();
        for (Follower follower : followers.values()) {
            if (follower.isTold && follower.difference != null && Divergence.isReported(follower.difference)) {
                told.add(follower.difference);
            }
        }
        return List.copyOf(told);
    }

    /** Compares a follower from the beginning again: it may have restarted, and applied the same entries anew. */
    void repeat(NodeId id) {
        Follower follower = followers.get(id);
        if (follower != null) {
            follower.comparedTo = 0;
        }
    }

    /** Starts a round with the current followers; there are none if this node does not lead. */
    void round(Map<NodeId, Reach> present) {
        followers.keySet().retainAll(present.keySet());
        present.forEach((id, reach) -> followers.computeIfAbsent(id, any -> new Follower()).reach = reach);

        // Under load, compare only complete runs (blocks of RUN entries), because the checksums of single entries are
        // soon overwritten. Otherwise also compare the incomplete last run, up to an entry that the followers have had
        // one round to apply.
        long applied = own.lastApplied();
        target = applied - appliedAtLastRound >= RUN ? startOfRun(applied + 1) - 1 : appliedAtLastRound;
        appliedAtLastRound = applied;

        Mismatch open = mismatch;
        if (open != null) {
            boolean hasGrownWhole = open.lastIndex % RUN != 0 && applied >= open.firstIndex + RUN - 1;
            if (followers.isEmpty() || hasGrownWhole) {
                // Drop the mismatch. If this node still leads, it finds the mismatch again in the completed run, whose
                // checksum all members keep for longer.
                mismatch = null;
            } else if (++roundsOfMismatch >= MAX_ROUNDS_OF_MISMATCH) {
                decide(open);
            }
        }
        followers.forEach(this::ask);
    }

    private void ask(NodeId id, Follower follower) {
        if (follower.reach != Reach.NOW) {
            return;
        }
        if (follower.difference != null) {
            host.ask(id, new RequestChecksums(1, 0, follower.isTold ? null : follower.difference));
        } else if (mismatch != null) {
            if (!mismatch.hasAnswerOf(id)) {
                host.ask(id, new RequestChecksums(mismatch.firstIndex, mismatch.lastIndex, null));
            }
        } else if (follower.comparedTo < target) {
            // The range may be empty: the response still shows whether an earlier leader found the follower to differ.
            long first = Math.max(startOfRun(follower.comparedTo + 1), own.firstKnown());
            host.ask(id, new RequestChecksums(first, target, null));
        }
    }

    void onResponse(NodeId from, ChecksumsResponse response) {
        Follower follower = followers.get(from);
        if (follower == null) {
            return;
        }
        if (response.difference() != null) {
            follower.difference = response.difference();
            follower.isTold = true;
        } else if (follower.difference != null) {
            if (follower.isTold) { // the follower no longer reports the difference: it was cleared or rebuilt
                follower.difference = null;
                follower.isTold = false;
                follower.comparedTo = 0;
            }
        } else if (mismatch != null) {
            collect(mismatch, from, response);
        } else {
            compare(from, follower, response);
        }
    }

    /**
     * The checksum at position {@code run} in a response; {@code UNKNOWN} if there is none, or the sender has another
     * application version.
     */
    long checksum(ChecksumsResponse response, int run) {
        boolean isComparable =
                response.applicationVersion() == settings.levels().application() && run < response.runs();
        return isComparable ? response.checksum(run) : UNKNOWN;
    }

    private void compare(NodeId from, Follower follower, ChecksumsResponse response) {
        for (int run = 0; run < response.runs() && !host.differs(); run++) {
            long last = Math.min(response.firstIndex() + (run + 1L) * RUN - 1, response.lastIndex());
            long theirs = checksum(response, run);
            long ours = own.at(last);
            if (theirs == UNKNOWN
                    && ours != UNKNOWN
                    && response.checksum(run) != UNKNOWN
                    && response.checksum(run) != ours
                    && !follower.hasLoggedOtherVersion) {
                follower.hasLoggedOtherVersion = true;
                LOG.warn(
                        "{}: {} runs application version {}, and has other results or events up to entry {}."
                                + " Check that context.applicationVersion() guards each change of logic",
                        settings,
                        from,
                        response.applicationVersion(),
                        last);
            }
            if (theirs != ours && theirs != UNKNOWN && ours != UNKNOWN) {
                Mismatch found = new Mismatch(last);
                found.add(settings.self(), ours);
                found.add(from, theirs);
                mismatch = found;
                roundsOfMismatch = 0;
                decideIfClear(found);
                followers.forEach(this::ask);
                return;
            }
        }
        long reached = Math.min(response.lastIndex(), target);
        if (reached > follower.comparedTo) {
            follower.comparedTo = reached;
            if (response.runs() == ReplicaComparison.MAX_RUNS) {
                ask(from, follower); // ask for the checksums that did not fit into this response
            }
        }
    }

    private void collect(Mismatch open, NodeId from, ChecksumsResponse response) {
        if (response.firstIndex() == open.firstIndex && response.lastIndex() == open.lastIndex) {
            open.add(from, checksum(response, 0));
            decideIfClear(open);
        }
    }

    /** Gives the verdict on a mismatch once no answer is missing, or a majority of voters has the same checksum. */
    private void decideIfClear(Mismatch open) {
        long missing = followers.entrySet().stream()
                .filter(each -> each.getValue().reach != Reach.NEVER && each.getValue().difference == null)
                .filter(each -> !open.hasAnswerOf(each.getKey()))
                .count();
        if (missing == 0 || Evidence.isMajority(open.largestGroup(host.members()), host.members())) {
            decide(open);
        }
    }

    private void decide(Mismatch open) {
        mismatch = null;
        List<ReplicaDifference> verdict = open.verdict(host.members());
        host.found(verdict);
        for (ReplicaDifference difference : verdict) {
            Follower follower = followers.get(difference.node());
            if (follower != null && follower.difference == null) {
                follower.difference = difference;
                ask(difference.node(), follower);
            }
        }
    }
}
