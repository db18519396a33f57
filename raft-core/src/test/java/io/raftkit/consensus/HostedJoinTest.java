package io.raftkit.consensus;

import static io.raftkit.consensus.Given.configuration;
import static io.raftkit.consensus.Given.incarnation;
import static io.raftkit.consensus.Given.member;
import static io.raftkit.consensus.Given.messages;
import static io.raftkit.consensus.TestCore.N1;
import static io.raftkit.consensus.TestCore.N2;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.EntryType;
import io.raftkit.model.LogEntry;
import io.raftkit.model.Member;
import io.raftkit.model.Suffrage;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests to join a group on hosts. */
class HostedJoinTest {
    private static final Configuration THREE = configuration(3);
    private static final Member APPLICANT = member("n4").with(Suffrage.LEARNER);
    private static final HostHeartbeats BEATS = (peer, now) -> 0;

    @Test
    void aRemovedReplicaIsRefusedButANewOneOfItsHostJoins() {
        TestCore leader = TestCore.of(3).hosted(BEATS).start().leads();
        leader.isAskedToAdd(APPLICANT);
        leader.commitsWith(N2);
        leader.changesTo(THREE);
        leader.commitsWith(N2);

        assertThat(messages(leader.isAskedToAdd(APPLICANT)))
                .singleElement()
                .asString()
                .contains("this replica was removed");
        assertThat(leader.status().configuration()).isEqualTo(THREE);

        Member another = APPLICANT.with(incarnation("another"));
        leader.isAskedToAdd(another);
        assertThat(leader.status().configuration()).isEqualTo(THREE.with(another));
    }

    @Test
    void aRemovedReplicaIsRefusedAfterARestartFromASnapshot() {
        TestCore leader = TestCore.of(3)
                .configuration(2, THREE.with(APPLICANT))
                .configuration(3, THREE)
                .log(1, 1, 1, 1)
                .snapshot("4@1", THREE)
                .hosted(BEATS)
                .start()
                .leads();

        leader.isAskedToAdd(APPLICANT);

        assertThat(leader.status().configuration()).isEqualTo(THREE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSnapshotThatReplacesTheLogLeavesOnlyCommittedMembersRemembered(boolean isCommitted) {
        Server server = Given.server(1, null);
        Bytes joined = THREE.with(APPLICANT).encode();
        server.append(List.of(LogEntry.of(Given.at("2@1"), EntryType.CONFIGURATION, 0, joined)));
        server.commitTo(isCommitted ? 2 : 1);

        server.install(Given.snapshot("9@1", 3));

        assertThat(server.hasBeenMember(APPLICANT.incarnation())).isEqualTo(isCommitted);
    }

    /** A leader that answered itself would handle its own refusal as the next request, without end. */
    @Test
    void aLeaderIgnoresItsOwnOldRequest() {
        TestCore leader = TestCore.of(3).hosted(BEATS).start().leads();
        leader.changesTo(THREE.without(N1));

        assertThat(leader.receives(N2, new Message.Join(member("n1").with(Suffrage.LEARNER))))
                .isEmpty();
    }

    @Test
    void membersAreRememberedAfterTheirConfigurationIsCompacted() {
        Configurations configurations = new Configurations();
        configurations.reset(5, new Configurations.At(5, THREE));
        configurations.reset(0, new Configurations.At(1, THREE.with(APPLICANT)));

        configurations.compact(5);

        assertThat(configurations.committed(4)).isNull();
        assertThat(configurations.haveNamed(APPLICANT.incarnation())).isTrue();
        assertThat(configurations.haveNamed(incarnation("another"))).isFalse();
    }

    @Test
    void aReplicaAsksAgainIfTheEntryThatAdmittedItWasLost() {
        TestCore applicant =
                TestCore.of(3).log().joins(Suffrage.LEARNER).hosted(BEATS).start();
        Configuration admitting = THREE.with(member("n1").with(Suffrage.LEARNER));
        applicant.receives(N2, new Message.IntroduceResponse(admitting, 7));
        for (int timeouts = 0; timeouts < 5; timeouts++) {
            applicant.timesOut();
        }

        List<Effect> effects = applicant.receives(N2, new Message.IntroduceResponse(THREE.without(N1), 6));

        assertThat(messages(effects)).singleElement().isInstanceOf(Message.Join.class);
    }
}
