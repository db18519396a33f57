package io.raftkit.runtime.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.consensus.Effect;
import io.raftkit.consensus.Message;
import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.error.OverloadedException;
import io.raftkit.error.ProposalLostException;
import io.raftkit.error.RaftException;
import io.raftkit.fixtures.VirtualLoop;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.model.EntryType;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.Proposal;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.RequestId;
import io.raftkit.runtime.SingleNode;
import io.raftkit.runtime.node.Availability;
import io.raftkit.runtime.node.Inbox;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.Measurements;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Peers;
import io.raftkit.session.SessionRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.assertj.core.api.Assertions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PendingProposalsTest {
    private static final Bytes DONE = Bytes.utf8("done");

    private final VirtualLoop loop = new VirtualLoop();
    private final NodeSettings settings = SingleNode.settings();
    private final NodeLoops loops = new NodeLoops(loop, new MemoryNetwork().transport(settings.self()), settings);
    private final Lifecycle lifecycle = new Lifecycle(settings);
    private final PendingProposals proposals = new PendingProposals(
            settings,
            loops,
            new Inbox(loops, lifecycle, new Measurements(settings), settings),
            new Peers(new MemoryNetwork().transport(NodeId.of("n1")), settings),
            lifecycle,
            new Availability(settings, loop));

    private PendingProposals.Result acceptedAt(long term, long index) {
        PendingProposals.Result answer = new PendingProposals.Result(() -> false);
        acceptedAt(term, index, answer);
        return answer;
    }

    private void propose(Bytes request) {
        var _ = proposals.open(request, true, Proposal.UNCHECKED, new PendingProposals.Result(() -> false));
    }

    @Test
    void commandsThatFillMaxPendingBytesLeaveRoomForARenewal() {
        for (int length : new int[] {100_000, 1}) {
            Bytes command = Bytes.wrap(new byte[length]);
            Assertions.assertThatThrownBy(() -> Stream.generate(() -> command).forEach(this::propose))
                    .isInstanceOf(OverloadedException.class);
        }

        propose(SessionRequest.KeepAlive.renewal(1, 0).encode());

        assertThat(proposals.bytes()).isGreaterThan(settings.config().maxPendingBytes());
    }

    private void acceptedAt(long term, long index, PendingProposals.Answer<?> answer) {
        Proposal proposal = proposals.open(Bytes.utf8("command"), false, Proposal.UNCHECKED, answer);
        proposals.accepted(new Effect.Accept(List.of(proposal.id()), new LogId(term, index)));
    }

    private void applied(long term, long index) {
        applied(List.of(entry(term, index)));
    }

    private void applied(List<LogEntry> entries) {
        @Nullable RequestId[] waiting = proposals.committed(entries);
        for (int i = 0; i < waiting.length; i++) {
            RequestId request = waiting[i];
            if (request != null) {
                proposals.applied(request, entries.get(i).index(), DONE);
            }
        }
    }

    private static LogEntry entry(long term, long index) {
        return LogEntry.of(new LogId(term, index), EntryType.COMMAND, 0, Bytes.utf8("command"));
    }

    private List<PendingProposals.Result> acceptedFrom(long term, long index, int count) {
        List<PendingProposals.Result> answers = new ArrayList<>();
        List<RequestId> requests = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            PendingProposals.Result answer = new PendingProposals.Result(() -> false);
            answers.add(answer);
            requests.add(proposals
                    .open(Bytes.utf8("command"), false, Proposal.UNCHECKED, answer)
                    .id());
        }
        proposals.accepted(new Effect.Accept(requests, new LogId(term, index)));
        return answers;
    }

    private static Throwable failureOf(PendingProposals.Result answer) {
        CompletionException thrown = Assertions.catchThrowableOfType(CompletionException.class, answer::join);
        return Objects.requireNonNull(thrown.getCause());
    }

    @Test
    void appliedEntryCompletesItsProposal() {
        PendingProposals.Result answer = acceptedAt(3, 12);
        applied(3, 11);
        assertThat(answer).isNotDone();
        applied(3, 12);
        assertThat(answer).isCompletedWithValue(DONE);
    }

    @Test
    void applyAlsoReturnsTheIndex() {
        PendingProposals.ResultWithIndex answer = new PendingProposals.ResultWithIndex(() -> false);
        acceptedAt(3, 12, answer);
        applied(3, 12);
        assertThat(answer).isCompletedWithValue(new Applied(12, DONE));
    }

    @Test
    void proposalIsLostOnceAnotherEntryIsCommittedAtItsIndex() {
        PendingProposals.Result answer = acceptedAt(3, 12);
        applied(4, 12);
        assertThat(failureOf(answer)).isInstanceOf(ProposalLostException.class);
        assertThat(((RaftException) failureOf(answer)).retry()).isEqualTo(RaftException.Retry.SAFE);
    }

    /** Figure 8: either entry may still be committed. */
    @Test
    void appendingAtTheSameIndexInALaterTermDecidesNothing() {
        PendingProposals.Result first = acceptedAt(3, 14);
        PendingProposals.Result behind = acceptedAt(3, 15);
        PendingProposals.Result second = acceptedAt(5, 14);
        assertThat(first).isNotDone();
        applied(3, 14);
        assertThat(first).isCompletedWithValue(DONE);
        assertThat(failureOf(second)).isInstanceOf(ProposalLostException.class);
        applied(3, 15);
        assertThat(behind).isCompletedWithValue(DONE);
    }

    /** A batch of a later term overlaps the end of one earlier batch and the start of the next. */
    @Test
    void overlappingBatchesAreDecidedIndexByIndex() {
        List<PendingProposals.Result> first = acceptedFrom(3, 10, 3);
        List<PendingProposals.Result> second = acceptedFrom(3, 13, 3);
        List<PendingProposals.Result> later = acceptedFrom(5, 12, 2);

        applied(List.of(entry(3, 9), entry(3, 10), entry(3, 11), entry(5, 12)));
        assertThat(first.get(0)).isCompletedWithValue(DONE);
        assertThat(first.get(1)).isCompletedWithValue(DONE);
        assertThat(failureOf(first.get(2))).isInstanceOf(ProposalLostException.class);
        assertThat(later.get(0)).isCompletedWithValue(DONE);
        assertThat(second.get(0)).isNotDone();

        applied(List.of(entry(5, 13), entry(6, 14)));
        assertThat(later.get(1)).isCompletedWithValue(DONE);
        assertThat(failureOf(second.get(0))).isInstanceOf(ProposalLostException.class);
        assertThat(failureOf(second.get(1))).isInstanceOf(ProposalLostException.class);
        assertThat(second.get(2)).isNotDone();
    }

    @Test
    void afterASnapshotOverPartOfABatchTheLogDecidesTheRest() {
        List<PendingProposals.Result> batch = acceptedFrom(3, 10, 3);
        proposals.skippedTo(11);
        assertThat(failureOf(batch.get(0))).isInstanceOf(OutcomeUnknownException.class);
        assertThat(failureOf(batch.get(1))).isInstanceOf(OutcomeUnknownException.class);
        applied(3, 12);
        assertThat(batch.get(2)).isCompletedWithValue(DONE);
    }

    @Test
    void outcomeIsUnknownIfASnapshotReplacesTheEntry() {
        PendingProposals.Result first = acceptedAt(3, 14);
        PendingProposals.Result second = acceptedAt(5, 14);
        proposals.skippedTo(14);
        assertThat(failureOf(first)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(failureOf(second)).isInstanceOf(OutcomeUnknownException.class);
    }

    @Test
    void outcomeIsUnknownAfterTheRequestTimeout() {
        PendingProposals.Result answer = acceptedAt(3, 14);
        loop.runFor(RaftConfig.DEFAULTS.requestTimeout().toNanos() - 1);
        assertThat(answer).isNotDone();
        loop.runFor(1);
        assertThat(failureOf(answer)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(loop.timers()).as("no timer without a request").isZero();
    }

    @Test
    void leadersAnswerToForwardedProposalCompletesOnTheApplyLoop() {
        PendingProposals.ResultWithIndex answer = new PendingProposals.ResultWithIndex(() -> false);
        Proposal proposal = proposals.open(Bytes.utf8("command"), false, Proposal.UNCHECKED, answer);
        proposals.onResponse(new Message.ProposalResponse(proposal.id(), Message.Outcome.APPLIED, 12, DONE, null));
        assertThat(answer).isNotDone();
        loop.run();
        assertThat(answer).isCompletedWithValue(new Applied(12, DONE));
    }
}
