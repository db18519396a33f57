package io.raftkit.transport.netty;

import io.raftkit.codec.EncodedMessage;
import io.raftkit.model.GroupId;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Messages of several groups, which take turns so that each sends the same number of bytes (fair queueing). The
 * messages of one group keep their order. Not thread-safe.
 *
 * <p>The next message is the one that would be complete first if all groups sent at the same time, each at the same
 * rate. So a short message does not wait for long messages of all other groups.
 */
final class GroupLanes {
    private final Map<GroupId, Lane> lanes = new HashMap<>();
    private final Queue<Lane> turns = new PriorityQueue<>();

    /** The virtual time of fair queueing: the bytes that each group would have sent by now at an equal rate. */
    private long served;

    /** The queue of one group. Exists only while it is not empty. */
    private static final class Lane implements Comparable<Lane> {
        final Deque<EncodedMessage> messages = new ArrayDeque<>(2);
        long bytes;

        /** The value of {@link GroupLanes#served} at which the first message is complete. */
        long due;

        @Override
        public int compareTo(Lane other) {
            return Long.compare(due, other.due);
        }
    }

    void add(EncodedMessage message) {
        Lane lane = lanes.computeIfAbsent(message.group(), group -> new Lane());
        if (lane.messages.isEmpty()) {
            lane.due = served + message.sizeBytes();
            turns.add(lane);
        }
        lane.messages.add(message);
        lane.bytes += SendQueue.cost(message);
    }

    /** Removes the message whose turn it is; null if there is none. */
    @Nullable
    EncodedMessage poll() {
        Lane lane = turns.poll();
        if (lane == null) {
            return null;
        }
        EncodedMessage message = lane.messages.remove();
        lane.bytes -= SendQueue.cost(message);
        served += 1 + message.sizeBytes() / lanes.size();
        EncodedMessage next = lane.messages.peek();
        if (next == null) {
            lanes.remove(message.group());
        } else {
            lane.due += next.sizeBytes();
            turns.add(lane);
        }
        return message;
    }

    /** The queued bytes of a group, with {@link SendQueue#OVERHEAD_BYTES} for each message. */
    long bytesOf(GroupId group) {
        Lane lane = lanes.get(group);
        return lane == null ? 0 : lane.bytes;
    }

    /** Removes the newest message of the longest queue if that queue exceeds {@code bytes}; otherwise returns null. */
    @Nullable
    EncodedMessage dropFromLongerThan(long bytes) {
        Lane longest =
                turns.stream().max(Comparator.comparingLong(lane -> lane.bytes)).orElse(null);
        if (longest == null || longest.bytes <= bytes) {
            return null;
        }
        EncodedMessage message = longest.messages.removeLast();
        longest.bytes -= SendQueue.cost(message);
        if (longest.messages.isEmpty()) {
            turns.remove(longest);
            lanes.remove(message.group());
        }
        return message;
    }

    boolean isEmpty() {
        return turns.isEmpty();
    }
}
