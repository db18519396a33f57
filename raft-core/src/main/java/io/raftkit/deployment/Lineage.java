package io.raftkit.deployment;

import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Snapshot;
import java.util.UUID;

/**
 * Encodes the ancestry of a recovered or restored cluster in its cluster id. Every replica and client therefore knows
 * the ancestry, even after moves.
 *
 * <pre>
 *   high bits   parent 28 | random 20 | UUID version 4 | random 8 | former voters 4
 *   low bits    UUID variant 2 | random 6 | backup 28 | grandparent 28
 * </pre>
 *
 * <p>Parent, grandparent and backup are hashes; 0 means none. These ids have UUID variant 3; all other cluster ids have
 * variant 2. Of those, the id of a backup that was restored on several servers has UUID version 8, and ends with the 28
 * bits of its parent. Only ancestry decides which cluster supersedes another. With generation counters or clocks, a cluster
 * could wrongly outrank a later restore of an older backup.
 */
public final class Lineage {
    private static final int HASH_BITS = 28;
    private static final long HASH = (1L << HASH_BITS) - 1;
    private static final int PARENT_SHIFT = Long.SIZE - HASH_BITS;
    private static final long VARIANT = 3L << 62;
    private static final long HIGH_RANDOM = 0xF_FFFF_0FF0L;
    private static final long LOW_RANDOM = 0x3FL << 56;
    private static final int MAX_VOTERS = 0xF;

    // The UUID versions of restored and of recovered clusters. StoreOwnership reads the version to decide whether a log
    // may hold entries of two clusters.
    private static final long RESTORED = 0x3000;
    private static final long RECOVERED = 0x4000;

    /** The UUID version that {@code RestoredMembers} gives to a cluster that is restored on several servers. */
    private static final int VERSION_OF_MEMBERS = 8;

    private Lineage() {}

    /** The id for a cluster that is recovered from a surviving replica with this configuration. */
    public static ClusterId recovered(Configuration former, long random) {
        return id(former.clusterId(), RECOVERED | Math.min(votersToRegain(former), MAX_VOTERS), 0, random);
    }

    /** The id for a cluster that begins with this backup. */
    public static ClusterId restored(Snapshot backup, long random) {
        return id(backup.metadata().configuration().clusterId(), RESTORED, hash(backup.encode()), random);
    }

    /** The id with the same version and without ancestry, so that a copy supersedes no cluster and has no sibling. */
    public static ClusterId ofCopy(ClusterId cluster, long random) {
        return new ClusterId(new UUID(cluster.value().getMostSignificantBits(), (random & ~VARIANT) | Long.MIN_VALUE));
    }

    private static ClusterId id(ClusterId parent, long versionAndVoters, long backup, long random) {
        return new ClusterId(new UUID(
                (hash(parent) << PARENT_SHIFT) | (random & HIGH_RANDOM) | versionAndVoters,
                VARIANT | (random & LOW_RANDOM) | (backup << HASH_BITS) | parent(parent)));
    }

    /** Whether two servers belong to different clusters. False while either has no cluster yet. */
    public static boolean areDifferent(ClusterId own, ClusterId theirs) {
        return !theirs.equals(own) && !own.equals(ClusterId.NONE) && !theirs.equals(ClusterId.NONE);
    }

    /** Whether {@code later} comes from {@code earlier} by one or two recoveries or restores. */
    public static boolean supersedes(ClusterId later, ClusterId earlier) {
        long hash = hash(earlier);
        return !later.equals(earlier)
                && !earlier.equals(ClusterId.NONE)
                && (parent(later) == hash || (low(later) & HASH) == hash);
    }

    /** Whether both clusters were recovered or restored from the same cluster. */
    public static boolean areSiblings(ClusterId one, ClusterId other) {
        return !one.equals(other) && parent(one) != 0 && parent(one) == parent(other);
    }

    /** Whether this is an id from {@link #restored}. */
    public static boolean isRestored(ClusterId cluster) {
        return (high(cluster) & (RESTORED | RECOVERED)) == RESTORED;
    }

    /** Whether a cluster has begun with exactly this backup. */
    public static boolean isRestoredFrom(ClusterId cluster, Snapshot backup) {
        return parent(cluster) == hash(backup.metadata().configuration().clusterId())
                && ((low(cluster) >>> HASH_BITS) & HASH) == hash(backup.encode());
    }

    /** The number of voters before the recovery that began this cluster; 0 if none did. */
    public static int formerVoters(ClusterId cluster) {
        return (int) (high(cluster) & MAX_VOTERS);
    }

    /**
     * The number of voters to restore after a recovery: the current number, or the number before the previous recovery
     * if that is higher, because that recovery may be unfinished.
     */
    public static int votersToRegain(Configuration former) {
        return Math.max(former.voters().size(), formerVoters(former.clusterId()));
    }

    private static long parent(ClusterId cluster) {
        UUID id = cluster.value();
        return id.version() == VERSION_OF_MEMBERS
                ? id.getLeastSignificantBits() & HASH
                : high(cluster) >>> PARENT_SHIFT;
    }

    private static long high(ClusterId cluster) {
        return low(cluster) == 0 ? 0 : cluster.value().getMostSignificantBits();
    }

    /** The low bits of the id; 0 if the id encodes no ancestry. */
    private static long low(ClusterId cluster) {
        long bits = cluster.value().getLeastSignificantBits();
        return (bits & VARIANT) == VARIANT ? bits : 0;
    }

    private static long hash(ClusterId cluster) {
        return hash(Bytes.utf8(cluster.toString()));
    }

    private static long hash(Bytes bytes) {
        return Math.max(1, UUID.nameUUIDFromBytes(bytes.toByteArray()).getLeastSignificantBits() & HASH);
    }
}
