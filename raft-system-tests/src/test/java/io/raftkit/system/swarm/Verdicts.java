package io.raftkit.system.swarm;

import io.raftkit.RaftNode;
import io.raftkit.client.verdict.NodeViews;
import io.raftkit.client.verdict.ServerView;
import io.raftkit.client.verdict.Verdict;
import io.raftkit.model.Configuration;
import io.raftkit.model.NodeGauges;
import io.raftkit.model.NodeHealth.Cause;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Suffrage;
import io.raftkit.testkit.simulation.host.HostWorld;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Compares the {@link Verdict} of {@code raftkit status} with the processes that really run, and the disks that they
 * have. It asks each server in turn, and on hosts also takes a survey.
 */
final class Verdicts {
    private static final String TRUE_VERDICT = "True Verdict";
    private static final String SAFE_STOP = "Safe Stop";

    /** Health follows the facts within four election timeouts, but spares and repairs may change the members first. */
    private static final int MAX_TIMEOUTS_UNTIL_TRUE = 300;

    private static final int MAX_STOPS = 2;

    private final Swarm swarm;

    Verdicts(Swarm swarm) {
        this.swarm = swarm;
    }

    /** Empties a replica in a third of the runs, and stops servers while the verdict allows it. They stay down. */
    void finish() {
        SplittableRandom random = swarm.newRandom();
        awaitTrueVerdicts();
        boolean empties = random.nextInt(3) == 0;
        for (int stops = 0; stops < MAX_STOPS; stops++) {
            List<Replica> stoppable = stoppable();
            if (stoppable.isEmpty()) {
                return;
            }
            Replica chosen = stoppable.get(random.nextInt(stoppable.size()));
            swarm.world().note("the verdict allows " + chosen.id() + " to stop");
            if (!(empties && stops == 0 && chosen.group.empty(chosen.id()))) {
                swarm.world().stop(chosen.id());
            }
            swarm.world().groups().forEach(group -> swarm.commit(group, 1, SAFE_STOP));
            awaitTrueVerdicts();
        }
    }

    private List<Replica> stoppable() {
        List<Group> groups = swarm.world().groups();
        if (!groups.stream().allMatch(Group::isSettled)) {
            return List.of();
        }
        Map<String, Verdict> all = swarm.world() instanceof HostWorld hosts
                ? hosts.survey().verdicts()
                : Map.of(
                        "the cluster", ask(groups.get(0), groups.get(0).leader().orElseThrow()));
        return groups.stream()
                .flatMap(group -> running(group).stream())
                .filter(replica ->
                        Verdict.objectionToStop(replica.id(), all, name -> 0).isEmpty())
                .toList();
    }

    private void awaitTrueVerdicts() {
        World world = swarm.world();
        if (!world.run(
                MAX_TIMEOUTS_UNTIL_TRUE * swarm.timeout(),
                () -> world.groups().stream().allMatch(group -> error(group).isEmpty()))) {
            for (Group group : world.groups()) {
                error(group).ifPresent(text -> {
                    throw group.failure(TRUE_VERDICT, text + swarm.operator.describe(group));
                });
            }
        }
    }

    /** Only reads, so it can run at any time. It checks the verdict if a difference is the group's only problem. */
    void whileReplicasDiffer(Group group) {
        NodeStatus leader = group.leader().map(RaftNode::status).orElse(null);
        if (leader == null
                || !group.configuration().equals(Optional.of(leader.configuration()))
                || leader.configuration().isJoint()) {
            return;
        }
        Predicate<RaftNode> follows = node -> node.status().term() == leader.term()
                && leader.id().equals(node.status().leader())
                && node.status().configurationIndex() == leader.configurationIndex()
                && List.of(Cause.NONE, Cause.REPLICAS_DIFFER)
                        .contains(node.health().cause())
                && node.gauges().peers().stream().allMatch(NodeGauges.Peer::isConnected);
        if (running(group).stream()
                        .flatMap(replica -> replica.node().stream())
                        .filter(follows)
                        .count()
                == group.members().size()) {
            Optional<String> error = error(group);
            group.expect(error.isEmpty(), TRUE_VERDICT, () -> error.orElseThrow() + swarm.operator.describe(group));
        }
    }

    /** The first answer that differs from the truth. An emptied member may say that it does not know. */
    private Optional<String> error(Group group) {
        for (Replica replica : swarm.replicas(group)) {
            RaftNode node = replica.node().orElse(null);
            if (node != null && group.configuration().orElseThrow().concerns(replica.id())) {
                Verdict verdict = ask(group, node);
                Optional<String> error = error(group, verdict);
                if (error.isPresent() && (replica.isMember() || verdict.kind() != Verdict.Kind.UNKNOWN)) {
                    return Optional.of(replica + " says that " + error.get());
                }
            }
        }
        if (swarm.hasFaults() || !(swarm.world() instanceof HostWorld hosts)) {
            return Optional.empty(); // a survey reads the stores, so it could set off a fault
        }
        var survey = hosts.survey();
        return survey.groups().stream()
                .filter(each -> each.name().equals(group.id())
                        && each.cluster()
                                .equals(group.configuration().orElseThrow().clusterId()))
                .findAny()
                .map(surveyed -> error(group, surveyed.verdict(survey)))
                .orElse(Optional.of("the group does not exist"))
                .map(text -> "the survey says that " + text);
    }

    private Optional<String> error(Group group, Verdict verdict) {
        Configuration committed = group.configuration().orElseThrow();
        List<Replica> running = running(group);
        int voters = (int)
                running.stream().map(Replica::id).filter(committed::isVoter).count();
        int tolerated = voters - (committed.voters().size() / 2 + 1);
        if (!verdict.toleratedFailures().equals(OptionalInt.of(tolerated))) {
            return Optional.of("the group " + verdict.text() + ", but it tolerates " + tolerated);
        }
        Predicate<Replica> isOutvoted =
                replica -> replica.node().filter(DivergenceRepair::isOutvoted).isPresent();
        boolean hasOutvoted = running.stream().anyMatch(isOutvoted);
        for (Replica replica : running) {
            boolean isLearner = committed
                    .member(replica.id())
                    .filter(member -> member.suffrage() == Suffrage.LEARNER)
                    .isPresent();
            boolean mayRaiseMajority = isLearner
                    && !replica.node().orElseThrow().isSpare()
                    && committed.voters().size() % 2 == 1;
            boolean canStop = (tolerated > 0 || !(committed.isVoter(replica.id()) || mayRaiseMajority))
                    && (!hasOutvoted || isOutvoted.test(replica));
            Optional<String> objection = Verdict.objectionToStop(replica.id(), Map.of("the group", verdict), name -> 0);
            if (objection.isEmpty() != canStop) {
                return Optional.of(replica.id()
                        + objection.map(text -> " cannot stop: " + text).orElse(" can stop"));
            }
        }
        return Optional.empty();
    }

    private List<Replica> running(Group group) {
        return swarm.members(group).stream()
                .filter(replica -> replica.node().isPresent())
                .toList();
    }

    /** Like {@code status --server}: the node names the members, and each of them that runs answers. */
    private Verdict ask(Group group, RaftNode asked) {
        Configuration known = asked.status().configuration();
        Map<String, ServerView> views = new TreeMap<>();
        for (NodeId id : group.servers()) {
            if (known.concerns(id) || id.equals(asked.id())) {
                group.node(id).ifPresent(node -> views.put(id.value(), ServerView.of(node)));
            }
        }
        return new NodeViews(views).verdict(known);
    }
}
