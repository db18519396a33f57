package io.raftkit.consensus;

import static io.raftkit.consensus.Given.configuration;
import static io.raftkit.consensus.Given.incarnation;
import static io.raftkit.consensus.Given.member;
import static io.raftkit.consensus.Given.requestVote;
import static io.raftkit.consensus.Given.send;
import static io.raftkit.consensus.TestCore.N1;
import static io.raftkit.consensus.TestCore.N2;
import static io.raftkit.consensus.TestCore.N3;
import static io.raftkit.consensus.TestCore.N4;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.EntryType;
import io.raftkit.model.Levels;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.Member;
import io.raftkit.model.RequestId;
import io.raftkit.model.Suffrage;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A server that lost its disk is a member again, and must catch up like a new server. */
class ReadmissionTest {
    private static final RequestId CHANGE = Given.request("n1", "change");

    private final TestCore leader = TestCore.of(3).start().leads();

    private void commits() {
        leader.persistsEverything();
        leader.acknowledgesEverything(N2);
        leader.acknowledgesEverything(N3);
    }

    private Configuration inForce() {
        return leader.status().configuration();
    }

    private void changes(Configuration target) {
        leader.steps(new Input.ChangeMembership(CHANGE, target, leader.status().configurationIndex()));
    }

    /** The learner caught up during another change and lost its disk afterwards. */
    @Test
    void aLearnerThatIsAdmittedAgainCatchesUpAgain() {
        changes(inForce().with(member("n4").with(Suffrage.LEARNER)));
        commits();
        leader.isAskedToAdd(member("n5").with(Suffrage.OBSERVER));
        leader.acknowledgesEverything(N4);
        Member again = member("n4").with(Suffrage.LEARNER).with(incarnation("other"));

        changes(inForce().with(again));
        commits();
        commits();

        assertThat(inForce().member(N4)).contains(again);
    }

    /** Entries from before it was a member say nothing about its incarnation. */
    @Test
    void aLogWithoutThisServerGivesItNoVote() {
        Configuration taken = configuration(3).with(member("n1").with(Suffrage.LEARNER));
        Configuration beginning = configuration(3).without(N1);
        LogEntry first = LogEntry.of(Given.at("1@1"), EntryType.CONFIGURATION, 0, beginning.encode());
        TestCore learner = TestCore.of(3).log().start();
        learner.receives(N2, new Message.IntroduceResponse(taken, 3));
        learner.receives(N2, new Message.AppendEntries(5, 0, LogId.ZERO, List.of(first), 0));
        learner.persistsEverything();

        learner.after(3_000).receives(N3, requestVote(6, "9@5"));

        assertThat(learner.persistsEverything()).contains(send(N3, Given.noVote(6)));
    }

    // A member that lost its disk asks to take its place again

    private static final Message.Join RETURN = new Message.Join(
            member("n3").with(incarnation("wiped")).with(Suffrage.LEARNER),
            Levels.NONE,
            Bytes.EMPTY,
            "",
            true,
            Message.Join.ASKS);

    /** Lets time pass in which n2 answers all heartbeats, and another incarnation of n3 asks twice a second. */
    private void isAskedFor(int seconds) {
        for (int i = 0; i < 2 * seconds; i++) {
            leader.after(500);
            leader.receives(N3, RETURN);
            leader.persistsEverything();
            leader.acknowledgesEverything(N2);
        }
    }

    @Test
    void aMemberWithAnEmptyDiskIsALearnerAgainOnceItsFormerIncarnationIsSilentForAMinute() {
        isAskedFor(59);
        assertThat(inForce()).isEqualTo(configuration(3));

        isAskedFor(2);

        assertThat(inForce()).isEqualTo(configuration(3).with(RETURN.applicant()));
    }

    @Test
    void aServerWithTheIdOfARunningMemberDoesNotReplaceIt() {
        for (int i = 0; i < 4; i++) {
            isAskedFor(30);
            leader.acknowledgesEverything(N3);
        }

        assertThat(inForce()).isEqualTo(configuration(3));
    }

    /** It was removed while its disk was empty, and has not heard of that yet. */
    @Test
    void aServerThatIsNoLongerAMemberCannotReturn() {
        isAskedFor(10);
        changes(inForce().without(N3));
        commits();

        isAskedFor(61);

        assertThat(inForce()).isEqualTo(configuration(3).without(N3));
    }

    @Test
    void aMemberThatLostItsDataAsksToReturn() {
        TestCore wiped = TestCore.of(3).log().incarnation(incarnation("wiped")).start();
        wiped.receives(N2, new Message.IntroduceResponse(configuration(3), 1));

        Member self = member("n1").with(incarnation("wiped")).with(Suffrage.LEARNER);
        assertThat(wiped.timesOut()).contains(send(N2, new Message.Join(self, Levels.NONE, Bytes.EMPTY, "", true, 1)));
    }
}
