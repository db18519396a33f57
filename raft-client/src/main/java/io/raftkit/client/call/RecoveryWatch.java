package io.raftkit.client.call;

import io.raftkit.client.protocol.ClientHandshake.Remedy;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides whether a client's cluster was replaced in a disaster recovery: a member now belongs to another cluster, and
 * none of the others answers. The lost servers of a recovery never answer again, so the client cannot wait for all of
 * them.
 */
final class RecoveryWatch {
    private static final int SHORTEST_CHECKS = 20;
    private static final int LONGEST_CHECKS = 100;

    private final ServerList list;
    private final long limit;

    /** Servers that were in another cluster while the client's cluster had a leader. They are no sign of a recovery. */
    private final Set<GroupAttachment> strangers = new HashSet<>();

    private int checks;

    RecoveryWatch(ServerList list, Duration requestTimeout) {
        this.list = list;
        this.limit =
                Math.max(SHORTEST_CHECKS, Math.min(LONGEST_CHECKS, requestTimeout.dividedBy(Router.CHECK_INTERVAL)));
    }

    /**
     * Whether no server is usable, and either all members belong to another cluster, or some host does and all other
     * hosts lack the group.
     */
    boolean isCertain() {
        return (list.members().stream().allMatch(RecoveryWatch::isForeign) || isReplaced())
                && list.all().stream().noneMatch(GroupAttachment::isUsable);
    }

    private boolean isReplaced() {
        return list.all().stream().anyMatch(RecoveryWatch::isForeign)
                && list.hasAllHosts()
                && list.all().stream()
                        .allMatch(each -> !each.isConnecting() && (isForeign(each) || each.needs(Remedy.NO_GROUP)));
    }

    /**
     * Whether the signs of a recovery have lasted too long to be explained by restarts. Called once per {@link Router}
     * check.
     */
    boolean check() {
        strangers.removeIf(each -> each.isUsable() || !list.all().contains(each));
        boolean isSuspected = list.all().stream().anyMatch(GroupAttachment::isUsable)
                ? hasOnlyOldReplicas()
                : candidates().stream().anyMatch(each -> isForeign(each) && !strangers.contains(each));
        checks = isSuspected ? checks + 1 : 0;
        return checks >= limit;
    }

    /**
     * Whether a server is in another cluster, the usable servers are all hosts that know no leader, and at least half
     * of the members are in another cluster or lack the group.
     */
    private boolean hasOnlyOldReplicas() {
        return list.all().stream().anyMatch(RecoveryWatch::isForeign)
                && list.all().stream()
                        .filter(GroupAttachment::isUsable)
                        .allMatch(each -> each.isAtHost() && each.leader().isEmpty())
                && 2
                                * list.members().stream()
                                        .filter(each -> isForeign(each) || each.needs(Remedy.NO_GROUP))
                                        .count()
                        >= list.members().size();
    }

    /**
     * The servers to check for a recovery. Those are the members, or all known servers if a member lacks the group, which
     * may have been restored elsewhere, or if a load balancer may lead to new servers.
     */
    private List<GroupAttachment> candidates() {
        return list.isBalanced() || list.members().stream().anyMatch(each -> each.needs(Remedy.NO_GROUP))
                ? list.all()
                : list.members();
    }

    /**
     * Called when the client's cluster has reported a leader. Adds the servers of other clusters to {@link #strangers}.
     */
    void clusterWorks() {
        list.all().stream().filter(RecoveryWatch::isForeign).forEach(strangers::add);
    }

    private static boolean isForeign(GroupAttachment server) {
        return server.needs(Remedy.NEW_CLIENT);
    }
}
