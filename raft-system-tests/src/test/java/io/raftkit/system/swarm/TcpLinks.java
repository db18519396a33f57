package io.raftkit.system.swarm;

import io.raftkit.codec.EncodedMessage;
import io.raftkit.codec.MessageCodec;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.spi.Envelope;
import io.raftkit.testkit.simulation.environment.SimulatedNetwork;
import io.raftkit.testkit.simulation.environment.VirtualTime;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * Links like those of TCP: each direction between two machines has a lasting bandwidth, keeps the order, and loses
 * nothing however long its queue grows.
 *
 * <p>As with {@code NettyTransport}, snapshots have a connection of their own, which shares the bandwidth. Between
 * hosts, urgent messages overtake those that have not reached the socket's buffer.
 */
public final class TcpLinks implements SimulatedNetwork.Carrier {
    private static final long SECOND = 1_000_000_000;
    private static final int BUFFER_BYTES = 128 << 10;

    /** The connections of a link take turns after this many bytes. */
    private static final int SEGMENT_BYTES = 16 << 10;

    private final VirtualTime time;
    private final long latencyNanos;
    private final Map<List<NodeId>, Link> links = new HashMap<>();
    private long bytesPerSecond;
    private boolean hasTurns;

    public TcpLinks(VirtualTime time, long bytesPerSecond, long latencyNanos) {
        this.time = time;
        this.bytesPerSecond = bytesPerSecond;
        this.latencyNanos = latencyNanos;
    }

    /** Lets the groups of a host share a connection equally by bytes. Otherwise their messages keep one order. */
    public TcpLinks withTurnsOfGroups() {
        hasTurns = true;
        return this;
    }

    /** Lifts the limit of the bandwidth, also for the messages that wait. */
    void speedUp() {
        bytesPerSecond = Long.MAX_VALUE;
    }

    @Override
    public void carry(NodeId from, NodeId to, Envelope envelope, Runnable arrival) {
        Link link = links.computeIfAbsent(List.of(from, to), any -> new Link());
        link.isShared |= !envelope.group().equals(GroupId.DEFAULT);
        EncodedMessage message = MessageCodec.encode(envelope);
        Connection connection = envelope.message().isBulk() ? link.bulk : link.main;
        Frame frame = new Frame(message.sizeBytes(), arrival);
        if (link.isShared && message.isUrgent()) {
            connection.urgent.add(frame);
        } else {
            connection.waiting.add(hasTurns ? envelope.group() : GroupId.DEFAULT, frame);
        }
        connection.fillBuffer();
        if (!link.isBusy) {
            link.transmit();
        }
    }

    /** A message, or the part of it that has yet to be sent. */
    private record Frame(int bytes, Runnable arrival) {}

    /** A fair queue: a frame is due when its group has sent it, if each waiting group sends as many bytes. */
    private static final class Turns {
        private record Turn(long dueAtByte, long order, Frame frame) {}

        private final Queue<Turn> turns =
                new PriorityQueue<>(Comparator.comparingLong(Turn::dueAtByte).thenComparingLong(Turn::order));
        private final Map<GroupId, Long> lastDueAtByte = new HashMap<>();
        private long servedBytes;
        private long added;

        void add(GroupId group, Frame frame) {
            long due = Math.max(servedBytes, lastDueAtByte.getOrDefault(group, 0L)) + frame.bytes();
            lastDueAtByte.put(group, due);
            turns.add(new Turn(due, added++, frame));
        }

        boolean isEmpty() {
            return turns.isEmpty();
        }

        Frame remove() {
            Turn next = turns.remove();
            servedBytes = next.dueAtByte();
            return next.frame();
        }
    }

    private static final class Connection {
        final Deque<Frame> urgent = new ArrayDeque<>();
        final Turns waiting = new Turns();
        final Deque<Frame> buffer = new ArrayDeque<>();
        long bufferedBytes;

        void fillBuffer() {
            while (bufferedBytes < BUFFER_BYTES && !(urgent.isEmpty() && waiting.isEmpty())) {
                Frame next = urgent.isEmpty() ? waiting.remove() : urgent.remove();
                buffer.add(next);
                bufferedBytes += next.bytes();
            }
        }

        Frame takeSegment() {
            Frame segment = buffer.remove();
            if (segment.bytes() > SEGMENT_BYTES) {
                buffer.addFirst(new Frame(segment.bytes() - SEGMENT_BYTES, segment.arrival()));
                segment = new Frame(SEGMENT_BYTES, () -> {});
            }
            bufferedBytes -= segment.bytes();
            fillBuffer();
            return segment;
        }
    }

    private final class Link {
        final Connection main = new Connection();
        final Connection bulk = new Connection();
        boolean isShared;
        boolean isBusy;

        /** How many more bytes the main connection has sent than the other, while both were busy. */
        long lead;

        void transmit() {
            isBusy = !main.buffer.isEmpty() || !bulk.buffer.isEmpty();
            if (!isBusy) {
                return;
            }
            boolean areBothBusy = !main.buffer.isEmpty() && !bulk.buffer.isEmpty();
            boolean isMain = areBothBusy ? lead <= 0 : bulk.buffer.isEmpty();
            Frame segment = (isMain ? main : bulk).takeSegment();
            lead = areBothBusy ? lead + (isMain ? segment.bytes() : -segment.bytes()) : 0;
            long nanos = segment.bytes() * SECOND / bytesPerSecond;
            time.schedule(nanos + latencyNanos, VirtualTime.Owner.SIMULATION, segment.arrival());
            time.schedule(nanos, VirtualTime.Owner.SIMULATION, this::transmit);
        }
    }
}
