package io.raftkit.codec;

import io.raftkit.codec.v1.AppendEntriesResponseV1;
import io.raftkit.codec.v1.AppendEntriesV1;
import io.raftkit.codec.v1.ChangeV1;
import io.raftkit.codec.v1.EnvelopeV1;
import io.raftkit.codec.v1.FetchSnapshotV1;
import io.raftkit.codec.v1.ForwardProposalsV1;
import io.raftkit.codec.v1.InstallSnapshotResponseV1;
import io.raftkit.codec.v1.InstallSnapshotV1;
import io.raftkit.codec.v1.IntroduceResponseV1;
import io.raftkit.codec.v1.IntroduceV1;
import io.raftkit.codec.v1.JoinV1;
import io.raftkit.codec.v1.PreVoteResponseV1;
import io.raftkit.codec.v1.ProposalResponseV1;
import io.raftkit.codec.v1.QuietV1;
import io.raftkit.codec.v1.ReadIndexResponseV1;
import io.raftkit.codec.v1.ReadIndexV1;
import io.raftkit.codec.v1.RemovedV1;
import io.raftkit.codec.v1.RequestPreVoteV1;
import io.raftkit.codec.v1.RequestVoteV1;
import io.raftkit.codec.v1.SnapshotPieceV1;
import io.raftkit.codec.v1.StateOfferV1;
import io.raftkit.codec.v1.TimeoutNowV1;
import io.raftkit.codec.v1.VoteResponseV1;
import io.raftkit.consensus.HostMessage;
import io.raftkit.consensus.Message;
import io.raftkit.consensus.QuietMessage;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.CorruptRecordException;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Levels;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.Proposal;
import io.raftkit.model.SnapshotChunk;
import io.raftkit.model.Suffrage;
import java.util.List;

/**
 * Converts messages from protobuf and checks their values.
 *
 * <p>Throws {@link IllegalArgumentException} for values that no server sends.
 */
final class MessageDecoder {
    private MessageDecoder() {}

    static Message decode(EnvelopeV1 envelope) throws CorruptRecordException {
        return switch (envelope.getKindCase()) {
            case REQUEST_PRE_VOTE -> requestPreVote(envelope.getRequestPreVote());
            case PRE_VOTE_RESPONSE -> preVoteResponse(envelope.getPreVoteResponse());
            case REQUEST_VOTE -> requestVote(envelope.getRequestVote());
            case VOTE_RESPONSE -> voteResponse(envelope.getVoteResponse());
            case APPEND_ENTRIES -> appendEntries(envelope.getAppendEntries());
            case APPEND_ENTRIES_RESPONSE -> appendEntriesResponse(envelope.getAppendEntriesResponse());
            case INSTALL_SNAPSHOT -> installSnapshot(envelope.getInstallSnapshot());
            case FETCH_SNAPSHOT -> fetchSnapshot(envelope.getFetchSnapshot());
            case SNAPSHOT_PIECE -> snapshotPiece(envelope.getSnapshotPiece());
            case INSTALL_SNAPSHOT_RESPONSE -> installSnapshotResponse(envelope.getInstallSnapshotResponse());
            case FORWARD_PROPOSALS -> forwardProposals(envelope.getForwardProposals());
            case PROPOSAL_RESPONSE -> proposalResponse(envelope.getProposalResponse());
            case READ_INDEX -> readIndex(envelope.getReadIndex());
            case READ_INDEX_RESPONSE -> readIndexResponse(envelope.getReadIndexResponse());
            case INTRODUCE -> introduce(envelope.getIntroduce());
            case INTRODUCE_RESPONSE -> introduceResponse(envelope.getIntroduceResponse());
            case TIMEOUT_NOW -> timeoutNow(envelope.getTimeoutNow());
            case JOIN -> join(envelope.getJoin());
            case REMOVED -> removed(envelope.getRemoved());
            case REQUEST_CHECKSUMS, CHECKSUMS_RESPONSE -> new Message.Obsolete();
            case REQUEST_STATE ->
                new Message.RequestState(WireValues.notNegative(
                        "min_index", envelope.getRequestState().getMinIndex()));
            case STATE_OFFER -> stateOffer(envelope.getStateOffer());
            case CLIENT_ADDRESS ->
                new Message.ClientAddress(envelope.getClientAddress().getAddress());
            case CLIENT_PORT ->
                new HostMessage.ClientPort(envelope.getClientPort().getAddress());
            case IS_HOST -> new HostMessage.IsHost();
            case LEADING -> MoveMessages.decode(envelope.getLeading());
            case MOVE_REQUEST -> MoveMessages.decode(envelope.getMoveRequest());
            case PLACING ->
                new HostMessage.Placing(
                        SharedBytes.fromProtobuf(envelope.getPlacing().getContent()));
            case MOVE_RESPONSE -> MoveMessages.decode(envelope.getMoveResponse());
            case GROUP_GONE -> new HostMessage.GroupGone();
            case BEAT -> HostMessages.decode(envelope.getBeat());
            case QUIET -> quiet(envelope.getQuiet());
            case KIND_NOT_SET -> throw new IllegalArgumentException("it has no type");
        };
    }

    private static Message requestPreVote(RequestPreVoteV1 message) {
        return new Message.RequestPreVote(term(message.getTerm()), WireValues.logId(message.getLastLog()));
    }

    private static Message preVoteResponse(PreVoteResponseV1 message) {
        return new Message.PreVoteResponse(
                term(message.getTerm()), message.getGranted(), WireValues.incarnation(message.getSender()));
    }

    private static Message requestVote(RequestVoteV1 message) {
        return new Message.RequestVote(
                term(message.getTerm()), WireValues.logId(message.getLastLog()), message.getTransfer());
    }

    private static Message voteResponse(VoteResponseV1 message) {
        return new Message.VoteResponse(
                term(message.getTerm()), message.getGranted(), WireValues.incarnation(message.getSender()));
    }

    private static Message appendEntries(AppendEntriesV1 message) throws CorruptRecordException {
        LogId previous = WireValues.logId(message.getPrevious());
        Bytes records = SharedBytes.fromProtobuf(message.getRecords());
        EntryRecords reader = new EntryRecords();
        reader.begin(records.length(), previous, message.getTerm());
        reader.take(records.asByteBuffer());
        return appendEntries(
                message.getTerm(), message.getRound(), previous, reader.finish(), message.getCommitIndex());
    }

    static Message appendEntries(long term, long round, LogId previous, List<LogEntry> entries, long commitIndex) {
        return new Message.AppendEntries(
                term(term),
                WireValues.notNegative("round", round),
                previous,
                entries,
                WireValues.notNegative("commit_index", commitIndex));
    }

    private static Message appendEntriesResponse(AppendEntriesResponseV1 message) {
        return new Message.AppendEntriesResponse(
                term(message.getTerm()),
                WireValues.notNegative("round", message.getRound()),
                message.getSuccess(),
                WireValues.logId(message.getMatch()),
                WireValues.notNegative("previous_index", message.getPreviousIndex()),
                WireValues.incarnation(message.getSender()),
                WireValues.address(message.getAddress()),
                new Levels(message.getFeatures(), message.getApplication()),
                message.getBehind(),
                WireValues.notNegative("disk_micros", message.getDiskMicros()));
    }

    private static Message quiet(QuietV1 message) {
        long round = WireValues.notNegative("round", message.getRound());
        return switch (message.getKind()) {
            case WAKE -> new QuietMessage.Wake();
            case MARK -> new QuietMessage.Mark(term(message.getTerm()), round, WireValues.logId(message.getLast()));
            case ACKNOWLEDGEMENT ->
                new QuietMessage.Acknowledgement(
                        term(message.getTerm()),
                        round,
                        WireValues.incarnation(message.getSender()),
                        new Levels(message.getFeatures(), message.getApplication()));
            case UNRECOGNIZED -> throw new IllegalArgumentException("unknown QuietV1 kind " + message.getKindValue());
        };
    }

    private static Message installSnapshot(InstallSnapshotV1 message) {
        return new Message.InstallSnapshot(
                term(message.getTerm()),
                WireValues.snapshot(message.getSnapshot()),
                WireValues.notNegative("first_index", message.getFirstIndex()));
    }

    private static Message stateOffer(StateOfferV1 message) {
        return new Message.StateOffer(message.hasSnapshot() ? WireValues.snapshot(message.getSnapshot()) : null);
    }

    private static Message fetchSnapshot(FetchSnapshotV1 message) {
        return new Message.FetchSnapshot(
                WireValues.snapshotId(message.getSnapshot()),
                WireValues.notNegative("offset", message.getOffset()),
                (int) WireValues.notNegative("length", message.getLength()));
    }

    private static Message snapshotPiece(SnapshotPieceV1 message) {
        Bytes data = SharedBytes.fromProtobuf(message.getData());
        WireValues.require(
                WireValues.crc32c(data) == message.getCrc32C(),
                () -> "the piece of a snapshot at " + message.getOffset() + " does not match its checksum");
        return new Message.SnapshotPiece(
                new SnapshotChunk(WireValues.snapshotId(message.getSnapshot()), message.getOffset(), data));
    }

    private static Message installSnapshotResponse(InstallSnapshotResponseV1 message) {
        return new Message.InstallSnapshotResponse(
                term(message.getTerm()),
                WireValues.logId(message.getLastIncluded()),
                WireValues.notNegative("received_bytes", message.getReceivedBytes()),
                message.getInstalled(),
                WireValues.incarnation(message.getSender()));
    }

    private static Message forwardProposals(ForwardProposalsV1 message) {
        return new Message.ForwardProposals(
                message.getProposalsList().stream()
                        .map(proposal -> new Proposal(
                                WireValues.requestId(proposal.getId()),
                                SharedBytes.fromProtobuf(proposal.getCommand()),
                                proposal.getOfSession(),
                                proposal.hasCheckedBy() ? proposal.getCheckedBy() : Proposal.UNCHECKED))
                        .toList(),
                message.getChangesList().stream().map(MessageDecoder::change).toList());
    }

    private static Message.Change change(ChangeV1 change) {
        return new Message.Change(
                WireValues.requestId(change.getId()),
                change.getConfiguration().isEmpty()
                        ? null
                        : Configuration.decode(SharedBytes.fromProtobuf(change.getConfiguration())),
                WireValues.notNegative("expected_index", change.getExpectedIndex()),
                change.getLeader().isEmpty() ? null : NodeId.of(change.getLeader()));
    }

    private static Message proposalResponse(ProposalResponseV1 message) {
        return new Message.ProposalResponse(
                WireValues.requestId(message.getRequest()),
                WireValues.outcome(message.getOutcome()),
                WireValues.notNegative("index", message.getIndex()),
                SharedBytes.fromProtobuf(message.getResult()),
                message.getLeader().isEmpty() ? null : NodeId.of(message.getLeader()));
    }

    private static Message readIndex(ReadIndexV1 message) {
        return new Message.ReadIndex(WireValues.requestIds(message.getRequestsList()), message.getMayUseLease());
    }

    private static Message readIndexResponse(ReadIndexResponseV1 message) {
        long index = message.getIndex();
        WireValues.require(index >= Message.ReadIndexResponse.REFUSED, () -> "index is " + index);
        return new Message.ReadIndexResponse(WireValues.requestIds(message.getRequestsList()), index);
    }

    private static Message introduce(IntroduceV1 message) {
        return new Message.Introduce(
                WireValues.incarnation(message.getIncarnation()),
                WireValues.cluster(message.getProposed()),
                message.getNonce(),
                message.getEcho(),
                message.getMembersList().stream()
                        .map(member -> new Endpoint(NodeId.of(member.getId()), member.getAddress()))
                        .toList(),
                new Levels(message.getFeatures(), message.getApplication()));
    }

    private static Message introduceResponse(IntroduceResponseV1 message) {
        return new Message.IntroduceResponse(
                Configuration.decode(SharedBytes.fromProtobuf(message.getConfiguration())),
                WireValues.notNegative("index", message.getIndex()),
                message.getEcho());
    }

    private static Message timeoutNow(TimeoutNowV1 message) {
        return new Message.TimeoutNow(term(message.getTerm()));
    }

    private static Message join(JoinV1 message) {
        Endpoint endpoint = new Endpoint(NodeId.of(message.getId()), message.getAddress());
        Suffrage suffrage = Suffrage.of((byte) message.getSuffrage());
        Member applicant = new Member(
                endpoint.id(),
                endpoint.address(),
                WireValues.incarnation(message.getIncarnation()),
                suffrage,
                message.getPriority());
        return new Message.Join(
                applicant,
                new Levels(message.getFeatures(), message.getApplication()),
                SharedBytes.fromProtobuf(message.getProof()),
                Printable.of(message.getRefusal()),
                message.getReturns(),
                message.getExpectedIndex());
    }

    private static Message removed(RemovedV1 message) {
        return new Message.Removed(WireValues.notNegative("configuration_index", message.getConfigurationIndex()));
    }

    private static long term(long value) {
        return WireValues.notNegative("term", value);
    }
}
