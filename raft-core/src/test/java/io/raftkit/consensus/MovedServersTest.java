package io.raftkit.consensus;

import static io.raftkit.consensus.Given.at;
import static io.raftkit.consensus.Given.configuration;
import static io.raftkit.consensus.Given.heartbeat;
import static io.raftkit.consensus.Given.incarnation;
import static io.raftkit.consensus.Given.member;
import static io.raftkit.consensus.Given.only;
import static io.raftkit.consensus.TestCore.N2;
import static io.raftkit.consensus.TestCore.N3;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Configuration;
import io.raftkit.model.EntryType;
import io.raftkit.model.Levels;
import io.raftkit.model.LogEntry;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A server that restarts at another address tells the leader, which records the address in the log. */
class MovedServersTest {
    /** The leader of three servers in term 2. All have both its entries; the configuration is the first. */
    private final TestCore leader = TestCore.of(3).start().leads();

    private static Message acknowledgement(String match, String address) {
        return new Message.AppendEntriesResponse(
                2, 0, true, at(match), at(match).index(), incarnation("n1"), address, Levels.NONE, false, 0);
    }

    private String recorded(NodeId id) {
        return leader.status().configuration().member(id).map(Member::address).orElseThrow();
    }

    /** The address in the server's answer to the leader {@code n2}. */
    private static List<String> announced(TestCore server, Message heartbeat) {
        return only(Effect.Send.class, server.receives(N2, heartbeat)).stream()
                .map(sent -> ((Message.AppendEntriesResponse) sent.message()).address())
                .toList();
    }

    private static Message appendConfiguration(String id, Configuration configuration) {
        LogEntry entry = LogEntry.of(at(id), EntryType.CONFIGURATION, 0, configuration.encode());
        return new Message.AppendEntries(entry.term(), 0, at("1@1"), List.of(entry), 1);
    }

    // The server that has moved

    @Test
    void aServerNamesItsNewAddressUntilACommittedConfigurationHasIt() {
        Configuration moved = configuration(3).with(member("n1").at("new:7000"));
        TestCore server = TestCore.of(3).reachableAt("new:7000").start();
        assertThat(announced(server, heartbeat(1, "1@1", 1))).containsExactly("new:7000");

        server.receives(N2, appendConfiguration("2@1", moved));
        server.persistsEverything();
        assertThat(announced(server, heartbeat(1, "2@1", 1))).containsExactly("");
        server.receives(N2, appendConfiguration("2@2", configuration(3)));
        server.persistsEverything();
        assertThat(announced(server, heartbeat(2, "2@2", 1)))
                .as("it was recorded in an entry that is lost")
                .containsExactly("new:7000");
    }

    @Test
    void aServerAtItsRecordedAddressNamesNone() {
        TestCore server = TestCore.of(3).reachableAt("n1:7000").start();
        assertThat(announced(server, heartbeat(1, "1@1", 1))).containsExactly("");
    }

    /** The next start would be at the new address. Until then, the server would undo the change. */
    @Test
    void anAddressThatAnAdministratorChangesInAdvanceStays() {
        TestCore server = TestCore.of(3).reachableAt("n1:7000").start();
        server.receives(N2, heartbeat(1, "1@1", 1));
        server.receives(N2, heartbeat(1, "1@1", 1));
        Configuration planned = configuration(3).with(member("n1").at("planned:7000"));
        server.receives(N2, appendConfiguration("2@1", planned));
        server.persistsEverything();
        assertThat(announced(server, heartbeat(1, "2@1", 2))).containsExactly("");
    }

    // A leader that has joined meanwhile

    private static List<NodeId> asked(List<Effect> effects) {
        return only(Effect.Send.class, effects).stream()
                .filter(sent -> sent.message() instanceof Message.Introduce)
                .map(Effect.Send::to)
                .toList();
    }

    private static List<NodeId> askedInFiveTimeouts(TestCore server) {
        return asked(
                Stream.generate(server::timesOut).limit(5).flatMap(List::stream).toList());
    }

    @Test
    void aMovedServerWithoutALeaderContactsMembersThatOnlyOthersKnow() {
        TestCore server = TestCore.of(3).reachableAt("new:7000").start();
        for (int search = 0; search < 2; search++) {
            assertThat(askedInFiveTimeouts(server)).containsExactly(N2, N3);

            List<Effect> effects = server.receives(N2, new Message.IntroduceResponse(configuration(4), 7));

            assertThat(effects)
                    .startsWith(
                            new Effect.Discovered(configuration(4).endpoints().subList(3, 4)));
            assertThat(asked(effects)).containsExactly(TestCore.N4);
            assertThat(server.status().configuration().members()).hasSize(3);
        }
    }

    @Test
    void anAnswerWithALowerIndexAddsServersButReplacesNoAddress() {
        TestCore server = TestCore.of(3).reachableAt("new:7000").start();
        askedInFiveTimeouts(server);
        server.receives(N2, new Message.IntroduceResponse(configuration(4), 7));

        List<Effect> effects = server.receives(N3, new Message.IntroduceResponse(configuration(5), 6));

        assertThat(only(Effect.Discovered.class, effects))
                .containsExactly(
                        new Effect.Discovered(configuration(5).endpoints().subList(4, 5)));
        assertThat(asked(effects)).containsExactly(TestCore.N5);
    }

    /** Otherwise the answer to that contact could cause the next one without end, by way of a join request. */
    @Test
    void aSearchContactsAServerAgainOnlyForAHigherIndex() {
        TestCore server = TestCore.of(3).reachableAt("new:7000").start();
        askedInFiveTimeouts(server);
        server.receives(N2, new Message.IntroduceResponse(configuration(4), 7));

        assertThat(server.receives(N3, new Message.IntroduceResponse(configuration(4), 7)))
                .isEmpty();
        assertThat(asked(server.receives(N3, new Message.IntroduceResponse(configuration(4), 8))))
                .containsExactly(TestCore.N4);
    }

    @Test
    void answersOfServersThatAreNoKnownMembersAreIgnored() {
        TestCore server = TestCore.of(3).reachableAt("new:7000").start();
        askedInFiveTimeouts(server);
        server.receives(N2, new Message.IntroduceResponse(configuration(4), 7));

        assertThat(server.receives(TestCore.N4, new Message.IntroduceResponse(configuration(5), 8)))
                .isEmpty();
    }

    @Test
    void aServerThatHasNotMovedWaitsUntilTheLeaderFindsIt() {
        assertThat(askedInFiveTimeouts(TestCore.of(3).reachableAt("n1:7000").start()))
                .isEmpty();
    }

    // The leader

    @Test
    void theLeaderRecordsTheNewAddressOfAMember() {
        leader.receives(N2, acknowledgement("2@2", "new:7000"));
        assertThat(recorded(N2)).isEqualTo("new:7000");
        assertThat(leader.status().configurationIndex()).isEqualTo(3);
        leader.receives(N2, acknowledgement("2@2", "new:7000"));
        assertThat(leader.status().lastIndex()).isEqualTo(3);
    }

    @Test
    void theLeaderRecordsItsOwnNewAddress() {
        TestCore moved = TestCore.of(3).reachableAt("new:7000").start().leads();
        moved.timesOut();
        assertThat(moved.status().configuration().member(TestCore.N1).map(Member::address))
                .contains("new:7000");
    }

    /** The server has moved twice, and a message from between the moves arrives last. */
    @Test
    void aLateMessageDoesNotBringAnEarlierAddressBack() {
        leader.receives(N2, acknowledgement("2@2", "new:7000"));
        leader.commitsWith(N2, N3);
        leader.receives(N2, acknowledgement("2@2", "between:7000"));
        assertThat(recorded(N2)).isEqualTo("new:7000");
    }

    @Test
    void anotherIncarnationCannotMoveAMember() {
        leader.receives(N2, Given.signedAs("wiped", acknowledgement("2@2", "new:7000")));
        assertThat(recorded(N2)).isEqualTo("n2:7000");
    }

    /** The member repeats its address, so that it is recorded after the change. */
    @Test
    void noAddressIsRecordedDuringAChangeOfMembers() {
        leader.changesTo(configuration(3).with(member("n4")));
        leader.commitsWith(N2, N3);
        leader.receives(N2, acknowledgement("3@2", "new:7000"));
        assertThat(recorded(N2)).as("n4 is catching up").isEqualTo("n2:7000");

        leader.acknowledgesEverything(TestCore.N4);
        leader.commitsWith(N2, N3);
        assertThat(leader.status().configuration().isVoter(TestCore.N4)).isTrue();
        leader.receives(N2, acknowledgement("4@2", "new:7000"));
        assertThat(recorded(N2)).isEqualTo("new:7000");
    }
}
