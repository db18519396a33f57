package io.raftkit.client.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Creates and removes a group on all its members, by asking each host to create or remove its own replica
 * ({@link HostOperations}): no Raft message creates or removes a replica. Runs in the server that got an HTTP request,
 * or in a tool that reaches the client ports. Each change can be repeated.
 *
 * @param home the server itself; for a tool, a host that has the group if there is one
 */
public record WholeGroups(NodeId home, Hosts hosts) {
    /** All hosts, including {@link WholeGroups#home}. */
    public interface Hosts extends OtherHosts {
        /**
         * Whether the host's address is known now. Other hosts advertise their addresses once they share a group with
         * {@code home}.
         */
        boolean isReachable(NodeId host);

        CompletableFuture<?> create(NodeId host, GroupId group, List<Endpoint> members);

        CompletableFuture<?> remove(NodeId host, GroupId group);
    }

    /**
     * Creates the group on all members. Members that already have the group are asked first, so that a conflict leaves
     * no stray replica on the others.
     */
    public CompletableFuture<?> create(GroupId group, List<Endpoint> members) {
        List<NodeId> ids = GroupRules.ids(members);
        Set<NodeId> all = new TreeSet<>(hosts.known());
        all.add(home);
        return GroupRules.find(group, all, hosts).thenCompose(found -> {
            if (!found.done().contains(home)) {
                GroupRules.requireFreeName(group, ids, found);
            } else if (!ids.contains(home)) {
                return hosts.members(home, group)
                        .thenCompose(present -> failedFuture(GroupRules.otherMembers(group, present)));
            }
            List<NodeId> lacking = GroupRules.except(ids, found.done());
            List<NodeId> reachable = lacking.stream()
                    .filter(id -> !id.equals(home) && hosts.isReachable(id))
                    .toList();
            return createInSteps(
                    group,
                    members,
                    List.of(GroupRules.except(ids, lacking), reachable, GroupRules.except(lacking, reachable)));
        });
    }

    private CompletableFuture<Void> createInSteps(GroupId group, List<Endpoint> members, List<List<NodeId>> steps) {
        List<NodeId> owners = steps.getFirst(); // only hosts that have the group can verify its members
        CompletableFuture<Outcomes> all = Outcomes.of(owners, id -> hosts.create(id, group, members));
        for (List<NodeId> step : steps.subList(1, steps.size())) {
            all = all.thenCompose(before -> before.refusal().isPresent()
                            || (before.done().isEmpty() && !owners.isEmpty())
                    ? completedFuture(before)
                    : Outcomes.of(step, id -> hosts.create(id, group, members)).thenApply(before::plus));
        }
        return all.thenAccept(outcomes -> outcomes.requireAll("group " + group + " was not created on "));
    }

    /** Removes the replica on {@code home} last: it knows the members, so a failed request can be repeated. */
    public CompletableFuture<?> remove(GroupId group, List<NodeId> members) {
        return Outcomes.of(GroupRules.except(members, List.of(home)), id -> removeIfPresent(id, group))
                .thenCompose(outcomes -> {
                    outcomes.requireAll("group " + group + " stays on " + home + ", because it was not removed on ");
                    return removeIfPresent(home, group);
                });
    }

    private CompletableFuture<NodeId> removeIfPresent(NodeId host, GroupId group) {
        return hosts.remove(host, group)
                .thenApply(done -> host)
                .exceptionallyCompose(failure -> FailureCode.of(failure) == FailureCode.NO_GROUP
                        ? completedFuture(host)
                        : failedFuture(failure));
    }
}
