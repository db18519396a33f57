package io.raftkit.runtime.evidence;

import static io.raftkit.runtime.checksum.RunChecksums.RUN;

import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.runtime.checksum.RunChecksums;
import io.raftkit.runtime.checksum.StateHash;
import io.raftkit.runtime.node.Outvoting;
import org.jspecify.annotations.Nullable;

/**
 * An entry by which a member takes part in the comparison of replicas, from feature level 4 on. A statement may be in
 * the log twice, or after it is outdated. The ordinals of the enums are stored, so their order must not change.
 */
public sealed interface Statement {
    NodeId member();

    /**
     * The leader's {@link RunChecksums}. A member that has the same ones stays silent.
     *
     * @param version the application version of the leader's build
     * @param checksums one for each run from that of {@code first} on; the last one ends at {@code last}
     */
    record Claim(NodeId member, int version, long first, long last, Bytes checksums) implements Statement {
        /**
         * The first run for which {@code own} has another checksum; null if there is none.
         *
         * @param agreedTo the last entry whose results are known to be equal
         */
        public @Nullable Mismatch mismatchWith(RunChecksums own, long agreedTo) {
            long start = RunChecksums.startOfRun(first);
            for (int at = 0; at < checksums.length(); at += Long.BYTES, start += RUN) {
                long end = Math.min(start + RUN - 1, last);
                long theirs = checksums.longAt(at);
                long ours = own.at(end, version);
                if (end > agreedTo
                        && ours != theirs
                        && ours != RunChecksums.UNKNOWN
                        && theirs != RunChecksums.UNKNOWN) {
                    return new Mismatch(member, version, Math.max(start, agreedTo + 1), end);
                }
            }
            return null;
        }
    }

    /** Entries of one run, whose checksum at {@code last} differs from a claim. */
    record Mismatch(NodeId claimant, int version, long first, long last) {}

    /**
     * Opens a round: each member hashes its state at this very entry, and answers with a {@link Testimony}.
     *
     * @param after the latest round that the member knew. If another has begun since, this entry has no effect
     * @param mismatch null unless the reason is {@link Reason#RESULTS}
     */
    record Dispute(
            NodeId member,
            Reason reason,
            long after,
            boolean wantsHashes,
            @Nullable Mismatch mismatch) implements Statement {}

    /** Why a member opens a round. */
    enum Reason {
        /** Nothing is suspected. Only declared states are hashed, if there are any. */
        ROUTINE,
        /** Its results differ from a claim. */
        RESULTS,
        /** A verdict may be outdated, because a state, a build or the members have changed. */
        RETRIAL,
        /** It has waited too long for testimonies. The round before ends without them. */
        OVERDUE,
        /** It has accepted the new results of a replay, so the earlier claims no longer count for it. */
        REPLAY,
        /** Its replay has reached an equal state with other results, which proves that results vary. */
        VARIATION
    }

    /**
     * A member's answer in a round, which replaces its earlier answer.
     *
     * @param version the application version of its build
     * @param copiedAt the last entry that it may have got in another member's snapshot, or that was accepted
     * @param results its checksum of the disputed {@link Mismatch}, which may be unknown
     * @param firstState the digest of its state before entry 1; empty if that is unknown
     * @param isRepeatable whether two captures of one state have had the same content; null if that is unknown
     */
    record Testimony(
            NodeId member,
            long round,
            int version,
            Outvoting outvoting,
            long copiedAt,
            long results,
            Bytes firstState,
            Progress progress,
            @Nullable StateHash hash,
            @Nullable Boolean isRepeatable)
            implements Statement {}

    /** Whether a member has more to say in a round. */
    enum Progress {
        /** A further testimony will have its hash. */
        HASHING,
        /** It could not capture its state at the round's entry, and opens another round when it can. */
        BUSY,
        /** The testimony has its hash, unless the state cannot be hashed. */
        DONE
    }

    /**
     * A change of a member's standing that the log cannot derive: its state was accepted or replaced, or it has stored
     * a verdict that the log lacks.
     */
    record Notice(NodeId member, Standing standing) implements Statement {}

    /** The digest of a member's state before entry 1. An empty one withdraws the earlier digest. */
    record FirstState(NodeId member, int version, Bytes digest) implements Statement {}
}
