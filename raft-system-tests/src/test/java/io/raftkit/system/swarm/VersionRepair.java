package io.raftkit.system.swarm;

import io.raftkit.RaftNode;
import io.raftkit.model.Member;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.model.Snapshot;
import io.raftkit.testkit.simulation.environment.Machine;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** What the {@link Operator} does when a node asks for another version, or for the end of a rollout. */
final class VersionRepair {
    /** A part of each message that says that snapshots wait for the activation of a version. */
    static final String PAUSED_SNAPSHOTS = "resume when version";

    private final Swarm swarm;
    private final Set<Group> confirmed = new HashSet<>();

    /** The members that need a snapshot, and for which another member was rolled back. */
    private final Set<Replica> awaited = new HashSet<>();

    /** The members that have stopped at a removed command, because they could not save their disputed state. */
    final Set<Replica> unsaved = new HashSet<>();

    /** The members that run a repair build, until they have a snapshot after the removed command. */
    private final Set<Replica> replaying = new LinkedHashSet<>();

    VersionRepair(Swarm swarm) {
        this.swarm = swarm;
    }

    /** Whether a node has stopped because version 2 is active, and it runs version 1. */
    static boolean asksForUpgrade(Throwable failure) {
        return String.valueOf(failure.getMessage()).contains("start it with the later version");
    }

    /** Whether a node has stopped at a command that only version 1 reads, and that version is still active. */
    static boolean asksForRollback(Throwable failure) {
        return Stream.of("a version that still reads it", "start the previous version")
                .anyMatch(String.valueOf(failure.getMessage())::contains);
    }

    /** Whether a node has stopped at a command that the active version has removed. */
    static boolean asksForRepairBuild(Throwable failure) {
        return String.valueOf(failure.getMessage()).contains("add the command to this build again");
    }

    /** Installs a build that reads the removed command, unless a peer is ready to give a snapshot. */
    void installRepairBuild(Replica replica) {
        if (swarm.members(replica.group).stream()
                .flatMap(member -> member.node().stream())
                .noneMatch(node -> node.health().isReady())) {
            swarm.world().note("the operator installs a build with the removed command on " + replica.id());
            int active = replica.group.levels().application();
            if (swarm.application.versionOn(replica.id()) < active) { // rolled back for another group
                swarm.application.install(replica.id(), active);
            }
            swarm.application.repairBuilds.add(replica.id());
            replaying.add(replica);
            swarm.world().stop(replica.id());
        }
    }

    /** Takes a snapshot with a repair build, and then returns to the release. Called in each round of the operator. */
    void finishRepairs() {
        replaying.removeIf(replica -> !replica.isMember() || !swarm.application.repairBuilds.contains(replica.id()));
        for (Replica replica : List.copyOf(replaying)) {
            replica.node().filter(node -> node.health().isReady()).ifPresent(node -> {
                var _ = node.readIndex().thenCompose(index -> node.snapshot()).thenRun(() -> replaying.remove(replica));
            });
        }
        for (Machine machine : swarm.world().machines().all()) {
            if (replaying.stream().noneMatch(replica -> replica.id().equals(machine.id()))
                    && swarm.application.repairBuilds.remove(machine.id())) {
                swarm.world().note("the operator removes the build with the removed command from " + machine.id());
                swarm.restart(machine);
            }
        }
    }

    /** Upgrades one more member, or confirms the version once all have it. */
    void continueRollout(Group group) {
        if (swarm.world().groups().stream().anyMatch(this::awaitsMember)) {
            return; // groups share their machines
        }
        group.members().stream()
                .map(Member::id)
                .filter(member -> swarm.application.releaseOn(member) < swarm.application.latest)
                .findFirst()
                .ifPresentOrElse(this::upgrade, () -> group.leader().ifPresent(leader -> confirm(group, leader)));
    }

    /** Rolls a source of snapshots back until the members that need one are healthy, as its risk advises. */
    void rollBack(Replica source) {
        swarm.members(source.group).stream()
                .filter(member ->
                        member.node().filter(VersionRepair::needsSnapshot).isPresent())
                .forEach(awaited::add);
        install(source.id(), swarm.application.latest - 1);
    }

    /** Called in each round of the operator. */
    void forgetHealthyMembers() {
        awaited.removeIf(member -> member.node()
                .filter(node -> node.health().isReady() && !needsSnapshot(node))
                .isPresent());
    }

    private boolean awaitsMember(Group group) {
        return swarm.members(group).stream().anyMatch(awaited::contains);
    }

    /** Whether the rollout cannot end, because a member needs a snapshot that waits for the new version. */
    boolean isDeadlocked(Group group) {
        if (awaitsMember(group)) {
            return true; // the leadership may have moved to a member that was not rolled back
        }
        return !swarm.hasFaults()
                && swarm.members(group).stream()
                        .allMatch(member -> swarm.application.releaseOn(member.id()) == swarm.application.latest)
                && swarm.members(group).stream()
                        .flatMap(member -> member.node().stream())
                        .anyMatch(VersionRepair::needsSnapshot);
    }

    /** The leader gives snapshots. If it needs one itself, only another member can. */
    static boolean isSourceOfSnapshots(Group group, RaftNode node) {
        return node.status().isLeader()
                || (!needsSnapshot(node)
                        && group.leader().filter(VersionRepair::needsSnapshot).isPresent());
    }

    private static boolean needsSnapshot(RaftNode node) {
        return node.health().cause() == NodeHealth.Cause.BEHIND
                || node.health().reason().contains("is rebuilding its state")
                || DivergenceRepair.isOutvoted(node);
    }

    /** Takes a snapshot. If a rollout has paused snapshots, continues the rollout, as the refusal advises. */
    CompletableFuture<Snapshot> takeSnapshot(Group group, RaftNode node) {
        return node.snapshot().whenComplete((taken, failure) -> {
            if (String.valueOf(failure).contains(PAUSED_SNAPSHOTS)) {
                swarm.later(0, () -> continueRollout(group));
            }
        });
    }

    /**
     * Whether a group on this machine still has the old version, and knows no leader. It has not applied its log then,
     * so {@link #upgrade} could not take the snapshot for which the machine may have been rolled back.
     */
    boolean awaitsElection(NodeId machine) {
        return swarm.world().groups().stream()
                .filter(group -> group.levels().application() < swarm.application.latest)
                .flatMap(group -> swarm.members(group).stream())
                .filter(member -> member.id().equals(machine))
                .flatMap(member -> member.node().stream())
                .anyMatch(node -> node.health().isLive() && node.status().leader() == null);
    }

    /** Takes snapshots first, so that version 2 need not read the commands that it has removed. */
    void upgrade(NodeId machine) {
        if (!swarm.has(FeatureKind.UPGRADES)) {
            return; // only the feature level differs
        }
        CompletableFuture<?>[] snapshots = swarm.world().groups().stream()
                .flatMap(group -> group.node(machine).stream()
                        .map(node -> node.readIndex()
                                .handle((index, failure) -> node)
                                .thenCompose(same -> rebuildIfUnsaved(swarm.replica(group, machine), node))
                                .thenCompose(RaftNode::snapshot)))
                .toArray(CompletableFuture<?>[]::new);
        var _ = CompletableFuture.allOf(snapshots)
                .whenComplete((done, failure) -> swarm.later(0, () -> install(machine, swarm.application.latest)));
    }

    /** The manual asks for the repair of an alarm before such an upgrade. */
    private CompletableFuture<RaftNode> rebuildIfUnsaved(Replica replica, RaftNode node) {
        return unsaved.remove(replica)
                ? node.rebuildState().handle((index, failure) -> node)
                : CompletableFuture.completedFuture(node);
    }

    void install(NodeId machine, int version) {
        if (swarm.application.releaseOn(machine) != version) {
            swarm.world().note("the operator installs version " + version + " on " + machine);
            swarm.application.install(machine, version);
            swarm.world().stop(machine);
            swarm.world().start(machine);
        }
    }

    /**
     * Deploys a build with all guards where the latest release runs. Returns false if that release has them already.
     */
    boolean addMissingGuards() {
        Application application = swarm.application;
        if (application.logic == Application.Logic.GUARDED) {
            return false;
        }
        swarm.world().note("the operator deploys release " + application.latest + " with its guards");
        application.logic = Application.Logic.GUARDED;
        swarm.world().machines().all().stream()
                .filter(machine -> application.releaseOn(machine.id()) == application.latest)
                .forEach(swarm::restart);
        return true;
    }

    void confirm(Group group, RaftNode node) {
        confirmed.add(group);
        if (swarm.has(FeatureKind.HELD_VERSIONS)) {
            var _ = node.confirmVersion(swarm.application.latest)
                    .thenRun(() -> swarm.coverage.add(FeatureKind.HELD_VERSIONS));
        }
    }

    /** Whether the confirmation was ever asked for. */
    boolean mayBeConfirmed(Group group) {
        return confirmed.contains(group);
    }
}
