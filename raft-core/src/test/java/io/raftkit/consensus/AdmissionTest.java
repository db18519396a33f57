package io.raftkit.consensus;

import static io.raftkit.consensus.Given.accepted;
import static io.raftkit.consensus.Given.at;
import static io.raftkit.consensus.Given.configuration;
import static io.raftkit.consensus.Given.endpoints;
import static io.raftkit.consensus.Given.entry;
import static io.raftkit.consensus.Given.heartbeat;
import static io.raftkit.consensus.Given.incarnation;
import static io.raftkit.consensus.Given.member;
import static io.raftkit.consensus.Given.noVote;
import static io.raftkit.consensus.Given.only;
import static io.raftkit.consensus.Given.requestVote;
import static io.raftkit.consensus.Given.send;
import static io.raftkit.consensus.Given.vote;
import static io.raftkit.consensus.TestCore.N1;
import static io.raftkit.consensus.TestCore.N2;
import static io.raftkit.consensus.TestCore.N3;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Configuration;
import io.raftkit.model.EntryType;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Levels;
import io.raftkit.model.LogEntry;
import io.raftkit.model.Member;
import io.raftkit.model.ServerRole;
import io.raftkit.model.Suffrage;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A server with an empty disk joins an existing cluster (diss. 4.4). */
class AdmissionTest {
    private static final Configuration THREE = configuration(3);

    private static Message welcome(Configuration configuration, long index) {
        return new Message.IntroduceResponse(configuration, index);
    }

    private static Message.Introduce proposal(String of) {
        return new Message.Introduce(incarnation(of), THREE.clusterId(), 0, 0, endpoints(3), Levels.NONE);
    }

    private static LogEntry entryOf(String id, Configuration configuration) {
        return LogEntry.of(at(id), EntryType.CONFIGURATION, 0, configuration.encode());
    }

    // A server that asks to join

    private static TestCore applicant(Suffrage suffrage) {
        return TestCore.of(3).log().joins(suffrage).start();
    }

    @Test
    void anApplicantAsksAllConfiguredMembersRepeatedly() {
        Message join = new Message.Join(member("n1").with(Suffrage.OBSERVER));
        TestCore applicant = applicant(Suffrage.OBSERVER);
        assertThat(applicant.recovery()).containsExactly(send(N2, join), send(N3, join));
        assertThat(applicant.millisUntilDeadline()).isEqualTo(100);
        assertThat(applicant.timesOut()).containsExactly(send(N2, join), send(N3, join));
    }

    /** Its cluster exists, and it is not one of the first members, whatever other servers propose. */
    @Test
    void anApplicantNeverBootstrapsACluster() {
        TestCore applicant = applicant(Suffrage.VOTER);
        applicant.receives(N2, proposal("n2"));
        applicant.receives(N3, proposal("n3"));
        applicant.timesOut();
        assertThat(applicant.status().role()).isEqualTo(ServerRole.NEWCOMER);
        assertThat(only(Effect.Persist.class, applicant.receives(N2, welcome(THREE, 1))))
                .as("the entry comes with the log")
                .isEmpty();
        TestCore alone = TestCore.of(1).log().joins(Suffrage.VOTER).start();
        assertThat(alone.recovery()).isEmpty();
        assertThat(alone.timesOut()).isEmpty();
        assertThat(alone.status().role()).isEqualTo(ServerRole.NEWCOMER);
    }

    /** The configuration contains it, but was appended before its incarnation was known. */
    @Test
    void anApplicantWithoutARecordedIncarnationContinuesToAsk() {
        TestCore applicant = applicant(Suffrage.VOTER);
        Member unknown = member("n1").with(Incarnation.UNKNOWN);
        assertThat(applicant.receives(N2, welcome(THREE.without(N1), 4)))
                .containsExactly(send(N2, new Message.Join(member("n1")).expecting(4)));
        assertThat(applicant.receives(N2, welcome(THREE.with(unknown), 5))).isEmpty();
        assertThat(applicant.timesOut()).hasSize(2);
    }

    @Test
    void anApplicantThatWasAddedFollows() {
        TestCore applicant = applicant(Suffrage.VOTER);
        Configuration taken = THREE.with(member("n1").with(Suffrage.LEARNER));
        assertThat(applicant.receives(N2, welcome(taken, 7)))
                .containsExactly(new Effect.Reconfigured(taken), Given.roleChanged());
        assertThat(applicant.status().role()).isEqualTo(ServerRole.LEARNER);
        assertThat(applicant.receives(N3, welcome(taken, 7))).as("once").isEmpty();
    }

    /**
     * A member has the same name and another incarnation. The server is that member, but it goes on asking: the answer
     * may have come from a former cluster, and the one to join may not have such a member.
     */
    @Test
    void anApplicantWithTheNameOfAMemberHasLostItsData() {
        TestCore applicant = TestCore.of(3)
                .log()
                .joins(Suffrage.VOTER)
                .incarnation(incarnation("wiped"))
                .start();
        assertThat(applicant.receives(N2, welcome(THREE, 1)))
                .containsExactly(new Effect.IdentityLost(incarnation("n1")));
        Message.Join join = new Message.Join(member("n1").with(incarnation("wiped")));
        assertThat(applicant.timesOut()).contains(send(N2, join.expecting(1)), send(N3, join));
    }

    // A server that was added

    private static final Member WIPED = member("n1").with(incarnation("wiped"));
    private static final Configuration READMITTED = THREE.with(WIPED.with(Suffrage.LEARNER));

    /** Its disk was lost. Entry 3, which it does not have yet, has added it again. */
    private static TestCore readmitted() {
        TestCore server = TestCore.of(3).log().incarnation(WIPED.incarnation()).start();
        server.receives(N2, welcome(THREE, 1));
        server.receives(N2, welcome(READMITTED, 3));
        return server;
    }

    @Test
    void aServerThatLostItsDataFollowsWhenItIsAddedAgain() {
        TestCore server = readmitted();
        assertThat(server.status().role()).isEqualTo(ServerRole.LEARNER);
        server.receives(N2, new Message.AppendEntries(1, 0, at("0@0"), List.of(entryOf("1@1", THREE)), 1));
        Message answer = accepted(1, "1@1", 0);
        assertThat(server.persistsEverything()).containsExactly(send(N2, Given.signedAs("wiped", answer)));
        assertThat(server.status().commitIndex()).isEqualTo(1);
    }

    /** Until it receives the entry that has added it again, its log names its former incarnation. */
    @Test
    void aServerThatWasAddedAgainVotesOnlyWhenItsLogNamesIt() {
        TestCore server = readmitted();
        assertThat(voteOf(server, 2)).as("an empty log").isEqualTo(Given.signedAs("wiped", noVote(2)));
        server.receives(N2, new Message.AppendEntries(2, 0, at("0@0"), List.of(entryOf("1@1", THREE)), 0));
        server.after(1_000);
        assertThat(voteOf(server, 3)).as("its former incarnation").isEqualTo(Given.signedAs("wiped", noVote(3)));
        List<LogEntry> rest = List.of(entry(at("2@1")), entryOf("3@1", READMITTED));
        server.receives(N2, new Message.AppendEntries(3, 0, at("1@1"), rest, 0));
        server.after(1_000);
        assertThat(voteOf(server, 4)).as("its present incarnation").isEqualTo(Given.signedAs("wiped", vote(4)));
    }

    private static Message voteOf(TestCore server, long term) {
        server.receives(N3, requestVote(term, "9@1"));
        List<Message> answers = Given.messages(server.persistsEverything()).stream()
                .filter(Message.VoteResponse.class::isInstance)
                .toList();
        assertThat(answers).hasSize(1);
        return answers.get(0);
    }

    /** It neither grants pre-votes nor starts an election. */
    @Test
    void aServerThatWasAddedAgainTakesNoPartInElectionsBeforeItsLogNamesIt() {
        TestCore server = readmitted();
        server.receives(N2, new Message.AppendEntries(1, 0, at("0@0"), List.of(entryOf("1@1", THREE)), 0));
        server.persistsEverything();
        assertThat(Given.messages(server.timesOut())).isEmpty();
        assertThat(Given.messages(server.receives(N3, Given.requestPreVote(2, "9@1"))))
                .containsExactly(Given.signedAs("wiped", Given.preVote(1, false)));
    }

    /** Old configurations in its log must not open connections to former members. */
    @Test
    void configurationsBeforeItsAdmissionAreNotReported() {
        TestCore server = readmitted();
        List<LogEntry> history = List.of(entryOf("1@1", THREE), entryOf("2@1", configuration(5)));
        assertThat(server.receives(N2, new Message.AppendEntries(1, 0, at("0@0"), history, 0)))
                .doesNotHaveAnyElementsOfTypes(Effect.Reconfigured.class);
        LogEntry own = entryOf("3@1", READMITTED);
        assertThat(server.receives(N2, new Message.AppendEntries(1, 0, at("2@1"), List.of(own), 0)))
                .contains(new Effect.Reconfigured(READMITTED));
    }

    /** A server that has not been added yet ignores entries and snapshots. */
    @Test
    void aServerThatWasNotAddedFollowsNoLeader() {
        TestCore applicant = applicant(Suffrage.VOTER);
        assertThat(applicant.receives(N2, heartbeat(3, "0@0", 0))).isEmpty();
        assertThat(applicant.receives(N2, new Message.Join(member("n4")))).isEmpty();
        assertThat(applicant.receives(N2, new Message.Removed(4))).isEmpty();
        assertThat(applicant.status().term()).isZero();
        assertThat(applicant.status().role()).isEqualTo(ServerRole.NEWCOMER);
    }
}
