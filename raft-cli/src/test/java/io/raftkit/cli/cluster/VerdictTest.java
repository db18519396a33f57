package io.raftkit.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.client.ServerReport;
import io.raftkit.client.ServerVersions;
import io.raftkit.client.jobs.Survey;
import io.raftkit.client.verdict.NodeViews;
import io.raftkit.client.verdict.Report;
import io.raftkit.client.verdict.ServerView;
import io.raftkit.client.verdict.ServerView.Details;
import io.raftkit.client.verdict.StatusReply;
import io.raftkit.client.verdict.Verdict;
import io.raftkit.deployment.HostFacts;
import io.raftkit.deployment.ReplicaFacts;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Levels;
import io.raftkit.model.Member;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Risk;
import io.raftkit.model.ServerRole;
import io.raftkit.model.Suffrage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class VerdictTest {
    private static final NodeId A = NodeId.of("a");
    private static final String DIFFERENCE = "c differs from a and b in the results or events of entries 1 to 256";
    private static final String OUTVOTED = DIFFERENCE + ". c is outvoted, so it is not ready and gives no snapshot";

    private static Configuration voters(String... ids) {
        return new Configuration(
                ClusterId.NONE,
                Stream.of(ids)
                        .map(id -> new Member(NodeId.of(id), id + ":1", Incarnation.UNKNOWN))
                        .toList());
    }

    /** A member that follows a. */
    private static Report following(boolean isOutvoted, Predicate<NodeId> reaches) {
        return new Report(Report.State.WORKING, isOutvoted, A, 1, 7, 7, reaches, false, false);
    }

    private static Map<NodeId, Report> reports(String... ids) {
        Map<NodeId, Report> reports = new TreeMap<>();
        Stream.of(ids).forEach(id -> reports.put(NodeId.of(id), following(false, reports::containsKey)));
        return reports;
    }

    private static Verdict working(Configuration configuration, String... ids) {
        return Verdict.of(configuration, reports(ids), false);
    }

    private static String objection(Verdict verdict, String id, long index) {
        return Verdict.objectionToStop(NodeId.of(id), Map.of("g", verdict), name -> index)
                .orElse("");
    }

    @Test
    void aLeaderIsNeededWhileItsFollowersCannotReachEachOther() {
        Map<NodeId, Report> reports = reports("a", "b", "c");
        reports.put(NodeId.of("b"), following(false, A::equals));
        Verdict cut = Verdict.of(voters("a", "b", "c"), reports, true);

        assertThat(objection(cut, "a", 7)).contains("its other voters are not connected to each other");
        assertThat(objection(cut, "b", 7)).isEmpty();
    }

    @Test
    void membersThatCannotBeAskedCountInTheStatusButAllowNoStop() {
        Members members = new Members(null, 1, voters("a", "b", "c").members(), List.of());
        Map<String, ServerView> views = Map.of(
                "a",
                ServerView.fromJson(Map.of("leader", "b", "cause", "none", "term", 1)),
                "b",
                ServerView.seen("a", true),
                "c",
                ServerView.silent("no answer"));

        Verdict verdict = members.verdict(views);

        assertThat(verdict.text()).isEqualTo("tolerates 0 more failures, judged by connections");
        assertThat(objection(verdict, "c", 0)).contains("unknown", "use --client");
    }

    @Test
    void aJointConfigurationNeedsBothMajorities() {
        Verdict swap = working(voters("a", "b", "d").jointWith(voters("a", "b", "c")), "a", "b", "d");

        assertThat(swap.toleratedFailures()).hasValue(0);
        assertThat(objection(swap, "a", 7)).contains("down, behind or in trouble: c");
        assertThat(objection(swap, "c", 7)).isEmpty();
        assertThat(objection(swap, "d", 7)).isEmpty();
    }

    @Test
    void learnerCannotStopIfItsPromotionWouldThenCostTheMajority() {
        Member learner = Member.joining(Endpoint.parse("d=d:1"), Suffrage.LEARNER);

        assertThat(objection(working(voters("a").with(learner), "a", "d"), "d", 7))
                .contains("learner");
        assertThat(objection(working(voters("a", "b", "c").with(learner), "a", "b", "d"), "d", 7))
                .contains("learner");
        assertThat(objection(working(voters("a", "b", "c").with(learner), "a", "b", "c", "d"), "d", 7))
                .isEmpty();
        assertThat(objection(working(voters("a", "b").with(learner), "a", "b", "d"), "d", 7))
                .isEmpty();
        assertThat(objection(working(voters("a").with(learner.with(Suffrage.OBSERVER)), "a", "d"), "d", 7))
                .isEmpty();
    }

    /** The members follow a, and the last one also reports these fields. */
    private static Verdict overHttp(Configuration configuration, Map<String, ?> ofLast) {
        List<String> ids =
                configuration.members().stream().map(each -> each.id().value()).toList();
        Map<String, ServerView> views = new TreeMap<>();
        for (String id : ids) {
            Map<String, Object> view =
                    new TreeMap<>(Map.of("leader", "a", "connected", ids, "version", "0.10.0", "cause", "none"));
            if (id.equals(ids.get(ids.size() - 1))) {
                view.putAll(ofLast);
            }
            views.put(id, ServerView.fromJson(view));
        }
        return new NodeViews(views).verdict(configuration);
    }

    @Test
    void spareOfASingleVoterCanStop() {
        Configuration members = voters("a").with(Member.joining(Endpoint.parse("d=d:1"), Suffrage.LEARNER));

        assertThat(objection(overHttp(members, Map.of("spare", true)), "d", 0)).isEmpty();
        assertThat(objection(overHttp(members, Map.of()), "d", 0)).contains("learner");
    }

    @Test
    void voterOnDeletedFilesCanStopButDoesNotCountForAnother() {
        Verdict deleted = overHttp(voters("a", "b", "c"), Map.of("filesDeleted", true));
        Verdict damaged = overHttp(voters("a", "b", "c"), Map.of("risks", List.of(Map.of("kind", "damage"))));

        assertThat(objection(deleted, "b", 0)).contains("in trouble: c");
        assertThat(objection(deleted, "c", 0)).isEmpty();
        assertThat(objection(damaged, "b", 0)).isEmpty();
    }

    private static String objectionToB(Map<String, ?> ofC) {
        return objection(overHttp(voters("a", "b", "c"), ofC), "b", 0);
    }

    @Test
    void outvotedAndDeletedFilesAreReadFromTheTextsOfAClientPort() {
        Risk deleted = new Risk(Risk.Kind.DAMAGE, "1.seg was deleted or replaced while its log is open");

        assertThat(atClientPort(OUTVOTED).details())
                .returns(true, Details::isOutvoted)
                .returns(false, Details::hasDeletedFiles);
        assertThat(atClientPort(DIFFERENCE, deleted).details())
                .returns(false, Details::isOutvoted)
                .returns(true, Details::hasDeletedFiles);
    }

    @Test
    void viewIsReadFromItsJsonAsItWasWritten() throws IOException {
        ServerView view = atClientPort(OUTVOTED, new Risk(Risk.Kind.DAMAGE, "x"));

        Map<?, ?> json = Cluster.JSON.readValue(Cluster.JSON.writeValueAsString(view.toJson()), Map.class);

        assertThat(ServerView.fromJson(json)).isEqualTo(view);
        assertThat(view.toJson())
                .containsEntry("members", List.of("a", "b", "d (learner)"))
                .containsEntry("clusterId", null);
    }

    private static ServerView atClientPort(String reason, Risk... risks) {
        Configuration members = voters("a", "b")
                .with(Member.joining(Endpoint.parse("d=d:1"), Suffrage.LEARNER))
                .with(new Levels(3, 1));
        NodeStatus status = new NodeStatus(NodeId.of("d"), ServerRole.LEARNER, 2, A, 8, 7, 1, 9, 0, members, 1);
        return ServerView.of(new StatusReply(
                new ServerReport(status, new NodeHealth(true, false, Duration.ZERO, reason), List.of(A)),
                new ServerVersions("0.10.0", new Levels(3, 5), 4, true),
                List.of(risks),
                true));
    }

    @Test
    void verdictIsUnknownWhileTheLeaderReportsOtherVoters() {
        Map<String, Object> leader =
                new TreeMap<>(Map.of("role", "leader", "members", List.of("a", "b"), "voters", List.of("a", "b")));
        assertThat(overHttp(voters("a"), leader).text()).contains("different voters");

        leader.put("voters", List.of("a"));
        assertThat(overHttp(voters("a"), leader).toleratedFailures()).hasValue(0);
    }

    @Test
    void votersThatLagAndLearnersDoNotCount() {
        Configuration withLearner = voters("a", "b").with(Member.joining(Endpoint.parse("c=c:1"), Suffrage.LEARNER));

        assertThat(objection(working(withLearner, "a", "b", "c"), "a", 7)).contains("it has too few voters");
        assertThat(objection(working(voters("a", "b", "c"), "a", "b", "c"), "a", 8))
                .isNotEmpty();
    }

    private static Verdict withOutvoted(String id) {
        Map<NodeId, Report> reports = reports("a", "b", "c", "d", "e");
        reports.put(NodeId.of(id), following(true, any -> true));
        return Verdict.of(voters("a", "b", "c", "d", "e"), reports, true);
    }

    @Test
    void anOutvotedReplicaEndsARolloutButMayRestart() {
        assertThat(withOutvoted("c").toleratedFailures()).hasValue(2);
        assertThat(objection(withOutvoted("c"), "b", 7)).contains("outvoted in g (on c)");
        assertThat(objection(withOutvoted("c"), "c", 7)).isEmpty();
        assertThat(Verdict.objectionToStop(A, Map.of("g", withOutvoted("a"), "h", withOutvoted("b")), name -> 7))
                .as("two hosts do not wait for each other")
                .isEmpty();
    }

    @Test
    void aDifferenceWithoutAnOutvotedReplicaRefusesNothing() {
        assertThat(objectionToB(Map.of("reason", DIFFERENCE, "cause", "replicas_differ")))
                .isEmpty();
        assertThat(objectionToB(Map.of("reason", OUTVOTED, "cause", "replicas_differ", "outvoted", true)))
                .contains("outvoted");
    }

    @Test
    void anOutvotedMemberHoldsBackItsVersion() {
        Map<String, Object> view =
                Map.of("supportedApplicationVersion", 2, "declaredApplicationVersion", 2, "outvoted", true);

        assertThat(new NodeViews(Map.of("c", ServerView.fromJson(view))).hold("c"))
                .hasValue(NodeViews.Hold.OUTVOTED);
    }

    @Test
    void aGroupThatIsStoppedEverywhereIsTheWeakestAndItsHostsMayRestart() {
        var stopped = new ReplicaFacts(GroupId.of("dead"), Incarnation.UNKNOWN, null, "it has failed");
        var host = new HostFacts(Endpoint.parse("a=a:1"), "", false, 1, List.of(stopped));
        Map<String, Verdict> all =
                new TreeMap<>(Survey.of(List.of(host), Map.of()).verdicts());
        all.put("g", working(voters("a", "b", "c"), "a", "b", "c"));

        assertThat(Verdict.weakest(all).orElseThrow().getValue().kind()).isEqualTo(Verdict.Kind.NO_MAJORITY);
        assertThat(Verdict.objectionToStop(A, all, name -> 0)).isEmpty();
    }

    @Test
    void anEmptiedServerOrAFollowerOfASilentLeaderCannotTell() {
        NodeViews emptied =
                new NodeViews(Map.of("a", ServerView.fromJson(Map.of("role", "newcomer", "cause", "lost_data"))));

        assertThat(emptied.verdict(voters()).text()).contains("unknown", "ask another server");
        assertThat(emptied.verdict(voters("a", "b", "c")).kind()).isEqualTo(Verdict.Kind.UNKNOWN);
        assertThat(working(voters("a", "b", "c"), "b").kind()).isEqualTo(Verdict.Kind.UNKNOWN);
        assertThat(working(voters("a", "b", "c"), "a").kind()).isEqualTo(Verdict.Kind.NO_MAJORITY);
    }
}
