package io.raftkit.client.port;

import io.raftkit.client.protocol.Limits;
import io.raftkit.libraries.DirectMemory;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the answers of a whole port that no socket has taken yet. An answer waits on the heap until its event loop
 * copies it to direct memory, and there until the client reads it. Thread-safe; answers that are admitted at the same
 * moment can exceed a limit together.
 */
public final class UnsentAnswers {
    /** A longer answer is <i>large</i>. It has a buffer of its own, and is refused first. */
    static final int SMALL_BYTES = 128 << 10;

    /** Refusing an answer of this length saves no memory. */
    private static final int REFUSAL_BYTES = 256;

    /** The unsent answers of a client that waits for a few batches of events, each of which is large. */
    private static final int SHORT_BACKLOG_BYTES = 4 << 20;

    private final long heapLimit;
    private final long limit;
    private final AtomicLong onHeap = new AtomicLong();
    private final AtomicLong unsent = new AtomicLong();

    /** Large answers may take half of the heap, and three quarters of the direct memory. */
    UnsentAnswers(long heapBytes, long directBytes) {
        this.heapLimit = Math.max(Limits.MAX_FRAME_BYTES, heapBytes / 2);
        this.limit = Math.max(Limits.MAX_FRAME_BYTES, directBytes / 4 * 3);
    }

    /** Ignores a limit for direct memory below the heap's, because it does not bind every allocator of Netty. */
    public static UnsentAnswers ofThisJvm() {
        long heap = Runtime.getRuntime().maxMemory();
        return new UnsentAnswers(heap, Math.max(heap, DirectMemory.limit().orElse(heap)));
    }

    /**
     * Whether an answer fits. Small answers have some more room, and always fit if their client reads. The last
     * direct memory is for large answers in a short backlog, which the small answers of others would starve.
     *
     * @param ofClient the bytes of the client's earlier unsent answers
     */
    boolean hasRoom(int bytes, long ofClient) {
        if (bytes > SMALL_BYTES) {
            return fits(bytes, heapLimit, ofClient + bytes <= SHORT_BACKLOG_BYTES ? limit + limit / 4 : limit);
        }
        return bytes <= REFUSAL_BYTES
                || ofClient < SMALL_BYTES
                || fits(bytes, heapLimit + heapLimit / 6, limit + limit / 6);
    }

    private boolean fits(int bytes, long maxOnHeap, long maxUnsent) {
        return onHeap.get() + bytes <= maxOnHeap && unsent.get() + bytes <= maxUnsent;
    }

    void add(int bytes) {
        unsent.addAndGet(bytes);
        onHeap.addAndGet(bytes);
    }

    /** Called when this many bytes of answers were copied to direct memory, or dropped. */
    void leftHeap(long bytes) {
        onHeap.addAndGet(-bytes);
    }

    /** Called when this many bytes of answers were written to a socket, or dropped. */
    void written(long bytes) {
        unsent.addAndGet(-bytes);
    }
}
