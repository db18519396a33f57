package io.raftkit.codec;

import io.raftkit.consensus.HostMessage;
import io.raftkit.consensus.Message;
import io.raftkit.consensus.Message.Outcome;
import io.raftkit.consensus.QuietMessage;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.EntryType;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Levels;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.Proposal;
import io.raftkit.model.RequestId;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotChunk;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.model.Suffrage;
import io.raftkit.spi.Envelope;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** Messages of every type, with extreme values. */
final class SampleMessages {
    static final long MAX = Long.MAX_VALUE;
    static final NodeId N1 = NodeId.of("n1");
    static final NodeId LONG_NAME = NodeId.of("n".repeat(64));
    static final Incarnation INCARNATION = new Incarnation(new UUID(0x0102030405060708L, 0x090a0b0c0d0e0f10L));
    static final ClusterId CLUSTER = new ClusterId(new UUID(-1, Long.MIN_VALUE));
    static final Configuration CONFIGURATION = Configuration.bootstrap(
            List.of(new Member(N1, "host1:7000", INCARNATION), new Member(LONG_NAME, "[::1]:65535", INCARNATION)));

    private SampleMessages() {}

    static Stream<Message> all() {
        return Stream.of(elections(), replication(), snapshots(), clients(), introductions(), changes())
                .flatMap(List::stream);
    }

    static Envelope envelope(Message message) {
        return new Envelope(GroupId.DEFAULT, CLUSTER, message);
    }

    private static List<Message> changes() {
        return List.of(
                new Message.Join(new Member(N1, "host1:7000", INCARNATION, Suffrage.LEARNER, 0)).expecting(0),
                new Message.Join(new Member(LONG_NAME, "[::1]:65535", INCARNATION, Suffrage.OBSERVER, 100))
                        .expecting(0),
                new Message.Join(
                        new Member(N1, "host1:7000", INCARNATION),
                        Levels.NONE,
                        Bytes.utf8("proof"),
                        "why not",
                        false,
                        0),
                new Message.Join(new Member(N1, "host1:7000", INCARNATION), new Levels(1, 7), Bytes.EMPTY, "", true, 0),
                new Message.Removed(0),
                new Message.Removed(MAX),
                new Message.Obsolete(),
                new Message.ClientAddress("host1:7100"),
                new HostMessage.Leading(334),
                new HostMessage.MoveRequest(GroupId.of("orders-7"), new ClusterId(new UUID(1, 2)), 3, -1),
                new HostMessage.MoveResponse(3, 4, new Incarnation(new UUID(5, 6)), 7, "refused"),
                new HostMessage.Placing(Bytes.utf8("report")),
                new HostMessage.ClientPort("host1:7100"),
                new HostMessage.Beat(-7, 5, 3, 2, false),
                new QuietMessage.Mark(5, 9, new LogId(5, 12)),
                new QuietMessage.Acknowledgement(5, 9, new Incarnation(new UUID(3, 4)), new Levels(2, 6)),
                new QuietMessage.Wake(),
                new HostMessage.IsHost(),
                new HostMessage.GroupGone());
    }

    private static List<Message> elections() {
        return List.of(
                new Message.RequestPreVote(0, LogId.ZERO),
                new Message.RequestPreVote(MAX, new LogId(MAX, MAX)),
                new Message.PreVoteResponse(0, false, INCARNATION),
                new Message.PreVoteResponse(MAX, true, INCARNATION),
                new Message.RequestVote(0, LogId.ZERO, true),
                new Message.RequestVote(7, new LogId(6, MAX), false),
                new Message.TimeoutNow(0),
                new Message.TimeoutNow(MAX),
                new Message.VoteResponse(0, false, INCARNATION),
                new Message.VoteResponse(128, true, INCARNATION));
    }

    private static List<Message> replication() {
        return List.of(
                new Message.AppendEntries(1, 0, LogId.ZERO, List.of(), 0),
                new Message.AppendEntries(MAX, MAX, new LogId(MAX, MAX), List.of(), MAX),
                appendEntries(0, 1),
                appendEntries(41, 100),
                new Message.AppendEntriesResponse(0, 0, false, LogId.ZERO, 0, INCARNATION),
                new Message.AppendEntriesResponse(MAX, MAX, true, new LogId(MAX, MAX), MAX, INCARNATION));
    }

    /**
     * An AppendEntries with {@code count} entries after index {@code previous}, of all types and with increasing terms.
     */
    static Message.AppendEntries appendEntries(long previous, int count) {
        List<LogEntry> entries = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            EntryType type = EntryType.of((byte) (1 + i % 3));
            Bytes payload = switch (type) {
                case NO_OP -> Bytes.EMPTY;
                case COMMAND -> Bytes.utf8("command ".repeat(i) + i);
                case CONFIGURATION -> CONFIGURATION.encode();
                case SESSION -> Bytes.utf8("request");
            };
            entries.add(LogEntry.of(new LogId(3 + i / 10, previous + i), type, 1000L * i, payload));
        }
        LogId id = previous == 0 ? LogId.ZERO : new LogId(2, previous);
        return new Message.AppendEntries(1000, 5, id, entries, previous);
    }

    private static List<Message> snapshots() {
        Snapshot large = new Snapshot(new SnapshotMetadata(new LogId(3, 900), 899, CONFIGURATION, 1234), MAX, -1);
        Configuration noMembers = new Configuration(ClusterId.NONE, List.of());
        Snapshot empty = new Snapshot(new SnapshotMetadata(LogId.ZERO, 0, noMembers, 0), 0, 0);
        return List.of(
                new Message.InstallSnapshot(3, large, MAX),
                new Message.InstallSnapshot(0, empty, 0),
                new Message.RequestState(MAX),
                new Message.StateOffer(null),
                new Message.StateOffer(large),
                new Message.FetchSnapshot(large.id(), MAX - 5, Integer.MAX_VALUE),
                new Message.FetchSnapshot(empty.id(), 0, 0),
                new Message.SnapshotPiece(new SnapshotChunk(large.id(), MAX - 5, Bytes.utf8("chunk"))),
                new Message.SnapshotPiece(new SnapshotChunk(empty.id(), 0, Bytes.EMPTY)),
                new Message.InstallSnapshotResponse(0, LogId.ZERO, 0, false, INCARNATION),
                new Message.InstallSnapshotResponse(MAX, new LogId(MAX, MAX), MAX, true, INCARNATION));
    }

    private static List<Message> clients() {
        RequestId first = new RequestId(N1, 0);
        RequestId second = new RequestId(LONG_NAME, -1);
        List<Message> messages = new ArrayList<>(List.of(
                new Message.ForwardProposals(List.of()),
                new Message.ForwardProposals(
                        List.of(new Proposal(first, Bytes.EMPTY), new Proposal(second, Bytes.utf8("x".repeat(300))))),
                new Message.ForwardProposals(
                        List.of(),
                        List.of(
                                new Message.Change(first, CONFIGURATION, MAX, null),
                                new Message.Change(second, null, 0, LONG_NAME),
                                new Message.Change(second, null, 0, null))),
                new Message.ReadIndex(List.of(), true),
                new Message.ReadIndex(List.of(first, second), true),
                new Message.ReadIndexResponse(List.of(first), Message.ReadIndexResponse.REFUSED),
                new Message.ReadIndexResponse(List.of(second, first), MAX)));
        for (Outcome outcome : Outcome.values()) {
            messages.add(new Message.ProposalResponse(first, outcome, 0, Bytes.EMPTY, null));
            messages.add(new Message.ProposalResponse(second, outcome, 12, Bytes.utf8("result"), LONG_NAME));
        }
        return messages;
    }

    private static List<Message> introductions() {
        return List.of(
                new Message.Introduce(INCARNATION, ClusterId.NONE),
                new Message.Introduce(new Incarnation(new UUID(0, 0)), new ClusterId(new UUID(7, 8))),
                new Message.IntroduceResponse(CONFIGURATION, 7),
                new Message.IntroduceResponse(new Configuration(ClusterId.NONE, List.of()), 7),
                new Message.Introduce(INCARNATION, ClusterId.NONE, 1, -1, List.of(), Levels.NONE),
                new Message.IntroduceResponse(CONFIGURATION, 7, MAX),
                new Message.Introduce(INCARNATION, ClusterId.NONE, 1, -1, CONFIGURATION.endpoints(), Levels.NONE),
                new Message.AppendEntriesResponse(
                        3, 2, true, new LogId(3, 9), 8, INCARNATION, "moved:7000", Levels.NONE, false, 0),
                new Message.AppendEntriesResponse(
                        3, 2, true, new LogId(3, 9), 8, INCARNATION, "", new Levels(1, 7), false, 0),
                new Message.AppendEntriesResponse(
                        3, 2, true, new LogId(3, 9), 8, INCARNATION, "", Levels.NONE, false, 1500),
                new Message.AppendEntriesResponse(
                        3, 2, true, new LogId(3, 9), 8, INCARNATION, "", Levels.NONE, true, 0),
                new Message.Introduce(INCARNATION, ClusterId.NONE, 1, -1, List.of(), new Levels(2, 7)),
                new Message.Join(new Member(N1, "host1:7000", INCARNATION)),
                new Message.Join(new Member(N1, "host1:7000", INCARNATION)).expecting(7));
    }
}
