package io.raftkit.client.admin;

import io.raftkit.error.RaftException;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The checks before a replica is created. Requests to other hosts time out, so an unreachable host delays a check only
 * briefly.
 */
final class GroupRules {
    private static final int ANSWER_SECONDS = 5;

    private GroupRules() {}

    /** Returns the sorted ids. Fails if the list is empty or contains a host twice. */
    static List<NodeId> ids(List<Endpoint> hosts) {
        List<NodeId> ids = hosts.stream().map(Endpoint::id).distinct().sorted().toList();
        if (ids.isEmpty() || ids.size() < hosts.size()) {
            throw FailureCode.INVALID.failure(
                    ids.isEmpty() ? "name at least one host" : "a host is named twice: " + hosts);
        }
        return ids;
    }

    /** Asks the hosts for the group. In the result, {@code done} lists the hosts that have a replica. */
    static CompletableFuture<Outcomes> find(GroupId group, Collection<NodeId> hosts, OtherHosts others) {
        return Outcomes.of(hosts, id -> others.members(id, group).orTimeout(ANSWER_SECONDS, TimeUnit.SECONDS));
    }

    static List<NodeId> except(Collection<NodeId> hosts, Collection<NodeId> left) {
        return hosts.stream().filter(id -> !left.contains(id)).toList();
    }

    /**
     * Refuses to create a group if a host outside {@code members} already has a group of that name. The two groups
     * would not notice each other, and clients might reach either.
     */
    static void requireFreeName(GroupId group, List<NodeId> members, Outcomes found) {
        List<NodeId> strangers = except(found.done(), members);
        if (!strangers.isEmpty()) {
            throw FailureCode.GROUP_EXISTS.failure(
                    "group " + group + " exists on " + strangers + ": choose another name, or remove it there");
        }
    }

    /** Refuses to create a group while other hosts are down, because they may have a group of that name. */
    static void requireNoneDown(GroupId group, List<NodeId> down) {
        if (!down.isEmpty()) {
            throw FailureCode.UNAVAILABLE.failure("no answer from " + down + ", where a group " + group
                    + " may exist: repeat this when they answer, replace them, or run 'raftkit group create "
                    + group + " --replicas N --without HOST'");
        }
    }

    /**
     * Refuses to join if every host that was asked has answered that it has no such group: with a misspelt name, a
     * replica would wait forever.
     */
    static void requireJoinable(GroupId group, Outcomes found) {
        if (found.done().isEmpty()
                && found.failed().values().stream().allMatch(each -> FailureCode.of(each) == FailureCode.NO_GROUP)) {
            found.requireAll("group " + group + " cannot be joined through ");
        }
    }

    static RaftException otherMembers(GroupId group, List<NodeId> present) {
        return FailureCode.GROUP_EXISTS.failure(
                "group " + group + " exists with " + (present.isEmpty() ? "other members" : "the members " + present));
    }

    static RaftException notBegun(GroupId group, List<Endpoint> first) {
        return FailureCode.GROUP_EXISTS.failure("group " + group + " exists, and waits "
                + (first.isEmpty()
                        ? "to be added by a leader: let it join"
                        : "for its first members " + first + ": create it with these")
                + ", or remove it first");
    }
}
