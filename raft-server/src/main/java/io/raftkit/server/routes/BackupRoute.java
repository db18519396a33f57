package io.raftkit.server.routes;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftkit.Administration;
import io.raftkit.client.backup.BackupSender;
import io.raftkit.model.Bytes;
import io.raftkit.server.http.HttpRequest;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.http.RequestHandler;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * {@code POST /backup}, in front of other routes. Its answer consists of the pieces of a {@link BackupSender}, each
 * after its length. The status is sent before the snapshot exists, so a failure is reported in the last piece. The
 * response is then aborted, so that a client that only saves the body fails too.
 */
public final class BackupRoute implements RequestHandler {
    static final String PATH = "/backup";

    private static final int MAX_OPEN = 4;
    private static final Map<String, String> HEADERS =
            Map.of("Content-Type", "application/vnd.raftkit.backup-pieces", "Cache-Control", "no-store");

    private final Administration node;
    private final RequestHandler others;
    private final Semaphore slots;

    /** Makes backups of {@code node}; {@code others} answers all other paths. */
    public BackupRoute(Administration node, RequestHandler others, Semaphore slots) {
        this.slots = slots;
        this.node = node;
        this.others = others;
    }

    /** Creates the semaphore that limits the number of concurrent backups of a server. */
    static Semaphore slots() {
        return new Semaphore(MAX_OPEN);
    }

    @Override
    public CompletableFuture<HttpResponse> route(HttpRequest request) {
        return request.rawPath().equals(PATH) ? completedFuture(answer(request)) : others.route(request);
    }

    private HttpResponse answer(HttpRequest request) {
        if (!request.method().equals("POST")) {
            return HttpResponse.methodNotAllowed(request, "POST");
        }
        if (!slots.tryAcquire()) {
            return HttpResponse.problem(
                    HttpResponse.UNAVAILABLE, "this server is sending " + MAX_OPEN + " backups: try again later");
        }
        return new HttpResponse(HttpResponse.OK, HEADERS, Bytes.EMPTY).followedBy(new Pieces());
    }

    private final class Pieces implements HttpResponse.Rest {
        private final BackupSender sender = new BackupSender(node);
        private final AtomicBoolean isClosed = new AtomicBoolean();

        @Override
        public CompletableFuture<Bytes> next() {
            Throwable failure = sender.reportedFailure().orElse(null);
            if (failure != null) {
                return CompletableFuture.failedFuture(failure);
            }
            return sender.next().thenApply(piece -> {
                if (piece.isEmpty()) {
                    return piece;
                }
                ByteBuffer framed = ByteBuffer.allocate(Integer.BYTES + piece.length());
                piece.writeTo(framed.putInt(piece.length()));
                return Bytes.wrap(framed.array());
            });
        }

        @Override
        public void close() {
            if (!isClosed.getAndSet(true)) {
                sender.close();
                slots.release();
            }
        }
    }
}
