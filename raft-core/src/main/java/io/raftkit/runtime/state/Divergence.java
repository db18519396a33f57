package io.raftkit.runtime.state;

import io.raftkit.model.NodeId;
import io.raftkit.model.ReplicaDifference;
import java.util.List;

/**
 * What is known about a replica whose results have differed from those of other members.
 *
 * @param difference the first mismatch of results
 * @param majority the majority of the voters that agrees against the replica; empty if none is known
 * @param evidence what the comparison of states has shown, for the operator; empty if nothing
 */
public record Divergence(ReplicaDifference difference, Verdict verdict, List<NodeId> majority, String evidence) {
    /** The outcome of the comparison. The constants' names and order are stored, and must not change. */
    public enum Verdict {
        /** The states are being compared. Nothing is reported yet. */
        SUSPECTED,
        /** Comparing the states was inconclusive. The node reports the difference, and stays ready. */
        UNDECIDED,
        /**
         * The node's state differs from that of a majority of the voters. The node is not ready, refuses
         * linearizable reads, and supplies no snapshot or backup.
         */
        OUTVOTED,
        /**
         * Like {@link #OUTVOTED}, but proven by the exact comparison of declared states ({@code DescribedState}). The
         * node also holds back a new application version.
         */
        WRONG
    }

    public boolean isOutvoted() {
        return verdict == Verdict.OUTVOTED || verdict == Verdict.WRONG;
    }

    /** Whether the divergence appears in the node's health and risks. */
    public boolean isReported() {
        return verdict != Verdict.SUSPECTED;
    }

    /** The mismatch and the evidence. */
    public String describe() {
        return difference.description() + (evidence.isEmpty() ? "" : ". " + evidence);
    }
}
