package io.raftkit.consensus;

import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Member;
import io.raftkit.model.Snapshot;
import java.util.List;
import java.util.UUID;

/**
 * The configuration in a backup that was restored on several servers, before they have contacted each other. It has no
 * cluster id, and the fingerprint of the backup in place of each incarnation, so no server can vote by it.
 *
 * <p>The servers start as {@link Newcomer}s, and write the first entry of their cluster after the snapshot. Half of the
 * cluster id comes from their incarnations, so each restore gives another cluster. The other half is the fingerprint,
 * so a server recognizes proposals and clusters that began from other data than its own.
 */
public final class RestoredMembers {
    private static final long VERSION_BITS = 0xF000;

    /**
     * The UUID version of a restored cluster's id: 8, for custom layouts. Like the version of a recovered cluster's id,
     * it differs from the version that {@link ClusterId#of} uses.
     */
    private static final long VERSION = 0x8000;

    /** The bits of the fingerprint that name the backup's cluster, by the hash that {@code Lineage} reads there. */
    private static final long PARENT_BITS = (1L << 28) - 1;

    private RestoredMembers() {}

    /** The placeholder configuration of a restored backup: these members, without a cluster id. A copy has no parent. */
    public static Configuration of(Snapshot backup, List<Endpoint> members, boolean isCopy) {
        Incarnation fingerprint = fingerprint(backup, isCopy);
        Configuration former = backup.metadata().configuration();
        List<Member> waiting = members.stream()
                .map(member -> new Member(member.id(), member.address(), fingerprint))
                .toList();
        return new Configuration(ClusterId.NONE, waiting, List.of(), former.leaseMillis(), former.levels());
    }

    /** Whether this is the configuration of a restored backup. */
    public static boolean areIn(Configuration configuration) {
        return configuration.clusterId().equals(ClusterId.NONE)
                && !configuration.members().isEmpty();
    }

    /** The first configuration of these members, whose stores are empty or have the configuration {@code stored}. */
    static Configuration first(Configuration stored, List<Member> members) {
        if (!areIn(stored)) {
            return Configuration.bootstrap(members);
        }
        ClusterId cluster = new ClusterId(new UUID(highBits(members), fingerprint(stored)));
        return new Configuration(cluster, members, List.of(), stored.leaseMillis(), stored.levels());
    }

    /**
     * Whether the members of this first configuration skip indexes directly after it. In the clusters that releases up
     * to 0.10.0 have begun, they do not, and the hash of the members is not inverted.
     */
    public static boolean skipIndexes(Configuration first) {
        return first.clusterId().value().getMostSignificantBits() == highBits(first.members());
    }

    private static long highBits(List<Member> members) {
        return (~ClusterId.of(members).value().getMostSignificantBits() & ~VERSION_BITS) | VERSION;
    }

    /** Whether a cluster begins from the same backup as a server with this configuration, or both from none. */
    public static boolean haveSameBackup(Configuration stored, ClusterId cluster) {
        boolean isRestored = (cluster.value().getMostSignificantBits() & VERSION_BITS) == VERSION;
        return areIn(stored)
                ? isRestored && cluster.value().getLeastSignificantBits() == fingerprint(stored)
                : !isRestored;
    }

    private static Incarnation fingerprint(Snapshot backup, boolean isCopy) {
        UUID content = hash(backup.encode());
        Bytes former = Bytes.utf8(backup.metadata().configuration().clusterId().toString());
        long parent = isCopy ? 0 : Math.max(1, hash(former).getLeastSignificantBits() & PARENT_BITS);
        long low = (content.getLeastSignificantBits() & ~PARENT_BITS) | parent;
        return new Incarnation(new UUID(content.getMostSignificantBits(), low));
    }

    private static UUID hash(Bytes bytes) {
        return UUID.nameUUIDFromBytes(bytes.toByteArray());
    }

    private static long fingerprint(Configuration stored) {
        return stored.members().getFirst().incarnation().value().getLeastSignificantBits();
    }
}
