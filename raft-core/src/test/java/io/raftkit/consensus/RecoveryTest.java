package io.raftkit.consensus;

import static io.raftkit.consensus.Given.at;
import static io.raftkit.consensus.Given.endpoints;
import static io.raftkit.consensus.Given.noVote;
import static io.raftkit.consensus.Given.only;
import static io.raftkit.consensus.Given.requestVote;
import static io.raftkit.consensus.Given.send;
import static io.raftkit.consensus.Given.snapshot;
import static io.raftkit.consensus.Given.writeTerm;
import static io.raftkit.consensus.TestCore.N1;
import static io.raftkit.consensus.TestCore.N2;
import static io.raftkit.consensus.TestCore.N3;
import static io.raftkit.consensus.TestCore.N4;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.error.StorageException;
import io.raftkit.model.ClockReading;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.HardState;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.ServerRole;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import java.util.List;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.Test;

/** A server continues from its durable state, or refuses to start if the state is inconsistent. */
class RecoveryTest {
    /** The first log entry of a cluster of three. */
    private static final LogEntry FIRST = Given.bootstrapEntry(at("1@1"), 3);

    private static AbstractThrowableAssert<?, ?> assertRefused(NodeId self, List<Endpoint> members, LogEntry... log) {
        RecoveredLog.Scan scan = new RecoveredLog.Scan(Given.incarnation("n1"), LogId.ZERO);
        scan.hardState(new HardState(1, null));
        List.of(log).forEach(scan::append);
        RecoveredState state = new RecoveredState(scan.finish(), null, members, null);
        return assertThatThrownBy(() -> RaftCore.recover(self, RaftConfig.DEFAULTS, state, () -> 0, 0))
                .isInstanceOf(StorageException.class);
    }

    /**
     * The snapshot was received in that term and may be durable before it. The term is written first, because a crash
     * may leave only the first write, and the server must be able to start again.
     */
    @Test
    void aSnapshotRaisesTheTermToThatOfItsLastEntry() {
        TestCore server = TestCore.of(3).log(1, 1).snapshot("9@4").start();
        assertThat(server.status().term()).isEqualTo(4);
        assertThat(server.recovery())
                .containsExactly(
                        writeTerm(1, 4, null),
                        new Effect.ResetLog(2, at("9@4")),
                        new Effect.InstallSnapshot(snapshot("9@4", 3)),
                        new Effect.Reconfigured(Given.configuration(3)));
    }

    /** The store need not read the configurations that the state on disk contains, but may find old ones. */
    @Test
    void anOldConfigurationInTheLogIsNotAdopted() {
        Configuration latest = Given.configuration(3).without(N3);
        RecoveredLog.Scan log = new RecoveredLog.Scan(Given.incarnation("n1"), LogId.ZERO);
        log.hardState(new HardState(1, null));
        log.append(Given.bootstrapEntry(at("1@1"), 3));
        log.skipTo(at("9@1"));
        Snapshot state = new Snapshot(new SnapshotMetadata(at("9@1"), 5, latest, 0), 0, 0);
        RaftCore core = RaftCore.recover(
                N1, RaftConfig.DEFAULTS, new RecoveredState(log.finish(), state, endpoints(3), null), () -> 0, 0);
        assertThat(only(Effect.Reconfigured.class, core.step(new Input.Tick(), new ClockReading(0, 0))))
                .containsExactly(new Effect.Reconfigured(latest));
    }

    /** The server must not vote twice in a term. */
    @Test
    void aSnapshotOfTheCurrentTermLeavesTheVoteAlone() {
        TestCore server = TestCore.of(3).log(1, 1).vote(4, N2).snapshot("9@4").start();
        assertThat(only(Effect.Persist.class, server.recovery())).isEmpty();
        server.persistsEverything();
        assertThat(server.receives(N3, requestVote(4, "9@4"))).containsExactly(send(N3, noVote(4)));
    }

    /** Entries between the snapshot and the log are missing. */
    @Test
    void aGapBetweenSnapshotAndLogIsRefused() {
        TestCore.Setup log = TestCore.of(3).log(1, 1, 2, 2).compactedTo(3);
        assertThatThrownBy(log::start)
                .hasMessage("n1: the log begins after 3@2, but the latest snapshot is missing:"
                        + " restore the snapshot, or the files of a state machine that keeps its state on disk;"
                        + " or give this server empty stores and re-add it as a learner");
        log.snapshot("2@1");
        assertThatThrownBy(log::start)
                .hasMessage("n1: the log begins after 3@2, but the latest snapshot ends at 2@1:"
                        + " restore the snapshot, or the files of a state machine that keeps its state on disk;"
                        + " or give this server empty stores and re-add it as a learner");
    }

    /** Two groups that share a directory by mistake: the snapshot would replace the log of the other one. */
    @Test
    void aSnapshotOfAnotherClusterIsRefused() {
        RecoveredLog.Scan log = new RecoveredLog.Scan(Given.incarnation("n1"), LogId.ZERO);
        log.hardState(new HardState(1, null));
        log.append(Given.bootstrapEntry(at("1@1"), 1));
        RecoveredState state = new RecoveredState(log.finish(), snapshot("9@4", 3), endpoints(1), null);
        assertThatThrownBy(() -> RaftCore.recover(N1, RaftConfig.DEFAULTS, state, () -> 0, 0))
                .isInstanceOf(StorageException.class)
                .hasMessageMatching("n1: its log belongs to cluster .*, but the latest snapshot to .*:"
                        + " give each cluster its own directories");
    }

    /** They name the members of the former cluster, to which a new member would belong until it has them all. */
    @Test
    void entriesFromBeforeARecoveryFromALostMajorityAreCommittedButNeverSent() {
        TestCore server = TestCore.of(3)
                .configuration(3, Given.configuration(1))
                .log(1, 1, 2, 2)
                .start();
        assertThat(server.recovery()).contains(Given.commit(3));
        server.timesOut();
        server.persistsEverything(); // the term, in which it leads alone
        server.persistsEverything(); // its first entry
        server.isAskedToAdd(Given.member("n2"));
        long last = server.status().lastIndex();
        assertThat(server.receives(N2, Given.refused(3, "0@0", last))).containsExactly(new Effect.SendSnapshot(N2, 3));
    }

    /** A leader begins its term with a no-op, so this is a change of members. */
    @Test
    void aConfigurationWithinATermIsNoRecovery() {
        TestCore server = TestCore.of(3)
                .configuration(3, Given.configuration(1))
                .log(1, 2, 2, 2)
                .start();
        assertThat(server.status().commitIndex()).isZero();
    }

    /** A server that has lost its term may also have lost a vote. */
    @Test
    void aTermOlderThanTheLogIsRefused() {
        assertThatThrownBy(() -> TestCore.of(3).log(1, 5).term(4).start())
                .isInstanceOf(StorageException.class)
                .hasMessage("n1: its term is 4, but its log has the entry 2@5:"
                        + " term and vote were lost. Give this server empty stores and re-add it as a learner");
        assertThat(TestCore.of(3).log(1, 5).term(5).start().status().term()).isEqualTo(5);
    }

    /** It crashed during bootstrap, between the term and the first entry, and has sent nothing. */
    @Test
    void aServerThatCrashedDuringBootstrapStartsAgain() {
        assertThat(TestCore.of(3).log().term(1).start().status().role()).isEqualTo(ServerRole.NEWCOMER);
    }

    @Test
    void aLogWithoutAConfigurationIsADamagedDisk() {
        assertRefused(N1, endpoints(3), Given.entry(at("1@1")))
                .hasMessage("n1: the log holds 1 entries but no configuration: it is damaged."
                        + " Give this server empty stores and re-add it as a learner");
    }

    /** The disk belongs to another server. */
    @Test
    void dataOfAClusterThatDoesNotKnowTheServerIsRefused() {
        assertRefused(N4, endpoints(3), FIRST)
                .hasMessage("n4: its data is that of n1=n1:7000: start that server with it");
    }

    @Test
    void theOrderInWhichMembersAreNamedDoesNotMatter() {
        List<Endpoint> reversed =
                List.of(endpoints(3).get(2), endpoints(3).get(1), endpoints(3).get(0));
        RecoveredLog.Scan scan = new RecoveredLog.Scan(Given.incarnation("n1"), LogId.ZERO);
        scan.hardState(new HardState(1, null));
        scan.append(FIRST);
        RaftCore core = RaftCore.recover(
                N1, RaftConfig.DEFAULTS, new RecoveredState(scan.finish(), null, reversed, null), () -> 0, 0);
        assertThat(core.status(0).role()).isEqualTo(ServerRole.FOLLOWER);
    }

    /** This incarnation has lost the votes of the one in the configuration. It follows and does not vote. */
    @Test
    void aServerWithAnotherIncarnationThanInItsLogDoesNotVote() {
        TestCore another =
                TestCore.of(3).incarnation(Given.incarnation("other")).start();
        another.receives(TestCore.N2, Given.requestVote(5, "9@4"));
        assertThat(another.persistsEverything())
                .containsExactly(Given.send(TestCore.N2, Given.signedAs("other", Given.noVote(5))));
        assertThat(Given.messages(another.timesOut())).isEmpty();
    }
}
