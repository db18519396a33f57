package io.raftkit.testkit.simulation.oracle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.consensus.Message;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.EntryType;
import io.raftkit.model.HardState;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.ServerRole;
import io.raftkit.spi.LogWrite;
import io.raftkit.spi.StateMachine;
import io.raftkit.testkit.simulation.observation.AppliedCommand;
import io.raftkit.testkit.simulation.observation.ClientRequest;
import io.raftkit.testkit.simulation.observation.DiskContents;
import io.raftkit.testkit.simulation.observation.LogImage;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.ObservedStateMachine;
import io.raftkit.testkit.simulation.observation.Observers;
import io.raftkit.testkit.simulation.observation.PrefixHashes;
import io.raftkit.testkit.simulation.observation.Violation;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Shows each oracle a violation and a similar correct case. */
class OraclesTest {
    private static final NodeId N1 = NodeId.of("n1");
    private static final NodeId N2 = NodeId.of("n2");
    private static final NodeId N3 = NodeId.of("n3");

    private final PrefixHashes hashes = new PrefixHashes();
    private final CommittedLog committedLog = new CommittedLog();
    private final Linearizability linearizability = new Linearizability();
    private final StateMachineDeterminism determinism = new StateMachineDeterminism();

    @Test
    void twoLeadersInOneTermBreakElectionSafety() {
        ElectionSafety oracle = new ElectionSafety();
        oracle.changed(node(N1), follower(N1, 4), leader(N1, 5, 0, 0));
        oracle.changed(node(N2), follower(N2, 5), leader(N2, 6, 0, 0));

        breaks("Election Safety", () -> oracle.changed(node(N2), follower(N2, 4), leader(N2, 5, 0, 0)));
        assertThat(oracle.elections()).isEqualTo(2);
    }

    @Test
    void aLeaderThatDeletesBreaksAppendOnly() {
        LeaderAppendOnly oracle = new LeaderAppendOnly();
        NodeView leading = node(N1, 1, 1, 2);
        leading.log().hardState(new HardState(2, N1));
        oracle.changed(leading, follower(N1, 2), leader(N1, 2, 0, 3));
        oracle.writing(leading, LogWrite.append(List.of(entry(2, 4))));
        oracle.writing(leading, new LogWrite(new HardState(3, null), 2, List.of()));

        breaks("Leader Append-Only", () -> oracle.writing(leading, new LogWrite(null, 2, List.of())));
        breaks("Leader Append-Only", () -> oracle.reset(leading, new LogId(1, 2)));
    }

    @Test
    void replacingALogThatContinuesASnapshotBreaksSnapshotKeepsSuffix() {
        SnapshotKeepsSuffix oracle = new SnapshotKeepsSuffix();
        NodeView node = node(N1, 1, 1, 2);
        oracle.reset(node, new LogId(2, 3));
        oracle.reset(node, new LogId(2, 4));
        oracle.reset(node, new LogId(3, 2));

        breaks("Snapshot Keeps Suffix", () -> oracle.reset(node, new LogId(1, 2)));
    }

    @Test
    void differentEntriesBeforeAnEqualOneBreakLogMatching() {
        LogMatching oracle = new LogMatching(hashes);
        oracle.written(node(N1, 1, 1, 3), 1);
        oracle.written(node(N2, 1, 1, 3), 1);

        breaks("Log Matching", () -> oracle.written(node(N2, 1, 2, 3), 1));
        breaks("Log Matching", () -> hashes.at(new LogId(9, 9)));
    }

    /** A node may get a different first entry if a crash lost the old one and no other node has it. */
    @Test
    void aFirstEntryThatNoLogContainsMayBeReplaced() {
        LogMatching oracle = new LogMatching(hashes);
        oracle.written(node(N1, 1), 1);
        breaks("Log Matching", () -> oracle.written(withAnotherFirstEntry(N2), 1));

        oracle.started(node(N1), follower(N1, 0));
        oracle.written(withAnotherFirstEntry(N2), 1);
    }

    @Test
    void aFirstEntryMayBeReplacedWhenAllDisksThatHadItAreLost() {
        LogMatching oracle = new LogMatching(hashes);
        oracle.written(node(N1, 1), 1);
        oracle.written(node(N2, 1), 1);

        oracle.wiped(N1);
        breaks("Log Matching", () -> oracle.written(withAnotherFirstEntry(N3), 1));

        oracle.wiped(N2);
        oracle.written(withAnotherFirstEntry(N3), 1);
    }

    @Test
    void committingAnotherEntryBreaksStateMachineSafety() {
        committedLog.changed(node(N1, 1, 1, 2), follower(N1, 2), follower(N1, 2, 3, 3));
        committedLog.changed(node(N2, 1, 1, 2), follower(N2, 2), follower(N2, 2, 3, 3));

        breaks(
                "State Machine Safety",
                () -> committedLog.changed(node(N2, 1, 1, 3), follower(N2, 3), follower(N2, 3, 3, 3)));
    }

    @Test
    void applyingWhatIsNotCommittedBreaksStateMachineSafety() {
        committedLog.changed(node(N1, 1), follower(N1, 2), follower(N1, 2, 1, 1));
        committedLog.applied(node(N1), applied(1, 0, 7, 1));

        breaks("State Machine Safety", () -> committedLog.applied(node(N1), applied(2, 1, 8, 2)));
        breaks("State Machine Safety", () -> committedLog.applied(node(N1), applied(1, 0, 8, 1)));
    }

    @Test
    void aLeaderWithoutACommittedEntryBreaksLeaderCompleteness() {
        LeaderCompleteness oracle = new LeaderCompleteness(committedLog);
        committedLog.changed(node(N1, 1, 1, 2), follower(N1, 2), follower(N1, 2, 3, 3));
        oracle.changed(node(N2, 1, 1, 2), follower(N2, 2), leader(N2, 3, 0, 3));

        breaks("Leader Completeness", () -> oracle.changed(node(N2, 1, 1), follower(N2, 2), leader(N2, 3, 0, 2)));
        breaks("Leader Completeness", () -> oracle.changed(node(N2, 1, 1, 1), follower(N2, 2), leader(N2, 3, 0, 3)));
    }

    @Test
    void aLeaderWithoutAMajorityOfVotesIsReported() {
        ElectedByMajority oracle = new ElectedByMajority();
        oracle.sent(node(N2), N1, new Message.VoteResponse(5, true, Incarnation.UNKNOWN));
        oracle.sent(node(N2), N1, new Message.VoteResponse(6, false, Incarnation.UNKNOWN));
        oracle.changed(node(N1), follower(N1, 5), elected(N1, 5));

        breaks("Elected by Majority", () -> oracle.changed(node(N1), follower(N1, 6), elected(N1, 6)));
        breaks("Elected by Majority", () -> oracle.changed(node(N3), follower(N3, 5), elected(N3, 5)));
    }

    @Test
    void committingAnOldTermByCountingIsReported() {
        NoOldTermCommit oracle = new NoOldTermCommit();
        oracle.changed(node(N1, 1, 1, 2), follower(N1, 2), leader(N1, 2, 2, 3));
        oracle.changed(node(N1, 1, 1, 2), leader(N1, 2, 0, 3), leader(N1, 2, 3, 3));

        breaks("No Old-Term Commit", () -> oracle.changed(node(N1, 1, 1, 2), leader(N1, 2, 0, 3), leader(N1, 2, 2, 3)));
    }

    @Test
    void aMatchIndexBeyondTheFollowersDiskIsReported() {
        NodeView follower = node(N2, 1, 1);
        MatchIndexIsDurable oracle = new MatchIndexIsDurable();
        oracle.started(follower, follower(N2, 1));
        oracle.sent(node(N1, 1, 1, 1, 1), N2, heartbeat(1, new LogId(1, 2)));
        oracle.sent(node(N1, 1, 1, 1, 1), N2, heartbeat(1, new LogId(1, 4)));

        breaks("Match Index Is Durable", () -> oracle.sent(node(N1, 1, 1, 1, 1), N2, heartbeat(1, new LogId(1, 3))));

        follower.durable().hardState(new HardState(2, null));
        oracle.sent(node(N1, 1, 1, 1, 1), N2, heartbeat(1, new LogId(1, 3)));
    }

    @Test
    void lostWritesExcuseOnlyTheMatchIndexesThatWereDurable() {
        NodeView before = node(N2, 1, 1, 1);
        before.durable().hardState(new HardState(1, null));
        NodeView after = node(N2, 1);
        MatchIndexIsDurable oracle = new MatchIndexIsDurable();
        oracle.started(after, follower(N2, 1));
        oracle.lostWrites(before, after);
        NodeView leader = node(N1, 1, 1, 1, 1, 1);
        oracle.sent(leader, N2, heartbeat(1, new LogId(1, 3)));

        breaks("Match Index Is Durable", () -> oracle.sent(leader, N2, heartbeat(1, new LogId(1, 4))));
        breaks("Match Index Is Durable", () -> oracle.sent(leader, N2, heartbeat(2, new LogId(1, 3))));
    }

    @Test
    void anOldDiskExcusesOnlyTheTermsAfterItsOwn() {
        NodeView before = node(N2, 1);
        before.durable().hardState(new HardState(5, null));
        NodeView after = node(N2, 1);
        after.durable().hardState(new HardState(3, null));
        TermNeverDecreases oracle = new TermNeverDecreases();
        oracle.sent(before, N1, heartbeat(5, new LogId(1, 1)));
        oracle.lostWrites(before, before);
        breaks("Term Never Decreases", () -> oracle.started(after, follower(N2, 3)));

        oracle.lostWrites(before, after);
        oracle.started(after, follower(N2, 3));
        breaks("Term Never Decreases", () -> oracle.started(after, follower(N2, 2)));
    }

    @Test
    void decreasingIndexesAndTermsAreReported() {
        Monotonicity oracle = new Monotonicity();
        oracle.changed(node(N1), follower(N1, 2, 3, 4), follower(N1, 3, 4, 4));

        breaks("Monotonicity", () -> oracle.changed(node(N1), follower(N1, 3), follower(N1, 2)));
        breaks("Monotonicity", () -> oracle.changed(node(N1), follower(N1, 2, 3, 4), follower(N1, 2, 2, 4)));
        breaks("Monotonicity", () -> oracle.changed(node(N1), follower(N1, 2), follower(N1, 2, 5, 4)));
    }

    @Test
    void twoVotesInATermAreReported() {
        OneVotePerTerm oracle = new OneVotePerTerm();
        oracle.sent(node(N1), N2, new Message.VoteResponse(5, true, Incarnation.UNKNOWN));
        oracle.sent(node(N1), N2, new Message.VoteResponse(5, true, Incarnation.UNKNOWN));

        breaks(
                "One Vote per Term",
                () -> oracle.sent(node(N1), NodeId.of("n3"), new Message.VoteResponse(5, true, Incarnation.UNKNOWN)));
        breaks("One Vote per Term", () -> oracle.sent(node(N1), N2, new Message.RequestVote(5, LogId.ZERO, false)));
    }

    @Test
    void messagesSentBeforeTheirStateIsDurableAreReported() {
        DurableBeforeSent oracle = new DurableBeforeSent();
        oracle.sent(voter(4, N1), N2, new Message.RequestPreVote(5, LogId.ZERO));
        oracle.sent(voter(4, N1), N2, new Message.PreVoteResponse(5, true, Incarnation.UNKNOWN));
        oracle.sent(voter(5, N2), N2, new Message.VoteResponse(5, true, Incarnation.UNKNOWN));

        breaks(
                "Durable Before Sent",
                () -> oracle.sent(voter(5, null), N2, new Message.VoteResponse(5, true, Incarnation.UNKNOWN)));
        breaks(
                "Durable Before Sent",
                () -> oracle.sent(voter(4, N1), N2, new Message.RequestVote(5, LogId.ZERO, false)));
        breaks(
                "Durable Before Sent",
                () -> oracle.sent(voter(4, N1), N2, new Message.VoteResponse(5, false, Incarnation.UNKNOWN)));
        breaks("Durable Before Sent", () -> oracle.sent(voter(5, N2), N2, acknowledgement(5, new LogId(5, 1))));
    }

    @Test
    void aLowerTermAfterARestartIsReported() {
        TermNeverDecreases oracle = new TermNeverDecreases();
        oracle.sent(node(N1), N2, new Message.RequestVote(5, LogId.ZERO, false));
        oracle.sent(node(N1), N2, new Message.RequestPreVote(6, LogId.ZERO));
        oracle.started(node(N1), follower(N1, 5));

        breaks("Term Never Decreases", () -> oracle.started(node(N1), follower(N1, 4)));
    }

    @Test
    void commandsAppliedTwiceOrWithDifferentResultsAreReported() {
        determinism.applied(node(N1), applied(1, 0, 7, 1));
        determinism.applied(node(N1), applied(3, 1, 8, 2));
        determinism.applied(node(N2), applied(1, 0, 7, 1));

        breaks("Applied in Order", () -> determinism.applied(node(N1), applied(3, 3, 8, 2)));
        breaks("Equal States", () -> determinism.applied(node(N2), applied(3, 1, 9, 2)));
        breaks("Equal States", () -> determinism.restored(node(N2), 1, 12345));
        breaks("Equal States", () -> determinism.restored(node(N2), 2, 7));
    }

    @Test
    void aStaleReadIsReported() {
        linearizability.applied(node(N1), applied(1, 0, 7, 1));
        linearizability.invoked(write(7));
        linearizability.completed(done(write(7), 1));
        ClientRequest early = read(8);
        linearizability.invoked(early);

        breaks("Linearizability", () -> linearizability.completed(done(early, 0)));
    }

    @Test
    void aReadThatOverlapsAWriteMayMissIt() {
        ClientRequest early = read(8);
        linearizability.invoked(early);
        linearizability.applied(node(N1), applied(1, 0, 7, 1));
        linearizability.invoked(write(7));
        linearizability.completed(done(write(7), 1));

        linearizability.completed(done(early, 0));
    }

    @Test
    void anAcknowledgedWriteThatWasNotAppliedIsReported() {
        linearizability.invoked(write(7));

        breaks("No Acknowledged Write Lost", () -> linearizability.completed(done(write(7), 1)));
    }

    @Test
    void aWriteThatIsAppliedTwiceIsReported() {
        linearizability.applied(node(N1), applied(1, 0, 7, 1));
        linearizability.applied(node(N2), applied(1, 0, 7, 1));

        breaks("Exactly Once", () -> linearizability.applied(node(N1), applied(2, 1, 7, 2)));
    }

    @Test
    void aRefusedWriteThatIsAppliedIsReported() {
        ClientRequest refused = write(7);
        linearizability.invoked(refused);
        refused.fail(new IllegalStateException("refused"), true);
        linearizability.completed(refused);

        breaks("No Effect When Refused", () -> linearizability.applied(node(N1), applied(1, 0, 7, 1)));
    }

    @Test
    void aViolationIsRecordedEvenIfTheNodeCatchesIt() {
        Observers observers = new Observers();
        observers.add(new Monotonicity());

        observers.changed(node(N1), follower(N1, 3), follower(N1, 2));

        assertThat(observers.violation()).hasMessageContaining("currentTerm of n1 decreased from 3 to 2");
    }

    private static void breaks(String property, ThrowingCallable violation) {
        assertThatThrownBy(violation).isInstanceOf(Violation.class).hasMessageStartingWith(property + ": ");
    }

    private static LogEntry entry(long term, long index) {
        return LogEntry.of(new LogId(term, index), EntryType.COMMAND, 0, ObservedStateMachine.command(7, Bytes.EMPTY));
    }

    private static LogImage log(long... terms) {
        LogImage log = new LogImage();
        for (int i = 0; i < terms.length; i++) {
            log.apply(LogWrite.append(List.of(entry(terms[i], i + 1))), 1);
        }
        log.hardState(new HardState(Arrays.stream(terms).max().orElse(0), null));
        return log;
    }

    private static NodeView node(NodeId id, long... terms) {
        return new NodeView(
                id, log(terms), new DiskContents(new Incarnation(new UUID(0, 0)), log(terms), new ArrayDeque<>()));
    }

    private static NodeView withAnotherFirstEntry(NodeId id) {
        NodeView node = node(id);
        LogEntry first = LogEntry.of(new LogId(1, 1), EntryType.COMMAND, 0, Bytes.utf8("another"));
        node.log().apply(LogWrite.append(List.of(first)), 1);
        return node;
    }

    private static NodeView voter(long term, @Nullable NodeId votedFor) {
        NodeView voter = node(N1);
        voter.durable().hardState(new HardState(term, votedFor));
        return voter;
    }

    private static Message acknowledgement(long term, LogId match) {
        return new Message.AppendEntriesResponse(term, 1, true, match, 0, Incarnation.UNKNOWN);
    }

    private static Message heartbeat(long term, LogId match) {
        return new Message.AppendEntries(term, 1, match, List.of(), 0);
    }

    private static AppliedCommand applied(long index, long previous, long request, long position) {
        Bytes command = ObservedStateMachine.command(request, Bytes.EMPTY);
        return new AppliedCommand(
                new StateMachine.ApplyContext(index, 1, 0), previous, request, position, request, command);
    }

    private static ClientRequest write(long number) {
        return new ClientRequest(number, true, N1);
    }

    private static ClientRequest read(long number) {
        return new ClientRequest(number, false, N1);
    }

    private static ClientRequest done(ClientRequest request, long position) {
        request.succeed(position, Bytes.EMPTY);
        return request;
    }

    private static NodeStatus follower(NodeId id, long term) {
        return follower(id, term, 0, 0);
    }

    private static NodeStatus follower(NodeId id, long term, long commit, long last) {
        return status(id, ServerRole.FOLLOWER, term, commit, last);
    }

    private static NodeStatus leader(NodeId id, long term, long commit, long last) {
        return status(id, ServerRole.LEADER, term, commit, last);
    }

    /** Returns the status of a leader in a cluster of three. */
    private static NodeStatus elected(NodeId id, long term) {
        Incarnation life = new Incarnation(new UUID(0, 0));
        List<Member> members =
                List.of(new Member(N1, "n1:1", life), new Member(N2, "n2:1", life), new Member(N3, "n3:1", life));
        return new NodeStatus(id, ServerRole.LEADER, term, id, 0, 0, 1, 0, 0, Configuration.bootstrap(members), 1);
    }

    private static NodeStatus status(NodeId id, ServerRole role, long term, long commit, long last) {
        NodeId leader = role == ServerRole.LEADER ? id : null;
        Configuration empty = new Configuration(ClusterId.NONE, List.of());
        return new NodeStatus(id, role, term, leader, commit, 0, 1, last, 0, empty, 0);
    }
}
