package io.raftkit.testkit.simulation.host;

import io.raftkit.RaftHost;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Member;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeStatus;
import io.raftkit.testkit.simulation.environment.Draw;
import io.raftkit.testkit.simulation.observation.Violation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Simulates the application and its operator. They create, delete and move groups, and start nodes that are closed.
 * They repeat operations that a fault has interrupted, until the hosts are in the intended state.
 */
final class Operator {
    /** A move of one replica to another host, or of all replicas of a host (a drain). Retried after each failure. */
    private static final class Transfer {
        final SimulatedHost source;
        final List<SimulatedGroup> groups;
        final List<SimulatedHost> targets;
        final boolean isDrain;

        /** The source host's process that is running this transfer; null before the request and after its answer. */
        @Nullable
        RaftHost asked;

        @Nullable
        Throwable failure;

        Transfer(SimulatedHost source, List<SimulatedGroup> groups, List<SimulatedHost> targets, boolean isDrain) {
            this.source = source;
            this.groups = groups;
            this.targets = targets;
            this.isDrain = isDrain;
        }

        @Override
        public String toString() {
            return (isDrain ? "the drain" : "the move of " + groups.getFirst().id()) + " from " + source.id() + " to "
                    + targets.stream().map(SimulatedHost::id).toList();
        }
    }

    private final Deployment deployment;
    private final SplittableRandom random;
    private final List<Transfer> transfers = new ArrayList<>();
    private final Set<SimulatedHost> drained = new HashSet<>();

    /** The replicas that are to be removed and created again. */
    private final List<SimulatedReplica> replaced = new ArrayList<>();

    /** The targets of failed moves that know none of the members, and so cannot delete themselves (ADR 0060). */
    private final List<SimulatedReplica> stranded = new ArrayList<>();

    /** Runs a call that changes the disk of a host, and may cut its power meanwhile. */
    private BiConsumer<SimulatedHost, Runnable> calls = (host, call) -> call.run();

    Operator(Deployment deployment, SplittableRandom random) {
        this.deployment = deployment;
        this.random = random;
    }

    /** Creates the groups, and starts the periodic task that creates, starts, moves and removes their replicas. */
    void start(BiConsumer<SimulatedHost, Runnable> riskyCalls) {
        calls = riskyCalls;
        for (int i = 1; i <= deployment.plan().groups(); i++) {
            create(GroupId.of("g" + i));
        }
        work();
    }

    /**
     * Creates a group on random hosts. The replicas of an earlier group with this id are removed as soon as their hosts
     * are running.
     */
    private void create(GroupId id) {
        List<SimulatedHost> members = new ArrayList<>(deployment.hosts());
        int size = Math.min(deployment.plan().mostMembers(), Draw.one(random, 1, 2, 3, 3, 3, 3, 3, 4, 5));
        while (members.size() > size) {
            members.remove(random.nextInt(members.size()));
        }
        List<Endpoint> endpoints = members.stream().map(SimulatedHost::endpoint).toList();
        SimulatedGroup group = deployment.newGroup(id);
        deployment.note(id + " is created on " + endpoints);
        members.forEach(host ->
                host.replicas().want(new SimulatedReplica.Origin(group, builder -> builder.members(endpoints))));
    }

    /**
     * Whether an operation on the members of a group may begin. Only one runs at a time, so that the group keeps its
     * majority.
     */
    boolean isFree(SimulatedGroup group) {
        return group.isSettled()
                && !isMoving(group)
                && replaced.stream().noneMatch(replica -> replica.group() == group)
                && deployment.hosts().stream()
                        .flatMap(host -> host.replicas().of(group.id()).stream())
                        .allMatch(replica -> replica.group() == group);
    }

    boolean isMoving(SimulatedGroup group) {
        return transfers.stream().anyMatch(transfer -> transfer.isDrain || transfer.groups.contains(group));
    }

    /**
     * Whether the group may be deleted and created again. The hosts that {@code keeps} selects, such as those that are
     * down or paused, keep their old replica for a while. These replicas must be fewer than half of the old group.
     */
    boolean canRecreate(SimulatedGroup group, Predicate<SimulatedHost> keeps) {
        long kept = group.replicas().values().stream()
                .map(SimulatedReplica::host)
                .filter(keeps)
                .count();
        return isFree(group) && 2 * kept < group.replicas().size();
    }

    /**
     * Gives a host an empty disk, unless the members of one of its groups are changing. The host joins its groups
     * again; groups that lose their majority with this disk are deleted and created again.
     */
    void replaceDisk(SimulatedHost host) {
        List<SimulatedReplica> lost = host.replicas().all().stream()
                .filter(replica -> !replica.group().isDeleted())
                .toList();
        Predicate<SimulatedGroup> isTolerable = group -> group.replicas().size() >= 3
                ? isFree(group)
                : canRecreate(group, other -> other != host && !other.isActive());
        if (lost.stream().map(SimulatedReplica::group).allMatch(isTolerable)) {
            host.wipe();
            for (SimulatedReplica replica : lost) {
                if (replica.group().replicas().size() >= 2) {
                    replace(replica);
                } else {
                    recreate(replica.group());
                }
            }
        }
    }

    /** Deletes a group, and creates another one of that name. */
    void recreate(SimulatedGroup group) {
        deployment.hostCounters().recreations++;
        create(group.id());
        deployment.hosts().forEach(this::removeUnwanted);
    }

    /** Marks a replica for removal, and requests a new one on the same host, which then joins the group. */
    void replace(SimulatedReplica replica) {
        replaced.add(replica);
        Endpoint[] others = deployment.hosts().stream()
                .filter(host -> host != replica.host())
                .map(SimulatedHost::endpoint)
                .toArray(Endpoint[]::new);
        replica.host().replicas().want(new SimulatedReplica.Origin(replica.group(), builder -> builder.join(others)));
    }

    void move(SimulatedReplica replica, SimulatedHost target) {
        transfers.add(new Transfer(replica.host(), List.of(replica.group()), List.of(target), false));
    }

    /**
     * Schedules the move of all replicas off a host, if no other operation is in progress, and each of its groups has a
     * host without a replica.
     */
    void drain(SimulatedHost host) {
        List<SimulatedGroup> groups =
                host.replicas().all().stream().map(SimulatedReplica::group).toList();
        int hosts = deployment.hosts().size();
        if (deployment.groups().stream().allMatch(this::isFree)
                && !groups.isEmpty()
                && groups.stream().allMatch(group -> group.replicas().size() < hosts)) {
            List<SimulatedHost> others =
                    deployment.hosts().stream().filter(other -> other != host).toList();
            transfers.add(new Transfer(host, groups, others, true));
            drained.add(host);
        }
    }

    private void work() {
        deployment.later(deployment.timeout() / 2, this::work);
        for (SimulatedHost host : deployment.hosts()) {
            removeUnwanted(host);
            startWanted(host);
            undrain(host);
        }
        replaced.removeIf(replica -> !replica.group().replicas().containsValue(replica));
        deployment.groups().forEach(this::removeLostMember);
        List.copyOf(transfers).forEach(this::ask);
    }

    /** A host whose drain is over goes back into service. */
    private void undrain(SimulatedHost host) {
        if (drained.contains(host)
                && host.isActive()
                && host.raft().isDrained()
                && transfers.stream().noneMatch(transfer -> transfer.isDrain && transfer.source == host)) {
            var _ = host.raft().undrain();
        }
    }

    private void removeUnwanted(SimulatedHost host) {
        for (SimulatedReplica replica : host.replicas().all()) {
            if (host.isActive()
                    && (replica.group().isDeleted() || replaced.contains(replica) || advisesCleaning(replica))) {
                calls.accept(host, () -> host.remove(replica.group().id()));
            }
        }
    }

    private boolean advisesCleaning(SimulatedReplica replica) {
        return stranded.contains(replica)
                && replica.node()
                        .filter(node -> node.raft().health().reason().contains("raftkit host clean"))
                        .isPresent();
    }

    private void startWanted(SimulatedHost host) {
        host.startClosed();
        for (SimulatedReplica.Origin origin : host.replicas().wanted()) {
            if (host.isActive() && host.replicas().of(origin.group().id()).isEmpty()) {
                calls.accept(host, () -> host.start(origin));
            }
        }
    }

    /**
     * Asks the leader to remove a member whose replica no longer exists, so that the new replica on that host can join.
     * Either the replica was replaced, or it belonged to an earlier group of the same name and was deleted while its
     * join request was in flight. The leader cannot detect the second case, and adds that replica as a learner.
     */
    private void removeLostMember(SimulatedGroup group) {
        group.leader().filter(leader -> leader.host().isActive()).ifPresent(leader -> {
            NodeStatus status = leader.status();
            for (Member member : status.configuration().members()) {
                SimulatedReplica replica = group.replicas().get(member.id());
                if (replica != null && !group.hasReplicaOf(member) && group.wasMember(replica)) {
                    replaceIfOutdated(replica);
                    continue;
                }
                boolean isReplaced = group.replicas().containsKey(member.id()) && !group.hasReplicaOf(member);
                if (isReplaced || deployment.host(member.id()).replicas().wasOfEarlier(group, member.incarnation())) {
                    var _ = leader.raft()
                            .administration()
                            .changeMembership(status.configuration().without(member.id()), status.configurationIndex());
                    return;
                }
            }
        });
    }

    /** A leader has revoked the vote of a replica that lost entries. Its health advises an empty replica. */
    private void replaceIfOutdated(SimulatedReplica replica) {
        boolean isAdvised = replica.node()
                .filter(node -> node.raft().health().reason().contains("give it an empty replica"))
                .isPresent();
        if (isAdvised && !replaced.contains(replica)) {
            replace(replica);
        }
    }

    private void ask(Transfer transfer) {
        SimulatedHost source = transfer.source;
        if (!source.isActive() || transfer.asked == source.raft()) {
            return;
        }
        List<SimulatedReplica> left = transfer.groups.stream()
                .flatMap(group -> source.replicas().of(group.id()).stream())
                .toList();
        if (left.isEmpty()) {
            finish(transfer); // the replicas have moved, but a crash has lost the answer
            return;
        }
        if (removeAsAdvised(transfer, left)) {
            return;
        }
        deployment.note(transfer + " is asked for");
        for (SimulatedReplica replica : left) {
            replica.beginMove();
            transfer.targets.forEach(
                    target -> target.replicas().invite(replica.group().id()));
        }
        RaftHost raft = source.raft();
        List<Endpoint> targets =
                transfer.targets.stream().map(SimulatedHost::endpoint).toList();
        transfer.asked = raft;
        CompletableFuture<Void> outcome = transfer.isDrain
                ? raft.drain(targets, progress -> {})
                : raft.move(transfer.groups.getFirst().id(), targets.getFirst());
        var _ = outcome.whenComplete((done, failure) -> ended(transfer, failure));
    }

    /**
     * Removes a replica from the source host if the failure of its move advises that. This happens when the source has
     * missed the end of the move, and only learns that it is no longer a member. Returns whether a replica was removed.
     */
    private boolean removeAsAdvised(Transfer transfer, List<SimulatedReplica> left) {
        if (!String.valueOf(transfer.failure).contains("Use remove(..) instead")) {
            return false;
        }
        Optional<SimulatedReplica> removed = left.stream()
                .filter(replica -> replica.node()
                        .filter(node -> node.raft().health().cause() == NodeHealth.Cause.REMOVED)
                        .isPresent())
                .findFirst();
        removed.ifPresent(replica -> transfer.source.remove(replica.group().id()));
        return removed.isPresent();
    }

    private void ended(Transfer transfer, @Nullable Throwable failure) {
        deployment.note(transfer + (failure == null ? " is done" : " fails: " + failure));
        transfer.asked = null;
        transfer.failure = failure;
        if (failure != null) {
            return;
        }
        finish(transfer);
        deployment.hostCounters().moves += transfer.groups.size();
        deployment.hostCounters().drains += transfer.isDrain ? 1 : 0;
        for (SimulatedGroup group : transfer.groups) {
            Configuration committed = group.configuration().orElseThrow();
            if (group.replicas().containsKey(transfer.source.id())
                    || committed.concerns(transfer.source.id())
                    || transfer.targets.stream().noneMatch(target -> committed.isVoter(target.id()))) {
                group.observers()
                        .report(new Violation(
                                "True Answers",
                                transfer + " has succeeded, but the replicas are on "
                                        + group.replicas().keySet() + ", and the members are " + committed));
            }
        }
    }

    /** Once the only member of a group has moved, the targets of earlier attempts have no member left to ask. */
    private void finish(Transfer transfer) {
        transfers.remove(transfer);
        for (SimulatedGroup group : transfer.groups) {
            group.configuration()
                    .filter(committed -> committed.members().size() == 1)
                    .ifPresent(committed -> group.replicas().values().stream()
                            .filter(replica -> replica.host() != transfer.source
                                    && !committed.concerns(replica.host().id()))
                            .forEach(stranded::add));
        }
    }

    /** Describes an operation on this group that has not ended. */
    Optional<String> unfinished(SimulatedGroup group) {
        return transfers.stream()
                .filter(transfer -> transfer.groups.stream()
                        .filter(each -> each.replicas().containsKey(transfer.source.id()))
                        .findFirst()
                        .orElse(transfer.groups.getFirst())
                        .equals(group))
                .map(transfer -> transfer + " has not ended; its last failure: " + transfer.failure)
                .findFirst()
                .or(() -> isFree(group) || transfers.stream().anyMatch(transfer -> transfer.isDrain)
                        ? Optional.empty()
                        : Optional.of("its replicas are not its voters"));
    }
}
