package io.raftkit.consensus;

import static io.raftkit.consensus.Given.at;
import static io.raftkit.consensus.Given.heartbeat;
import static io.raftkit.consensus.Given.incarnation;
import static io.raftkit.consensus.Given.only;
import static io.raftkit.consensus.Given.request;
import static io.raftkit.consensus.TestCore.N2;
import static io.raftkit.consensus.TestCore.N3;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Levels;
import io.raftkit.model.LogEntry;
import io.raftkit.model.NodeId;
import io.raftkit.model.Proposal;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When a cluster begins to use features that its first members did not have. */
class LevelsTest {
    private static final Levels NEW = new Levels(Levels.SESSIONS, 0);
    private static final Proposal OF_SESSION = new Proposal(request("n1", "open"), Bytes.utf8("open"), true);

    private static Message understands(NodeId from, Levels levels) {
        return new Message.AppendEntriesResponse(
                2, 0, true, at("2@2"), 2, incarnation(from.value()), "", levels, false, 0);
    }

    private static Levels inUse(TestCore server) {
        return server.status().configuration().levels();
    }

    @Test
    void theLeaderRefusesRequestsOfSessionsBeforeTheClusterUsesThem() {
        TestCore leader = TestCore.of(3).understands(NEW).start().leads();

        assertThat(leader.steps(new Input.Propose(List.of(OF_SESSION))))
                .containsExactly(new Effect.Reject(List.of(OF_SESSION.id()), Effect.Refusal.UNSUPPORTED, TestCore.N1));
    }

    @Test
    void noApplicationVersionIsActivatedAtFeatureLevelZero() {
        TestCore leader =
                TestCore.of(3).understands(new Levels(Levels.NEWEST, 3)).start().leads();
        leader.receives(N2, understands(N2, new Levels(0, 3)));
        leader.receives(N3, understands(N3, new Levels(0, 3)));
        leader.after(100).ticks();

        assertThat(inUse(leader)).isEqualTo(Levels.NONE);
    }

    @Test
    void theLeaderRaisesTheLevelWhenAllMembersUnderstandIt() {
        TestCore leader = TestCore.of(3).understands(NEW).start().leads();
        leader.receives(N2, understands(N2, NEW));
        leader.after(100).ticks();
        assertThat(inUse(leader)).as("n3 has said nothing").isEqualTo(Levels.NONE);

        leader.receives(N2, understands(N2, Levels.NONE));
        leader.receives(N3, understands(N3, NEW));
        leader.after(100).ticks();
        assertThat(inUse(leader)).as("n2 has gone back to an older version").isEqualTo(Levels.NONE);

        leader.receives(N2, understands(N2, NEW));
        leader.after(100).ticks();
        assertThat(inUse(leader)).isEqualTo(NEW);
    }

    @Test
    void theLevelRisesToTheHighestThatAllUnderstand() {
        Levels newest = new Levels(Levels.NEWEST, 3);
        TestCore leader = TestCore.of(3).understands(newest).start().leads();
        leader.receives(N2, understands(N2, newest));
        leader.receives(N3, understands(N3, new Levels(Levels.NEWEST + 1, 0)));
        leader.after(100).ticks();

        assertThat(inUse(leader)).isEqualTo(new Levels(Levels.NEWEST, 0));
    }

    /**
     * So a majority is enough for the first session, and no command is applied by older rules. The no-op comes first,
     * because a configuration that begins a term marks a recovery.
     */
    @Test
    void theFirstLeaderRaisesTheLevelsRightAfterItsNoOp() {
        Levels newest = new Levels(Levels.NEWEST, 3);

        assertThat(firstEntries(newest, newest, newest)).isEqualTo("[NO_OP, CONFIGURATION] " + newest);
        Levels held = new Levels(Levels.SESSIONS, 3);
        assertThat(firstEntries(newest, newest, held)).isEqualTo("[NO_OP, CONFIGURATION] " + held);
        assertThat(firstEntries(NEW, newest, newest)).isEqualTo("[NO_OP, CONFIGURATION] " + NEW);
        assertThat(firstEntries(newest, Levels.NONE, newest)).isEqualTo("[NO_OP] " + Levels.NONE);
    }

    private static String firstEntries(Levels own, Levels ofN2, Levels ofN3) {
        TestCore server = TestCore.of(3).log().understands(own).start();
        ClusterId cluster = Given.configuration(3).clusterId();
        server.receives(N2, new Message.Introduce(incarnation("n2"), cluster, 0, 0, Given.endpoints(3), ofN2));
        server.receives(N3, new Message.Introduce(incarnation("n3"), cluster, 0, 0, Given.endpoints(3), ofN3));
        server.receives(N2, new Message.Introduce(incarnation("n2"), cluster, 0, 0, Given.endpoints(3), ofN2));
        assertThat(inUse(server)).as("entry 1, which each member writes").isEqualTo(Levels.NONE);
        server.persistsEverything();
        server.campaigns();
        server.persistsEverything();
        List<Effect> elected = server.receives(N2, Given.vote(2));
        return only(Effect.Persist.class, elected).stream()
                        .flatMap(write -> write.entries().stream())
                        .map(LogEntry::type)
                        .toList()
                + " " + inUse(server);
    }

    /** Otherwise, the first release could not read the configuration. */
    @Test
    void anApplicationVersionIsNotReplicatedWhereFeaturesAreHeldBack() {
        Levels heldBack = new Levels(0, 5);
        TestCore leader = TestCore.of(3).understands(heldBack).start().leads();
        leader.receives(N2, understands(N2, heldBack));
        leader.receives(N3, understands(N3, heldBack));
        leader.after(100).ticks();
        assertThat(inUse(leader)).isEqualTo(Levels.NONE);
    }

    @Test
    void aLeaderThatWithholdsItsVersionRaisesOnlyTheFeatures() {
        Levels newest = new Levels(Levels.NEWEST, 3);
        TestCore leader =
                TestCore.of(3).understands(newest).withholdsVersion().start().leads();
        leader.receives(N2, understands(N2, newest));
        leader.receives(N3, understands(N3, newest));
        leader.after(100).ticks();
        assertThat(inUse(leader)).isEqualTo(new Levels(Levels.NEWEST, 0));

        leader.steps(new Input.VersionReleased());
        assertThat(inUse(leader).application())
                .as("the last configuration is not committed")
                .isZero();

        leader.commitsWith(N2);
        leader.receives(N2, understands(N2, newest));
        leader.after(100).ticks();
        assertThat(inUse(leader)).isEqualTo(newest);
    }

    @Test
    void aFollowerReplicatesButReportsNoVersionUntilItIsReleased() {
        Levels newest = new Levels(Levels.NEWEST, 3);
        TestCore follower =
                TestCore.of(3).understands(newest).withholdsVersion().start();
        assertThat(reportedBy(follower)).isEqualTo(new Levels(Levels.NEWEST, 0));

        follower.steps(new Input.VersionReleased());

        assertThat(reportedBy(follower)).isEqualTo(newest);
    }

    private static Levels reportedBy(TestCore follower) {
        Message response =
                Given.messages(follower.receives(N2, heartbeat(1, "1@1", 1))).get(0);
        return ((Message.AppendEntriesResponse) response).levels();
    }
}
