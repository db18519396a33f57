package io.raftkit.client.port;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Limits the heap for the long requests that are arriving from all clients of a port. A request that does not fit
 * waits. Thread-safe.
 *
 * <p>A request takes its memory in steps, so a slow client holds little more than it has sent. A step is granted only
 * if the <i>whole</i> request fits, or if no other request holds memory. So the request that got the latest step can
 * always complete, and half-received requests never wait for each other forever.
 */
public final class RequestMemory {
    /** The least that a step grants. It covers a command of the default maximum length. */
    private static final int STEP_BYTES = 2 << 20;

    private final long limit;
    private long used;

    /** The shares that wait for a step, the oldest first, each with the length of its request. */
    private final Map<Share, Integer> waiting = new LinkedHashMap<>();

    /** Requests may take an eighth of the heap. */
    public RequestMemory(long heapBytes) {
        this.limit = heapBytes / 8;
    }

    /** The share of one connection. {@code onGranted} runs on any thread when a wait ends, and must not block. */
    Share open(Runnable onGranted) {
        return new Share(onGranted);
    }

    private boolean grant(Share share, int length) {
        boolean fits = used == share.bytes || used - share.bytes + length <= limit;
        if (fits) {
            int bytes = Math.min(length, Math.max(STEP_BYTES, 2 * share.bytes));
            used += bytes - share.bytes;
            share.bytes = bytes;
        }
        share.isWaiting = !fits;
        return fits;
    }

    /** The memory of the request that is arriving on one connection. */
    final class Share {
        private final Runnable onGranted;
        private int bytes;
        private volatile boolean isWaiting;

        private Share(Runnable onGranted) {
            this.onGranted = onGranted;
        }

        /**
         * Returns how many bytes of a request may be kept. Takes a step if that is not more than {@code received}, or
         * else begins to wait for one.
         */
        int extend(int received, int length) {
            synchronized (RequestMemory.this) {
                if (bytes <= received && !isWaiting && !grant(this, length)) {
                    waiting.put(this, length);
                }
                return bytes;
            }
        }

        boolean isWaiting() {
            return isWaiting;
        }

        /** Frees the memory for other requests, and ends a wait. */
        void release() {
            synchronized (RequestMemory.this) {
                waiting.remove(this);
                isWaiting = false;
                used -= bytes;
                bytes = 0;
                waiting.entrySet().removeIf(each -> {
                    boolean isGranted = grant(each.getKey(), each.getValue());
                    if (isGranted) {
                        each.getKey().onGranted.run();
                    }
                    return isGranted;
                });
            }
        }
    }
}
