package io.raftkit.server.engine;

import io.raftkit.server.http.HttpRequest;
import io.raftkit.server.http.HttpResponse;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits the heap that long answers take, from when a route has computed them until they are written. An answer that
 * does not fit is refused before its status is sent. It cannot wait, because it would have to stay on the heap, or its
 * route would have to run twice. Thread-safe.
 *
 * <p>A quarter more than the limit is available to receivers that hold nothing. So slow readers keep out neither the
 * clients at other addresses, nor an operator. An answer above the limit is sent if there is no other. A client
 * cannot repeat a write to get its answer, so writes have a further quarter that no read takes.
 */
final class LongAnswers {
    static final HttpResponse REFUSED = HttpResponse.problem(
            HttpResponse.UNAVAILABLE,
            "the server has no memory for this answer until its clients have read earlier ones: try again");

    /** Not 503, after which many clients and proxies repeat a request by themselves. */
    private static final HttpResponse DROPPED = HttpResponse.problem(
            HttpResponse.FAILED,
            "the server has processed the request, but has no memory for the answer until its clients have read"
                    + " earlier ones; if this was a write, it may or may not take effect");

    /** The server's own routes count apart from those of the application. */
    private record Receiver(InetAddress address, boolean isOfApplication) {}

    private final long limit;
    private final Map<Receiver, Long> held = new HashMap<>();
    private long total;
    private long ofWrites;

    LongAnswers(long limit) {
        this.limit = limit;
    }

    static boolean isLong(HttpResponse response) {
        return response.body().length() > HttpLimits.PART_BYTES;
    }

    /** A share that holds nothing yet. */
    Share open(InetAddress address, boolean isOfApplication) {
        return new Share(new Receiver(address, isOfApplication));
    }

    private synchronized boolean take(Receiver receiver, long bytes, boolean isWrite) {
        boolean fits = total == 0
                || total + bytes <= (held.containsKey(receiver) ? limit : limit + limit / 4)
                || (isWrite && (ofWrites == 0 || ofWrites + bytes <= limit / 4));
        if (fits) {
            total += bytes;
            ofWrites += isWrite ? bytes : 0;
            held.merge(receiver, bytes, Long::sum);
        }
        return fits;
    }

    private synchronized void release(Receiver receiver, long bytes, boolean isWrite) {
        total -= bytes;
        ofWrites -= isWrite ? bytes : 0;
        held.computeIfPresent(receiver, (same, before) -> before == bytes ? null : before - bytes);
    }

    /** The memory for the answer to one request. */
    final class Share {
        private final Receiver receiver;
        private long bytes;
        private boolean isWrite;
        private boolean isClosed;

        private Share(Receiver receiver) {
            this.receiver = receiver;
        }

        /** The response or a refusal. Call it on the route's thread, which may be faster than the event loop. */
        HttpResponse admit(HttpRequest request, HttpResponse routed) {
            // The answer to a conditional request may not need the body.
            HttpResponse response = isLong(routed) ? HttpRules.applied(request, routed) : routed;
            boolean isRead = request.method().equals("GET");
            if (!isLong(response) || hold(response.body().length(), !isRead)) {
                return response;
            }
            HttpRules.discard(response);
            return isRead ? REFUSED : DROPPED;
        }

        private synchronized boolean hold(long length, boolean isOfWrite) {
            isWrite = isOfWrite;
            bytes = !isClosed && take(receiver, length, isWrite) ? length : 0;
            return bytes > 0;
        }

        /** Called when the body is written, or the client is gone. Further calls do nothing. */
        synchronized void close() {
            if (!isClosed && bytes > 0) {
                release(receiver, bytes, isWrite);
            }
            isClosed = true;
        }
    }
}
