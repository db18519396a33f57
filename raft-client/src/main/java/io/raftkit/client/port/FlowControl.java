package io.raftkit.client.port;

import io.netty.channel.Channel;
import io.raftkit.client.protocol.Failure;
import io.raftkit.client.protocol.FairShare;
import io.raftkit.client.protocol.Frame;
import io.raftkit.client.protocol.Frame.Kind;
import io.raftkit.client.protocol.Limits;
import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.error.OverloadedException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory that one client holds at a server. Stops reading from the client while it does not read its
 * answers. With one group, it also stops while the client has too many unanswered requests. With many groups, that
 * would let one stuck group block all others, so this class instead refuses the requests of a group that has used its
 * {@link FairShare}.
 */
final class FlowControl {
    /** The limit for the bytes of unanswered requests on a connection that several groups share. */
    static final long MAX_SHARED_LOAD = 2 * Limits.MAX_LOAD;

    /**
     * A group without unanswered requests may send a request of up to this size, however many bytes other groups have
     * pending.
     */
    private static final int SMALL_REQUEST_BYTES = 4 << 10;

    /** While this many bytes of answers are unread, the client gets failures instead of further answers. */
    private static final long MAX_UNREAD = Limits.MAX_FRAME_BYTES / 2;

    private final boolean isShared;
    private final UnsentAnswers ofPort;

    /** The bytes of answers that the socket has not taken yet. */
    private final AtomicLong unreadBytes = new AtomicLong();

    private long load;

    FlowControl(boolean isShared, UnsentAnswers ofPort) {
        this.isShared = isShared;
        this.ofPort = ofPort;
    }

    void requested(int cost) {
        load += cost;
    }

    void replied(int cost) {
        load -= cost;
    }

    boolean isIdle() {
        return load == 0;
    }

    /**
     * Whether a request may be served. Its {@code cost} is already included in both the connection's load and
     * {@code ofGroup}, the load of its group.
     */
    boolean hasRoom(long ofGroup, int cost) {
        return !isShared
                || (FairShare.allows(MAX_SHARED_LOAD, load, ofGroup, cost)
                        && (load - cost <= MAX_SHARED_LOAD || cost <= SMALL_REQUEST_BYTES));
    }

    /** The reply, or a failure if the client or the port has too many unread answers. On any thread. */
    Frame unlessUnread(Kind request, Frame reply) {
        Frame sent = reply;
        long unread = unreadBytes.get();
        // Other replies are short, or are pieces of a backup, which the client cannot ask for again.
        boolean isRepeatable = request == Kind.READ || request == Kind.EVENTS || request == Kind.COMMAND;
        if (unread > MAX_UNREAD || (isRepeatable && !ofPort.hasRoom(reply.body().length(), unread))) {
            String reason = unread > MAX_UNREAD
                    ? "the client has not read " + MAX_UNREAD + " bytes of earlier answers"
                    : "the server has no memory for this answer until its clients have read earlier ones";
            sent = Failure.encode(
                    reply.number(),
                    request.hasEffect() ? new OutcomeUnknownException(reason) : new OverloadedException(reason));
        }
        unreadBytes.addAndGet(sent.body().length());
        ofPort.add(sent.body().length());
        return sent;
    }

    /** Called when this many bytes of answers were written to the socket, or dropped because it is closed. */
    void written(long bytes) {
        unreadBytes.addAndGet(-bytes);
        ofPort.written(bytes);
    }

    void readOrWait(Channel channel) {
        boolean mayRead = channel.isWritable();
        boolean isReading = channel.config().isAutoRead();
        // With many groups, this limit is above the one in hasRoom, so that requests are refused before reading stops
        // for all groups.
        long limit = isShared ? MAX_SHARED_LOAD + 2L * Limits.MAX_FRAME_BYTES : Limits.MAX_LOAD;
        if (isReading && (load > limit || !mayRead)) {
            channel.config().setAutoRead(false);
        } else if (!isReading && load <= limit / 2 && mayRead) {
            channel.config().setAutoRead(true);
        }
    }
}
