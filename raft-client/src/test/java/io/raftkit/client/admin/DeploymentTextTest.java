package io.raftkit.client.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.client.jobs.Survey;
import io.raftkit.client.protocol.Limits;
import io.raftkit.deployment.HostContext;
import io.raftkit.deployment.HostFacts;
import io.raftkit.deployment.ReplicaFacts;
import io.raftkit.deployment.Step;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Risk;
import io.raftkit.model.ServerRole;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeploymentTextTest {
    private static final Endpoint N1 = Endpoint.parse("n1=[::1]:7000");
    private static final GroupId GROUP = GroupId.of("a");
    private static final ClusterId CLUSTER = new ClusterId(new UUID(0, 1));

    private static HostFacts facts(String problem) {
        List<Member> members = IntStream.rangeClosed(1, 7)
                .mapToObj(i -> new Member(NodeId.of("n" + i), "host".repeat(20), Incarnation.UNKNOWN))
                .toList();
        NodeStatus status = new NodeStatus(
                N1.id(), ServerRole.FOLLOWER, 1, null, 2, 2, 1, 3, 0, new Configuration(CLUSTER, members), 1);
        return new HostFacts(N1, "", true, 3, List.of(new ReplicaFacts(GROUP, Incarnation.UNKNOWN, status, problem)))
                .with(new HostContext(
                        "0.9.0",
                        List.of(new Risk(Risk.Kind.SETUP, "~")),
                        List.of(GROUP),
                        List.of(),
                        List.of(NodeId.of("n2"))));
    }

    @Test
    void surveyIsReadAsItWasWritten() {
        Survey survey = Survey.of(List.of(facts("a (b) +%\n\u00e4")), Map.of());

        assertThat(survey.silent()).hasSize(6);
        assertThat(DeploymentText.survey(DeploymentText.encode(survey))).isEqualTo(survey);
    }

    @ParameterizedTest
    @CsvSource({"problem ~ reportsDifference true, true", "problem ~ reportsDifference false, false"})
    void differenceIsReadFromItsField(String fields, boolean differs) {
        String text = "(endpoint n1=h:1 replicas ((group a incarnation 0-0-0-0-2 cluster 0-0-0-0-1 " + fields
                + ")) context (version 9))";

        assertThat(DeploymentText.facts(Bytes.utf8(text)).replicas())
                .map(ReplicaFacts::reportsDifference)
                .containsExactly(differs);
    }

    @Test
    void tenThousandReplicasWithLongProblemsFitIntoAFrame() {
        assertThat(10_000 * DeploymentText.encode(facts("\u20ac".repeat(5000))).length())
                .isLessThan(Limits.MAX_FRAME_BYTES);
    }

    @Test
    void factsKeepTheirNamesAndMayHaveOtherFields() {
        String text = "(endpoint n1=h:1 zone z isDrained false room 1 later (x (y)) replicas ((group a problem ~"
                + " incarnation 0-0-0-0-2 cluster 0-0-0-0-1))"
                + " context (version 9 risks () missing () others (n2)))";

        assertThat(DeploymentText.facts(Bytes.utf8(text)).replicas())
                .map(ReplicaFacts::cluster)
                .containsExactly(CLUSTER);
    }

    /** Another release would read a renamed fact as 0 or false, and a recovery might choose the wrong survivor. */
    @ParameterizedTest
    @CsvSource({
        "io.raftkit.client.jobs.Survey, hosts silent",
        "io.raftkit.deployment.HostFacts, endpoint zone isDrained room replicas context growing",
        "io.raftkit.deployment.HostContext, version risks missing others",
        "io.raftkit.deployment.ReplicaFacts, group incarnation status problem cluster firstMembers lastTerm isSpare",
        "io.raftkit.model.NodeStatus, id role term leader commitIndex lastApplied firstIndex lastIndex",
        "io.raftkit.model.NodeStatus, snapshotIndex configuration configurationIndex",
        "io.raftkit.model.Risk, kind description"
    })
    void noFactIsRenamed(Class<?> type, String names) {
        assertThat(type.getRecordComponents())
                .extracting(RecordComponent::getName)
                .contains(names.split(" ", -1));
    }

    @Test
    void everyStepKeepsItsNames() {
        List<Step> steps = Stream.of(
                        "(Create (group a members (n1=h:1 n2=h:2)))",
                        "(Move (group a cluster 0-0-0-0-1 source n1 target n2=h:2))",
                        "(Add (group a cluster 0-0-0-0-1 target n2=h:2))",
                        "(Discard (group a cluster 0-0-0-0-1 incarnation 0-0-0-0-2 members ()))",
                        "(MarkDrained (isDrained true))",
                        "(MarkGrowing (group a parent 0-0-0-0-1 voters 3))",
                        "(SetAside (group a cluster 0-0-0-0-1))",
                        "(Recover (group a cluster 0-0-0-0-1 lost (n2 n3)))")
                .map(text -> DeploymentText.step(Bytes.utf8(text)))
                .toList();

        assertThat(steps)
                .hasSameSizeAs(Step.class.getPermittedSubclasses())
                .allMatch(
                        step -> DeploymentText.step(DeploymentText.encode(step)).equals(step));
    }

    @ParameterizedTest
    @CsvSource({
        "(Later ()), UNSUPPORTED",
        "(MarkDrained (isDrained true onlyIf x)), UNSUPPORTED",
        "(MarkDrained ()), INVALID",
        "(MarkDrained (isDrained yes)), INVALID",
        "(MarkDrained (isDrained true), INVALID",
        "), INVALID",
        "'', INVALID"
    })
    void stepThatIsNotFullyUnderstoodIsRefused(String text, FailureCode code) {
        assertThatThrownBy(() -> DeploymentText.step(Bytes.utf8(text)))
                .extracting(FailureCode::of)
                .isEqualTo(code);
    }
}
