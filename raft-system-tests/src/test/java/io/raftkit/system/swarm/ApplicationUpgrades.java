package io.raftkit.system.swarm;

import io.raftkit.model.Bytes;
import io.raftkit.model.Levels;
import io.raftkit.testkit.simulation.environment.Draw;
import io.raftkit.testkit.simulation.environment.Machine;
import io.raftkit.testkit.simulation.observation.FaultKind;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Version 2 changes the logic behind a guard, and with schemas also the types. Its rollout begins under faults or in a
 * healthy cluster, with clean stops or kills. Under faults, a node may stop with advice. In a healthy cluster none
 * may, unless all its peers withhold their snapshots, and the version must become active.
 */
final class ApplicationUpgrades extends Feature {
    static final String STOPS_NO_NODE = "Rollout Stops No Node";

    private final Set<Replica> stoppedWithAlarm = new HashSet<>();
    private boolean hasBegun;
    private boolean isInHealthyCluster;

    ApplicationUpgrades(Swarm swarm) {
        super(swarm);
    }

    @Override
    void begin() {
        application.latest = 2;
        if (swarm.has(FeatureKind.SCHEMAS)) {
            application.second = Draw.one(
                    random, Release.FIRST, Release.ADDS_FIELDS, Release.REMOVES_COMMAND, Release.REMOVES_FEATURE);
            during(30, () -> anyOf(swarm.world().groups()).ifPresent(this::sendChangedCommand));
        }
        int inHealthyCluster = Draw.one(random, 0, 0, 1, Integer.MAX_VALUE, Integer.MAX_VALUE);
        swarm.world().machines().all().stream()
                .skip(inHealthyCluster)
                .forEach(machine -> during(2, () -> {
                    if (application.versionOn(machine.id()) == 1) {
                        swarm.inject(FaultKind.REQUEST, machine.id() + " gets version 2", () -> upgrade(machine));
                    }
                }));
    }

    /** Clients may use a new field too early. As the manual asks, they stop sending a command before it is removed. */
    private void sendChangedCommand(Group group) {
        boolean adds = application.second.equals(Release.ADDS_FIELDS);
        Bytes command = adds
                ? Release.ADDS_FIELDS.protocol().command(new Release.WithBonus.Post("", 1))
                : Release.FIRST.protocol().command(new Release.First.Wait("ann"));
        if (adds || (!hasBegun && group.levels().features() >= Levels.SHAPES)) {
            group.leader().ifPresent(leader -> group.propose(leader.id(), command, done -> {}));
        }
    }

    private void upgrade(Machine machine) {
        hasBegun = true;
        swarm.operator.call();
        swarm.world().groups().stream()
                .filter(group -> group.node(machine.id())
                        .filter(DataComparison::isReported)
                        .isPresent())
                .forEach(group -> stoppedWithAlarm.add(swarm.replica(group, machine.id())));
        application.install(machine.id(), 2);
        swarm.restart(machine);
    }

    @Override
    boolean explains(Replica replica, Throwable failure) {
        if (VersionRepair.asksForUpgrade(failure)) {
            return true;
        }
        boolean lacksCommand = application.second.codec().equals(Release.REMOVES_COMMAND.codec())
                && (VersionRepair.asksForRollback(failure) || VersionRepair.asksForRepairBuild(failure));
        if (lacksCommand && DivergenceRepair.cannotSaveState(replica)) {
            swarm.operator.versions.unsaved.add(replica);
        }
        replica.group.expect(
                !lacksCommand
                        || !isInHealthyCluster
                        || !replica.isMember()
                        || swarm.exempts(Exemption.PEERS_IN_MINORITY, hasOnlyPeersInMinority(replica))
                        || swarm.exempts(
                                Exemption.REMOVED_COMMAND_AFTER_ALARM,
                                stoppedWithAlarm.contains(replica)
                                        && (application.second.equals(Release.REMOVES_FEATURE)
                                                || (!swarm.savesStateCopies
                                                        && DivergenceRepair.cannotSaveState(replica)))),
                STOPS_NO_NODE,
                () -> replica + " stops, although it has healthy peers. Version 2 has "
                        + application.second.initial().getClass().getSimpleName() + ": " + failure.getMessage());
        return lacksCommand;
    }

    /**
     * A member whose results were in the minority leaves snapshots to the majority, even after most of that majority
     * has left the group. Its alarm stays if the states cannot be compared, so the operator regards it as healthy.
     */
    private boolean hasOnlyPeersInMinority(Replica replica) {
        List<Replica> peers = swarm.members(replica.group).stream()
                .filter(member -> !member.equals(replica))
                .toList();
        return !peers.isEmpty() && peers.stream().allMatch(ApplicationUpgrades::isInMinority);
    }

    /** Only a node that knows a majority against its results advises its own rebuild. */
    private static boolean isInMinority(Replica replica) {
        return replica.node()
                .filter(node -> node.health().reason().contains("raftkit member rebuild " + replica.id()))
                .isPresent();
    }

    @Override
    void check() {
        if (swarm.has(FeatureKind.SCHEMAS)) {
            swarm.world().groups().forEach(this::sendChangedCommand);
            swarm.pass(1);
            swarm.operator.makeHealthy();
        }
        // After a kill, a node may rightly stop at a removed command.
        boolean kills = random.nextBoolean() && !application.second.codec().equals(Release.REMOVES_COMMAND.codec());
        for (Machine machine : swarm.world().machines().all()) {
            if (application.versionOn(machine.id()) == 1) {
                swarm.world().groups().forEach(this::snapshotIfAlone);
                swarm.world().note(machine.id() + " gets version 2 in a healthy cluster");
                isInHealthyCluster = true;
                if (kills && machine.isUp()) {
                    swarm.commit(swarm.world().groups().get(0), 1);
                    swarm.world().machines().crash(machine.id()); // the operator starts it again
                }
                upgrade(machine);
                swarm.operator.makeHealthy();
                repeatIfRolledBack(machine);
            }
        }
        isInHealthyCluster = false;
        if (!swarm.has(FeatureKind.HELD_VERSIONS)) {
            for (Group group : swarm.world().groups()) {
                swarm.operator.awaitActivation(group);
            }
            swarm.coverage.add(FeatureKind.UPGRADES);
        }
    }

    /** After a stop at a removed command and the rollback, the advice asks for a snapshot and another upgrade. */
    private void repeatIfRolledBack(Machine machine) {
        if (application.versionOn(machine.id()) == 1) {
            swarm.operator.versions.upgrade(machine.id());
            swarm.await(
                    swarm.world().groups().get(0),
                    Operator.NO_DEAD_END,
                    "a snapshot on " + machine.id() + " does not end",
                    () -> application.versionOn(machine.id()) == 2);
            swarm.operator.makeHealthy();
        }
    }

    /** The only member of a group has no peer whose snapshot could replace a removed command. */
    private void snapshotIfAlone(Group group) {
        if (group.members().size() == 1) {
            swarm.await(
                    group,
                    Operator.NO_DEAD_END,
                    "a snapshot does not end",
                    group.leader().orElseThrow().snapshot()::isDone);
        }
    }
}
