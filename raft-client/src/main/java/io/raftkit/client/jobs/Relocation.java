package io.raftkit.client.jobs;

import io.raftkit.deployment.ReplicaFacts;
import io.raftkit.deployment.Step;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.Suffrage;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Plans the changes of one group's replicas. */
final class Relocation {
    private final Survey survey;
    private final SurveyedGroup group;
    private final List<SurveyedGroup> ofSameName;
    private final Configuration configuration;
    private final Plan plan;

    /** The voters that the group will have after the moves planned so far. */
    private final Set<NodeId> voters;

    private Relocation(Survey survey, SurveyedGroup group, List<SurveyedGroup> ofSameName, Plan plan) {
        this.ofSameName = ofSameName;
        this.survey = survey;
        this.group = group;
        this.plan = plan;
        this.configuration = group.configuration();
        this.voters = new TreeSet<>(configuration.voters());
    }

    static List<Relocation> all(Survey survey, Plan plan) {
        new UnderReplicatedGroups(survey).warn(survey, plan);
        List<SurveyedGroup> groups = survey.groups();
        Map<GroupId, List<SurveyedGroup>> byName = groups.stream().collect(Collectors.groupingBy(SurveyedGroup::name));
        return groups.stream()
                .map(group -> new Relocation(survey, group, byName.getOrDefault(group.name(), List.of()), plan))
                .toList();
    }

    boolean isSuperseded() {
        return group.isSupersededAmong(ofSameName);
    }

    /**
     * Whether at most one cluster with this name is {@linkplain SameNameClusters#current current}. If not, records an
     * obstacle in the plan.
     */
    boolean requireNoRival() {
        if (SameNameClusters.currentOf(ofSameName).size() > 1) {
            SameNameClusters.blockAsAmbiguous(name(), plan);
            return false;
        }
        return true;
    }

    /** Whether the host has a replica of another cluster with this name. */
    boolean hasNamesake(NodeId host) {
        return ofSameName.stream()
                .anyMatch(other -> !other.cluster().equals(group.cluster())
                        && !other.cluster().equals(ClusterId.NONE)
                        && other.replicas().containsKey(host));
    }

    GroupId name() {
        return group.name();
    }

    Set<NodeId> voters() {
        return voters;
    }

    List<NodeId> votersWithout(NodeId host) {
        return voters.stream().filter(id -> !id.equals(host)).toList();
    }

    /**
     * Whether the host is a member. If no replica knows a configuration, the host counts as a member if a replica lists
     * it as an initial member, or if a replica is stopped and so cannot rule that out.
     */
    boolean isMember(NodeId host) {
        if (!configuration.members().isEmpty()) {
            return configuration.concerns(host);
        }
        return group.replicas().values().stream()
                .anyMatch(replica -> replica.status() == null
                        || replica.firstMembers().stream()
                                .anyMatch(each -> each.id().equals(host)));
    }

    boolean isOn(NodeId host) {
        return group.replicas().containsKey(host);
    }

    /** Whether the host is a member and still has the replica incarnation that the configuration records. */
    boolean holdsMember(NodeId host) {
        ReplicaFacts replica = group.replicas().get(host);
        return replica != null
                && isMember(host)
                && (replica.incarnation().equals(Incarnation.UNKNOWN)
                        || configuration.isOf(host, replica.incarnation()));
    }

    boolean awaitsVote(NodeId host) {
        return isLearner(host) && !group.hasSpareOn(host);
    }

    boolean isLearner(NodeId host) {
        return configuration.member(host).map(Member::suffrage).orElse(null) == Suffrage.LEARNER;
    }

    /**
     * Whether the membership is {@linkplain SurveyedGroup#isSettled settled}, or the group awaits bootstrap. If
     * neither, adds the reason to the plan.
     */
    boolean requireKnownMembers() {
        boolean isWaiting = configuration.members().isEmpty()
                && group.replicas().values().stream().allMatch(replica -> replica.status() != null);
        return isWaiting || group.isSettled() || requireReady();
    }

    /** Whether the membership can be changed now. If not, adds the reason to the plan. */
    boolean requireReady() {
        if (configuration.members().isEmpty()) {
            plan.block(
                    name(),
                    "no replica has begun or runs: repeat the creation, or use 'raftkit group start'"
                            + " or 'raftkit group remove'");
        } else if (lacksMajority(configuration.voters()) || lacksMajority(configuration.outgoingVoters())) {
            plan.block(
                    name(),
                    "no majority of the voters answers with a replica: start their hosts, or if those"
                            + " are lost for good, run 'raftkit group recover --lost HOST,..'. For leftover "
                            + "replicas of a deleted group, run 'raftkit group remove NAME --host HOST'");
        } else if (!group.isSettled()) {
            plan.await(name(), group.leader().isEmpty() ? "it has no leader" : "its leader or members are changing");
        } else {
            return true;
        }
        return false;
    }

    /** Waits for moves that an interrupted run has started, because this run must delete their source replicas. */
    void awaitMoves() {
        if (group.replicas().values().stream().anyMatch(ReplicaFacts::isMoving)) {
            long committed = group.verdict(survey).committed();
            long lag = group.replicas().values().stream()
                    .filter(ReplicaFacts::isMoving)
                    .flatMap(replica -> Stream.ofNullable(replica.status()))
                    .mapToLong(status -> Math.max(0, committed - status.lastApplied()))
                    .sum();
            plan.awaitCatchUp(name(), "an earlier move has not ended", lag);
        }
    }

    private boolean lacksMajority(Set<NodeId> all) {
        return !all.isEmpty() && all.stream().filter(this::holdsMember).count() <= all.size() / 2;
    }

    /** Plans to move the replica on {@code source} to a host that the planner chooses, outside {@code excluded}. */
    void moveAway(NodeId source, Planner planner, Collection<NodeId> excluded) {
        Set<NodeId> unfit = new TreeSet<>(excluded);
        unfit.add(source);
        survey.hosts().keySet().stream()
                .filter(id -> hasNamesake(id) || (voters.contains(source) ? awaitsVote(id) : isLearner(id)))
                .forEach(unfit::add);
        Optional<Endpoint> target = planner.choose(name(), votersWithout(source), unfit);
        if (target.isEmpty()) {
            plan.block(
                    name(),
                    "no host can take the place of " + source + ", because each is a member, drained, full"
                            + " or not among the targets: add a host");
            return;
        }
        planner.leave(source, votersWithout(source));
        move(source, target.get());
    }

    void move(NodeId source, Endpoint target) {
        if (isLeftOver(target.id())) {
            discard(target.id(), configuration.endpoints());
        }
        boolean isInPlace = source.equals(target.id());
        String action = isInPlace ? "rebuild on " + source : "move from " + source + " to " + target.id();
        // Prefer a coordinator other than the source, whose disk may be full and which is about to leave the group.
        NodeId asked = Stream.concat(group.leader().stream(), voters.stream())
                .filter(id -> !id.equals(source) && voters.contains(id) && runsOn(id))
                .findFirst()
                .orElse(source);
        Step step = new Step.Move(name(), group.cluster(), source, target);
        plan.add(Task.of(name(), action, asked, step).withTarget(target.id()));
        if (voters.remove(source)) {
            voters.add(target.id());
        }
        if (!isInPlace && isOn(source)) {
            discard(
                    source,
                    Stream.concat(configuration.endpoints().stream(), Stream.of(target))
                            .distinct()
                            .toList());
        }
    }

    private boolean runsOn(NodeId host) {
        return holdsMember(host) && !replica(host).cluster().equals(ClusterId.NONE);
    }

    /**
     * Whether the host still has a removed member's replica. A replica without a cluster id does not count, because it
     * may be about to join.
     */
    boolean isLeftOver(NodeId host) {
        return isOn(host) && !isMember(host) && !replica(host).cluster().equals(ClusterId.NONE);
    }

    /** Records an obstacle in the plan if this member has lost its replica. */
    void requireReplica(NodeId member) {
        if (!holdsMember(member)) {
            plan.block(
                    name(),
                    "host " + member + " has lost its replica: run 'raftkit host replace " + member + " --to " + member
                            + "'");
        }
    }

    void discard(NodeId host) {
        discard(host, configuration.endpoints());
    }

    private void discard(NodeId host, List<Endpoint> members) {
        List<Endpoint> others =
                members.stream().filter(each -> !each.id().equals(host)).toList();
        Step step = new Step.Discard(name(), group.cluster(), replica(host).incarnation(), others);
        plan.add(Task.of(name(), "delete the old replica on " + host, host, step));
    }

    void setAside(NodeId host) {
        SameNameClusters.setAside(group, host, ofSameName, plan);
    }

    private ReplicaFacts replica(NodeId host) {
        return Objects.requireNonNull(group.replicas().get(host));
    }
}
