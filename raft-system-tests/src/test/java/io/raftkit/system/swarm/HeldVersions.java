package io.raftkit.system.swarm;

import io.raftkit.GroupBuilder;
import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.model.NodeId;
import io.raftkit.testkit.simulation.environment.Draw;
import io.raftkit.testkit.simulation.environment.Machine;
import io.raftkit.testkit.simulation.host.HostWorld;
import io.raftkit.testkit.simulation.observation.FaultKind;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** All nodes have {@code holdVersion}. Version 2 replaces version 1 only after its confirmation, and then does so. */
final class HeldVersions extends Feature {
    private final Set<Group> needConfirmation = new HashSet<>();
    private final Set<Group> activated = new HashSet<>();

    /** Each group that hosts have ever had, with the replicas that ran with version 1 active when it was created. */
    private final Map<Group, List<Replica>> olderReplicas = new LinkedHashMap<>();

    HeldVersions(Swarm swarm) {
        super(swarm);
    }

    @Override
    void configure(RaftNodeBuilder builder) {
        builder.holdVersion(true);
    }

    @Override
    void configure(GroupBuilder builder) {
        builder.holdVersion(true);
        for (Group group : swarm.world().groups()) {
            olderReplicas.computeIfAbsent(group, created -> replicasAtFirstVersion());
            requireHeld(group);
        }
    }

    private List<Replica> replicasAtFirstVersion() {
        return swarm.world().groups().stream()
                .filter(group -> group.levels().application() == 1)
                .flatMap(group -> swarm.members(group).stream())
                .filter(HeldVersions::isAtFirstVersion)
                .toList();
    }

    private static boolean isAtFirstVersion(Replica replica) {
        return replica.isMember()
                && replica.node()
                        .map(node -> node.status().configuration())
                        .filter(known ->
                                known.concerns(replica.id()) && known.levels().application() == 1)
                        .isPresent();
    }

    /** Whether each host of a group has held an older one throughout, and no other group has ended the way back. */
    private boolean wasCreatedDuringHold(Group group) {
        List<NodeId> holding = olderReplicas.getOrDefault(group, List.of()).stream()
                .filter(HeldVersions::isAtFirstVersion)
                .map(Replica::id)
                .toList();
        return !holding.isEmpty()
                && holding.containsAll(group.servers())
                && olderReplicas.keySet().stream()
                        .filter(other -> !other.equals(group))
                        .allMatch(other -> other.levels().application() < 2);
    }

    @Override
    void begin() {
        during(20, () -> swarm.world().groups().forEach(this::requireHeld));
        atMembers(
                Draw.one(random, 0, 6),
                FaultKind.REQUEST,
                "is asked to confirm version 2",
                (replica, node) -> confirm(replica.group, node));
        if (swarm.world() instanceof HostWorld hosts) {
            during(4, () -> createDuringHold(hosts));
        }
    }

    /** Completes a rollout that has begun, and creates a group. Random faults rarely do so before a confirmation. */
    private void createDuringHold(HostWorld hosts) {
        List<NodeId> all = hosts.machines().all().stream().map(Machine::id).toList();
        if (activated.isEmpty() && all.stream().anyMatch(host -> application.versionOn(host) == 2)) {
            swarm.inject(FaultKind.REQUEST, "all hosts get version 2, and a new group", () -> {
                all.forEach(host -> swarm.operator.versions.install(host, 2));
                anyOf(hosts.groups()).ifPresent(hosts::recreate);
            });
        }
    }

    private void requireHeld(Group group) {
        int active = group.levels().application();
        if (active == 1) {
            needConfirmation.add(group);
        }
        // Judged once, because the group may move to other hosts afterwards.
        if (active >= 2 && activated.add(group) && wasCreatedDuringHold(group)) {
            needConfirmation.add(group);
        }
        group.expect(
                active < 2 || !needConfirmation.contains(group) || swarm.operator.versions.mayBeConfirmed(group),
                "Held Versions Wait",
                () -> "version 2 is active without a confirmation");
    }

    private void confirm(Group group, RaftNode node) {
        requireHeld(group);
        swarm.operator.versions.confirm(group, node);
    }

    @Override
    void check() {
        swarm.pass(3);
        for (Group group : swarm.world().groups()) {
            requireHeld(group);
            swarm.operator.awaitActivation(group);
        }
    }
}
