package io.raftkit.client.admin;

import io.raftkit.error.RaftException;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The checks before a replica is created. A host that does not answer holds up none of them for long. */
final class GroupRules {
    private static final int ANSWER_SECONDS = 5;

    private GroupRules() {}

    /** The sorted ids of at least one host, none of which is named twice. */
    static List<NodeId> ids(List<Endpoint> hosts) {
        List<NodeId> ids = hosts.stream().map(Endpoint::id).distinct().sorted().toList();
        if (ids.isEmpty() || ids.size() < hosts.size()) {
            throw FailureCode.INVALID.failure(
                    ids.isEmpty() ? "name at least one host" : "a host is named twice: " + hosts);
        }
        return ids;
    }

    /** The hosts that are done have a replica of the group. */
    static CompletableFuture<Outcomes> find(GroupId group, Collection<NodeId> hosts, OtherHosts others) {
        return Outcomes.of(hosts, id -> others.members(id, group).orTimeout(ANSWER_SECONDS, TimeUnit.SECONDS));
    }

    static List<NodeId> except(Collection<NodeId> hosts, Collection<NodeId> left) {
        return hosts.stream().filter(id -> !left.contains(id)).toList();
    }

    /** The members would not notice a group of the same name on other hosts, and clients might reach either. */
    static void requireFreeName(GroupId group, List<NodeId> members, Outcomes found) {
        List<NodeId> strangers = except(found.done(), members);
        if (!strangers.isEmpty()) {
            throw FailureCode.GROUP_EXISTS.failure(
                    "group " + group + " exists on " + strangers + ": choose another name, or remove it there");
        }
    }

    /** A replica with a misspelt name would wait for ever. */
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
