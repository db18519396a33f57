package io.raftkit.consensus;

import static io.raftkit.consensus.Given.append;
import static io.raftkit.consensus.Given.configuration;
import static io.raftkit.consensus.Given.endpoints;
import static io.raftkit.consensus.Given.incarnation;
import static io.raftkit.consensus.Given.only;
import static io.raftkit.consensus.Given.requestVote;
import static io.raftkit.consensus.Given.send;
import static io.raftkit.consensus.TestCore.N1;
import static io.raftkit.consensus.TestCore.N2;
import static io.raftkit.consensus.TestCore.N3;
import static io.raftkit.consensus.TestCore.N4;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.HardState;
import io.raftkit.model.Levels;
import io.raftkit.model.LogId;
import io.raftkit.model.Member;
import io.raftkit.model.ServerRole;
import io.raftkit.model.Suffrage;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A server with an empty log finds out whether its cluster is new or its data was lost. */
class NewcomerTest {
    private static final long RANDOM = 1_000_000_000;

    /** The server's nonce until it makes its first proposal. Each proposal has the next number. */
    private static final long FIRST = 1 + RANDOM / 2;

    /** The cluster that n1, n3 and a former incarnation of n2 would form. */
    private static final Configuration FORMER =
            Configuration.bootstrap(List.of(Given.member("n1"), memberAs("former"), Given.member("n3")));

    private static Member memberAs(String former) {
        return Given.member("n2").with(incarnation(former));
    }

    private static TestCore newcomer() {
        return TestCore.of(3).log().randomValue(RANDOM).start();
    }

    /** Without a nonce, so that it always counts. */
    private static Message introduction(String of) {
        return from(of, ClusterId.NONE, 0, 0);
    }

    /** Without a nonce, so that it always counts. */
    private static Message proposal(String of) {
        return from(of, configuration(3).clusterId(), 0, 0);
    }

    /** The server's message before it knows all members. */
    private static Message ownIntroduction() {
        return from("n1", ClusterId.NONE, FIRST, 0);
    }

    /** The server's message if the cluster of three is its {@code nth} proposal. */
    private static Message ownProposal(int nth) {
        return from("n1", configuration(3).clusterId(), FIRST + nth, 0);
    }

    private static Effect firstWrite(int members) {
        return new Effect.Persist(
                1,
                new HardState(1, null),
                Effect.Persist.NO_TRUNCATION,
                List.of(Given.bootstrapEntry(new LogId(1, 1), members)));
    }

    @Test
    void aNewcomerIntroducesItselfToAllMembersRepeatedly() {
        TestCore server = newcomer();
        assertThat(server.recovery()).containsExactly(send(N2, ownIntroduction()), send(N3, ownIntroduction()));
        assertThat(server.timesOut()).containsExactly(send(N2, ownIntroduction()), send(N3, ownIntroduction()));
        assertThat(server.status().role()).isEqualTo(ServerRole.NEWCOMER);
    }

    @Test
    void theClusterIsBootstrappedOnlyWhenAllMembersProposeTheSame() {
        TestCore server = newcomer();
        assertThat(server.receives(N2, introduction("n2"))).containsExactly(send(N2, ownIntroduction()));
        assertThat(server.receives(N2, introduction("n2"))).isEmpty();
        assertThat(server.receives(N3, introduction("n3")))
                .containsExactly(send(N2, ownProposal(1)), send(N3, ownProposal(1)));
        assertThat(server.receives(N2, proposal("n2"))).isEmpty();
        assertThat(server.receives(N3, proposal("n3"))).contains(firstWrite(3));
        assertThat(server.status().role()).isEqualTo(ServerRole.FOLLOWER);
        assertThat(server.status().configuration()).isEqualTo(configuration(3));
    }

    @Test
    void aMemberThatLosesItsDataDuringBootstrapIsKnownByItsNewIncarnation() {
        TestCore server = newcomer();
        server.receives(N2, proposal("n2"));
        server.receives(N3, introduction("earlier"));
        assertThat(server.receives(N3, introduction("n3"))).contains(send(N3, ownProposal(2)));
        assertThat(server.receives(N3, proposal("n3")))
                .as("n2 has not proposed it since")
                .isEmpty();
        assertThat(server.receives(N2, proposal("n2"))).contains(firstWrite(3));
    }

    /** The members have changed since the user configured this server. */
    @Test
    void aNewcomerIntroducesItselfToALeaderThatIsNotConfigured() {
        TestCore server = newcomer();
        assertThat(server.receives(TestCore.N4, append(7, "9@7", 9, "10@7")))
                .containsExactly(send(TestCore.N4, ownIntroduction()));
        assertThat(server.receives(N2, append(7, "9@7", 9, "10@7"))).isEmpty();
        assertThat(server.status().role()).isEqualTo(ServerRole.NEWCOMER);
    }

    /** The candidate may be left from a former cluster on the same machines. */
    @Test
    void aCandidateThatIsNotConfiguredCannotKeepTheMembersFromBeginning() {
        TestCore server = newcomer();
        assertThat(server.receives(TestCore.N4, new Message.RequestPreVote(8, new LogId(7, 9))))
                .containsExactly(send(TestCore.N4, ownIntroduction()));
        Configuration former =
                Configuration.bootstrap(List.of(Given.member("n1").with(incarnation("former")), Given.member("n4")));
        assertThat(server.receives(TestCore.N4, new Message.IntroduceResponse(former, 5, FIRST)))
                .isEmpty();
        server.receives(N2, proposal("n2"));
        server.receives(N3, proposal("n3"));
        server.receives(N2, proposal("n2"));
        assertThat(server.status().role()).isEqualTo(ServerRole.FOLLOWER);
    }

    /** It gets an answer all the same, so that it can report that its list of members is another. */
    @Test
    void anUnknownServerIsNotAMember() {
        TestCore server = newcomer();
        server.receives(N2, introduction("n2"));
        assertThat(server.receives(TestCore.N4, from("n4", ClusterId.NONE, 40, 0)))
                .containsExactly(send(TestCore.N4, from("n1", ClusterId.NONE, FIRST, 40)));
        assertThat(server.receives(TestCore.N4, new Message.Introduce(incarnation("n4"), ClusterId.NONE)))
                .isEmpty();
        assertThat(server.status().role()).isEqualTo(ServerRole.NEWCOMER);
    }

    @Test
    void aServerAloneBeginsAtOnce() {
        TestCore server = TestCore.of(1).log().start();
        assertThat(server.recovery()).contains(firstWrite(1));
    }

    @Test
    void aNewcomerAdoptsTheFirstConfigurationThatNamesIt() {
        TestCore server = newcomer();
        assertThat(server.receives(N2, new Message.IntroduceResponse(configuration(3), 1)))
                .contains(firstWrite(3));
    }

    /** Only the index differs: neither addresses nor priorities are part of the cluster's id. */
    @Test
    void aLaterConfigurationOfTheSameServersIsNotTheFirst() {
        Configuration moved =
                configuration(3).with(configuration(3).members().get(2).at("elsewhere:7000"));
        TestCore server = newcomer();

        assertThat(server.receives(N2, new Message.IntroduceResponse(moved, 7)))
                .noneMatch(Effect.Persist.class::isInstance);
        assertThat(server.status().role()).isNotEqualTo(ServerRole.NEWCOMER);
    }

    @Test
    void aNewcomerVotesAsAnOutgoingVoter() {
        Configuration joint = configuration(3).without(N1).jointWith(configuration(3));
        TestCore server = newcomer();
        server.receives(N2, new Message.IntroduceResponse(joint, 7));

        server.after(10_000).receives(N2, requestVote(5, "9@4"));

        assertThat(server.persistsEverything())
                .contains(send(N2, new Message.VoteResponse(5, true, incarnation("n1"))));
    }

    @Test
    void aServerThatLostItsDataReportsTheLossAndDoesNotVote() {
        TestCore wiped = TestCore.of(3).log().incarnation(incarnation("other")).start();
        assertThat(wiped.receives(N2, new Message.IntroduceResponse(configuration(3), 1)))
                .containsExactly(new Effect.IdentityLost(incarnation("n1")));
        assertThat(wiped.receives(N2, requestVote(5, "9@4"))).isEmpty();
        assertThat(wiped.receives(N2, append(5, "0@0", 0, "1@1"))).isEmpty();
        assertThat(wiped.receives(N2, introduction("n2"))).isEmpty();
        assertThat(wiped.receives(N3, introduction("n3"))).isEmpty();
        Message another = from("other", ClusterId.NONE, 1, 0);
        assertThat(wiped.after(1_000_000).ticks()).contains(send(N2, another), send(N3, another));
        assertThat(wiped.status().role()).isEqualTo(ServerRole.NEWCOMER);
    }

    @Test
    void aNewcomerNeitherVotesNorAcknowledgesNorGrantsPreVotes() {
        TestCore server = newcomer();
        assertThat(server.receives(N2, requestVote(5, "9@4"))).isEmpty();
        assertThat(server.receives(N2, Given.requestPreVote(5, "9@4"))).isEmpty();
        assertThat(server.receives(N2, append(5, "0@0", 0, "1@1"))).isEmpty();
        assertThat(server.receives(N2, Given.offer(5, Given.snapshot("9@4", 3))))
                .isEmpty();
        assertThat(server.status().term()).isZero();
    }

    @Test
    void aMemberSendsANewcomerTheConfiguration() {
        TestCore member = TestCore.of(3).start();
        assertThat(member.receives(N2, introduction("other")))
                .containsExactly(send(N2, new Message.IntroduceResponse(configuration(3), 1)));
    }

    @Test
    void aMemberSendsTheConfigurationOnlyWhenItsFirstEntryIsDurable() {
        TestCore server = newcomer();
        server.receives(N2, new Message.IntroduceResponse(configuration(3), 1));
        assertThat(server.receives(N3, introduction("n3"))).isEmpty();
        assertThat(server.persistsEverything())
                .containsExactly(send(N3, new Message.IntroduceResponse(configuration(3), 1)));
    }

    /** All members may have moved, or been replaced, since the user's list was written. */
    @Test
    void aMemberIsKnownByItsLogWhateverListItIsGiven() {
        for (String list : List.of("n1=new:1,n2=new:2,n3=new:3", "n1=n1:7000,n7=n7:7000,n8=n8:7000", "n1=n1:7000")) {
            TestCore server =
                    TestCore.of(3).configuredMembers(List.of(list.split(","))).start();
            assertThat(server.status().role()).isEqualTo(ServerRole.FOLLOWER);
            assertThat(server.status().configuration()).isEqualTo(configuration(3));
        }
    }

    /** The server was added and crashed before its first entry was durable. The cluster still knows it. */
    @Test
    void anEmptyLogWithATermNeverBeginsANewCluster() {
        TestCore server = TestCore.of(3).log().term(4).start();
        server.receives(N2, introduction("n2"));
        server.receives(N3, introduction("n3"));
        assertThat(server.status().role()).isEqualTo(ServerRole.NEWCOMER);
        assertThat(server.status().term()).isEqualTo(4);
    }

    @Test
    void theFirstElectionOfANewClusterIsAnOrdinaryOne() {
        TestCore server = newcomer();
        server.receives(N2, new Message.IntroduceResponse(configuration(3), 1));
        server.persistsEverything();
        assertThat(only(Effect.Persist.class, server.campaigns())).containsExactly(Given.writeTerm(2, 2, N1));
    }

    /** The other server belongs to another cluster, or this server was removed. */
    @Test
    void aConfigurationWithoutThisServerIsNotAdopted() {
        TestCore server = newcomer();
        Configuration strangers = Configuration.bootstrap(List.of(Given.member("n2"), Given.member("n3")));
        assertThat(server.receives(N2, new Message.IntroduceResponse(strangers, 1)))
                .containsExactly(new Effect.NotAMember(strangers));
        assertThat(server.status().role()).isEqualTo(ServerRole.NEWCOMER);
        assertThat(server.timesOut())
                .as("it continues")
                .containsExactly(send(N2, ownIntroduction()), send(N3, ownIntroduction()));
    }

    /** The server never received the first entry, and must not write another one instead. */
    @Test
    void onlyTheFirstConfigurationIsWrittenAsTheFirstEntry() {
        TestCore server = newcomer();
        Configuration later =
                new Configuration(configuration(3).clusterId(), configuration(4).members());
        assertThat(only(Effect.Persist.class, server.receives(N2, new Message.IntroduceResponse(later, 7))))
                .isEmpty();
        assertThat(server.status().role()).as("it follows").isEqualTo(ServerRole.LEARNER);
        assertThat(Given.messages(server.timesOut()))
                .as("and starts no election")
                .isEmpty();
    }

    /** A message of n2's former incarnation arrives after messages of its present one. */
    @Test
    void aLateMessageOfAFormerIncarnationHasNoLastingEffect() {
        ClusterId present = configuration(3).clusterId();
        TestCore server = newcomer();
        server.receives(N3, introduction("n3"));
        assertThat(proposed(server.receives(N2, introduction("n2")))).contains(present);
        assertThat(proposed(server.receives(N2, introduction("former"))))
                .as("the present incarnation is asked to answer")
                .containsExactly(FORMER.clusterId(), FORMER.clusterId());
        assertThat(proposed(server.receives(N2, introduction("n2")))).containsExactly(present, present);
    }

    /** A message of n2's present incarnation or of its former one, which has the nonce 20, or of n3. */
    static Message from(String sender, ClusterId proposed, long nonce, long echo) {
        return new Message.Introduce(incarnation(sender), proposed, nonce, echo, endpoints(3), Levels.NONE);
    }

    /**
     * All propose the cluster with n2's former incarnation. n2 loses its disk, and n1 proposes the cluster with its
     * present incarnation. The others may have written that one when n1 receives their former proposals.
     */
    @Test
    void proposalsFromBeforeTheLastChangeDoNotCount() {
        ClusterId former = FORMER.clusterId();
        ClusterId present = configuration(3).clusterId();
        TestCore server = newcomer();
        server.receives(N2, from("former", ClusterId.NONE, 20, FIRST));
        server.receives(N3, from("n3", ClusterId.NONE, 30, FIRST));
        assertThat(proposed(server.receives(N2, from("n2", ClusterId.NONE, 25, 0))))
                .containsExactly(present, present);

        server.after(5_000);
        for (int times = 0; times < 2; times++) {
            assertThat(server.receives(N2, from("former", former, 21, FIRST + 1)))
                    .noneMatch(Effect.Persist.class::isInstance);
            assertThat(server.receives(N3, from("n3", former, 31, FIRST + 1)))
                    .noneMatch(Effect.Persist.class::isInstance);
        }
        assertThat(server.status().role()).isEqualTo(ServerRole.NEWCOMER);

        server.receives(N2, from("n2", present, 26, FIRST + 3));
        server.receives(N3, from("n3", present, 32, FIRST + 4));
        assertThat(server.receives(N2, from("n2", present, 26, FIRST + 4))).contains(firstWrite(3));
    }

    /** The member that sent the answer has lost its disk since, and the others form another cluster. */
    @Test
    void anAnswerFromBeforeTheLastChangeDoesNotCount() {
        TestCore server = newcomer();
        server.receives(N2, from("former", ClusterId.NONE, 20, FIRST));
        server.receives(N3, from("n3", ClusterId.NONE, 30, FIRST));
        server.receives(N2, from("n2", ClusterId.NONE, 25, 0));

        assertThat(server.receives(N2, new Message.IntroduceResponse(FORMER, 1, FIRST + 1)))
                .isEmpty();
        assertThat(server.receives(N3, new Message.IntroduceResponse(FORMER, 7, FIRST + 1)))
                .isEmpty();
        assertThat(server.status().role()).isEqualTo(ServerRole.NEWCOMER);

        assertThat(server.receives(N3, new Message.IntroduceResponse(configuration(3), 1, FIRST + 2)))
                .contains(firstWrite(3));
    }

    /** The answer was for this server before a restart, or for its former incarnation. */
    @Test
    void aLateAnswerReportsNoLossOfData() {
        TestCore server = TestCore.of(3).log().incarnation(incarnation("other")).start();
        assertThat(server.receives(N2, new Message.IntroduceResponse(configuration(3), 1, 77)))
                .isEmpty();
        assertThat(server.receives(N2, new Message.IntroduceResponse(configuration(3), 1, 1)))
                .containsExactly(new Effect.IdentityLost(incarnation("n1")));
    }

    /** They need not wait for the next regular message. */
    @Test
    void aNewNonceIsRepeatedAtOnce() {
        TestCore server = newcomer();
        assertThat(server.receives(N2, from("n2", ClusterId.NONE, 20, 0)))
                .containsExactly(send(N2, from("n1", ClusterId.NONE, FIRST, 20)));
        assertThat(server.receives(N2, from("n2", ClusterId.NONE, 20, FIRST))).isEmpty();
        assertThat(server.receives(N2, from("n2", ClusterId.NONE, 21, FIRST)))
                .containsExactly(send(N2, from("n1", ClusterId.NONE, FIRST, 21)));
    }

    @Test
    void aNonceIsNotUsedAgainAfterARestart() {
        for (long random : new long[] {0, 2, RANDOM}) {
            TestCore server = TestCore.of(3).log().randomValue(random).start();
            assertThat(server.recovery()).contains(send(N2, from("n1", ClusterId.NONE, 1 + random / 2, 0)));
        }
    }

    @Test
    void aMemberRepeatsTheNonceInItsAnswer() {
        Message answer = new Message.IntroduceResponse(configuration(3), 1, 20);
        for (TestCore member :
                List.of(TestCore.of(3).start(), TestCore.of(3).start().leads())) {
            assertThat(member.receives(N2, from("other", ClusterId.NONE, 20, 0)))
                    .containsExactly(send(N2, answer));
        }
    }

    // Members that were given different lists

    /** The message of a server whose list has these members besides n1 and n2. */
    private static Message listing(String sender, ClusterId proposed, String... others) {
        Stream<String> all = Stream.concat(Stream.of("n1=n1:7000", "n2=n2:7000"), Stream.of(others));
        return new Message.Introduce(
                incarnation(sender), proposed, 0, 0, all.map(Endpoint::parse).toList(), Levels.NONE);
    }

    /** The cluster's id covers incarnations only, so both propose the same one. */
    @Test
    void membersWithDifferentAddressesInTheirListsBeginNoCluster() {
        ClusterId same = configuration(3).clusterId();
        TestCore server = newcomer();
        server.receives(N3, proposal("n3"));
        assertThat(server.receives(N2, listing("n2", same, "n3=n3:9")))
                .contains(new Effect.MembersDiffer(List.of("n1 lists n3=n3:7000, n2 lists n3=n3:9")))
                .noneMatch(Effect.Persist.class::isInstance);
        server.receives(N3, proposal("n3"));
        assertThat(server.receives(N2, listing("n2", same, "n3=n3:9"))).isEmpty();
        assertThat(server.status().role()).isEqualTo(ServerRole.NEWCOMER);

        assertThat(server.receives(N2, proposal("n2")))
                .as("n2 has restarted with the right list")
                .contains(new Effect.MembersDiffer(List.of()), firstWrite(3));
    }

    /** Otherwise, two servers that do not list each other would answer for ever (simulation seed 335). */
    @Test
    void aServerThatHasTheListOfAnotherGetsNoFurtherAnswer() {
        TestCore server = newcomer();
        Message first = new Message.Introduce(incarnation("n4"), ClusterId.NONE, 7, 0, endpoints(3), Levels.NONE);
        Message.Introduce answer = (Message.Introduce)
                only(Effect.Send.class, server.receives(N4, first)).get(0).message();
        assertThat(answer.echo()).isEqualTo(7);

        Message second =
                new Message.Introduce(incarnation("n4"), ClusterId.NONE, 8, answer.nonce(), endpoints(3), Levels.NONE);
        assertThat(server.receives(N4, second)).isEmpty();
    }

    @Test
    void aMemberWhoseListIsLongerOrShorterIsNamed() {
        TestCore server = newcomer();
        assertThat(server.receives(N2, listing("n2", ClusterId.NONE, "n3=n3:7000", "n4=n4:7000")))
                .contains(new Effect.MembersDiffer(List.of("n1 does not list n4, n2 lists n4=n4:7000")));
        assertThat(server.receives(N3, listing("n3", ClusterId.NONE)))
                .contains(new Effect.MembersDiffer(List.of(
                        "n1 does not list n4, n2 lists n4=n4:7000", "n1 lists n3=n3:7000, n3 does not list n3")));
    }

    /** Its user has added it to the lists of all members after their cluster had begun. */
    @Test
    void aNewServerReportsOnceThatTheClusterExistsWithoutIt() {
        Configuration others = Configuration.bootstrap(List.of(Given.member("n2"), Given.member("n3")));
        TestCore server = newcomer();
        Message answer = new Message.IntroduceResponse(others, 1, FIRST);
        assertThat(server.receives(N2, answer)).containsExactly(new Effect.NotAMember(others));
        assertThat(server.receives(N3, answer)).isEmpty();
        Configuration withIt = others.with(Given.member("n1").with(Suffrage.LEARNER));
        server.receives(N3, new Message.IntroduceResponse(withIt, 5, FIRST));
        assertThat(server.status().role()).as("once it was added").isEqualTo(ServerRole.LEARNER);
    }

    private static List<ClusterId> proposed(List<Effect> effects) {
        return Given.messages(effects).stream()
                .filter(message -> message instanceof Message.Introduce)
                .map(message -> ((Message.Introduce) message).proposed())
                .toList();
    }

    /** Several members tell it, but it reports the loss only once. */
    @Test
    void aServerThatLostItsDataStaysANewcomer() {
        TestCore wiped = TestCore.of(3).log().incarnation(incarnation("other")).start();
        wiped.receives(N2, new Message.IntroduceResponse(configuration(3), 1));
        assertThat(wiped.receives(N3, new Message.IntroduceResponse(configuration(3), 1)))
                .isEmpty();
        wiped.receives(N2, proposal("n2"));
        assertThat(wiped.receives(N3, proposal("n3"))).isEmpty();
        assertThat(wiped.status().role()).isEqualTo(ServerRole.NEWCOMER);
    }

    /** The answer comes from the last replica of a deleted group of the same name, which is then replaced. */
    @Test
    void aReplicaOnAHostBeginsItsGroupAlthoughAPeerHasKnownAnotherIncarnation() {
        TestCore replica = TestCore.of(3).log().hosted((peer, now) -> 0).start();
        Configuration deleted = Configuration.bootstrap(
                List.of(Given.member("n1").with(incarnation("deleted")), memberAs("former"), Given.member("n3")));
        assertThat(replica.receives(N2, new Message.IntroduceResponse(deleted, 1)))
                .containsExactly(new Effect.IdentityLost(incarnation("deleted")));

        replica.receives(N2, introduction("n2"));
        replica.receives(N3, introduction("n3"));
        replica.receives(N2, proposal("n2"));

        assertThat(replica.receives(N3, proposal("n3"))).contains(firstWrite(3));
    }

    @Test
    void anAnswerThatComesLateChangesNothing() {
        TestCore member = TestCore.of(3).start();
        assertThat(member.receives(N2, new Message.IntroduceResponse(configuration(5), 1)))
                .isEmpty();
        assertThat(member.status().role()).isEqualTo(ServerRole.FOLLOWER);
        assertThat(member.status().configuration()).isEqualTo(configuration(3));
    }

    /** That member was configured with another list of members. */
    @Test
    void aMemberThatProposesAnotherClusterPreventsBootstrap() {
        TestCore server = newcomer();
        server.receives(N2, proposal("n2"));
        Message other = from("n3", configuration(4).clusterId(), 0, 0);
        server.receives(N3, other);
        assertThat(server.receives(N3, other)).isEmpty();
        assertThat(server.timesOut()).containsExactly(send(N2, ownProposal(1)), send(N3, ownProposal(1)));
        assertThat(server.status().role()).isEqualTo(ServerRole.NEWCOMER);
    }

    @Test
    void aNewcomerIntroducesItselfOnceAHeartbeat() {
        TestCore server = newcomer();
        assertThat(server.millisUntilDeadline()).isEqualTo(100);
        assertThat(server.after(99).ticks()).isEmpty();
        assertThat(server.after(1).ticks()).hasSize(2);
        assertThat(server.millisUntilDeadline()).isEqualTo(100);
    }

    /** All servers bootstrap at nearly the same time, and there is no leader that an early election could disturb. */
    @Test
    void theFirstElectionIsEarlyAndAtRandomTimes() {
        for (long wait : new long[] {1, 500, 999}) {
            long halved = 2 * wait * 1_000_000; // halved like the values that the random generator returns
            TestCore server = TestCore.of(3).log().randomValue(halved).start();
            server.receives(N2, new Message.IntroduceResponse(configuration(3), 1));
            assertThat(server.millisUntilDeadline()).isEqualTo(wait);
        }
    }
}
