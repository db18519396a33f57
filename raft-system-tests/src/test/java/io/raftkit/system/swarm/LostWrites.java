package io.raftkit.system.swarm;

import io.raftkit.model.Configuration;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.Suffrage;
import io.raftkit.testkit.simulation.environment.Machine;
import io.raftkit.testkit.simulation.environment.Machines;
import io.raftkit.testkit.simulation.observation.DiskContents;
import io.raftkit.testkit.simulation.observation.NodeView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A voter loses writes that it has acknowledged, but keeps its incarnation. The oracles require that no committed entry
 * is lost. ADR 0069 promises that only if an intact voter is heard in time, so each episode begins with healthy groups:
 *
 * <ol>
 *   <li>Another member may become a voter, which the victim will forget.
 *   <li>The largest minority of the voters is cut off, and the others commit writes.
 *   <li>The victim crashes, alone or with all machines, and loses writes in each of its groups. With an odd number of
 *       voters, the victim and the minority are now a majority that lacks committed entries.
 *   <li>The links work again, and the machines start. Those with the writes may be the last.
 * </ol>
 */
abstract class LostWrites extends Feature {
    private static final int EPISODES = 2;
    private static final Pattern LOST_ENTRY = Pattern.compile("no longer has entry (\\d+), which it acknowledged");

    /** With more drift, a slow voter may ask for pre-votes only after the usual wait of a fast one has ended. */
    private static final double MAX_DRIFT_OF_USUAL_WAIT = 0.05;

    /** Far more election timeouts than the usual waits, and far fewer than the default of {@code replaceAfter}. */
    private static final int LONG_ABSENCE = 15;

    private final FeatureKind kind;

    LostWrites(Swarm swarm, FeatureKind kind) {
        super(swarm);
        this.kind = kind;
    }

    /** The loss of one replica. */
    interface Loss {
        /** Changes the disk while its machine is down. Returns false if the product need not survive that now. */
        boolean inflict();
    }

    /** Called for each replica of the victim, before the writes that it will lose. */
    abstract Loss prepare(Replica replica);

    /** Lets things happen that all members see, after {@link #prepare}. */
    void beforeCut(Group group) {}

    /** Decides whether the log store reports the next loss as a corrupt write. */
    boolean isReported() {
        return false;
    }

    /** Whether a running voter is certain to be heard within the usual wait. */
    final boolean isHeardInTime() {
        return swarm.world().config().maxClockDrift() <= MAX_DRIFT_OF_USUAL_WAIT;
    }

    /** Whether this is a leader's report about an entry that the replica has really lost. */
    static boolean isReportedIn(String suspicion, Replica replica) {
        Matcher entry = LOST_ENTRY.matcher(suspicion);
        return entry.find() && Long.parseLong(entry.group(1)) <= replica.lostUpTo;
    }

    /** A copy of the log and the snapshots, without a partly received one. */
    static DiskContents copyOf(DiskContents disk) {
        return new DiskContents(disk.incarnation(), disk.log().copy(), new ArrayDeque<>(disk.snapshots()));
    }

    @Override
    final void check() {
        for (int i = 0; i < EPISODES; i++) {
            boolean isReported = isReported();
            anyOf(swarm.world().groups().stream()
                            .filter(LostWrites::canLoseVoter)
                            .toList())
                    .filter(any -> isHeardInTime() || (isReported && waitsLong()))
                    .ifPresent(group -> swarm.operator.whileAway(() -> episode(group, isReported)));
            swarm.operator.makeHealthy();
        }
    }

    /** A leader that notices the loss revokes the vote, so the other voters must be a majority. */
    private static boolean canLoseVoter(Group group) {
        return group.configuration()
                .filter(members -> members.voters().size() >= 3)
                .isPresent();
    }

    /** With spares, {@code replaceAfter} is short. */
    private boolean waitsLong() {
        return !swarm.has(FeatureKind.SPARES);
    }

    private void episode(Group group, boolean isReported) {
        List<NodeId> voters =
                new ArrayList<>(group.configuration().orElseThrow().voters());
        Collections.sort(voters);
        Collections.shuffle(voters, new Random(random.nextLong()));
        NodeId victim = voters.get(0);
        List<NodeId> behind = voters.subList(1, 1 + (voters.size() - 1) / 2);
        Optional<NodeId> newcomer = Optional.of(voters.getLast()).filter(any -> drawsNewcomer());
        List<Replica> replicas = swarm.world().groups().stream()
                .filter(each -> canLoseVoter(each) && each.servers().contains(victim))
                .map(each -> swarm.replica(each, victim))
                .toList();
        newcomer.ifPresent(id -> change(group, id, Suffrage.OBSERVER));
        List<Target> targets = replicas.stream()
                .map(replica -> new Target(replica, prepare(replica)))
                .toList();
        newcomer.ifPresent(id -> change(group, id, Suffrage.VOTER));
        beforeCut(group);
        behind.forEach(this::cutOff);
        swarm.world().groups().forEach(swarm::write);
        commitWithout(behind, group);
        swarm.world().groups().forEach(swarm::write);
        swarm.pass(random.nextInt(2));

        Machines machines = swarm.world().machines();
        boolean isOfAll = random.nextInt(3) > 0;
        List<NodeId> crashed = machines.all().stream()
                .filter(machine -> machine.isUp() && (isOfAll || machine.id().equals(victim)))
                .map(Machine::id)
                .toList();
        crashed.forEach(machines::crash);
        targets.forEach(target -> strike(target, isReported));
        swarm.world().note("the links work again");
        machines.network().restoreLinks();
        swarm.world().groups().forEach(each -> each.observers().linksRestored());
        restart(crashed, victim, behind, isReported && newcomer.isEmpty());

        swarm.pass(LONG_ABSENCE);
        swarm.operator.makeHealthy();
        swarm.commit(group, 1);
        targets.forEach(target -> requireRepairReported(target.replica()));
    }

    /** With spares, the leader chooses the voters. A forgotten voter gets only the usual wait. */
    private boolean drawsNewcomer() {
        return !swarm.has(FeatureKind.SPARES) && isHeardInTime() && random.nextBoolean();
    }

    /** A replica of the victim. */
    private record Target(Replica replica, Loss loss) {}

    /** Gives a member this suffrage, and waits until all running members know that. */
    private void change(Group group, NodeId id, Suffrage suffrage) {
        swarm.world().note(id + " becomes " + suffrage);
        Member changed = group.configuration()
                .flatMap(members -> members.member(id))
                .orElseThrow()
                .with(suffrage);
        while (!group.members().contains(changed)) {
            swarm.commit(group, 1);
            group.leader().ifPresent(leader -> {
                Future<Long> answer = leader.administration().changeMembers(members -> members.with(changed));
                swarm.await(group, Operator.NO_DEAD_END, "a change of members gets no answer", answer::isDone);
            });
        }
        swarm.commit(group, 1);
        swarm.pass(1);
    }

    private void cutOff(NodeId id) {
        swarm.world().note(id + " is cut off");
        Machines machines = swarm.world().machines();
        for (Machine other : machines.all()) {
            machines.network().cut(id, other.id());
            machines.network().cut(other.id(), id);
        }
    }

    private void commitWithout(List<NodeId> behind, Group group) {
        swarm.await(
                group,
                Operator.NO_DEAD_END,
                "the majority elects no leader",
                () -> group.leader()
                        .filter(leader -> !behind.contains(leader.id()))
                        .isPresent());
        swarm.commit(group, 1 + random.nextInt(random.nextBoolean() ? 2 : 40));
    }

    private void strike(Target target, boolean isReported) {
        Replica replica = target.replica();
        DiskContents before = copyOf(replica.disk);
        // During a change, a leader may need this voter, and cannot revoke its vote.
        long committed = replica.group.configurations().lastKey();
        boolean isSettled = replica.isMember()
                && replica.group.configuration().filter(Configuration::isJoint).isEmpty()
                && before.log().configurations().higherKey(committed) == null;
        if (!isSettled || replica.isCorrupt() || !target.loss().inflict()) {
            return;
        }
        DiskContents after = replica.disk;
        swarm.world()
                .note(replica + " loses writes (" + kind + (isReported ? ", reported" : "") + "): "
                        + before.log().last() + ", " + before.log().hardState() + " becomes "
                        + after.log().last() + ", " + after.log().hardState());
        replica.lostUpTo = Math.max(replica.lostUpTo, before.log().last().index());
        if (isReported) {
            replica.machine.faults().droppedWrites().add(after.incarnation());
        }
        replica.group
                .observers()
                .lostWrites(
                        new NodeView(replica.id(), before.log(), before),
                        new NodeView(replica.id(), after.log(), after));
        swarm.coverage.add(kind);
    }

    /** If the victim waits for the intact voters without a limit, they may stay away for long, and it may restart. */
    private void restart(List<NodeId> crashed, NodeId victim, List<NodeId> behind, boolean isAwaited) {
        swarm.world().start(victim);
        behind.forEach(swarm.world()::start);
        if (isAwaited && waitsLong() && random.nextBoolean()) {
            swarm.pass(random.nextInt(LONG_ABSENCE));
            swarm.world().machines().crash(victim);
            swarm.world().start(victim);
            swarm.pass(random.nextInt(LONG_ABSENCE));
        }
        crashed.forEach(swarm.world()::start);
    }

    private void requireRepairReported(Replica replica) {
        Set<?> dropped = replica.machine.faults().droppedWrites();
        swarm.await(
                replica.group,
                "Repair Is Reported",
                replica + " never tells its log store that the dropped write is repaired",
                () -> replica.node().isEmpty() || !dropped.contains(replica.disk.incarnation()));
    }
}
