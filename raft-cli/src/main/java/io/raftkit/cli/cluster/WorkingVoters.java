package io.raftkit.cli.cluster;

import io.raftkit.deployment.ReplicaFacts;
import io.raftkit.deployment.Survey;
import io.raftkit.deployment.SurveyedGroup;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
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
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The members of one cluster that follow its leader without a problem, by their own reports. Servers of all releases
 * make such reports, so this holds during an upgrade.
 *
 * @param committed the leader's commit index
 * @param applied the last applied entry of each such member; none without a leader
 */
record WorkingVoters(Configuration configuration, long committed, Map<NodeId, Long> applied) {

    /** A replica that differs still votes, and its leader names this cause too. */
    private static final Set<String> HARMLESS_CAUSES = Set.of("none", "replicas_differ");

    /** Fails with the reason if the views do not tell which voters work. */
    static WorkingVoters of(ClusterAccess cluster, Map<String, ServerView> views) throws IOException {
        Optional<String> mixed = MixedClusters.among(views);
        if (mixed.isPresent()) {
            throw new IOException(mixed.get());
        }
        if (views.values().stream().anyMatch(view -> view.seenBy() != null)) {
            throw new IOException("some members cannot be asked, because their HTTP is on loopback: use --client");
        }
        ServerView.Details leader = views.values().stream()
                .filter(view -> "leader".equals(view.role()))
                .map(ServerView::details)
                .filter(Objects::nonNull)
                .max(Comparator.comparingLong(each -> orZero(each.log().term())))
                .orElseThrow(() -> new IOException("no leader answers: see 'raftkit status'"));
        Members members = cluster.members();
        Configuration configuration = new Configuration(ClusterId.NONE, members.members(), members.replacing(), 0);
        if (!knows(leader, configuration)) {
            throw new IOException("this server knows other voters than the leader: try again, or ask the leader");
        }
        Map<NodeId, Long> applied = new TreeMap<>();
        views.forEach((id, view) -> {
            if (follows(view, leader)) {
                applied.put(NodeId.of(id), orZero(view.log().applied()));
            }
        });
        return new WorkingVoters(configuration, orZero(leader.log().committed()), applied);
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
                            of(group));
                }
            }
        }
        return all;
    }

    private static WorkingVoters of(SurveyedGroup group) {
        Configuration configuration = group.configuration();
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
                applied.put(id, own.term() == 0 ? Long.MAX_VALUE : own.lastApplied());
            }
        });
        return new WorkingVoters(configuration, leader == null ? 0 : leader.commitIndex(), applied);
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
        if (!configuration.isVoter(id) || configuration.toleratedFailures(left) >= 0) {
            return Optional.empty();
        }
        List<NodeId> unfit = configuration.endpoints().stream()
                .map(Endpoint::id)
                .filter(each -> configuration.isVoter(each) && !each.equals(id) && !left.contains(each))
                .toList();
        return Optional.of(
                unfit.isEmpty() ? "it has too few voters" : "down, behind or in trouble: " + Deployment.names(unfit));
    }
}
