package io.raftkit.consensus;

import static io.raftkit.consensus.Given.at;
import static io.raftkit.consensus.Given.configuration;
import static io.raftkit.consensus.Given.endpoints;
import static io.raftkit.consensus.Given.incarnation;
import static io.raftkit.consensus.Given.only;
import static io.raftkit.consensus.Given.requestPreVote;
import static io.raftkit.consensus.Given.requestVote;
import static io.raftkit.consensus.TestCore.N1;
import static io.raftkit.consensus.TestCore.N2;
import static io.raftkit.consensus.TestCore.N3;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Levels;
import io.raftkit.model.Member;
import io.raftkit.model.ServerRole;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A server whose log is lost, or was set aside because it was damaged, has also lost its votes and acknowledgements.
 */
class LostLogTest {
    private static final Incarnation NEW_LIFE = incarnation("n1 anew");

    /** The log is empty. The snapshot is from the former incarnation. */
    private static TestCore withItsSnapshot() {
        return TestCore.of(3).log().snapshot("9@4").incarnation(NEW_LIFE).start();
    }

    private static TestCore withoutASnapshot() {
        return TestCore.of(3)
                .log()
                .incarnation(NEW_LIFE)
                .replacing(incarnation("n1"))
                .start();
    }

    private static void assertTakesNoPart(TestCore server) {
        assertThat(server.status().role()).isEqualTo(ServerRole.NEWCOMER);
        assertThat(server.receives(N2, requestPreVote(9, "99@8"))).isEmpty();
        assertThat(server.receives(N2, requestVote(9, "99@8"))).isEmpty();
        assertThat(server.receives(N2, new Message.AppendEntries(9, 1, at("9@4"), Given.entries("10@9"), 9)))
                .isEmpty();
    }

    @Test
    void aServerWhoseSnapshotNamesAnotherIncarnationReportsTheLossAndDoesNotVote() {
        TestCore server = withItsSnapshot();
        assertThat(only(Effect.IdentityLost.class, server.recovery()))
                .containsExactly(new Effect.IdentityLost(incarnation("n1")));
        assertThat(only(Effect.InstallSnapshot.class, server.recovery())).hasSize(1);
        assertTakesNoPart(server);
    }

    /** The first start has written to the log that it begins after the snapshot, and in which term. */
    @Test
    void theLossIsReportedAgainAfterARestart() {
        TestCore server = TestCore.of(3)
                .log(1, 1, 1, 1, 1, 1, 1, 1, 4)
                .compactedTo(9)
                .term(4)
                .snapshot("9@4")
                .incarnation(NEW_LIFE)
                .start();
        assertThat(only(Effect.IdentityLost.class, server.recovery())).hasSize(1);
        assertTakesNoPart(server);
    }

    /** It was added after the snapshot, so nothing on its disk tells its former incarnation. */
    @Test
    void aSnapshotFromBeforeItWasAMemberMakesItNoFollower() {
        Configuration others = configuration(3).without(N1);
        TestCore server = TestCore.of(3)
                .log()
                .snapshot("9@4", others)
                .incarnation(NEW_LIFE)
                .replacing(incarnation("n1"))
                .start();
        assertThat(only(Effect.IdentityLost.class, server.recovery())).hasSize(1);
        assertTakesNoPart(server);
    }

    @Test
    void aServerWhoseLogWasSetAsideReportsTheLossAndDoesNotVote() {
        TestCore server = withoutASnapshot();
        assertThat(only(Effect.IdentityLost.class, server.recovery()))
                .containsExactly(new Effect.IdentityLost(incarnation("n1")));
        assertTakesNoPart(server);
    }

    /** Not even if all other members have empty disks, or if it is the only member. */
    @Test
    void itNeverBeginsANewCluster() {
        TestCore server = withoutASnapshot();
        Configuration proposed = Configuration.bootstrap(
                List.of(new Member(N1, "n1:7000", NEW_LIFE), Given.member("n2"), Given.member("n3")));
        for (var peer : List.of(N2, N3)) {
            server.receives(
                    peer,
                    new Message.Introduce(incarnation(peer.value()), ClusterId.NONE, 0, 0, endpoints(3), Levels.NONE));
            server.receives(
                    peer,
                    new Message.Introduce(
                            incarnation(peer.value()), proposed.clusterId(), 0, 0, endpoints(3), Levels.NONE));
        }
        assertThat(server.status().role()).isEqualTo(ServerRole.NEWCOMER);

        TestCore alone = TestCore.of(1)
                .log()
                .incarnation(NEW_LIFE)
                .replacing(incarnation("n1"))
                .start();
        alone.timesOut();
        assertThat(alone.status().role()).isEqualTo(ServerRole.NEWCOMER);
    }

    /** It continues from its snapshot, which is valid for every incarnation. */
    @Test
    void onceItIsAdmittedAgainItFollows() {
        for (TestCore server : List.of(withItsSnapshot(), withoutASnapshot())) {
            Configuration readmitted = configuration(3).without(N1).with(new Member(N1, "n1:7000", NEW_LIFE));
            server.receives(N2, new Message.IntroduceResponse(readmitted, 12));
            assertThat(server.status().role()).isIn(ServerRole.FOLLOWER, ServerRole.LEARNER);
        }
    }

    @Test
    void theLeaderIsSentTheNewIncarnation() {
        TestCore server = withItsSnapshot();
        server.persistsEverything();
        assertThat(server.timesOut())
                .contains(Given.send(
                        N2, new Message.Introduce(NEW_LIFE, ClusterId.NONE, 1, 0, endpoints(3), Levels.NONE)));
    }
}
