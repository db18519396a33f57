package io.raftkit.transport.netty;

import io.raftkit.codec.EncodedMessage;
import io.raftkit.model.GroupId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Messages that wait to be written on one connection, limited by their bytes. Thread-safe.
 *
 * <p>If only one Raft group uses the connection, messages keep their order. On a connection that has carried several groups, the order is:
 *
 * <ol>
 *   <li>{@linkplain EncodedMessage#isUrgent votes, heartbeats and acknowledgements}, as they were offered. They may
 *       overtake entries of their own group, which costs nothing: a heartbeat names only acknowledged entries.
 *   <li>other messages, with an equal share of bytes for each group ({@link GroupLanes}). Entries never overtake each
 *       other, because a follower would refuse them.
 * </ol>
 *
 * If the queue is full, it drops all heartbeats but the newest of each group, and then messages of the group with the
 * most queued bytes.
 */
final class SendQueue {
    /** The approximate memory for a queued message in addition to its bytes. */
    static final int OVERHEAD_BYTES = 256;

    /** A deque that has held more messages is not reused, so that a burst does not keep its memory. */
    private static final int MAX_REUSED_MESSAGES = 4096;

    private final long maxBytes;
    private Deque<EncodedMessage> first = new ArrayDeque<>();
    private final GroupLanes lanes = new GroupLanes();
    private long bytes;

    /** The number of heartbeats added to {@link #first} since superseded ones were last dropped. */
    private int newHeartbeats;

    private boolean hasGrown;
    private @Nullable GroupId firstGroup;
    private boolean isShared;

    /**
     * The groups that have lost messages since the queue was last half empty. {@link #unreported} has those that
     * {@link #takeCongested} has not returned yet.
     */
    private final Set<GroupId> congested = new HashSet<>();

    private final List<GroupId> unreported = new ArrayList<>();

    SendQueue(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /**
     * Adds a message if there is room for it.
     *
     * @return the number of dropped messages: those that made room for it, or the message itself
     */
    synchronized int offer(EncodedMessage message) {
        if (firstGroup == null) {
            firstGroup = message.group();
        }
        isShared = isShared || !firstGroup.equals(message.group());
        int dropped = fits(message) ? 0 : makeRoom(message);
        if (!fits(message)) {
            congest(message.group());
            return dropped + 1;
        }
        bytes += cost(message);
        if (isShared && !message.isUrgent()) {
            lanes.add(message);
        } else {
            first.add(message);
            newHeartbeats += message.isHeartbeat() ? 1 : 0;
            hasGrown |= first.size() > MAX_REUSED_MESSAGES;
        }
        return dropped;
    }

    private boolean fits(EncodedMessage message) {
        return bytes + cost(message) <= maxBytes;
    }

    private int makeRoom(EncodedMessage message) {
        int dropped = dropSupersededHeartbeats();
        if (!isShared) {
            congest(message.group());
        }
        long own = cost(message) + (message.isUrgent() ? 0 : lanes.bytesOf(message.group()));
        while (!fits(message)) {
            EncodedMessage other = lanes.dropFromLongerThan(own);
            if (other == null) {
                break;
            }
            bytes -= cost(other);
            congest(other.group());
            dropped++;
        }
        return dropped;
    }

    private int dropSupersededHeartbeats() {
        if (newHeartbeats == 0) {
            return 0;
        }
        newHeartbeats = 0;
        Set<GroupId> groups = new HashSet<>();
        Deque<EncodedMessage> kept = new ArrayDeque<>();
        int dropped = 0;
        for (EncodedMessage message = first.pollLast(); message != null; message = first.pollLast()) {
            if (message.isHeartbeat() && !groups.add(message.group())) {
                bytes -= cost(message);
                dropped++;
            } else {
                kept.addFirst(message);
            }
        }
        first = kept;
        return dropped;
    }

    private void congest(GroupId group) {
        if (congested.add(group)) {
            unreported.add(group);
        }
    }

    /** Returns the groups with newly dropped messages. A group is reported again only after the queue is half empty. */
    synchronized List<GroupId> takeCongested() {
        List<GroupId> groups = List.copyOf(unreported);
        unreported.clear();
        return groups;
    }

    /** Removes the next messages to write: {@code enoughBytes} or slightly more, or all if there are fewer. */
    synchronized List<EncodedMessage> poll(int enoughBytes) {
        List<EncodedMessage> batch = new ArrayList<>();
        long batchBytes = 0;
        for (EncodedMessage message = next(); message != null; message = batchBytes < enoughBytes ? next() : null) {
            batch.add(message);
            batchBytes += message.sizeBytes();
            bytes -= cost(message);
        }
        if (first.isEmpty()) {
            newHeartbeats = 0;
            first = hasGrown ? new ArrayDeque<>() : first;
            hasGrown = false;
        }
        if (isHalfEmpty() && !congested.isEmpty()) {
            congested.clear();
        }
        return batch;
    }

    private @Nullable EncodedMessage next() {
        return first.isEmpty() && !lanes.isEmpty() ? lanes.poll() : first.poll();
    }

    /** Whether several groups have used this queue, so that urgent messages overtake others. */
    synchronized boolean isShared() {
        return isShared;
    }

    synchronized boolean isEmpty() {
        return bytes == 0;
    }

    /** Drops all messages, and returns their number. */
    synchronized int clear() {
        int dropped = 0;
        while (!isEmpty()) {
            dropped += poll(Integer.MAX_VALUE).size();
        }
        congested.clear();
        return dropped;
    }

    /** The bytes of all queued messages, with {@link #OVERHEAD_BYTES} for each. */
    synchronized long bytes() {
        return bytes;
    }

    /** Whether at most half of the limit is used. */
    synchronized boolean isHalfEmpty() {
        return bytes <= maxBytes / 2;
    }

    static long cost(EncodedMessage message) {
        return (long) message.sizeBytes() + OVERHEAD_BYTES;
    }
}
