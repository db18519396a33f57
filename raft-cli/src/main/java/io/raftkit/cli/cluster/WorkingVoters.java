package io.raftkit.cli.cluster;

import io.raftkit.client.jobs.Survey;
import io.raftkit.client.jobs.SurveyedGroup;
import io.raftkit.deployment.ReplicaFacts;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.ServerRole;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The members of one cluster that follow its leader without a problem, by their own reports. Servers since 0.2.0
 * make such reports, so this holds during an upgrade.
 *
 * @param committed the leader's commit index; 0 if it is not known
 * @param applied the last applied entry of each such member; none without a leader
 * @param canSend whether the first of two such members has a connection to the second
 */
record WorkingVoters(
        Configuration configuration, long committed, Map<NodeId, Long> applied, BiPredicate<NodeId, NodeId> canSend) {

    /** A replica that differs still votes, and its leader names this cause too. */
    private static final Set<String> HARMLESS_CAUSES = Set.of("none", "replicas_differ");

    private static final long UNTOLD = Long.MAX_VALUE;

    /** Fails with the reason if the views do not tell which voters work. */
    static WorkingVoters of(ClusterAccess cluster, Map<String, ServerView> views) throws IOException {
        Optional<String> mixed = MixedClusters.among(views);
        if (mixed.isPresent()) {
            throw new IOException(mixed.get());
        }
        if (areSecondHand(views)) {
            throw new IOException("some members cannot be asked, because their HTTP is on loopback: use --client");
        }
        ServerView.Details leader = views.values().stream()
                .filter(view -> "leader".equals(view.role()))
                .map(ServerView::details)
                .filter(Objects::nonNull)
                .max(Comparator.comparingLong(each -> orZero(each.log().term())))
                .orElseThrow(() -> new IOException("no leader answers: see 'raftkit status'"));
        Configuration configuration = configurationOf(cluster);
        if (!knows(leader, configuration)) {
            throw new IOException("this server knows other voters than the leader: try again, or ask the leader");
        }
        Map<NodeId, Long> applied = new TreeMap<>();
        views.forEach((id, view) -> {
            if (follows(view, leader)) {
                applied.put(NodeId.of(id), orZero(view.log().applied()));
            }
        });
        return new WorkingVoters(
                configuration,
                orZero(leader.log().committed()),
                applied,
                (from, to) -> Objects.requireNonNull(views.get(from.value()))
                        .connected()
                        .contains(to.value()));
    }

    /** For {@code status}. Members that cannot be asked count if they are connected. Empty if the views do not tell. */
    static Optional<Integer> toleratedFailures(ClusterAccess cluster, Map<String, ServerView> views) {
        if (views.values().stream().anyMatch(ServerView::isRunning)
                && views.values().stream().noneMatch(WorkingVoters::hasLeader)) {
            return Optional.of(-1);
        }
        try {
            if (!areSecondHand(views)) {
                return Optional.of(of(cluster, views).toleratedFailures());
            }
            Set<NodeId> working = views.entrySet().stream()
                    .filter(each -> each.getValue().isRunning()
                            && each.getValue().reason().isEmpty())
                    .map(each -> NodeId.of(each.getKey()))
                    .collect(Collectors.toSet());
            return Optional.of(configurationOf(cluster).toleratedFailures(working));
        } catch (IOException e) {
            return Optional.empty(); // the table shows why, and must appear all the same
        }
    }

    private static boolean hasLeader(ServerView view) {
        ServerView.Details own = view.details();
        return "leader".equals(view.role()) || (own != null && own.leader() != null);
    }

    /** Whether some members are known only by their connection to the server that was asked. */
    static boolean areSecondHand(Map<String, ServerView> views) {
        return views.values().stream().anyMatch(view -> view.seenBy() != null);
    }

    private static Configuration configurationOf(ClusterAccess cluster) throws IOException {
        Members members = cluster.members();
        return new Configuration(ClusterId.NONE, members.members(), members.replacing(), 0);
    }

    private static boolean knows(ServerView.Details leader, Configuration configuration) {
        return leader.members() == null
                || configuration
                        .voters()
                        .equals(leader.members().stream()
                                .filter(member ->
                                        !member.contains("(")) // other members have their suffrage in brackets
                                .map(NodeId::of)
                                .collect(Collectors.toSet()));
    }

    private static boolean follows(ServerView view, ServerView.Details leader) {
        ServerView.Details own = view.details();
        return own != null
                && !"newcomer".equals(view.role())
                && own.leader() != null
                && Objects.equals(own.log().term(), leader.log().term())
                && (own.cause() == null ? view.reason().isEmpty() : HARMLESS_CAUSES.contains(own.cause()));
    }

    private static long orZero(@Nullable Long number) {
        return number == null ? 0 : number;
    }

    /** The groups that have begun, and that no other has superseded, by name and cluster. */
    static Map<String, WorkingVoters> of(Survey survey) {
        Map<String, WorkingVoters> all = new TreeMap<>();
        for (List<SurveyedGroup> named : survey.groups().stream()
                .collect(Collectors.groupingBy(SurveyedGroup::name))
                .values()) {
            for (SurveyedGroup group : named) {
                if (!group.isSupersededAmong(named)
                        && !group.configuration().voters().isEmpty()) {
                    all.put(
                            "group " + group.name() + (named.size() == 1 ? "" : " (cluster " + group.cluster() + ")"),
                            of(group, survey));
                }
            }
        }
        return all;
    }

    private static WorkingVoters of(SurveyedGroup group, Survey survey) {
        NodeStatus leader = group.leader()
                .map(id -> group.replicas().get(id))
                .map(ReplicaFacts::status)
                .orElse(null);
        Map<NodeId, Long> applied = new TreeMap<>();
        group.replicas().forEach((id, replica) -> {
            NodeStatus own = replica.status();
            if (leader != null
                    && own != null
                    && leader.id().equals(own.leader())
                    && (own.isLeader() || replica.is(ServerRole.FOLLOWER))
                    && replica.problem().isEmpty()) {
                // A host before 0.4.0 tells neither term nor index, so only its health shows that it lags.
                applied.put(id, own.term() == 0 ? UNTOLD : own.lastApplied());
            }
        });
        return new WorkingVoters(
                configurationOf(group),
                leader == null ? 0 : leader.commitIndex(),
                applied,
                (from, to) -> !Objects.requireNonNull(survey.hosts().get(from))
                        .context()
                        .unconnected()
                        .contains(to));
    }

    /** A host before 0.4.0 names neither the cluster nor the suffrages, so each replica's own role counts. */
    private static Configuration configurationOf(SurveyedGroup group) {
        Configuration named = group.configuration();
        if (!named.clusterId().equals(ClusterId.NONE)) {
            return named;
        }
        List<Member> voters = named.members().stream()
                .filter(member -> !isHealthyLearner(group.replicas().get(member.id())))
                .toList();
        return new Configuration(ClusterId.NONE, voters);
    }

    private static boolean isHealthyLearner(@Nullable ReplicaFacts replica) {
        return replica != null
                && replica.is(ServerRole.LEARNER)
                && replica.problem().isEmpty();
    }

    int toleratedFailures() {
        return configuration.toleratedFailures(applied.keySet());
    }

    /** A number of tolerated failures in words. */
    static String text(int tolerated) {
        return tolerated < 0 ? "has no healthy majority" : "tolerates " + HostsSummary.count(tolerated, "more failure");
    }

    /** Why this server is needed, if only voters count that have applied the entry {@code index}. */
    Optional<String> objectionToStop(NodeId id, long index) {
        Set<NodeId> left = new TreeSet<>(applied.keySet());
        left.removeIf(each -> each.equals(id) || applied.getOrDefault(each, 0L) < index);
        if (!configuration.isVoter(id) || left.stream().anyMatch(candidate -> canLead(candidate, left))) {
            return Optional.empty();
        }
        if (configuration.toleratedFailures(left) >= 0) {
            return Optional.of("its other voters are not connected to each other");
        }
        List<NodeId> unfit = configuration.endpoints().stream()
                .map(Endpoint::id)
                .filter(each -> configuration.isVoter(each) && !each.equals(id) && !left.contains(each))
                .toList();
        return Optional.of(
                unfit.isEmpty() ? "it has too few voters" : "down, behind or in trouble: " + Deployment.names(unfit));
    }

    private boolean canLead(NodeId candidate, Set<NodeId> running) {
        Set<NodeId> reached = running.stream()
                .filter(each ->
                        each.equals(candidate) || (canSend.test(candidate, each) && canSend.test(each, candidate)))
                .collect(Collectors.toSet());
        return configuration.isVoter(candidate) && configuration.toleratedFailures(reached) >= 0;
    }

    /** Whether this server votes beside one whose lag cannot be measured, because a host tells no index. */
    boolean mayHideLag(NodeId id) {
        return configuration.isVoter(id) && applied.containsValue(UNTOLD);
    }
}
