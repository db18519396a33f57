package io.raftkit.runtime;

import static io.raftkit.fixtures.VirtualCluster.endpoint;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.Suffrage;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SparesTest {
    private static final List<String> FIRST = List.of("n1", "n2", "n3");

    private final VirtualCluster cluster = new VirtualCluster();
    private UnaryOperator<RaftNodeBuilder> settings = node -> node.keepVoters(3);

    @AfterEach
    void close() {
        cluster.close();
    }

    private void start(String id) {
        List<Endpoint> first = FIRST.stream().map(VirtualCluster::endpoint).toList();
        Suffrage suffrage = id.equals("observer") ? Suffrage.OBSERVER : Suffrage.LEARNER;
        cluster.start(
                id,
                node -> settings.apply(
                                FIRST.contains(id)
                                        ? node.members(first)
                                        : node.joinAs(suffrage, endpoint(id), first.toArray(Endpoint[]::new)))
                        .replaceAfter(ofSeconds(10)));
        cluster.pass(ofSeconds(3));
    }

    /** n3 does not lead afterwards. */
    private void begin(String... joining) {
        FIRST.forEach(this::start);
        cluster.awaitLeaderOtherThan("n3");
        List.of(joining).forEach(this::start);
    }

    private void stopFor(String id, int seconds) {
        cluster.stop(id);
        cluster.pass(ofSeconds(seconds));
    }

    private Configuration configuration() {
        return cluster.leader().status().configuration();
    }

    /** The members, with those that do not vote in parentheses. */
    private String members() {
        return configuration().members().stream()
                .map(member -> member.isVoter() ? member.id().value() : "(" + member.id() + ")")
                .collect(Collectors.joining(" "));
    }

    @Test
    void threeServersStillServeAfterTwoReplacementsAndAFurtherFailure() {
        begin();
        stopFor("n3", 15);
        start("n4");
        stopFor("n2", 15);
        start("n5");
        stopFor("n1", 15);

        assertThat(members()).isEqualTo("n1 (n2) (n3) n4 n5");
        cluster.get(cluster.node("n4").propose(Bytes.utf8("a")));
    }

    @Test
    void replacedVoterReturnsAsASpare() {
        begin("n4");
        stopFor("n3", 30);
        start("n3");
        assertThat(members()).isEqualTo("n1 n2 (n3) n4");
        assertThat(cluster.node("n3").isSpare()).isTrue();
        assertThat(cluster.node("n4").isSpare()).isFalse();

        stopFor("n4", 11);
        assertThat(members()).isEqualTo("n1 n2 n3 (n4)");
    }

    @Test
    void shortOutagesDoNotAddUpAndANewLeaderCountsFromItsElection() {
        begin("n4");
        stopFor("n3", 9);
        start("n3");
        stopFor("n3", 9);
        cluster.get(cluster.leader().administration().transferLeadership());
        cluster.pass(ofSeconds(9));

        assertThat(members()).isEqualTo("n1 n2 n3 (n4)");
    }

    @Test
    void neitherAnObserverNorASilentSpareReplacesAVoter() {
        begin("n4", "observer");
        stopFor("n3", 9);
        stopFor("n4", 30);

        assertThat(members()).isEqualTo("n1 n2 n3 (n4) (observer)");
    }

    @Test
    void oneSpareFillsThePlaceOfARemovedVoter() {
        begin("n4", "n5");
        cluster.get(cluster.leader().administration().changeMembers(now -> now.without(NodeId.of("n3"))));
        cluster.pass(ofSeconds(1));

        assertThat(members()).isIn("n1 n2 n4 (n5)", "n1 n2 (n4) n5");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deadSpareIsRemovedOnceAVersionWaitsOnlyForIt(boolean isHeld) {
        begin("n4");
        stopFor("n3", 11);
        settings = node -> node.keepVoters(3).applicationVersion(2).holdVersion(isHeld);
        for (String id : List.of("n1", "n2", "n4")) {
            assertThat(members()).isEqualTo("n1 n2 (n3) n4");
            cluster.stop(id);
            start(id);
            cluster.pass(ofSeconds(12));
        }

        assertThat(members()).isEqualTo("n1 n2 n4");
        if (isHeld) {
            cluster.get(cluster.leader().confirmVersion(2));
        }
        assertThat(configuration().levels().application()).isEqualTo(2);
    }

    @Test
    void removeAfterRemovesASilentObserverButNoVoter() {
        settings = node -> node.removeAfter(ofSeconds(20));
        begin("n4", "observer");
        cluster.stop("n3");
        stopFor("observer", 19);
        assertThat(members()).isEqualTo("n1 n2 n3 n4 (observer)");

        cluster.pass(ofSeconds(2));
        assertThat(members()).isEqualTo("n1 n2 n3 n4");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void silentLearnerWhosePlaceIsFreeStaysAndGetsItsVoteBack(int keepVoters) {
        settings = node -> node.keepVoters(keepVoters).removeAfter(ofSeconds(5));
        begin();
        stopFor("n3", 2);
        Member learner = configuration().member(NodeId.of("n3")).orElseThrow().with(Suffrage.LEARNER);
        cluster.get(cluster.leader().administration().changeMembers(now -> now.with(learner)));
        cluster.pass(ofSeconds(10));

        start("n3");

        assertThat(members()).isEqualTo("n1 n2 n3");
    }

    @Test
    void followerReportsThatALeaderWithoutTheSettingHasPromotedTooMany() {
        settings = node -> node;
        begin();
        settings = node -> node.keepVoters(3);
        start("n4");

        assertThat(cluster.node("n4").risks())
                .anyMatch(risk -> risk.description().contains("has 4 voters"));
        cluster.get(cluster.leader().administration().changeMembers(now -> now.without(NodeId.of("n3"))));
        cluster.pass(ofSeconds(1));
        assertThat(cluster.node("n4").risks())
                .noneMatch(risk -> risk.description().contains("keepVoters"));
    }

    @Test
    void senselessSettingsAreRefused() {
        RaftNodeBuilder node = RaftNode.builder();

        assertThatIllegalArgumentException().isThrownBy(() -> node.keepVoters(-1));
        assertThatIllegalArgumentException().isThrownBy(() -> node.replaceAfter(Duration.ZERO));
        assertThatIllegalArgumentException().isThrownBy(() -> node.removeAfter(ofSeconds(-1)));
    }
}
