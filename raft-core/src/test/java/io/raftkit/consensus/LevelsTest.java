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
import io.raftkit.model.Levels;
import io.raftkit.model.NodeId;
import io.raftkit.model.Proposal;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When a cluster begins to use features that its first members did not have. */
class LevelsTest {
    private static final Levels NEW = new Levels(Levels.SESSIONS, 0);
    private static final Proposal OF_SESSION = new Proposal(request("n1", "open"), Bytes.utf8("open"), true);

    private static Message understands(NodeId from, Levels levels, boolean wantsSessions) {
        return new Message.AppendEntriesResponse(
                2, 0, true, at("2@2"), 2, incarnation(from.value()), "", levels, wantsSessions, false, 0);
    }

    private static Levels inUse(TestCore server) {
        return server.status().configuration().levels();
    }

    /** Its leader may be of a version that takes the request for a command. */
    @Test
    void aFollowerForwardsNoRequestOfASessionBeforeTheClusterUsesThem() {
        TestCore follower = TestCore.of(3).start();
        follower.receives(N2, heartbeat(1, "1@1", 1));

        List<Effect> effects = follower.steps(new Input.Propose(List.of(OF_SESSION)));

        assertThat(effects)
                .containsExactly(new Effect.Reject(List.of(OF_SESSION.id()), Effect.Refusal.UNSUPPORTED, N2));
        Message.AppendEntriesResponse next = (Message.AppendEntriesResponse)
                Given.messages(follower.receives(N2, heartbeat(1, "1@1", 1))).get(0);
        assertThat(next.wantsSessions()).isTrue();
    }

    @Test
    void theLeaderRaisesTheLevelWhenAllMembersUnderstandIt() {
        TestCore leader = TestCore.of(3).understands(NEW).start().leads();
        leader.receives(N2, understands(N2, NEW, true));
        assertThat(inUse(leader)).as("n3 has said nothing").isEqualTo(Levels.NONE);

        leader.receives(N3, understands(N3, NEW, false));
        leader.receives(N3, understands(N3, Levels.NONE, false));
        leader.receives(N2, understands(N2, NEW, true));
        assertThat(inUse(leader)).as("n3 has gone back to an older version").isEqualTo(Levels.NONE);

        leader.receives(N3, understands(N3, NEW, false));
        assertThat(only(Effect.Persist.class, leader.receives(N2, understands(N2, NEW, true))))
                .hasSize(1);
        assertThat(inUse(leader)).isEqualTo(NEW);
    }

    /** Otherwise, the first release could not read the configuration. */
    @Test
    void anApplicationVersionIsNotReplicatedWhereFeaturesAreHeldBack() {
        Levels heldBack = new Levels(0, 5);
        TestCore leader = TestCore.of(3).understands(heldBack).start().leads();
        leader.receives(N2, understands(N2, heldBack, false));
        leader.receives(N3, understands(N3, heldBack, false));
        leader.after(100).ticks();
        assertThat(inUse(leader)).isEqualTo(Levels.NONE);
    }
}
