package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.consensus.Effect;
import io.raftkit.consensus.Inquiry;
import io.raftkit.consensus.Message;
import io.raftkit.fixtures.VirtualLoop;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.EntryType;
import io.raftkit.model.HostLimits;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.RecoveredLog;
import io.raftkit.runtime.limits.NodeLimits;
import io.raftkit.runtime.limits.SharedLimits;
import io.raftkit.runtime.node.HeapBytes;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.Measurements;
import io.raftkit.runtime.node.NodeLog;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Peers;
import io.raftkit.runtime.replication.Replicator;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The limit of entries in flight to a follower. */
class InFlightTest {
    private static final NodeId FOLLOWER = NodeId.of("n2");
    private static final int ENTRIES = 200;

    private final Sent sent = new Sent();
    private final VirtualLoop loop = new VirtualLoop();

    /** Records the last index of each message. */
    private static final class Sent implements Transport {
        private final List<Long> lastIndexes = new ArrayList<>();

        @Override
        public void start(Local local, Receiver receiver) {}

        @Override
        public void reconfigure(ClusterId cluster, List<Endpoint> members, List<Endpoint> others) {}

        @Override
        public void send(NodeId to, Envelope envelope) {
            Message.AppendEntries request = (Message.AppendEntries) envelope.message();
            lastIndexes.add(request.previous().index() + request.entries().size());
        }

        @Override
        public void close() {}
    }

    private static LogEntry entry(long index) {
        return LogEntry.of(new LogId(1, index), EntryType.COMMAND, 0, Bytes.EMPTY);
    }

    /** Sends one entry in each message, and allows {@code messages} in flight. */
    private Replicator replicator(int messages) {
        return replicator(messages, NodeLimits.NONE);
    }

    private Replicator replicator(int messages, NodeLimits limits) {
        NodeSettings settings = SingleNode.settings(RaftConfig.builder()
                        .maxBatchBytes(64)
                        .maxCommandBytes(16)
                        .maxInFlightBytes((long) messages * HeapBytes.of(entry(1)))
                        .build())
                .within(limits);
        NodeLog log = new NodeLog(
                new MemoryLogStore(),
                new RecoveredLog.Scan(new Incarnation(new UUID(1, 2)), LogId.ZERO).finish(),
                settings);
        List<LogEntry> entries =
                LongStream.rangeClosed(1, ENTRIES).mapToObj(InFlightTest::entry).toList();
        log.write(new Effect.Persist(1, null, Effect.Persist.NO_TRUNCATION, entries));
        return new Replicator(
                log,
                new NodeLoops(loop, new MemoryNetwork().transport(settings.self()), settings),
                settings,
                new Peers(sent, settings),
                new Lifecycle(settings),
                new Measurements(settings));
    }

    @Test
    void entriesInFlightCountWithTheirHeapSize() {
        Replicator replicator = replicator(3);
        replicator.replicate(new Effect.Replicate(FOLLOWER, 1, 0, LogId.ZERO, new LogId(1, ENTRIES), 0));
        assertThat(sent.lastIndexes).containsExactly(1L, 2L, 3L);
        replicator.acknowledged(FOLLOWER, 2, 0);
        assertThat(sent.lastIndexes).containsExactly(1L, 2L, 3L, 4L, 5L);
    }

    @Test
    void groupsOfAHostShareTheBytesInFlightUntilTheyStopOrGetNoAnswer() {
        SharedLimits host =
                new SharedLimits(HostLimits.builder().maxInFlightBytes(16 << 10).build(), loop);
        List<Replicator> groups =
                Stream.generate(() -> replicator(ENTRIES, host.open())).limit(5).toList();
        for (Replicator group : groups) {
            sent.lastIndexes.clear();
            group.replicate(new Effect.Replicate(FOLLOWER, 1, 0, LogId.ZERO, new LogId(1, ENTRIES), 0));
            assertThat(sent.lastIndexes.size() * HeapBytes.of(entry(1))).isBetween(4 << 10, 9 << 10);
        }
        assertThat(host.inFlightBytes()).isPositive();
        groups.get(0).stop();
        loop.pass(RaftConfig.DEFAULTS.electionTimeout());
        groups.forEach(Replicator::acknowledgedByActiveFollowers);
        assertThat(host.inFlightBytes()).isZero();
    }

    @Test
    void aFollowerThatNeedsASnapshotGetsNoEntryThatWasHeldBack() {
        Replicator replicator = replicator(3);
        replicator.replicate(new Effect.Replicate(FOLLOWER, 1, 0, LogId.ZERO, new LogId(1, ENTRIES), 0));
        replicator.dropUnsent(FOLLOWER);
        replicator.acknowledged(FOLLOWER, 3, 0);
        assertThat(sent.lastIndexes).containsExactly(1L, 2L, 3L);
    }

    @Test
    void anInquiryNamesNoEntryThatIsStillHeldBack() {
        Replicator replicator = replicator(3);
        LogId last = new LogId(1, ENTRIES);
        replicator.replicate(new Effect.Replicate(FOLLOWER, 1, 0, LogId.ZERO, last, 0));
        replicator.replicate(new Effect.Replicate(FOLLOWER, 1, Inquiry.ROUND, last, last, 0));
        assertThat(sent.lastIndexes).containsExactly(1L, 2L, 3L, 3L);
    }

    @Test
    void eachLossHalvesTheWindowAndEachRoundTripDoublesItUpToItsLimit() {
        Replicator replicator = replicator(8);
        Effect.Replicate all = new Effect.Replicate(FOLLOWER, 1, 0, LogId.ZERO, new LogId(1, ENTRIES), 0);
        replicator.replicate(all);
        replicator.replicate(all);
        sent.lastIndexes.clear();
        replicator.replicate(all);
        for (int expected : List.of(2, 4, 8, 8)) {
            assertThat(sent.lastIndexes).hasSize(expected);
            long last = sent.lastIndexes.get(expected - 1);
            sent.lastIndexes.clear();
            replicator.acknowledged(FOLLOWER, last, 0);
        }
    }
}
