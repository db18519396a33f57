package io.raftkit.examples.server;

import io.raftkit.examples.kv.Pair;
import io.raftkit.model.Bytes;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * An answer to an {@link HttpRequest}.
 *
 * @param status the HTTP status
 * @param headers {@code Content-Type} and others
 * @param body may be empty
 * @param rest the parts after {@code body}; null if there are none
 */
record HttpResponse(
        int status,
        Map<String, String> headers,
        Bytes body,
        @Nullable Rest rest) {
    static final int OK = 200;
    static final int ACCEPTED = 202;
    static final int NO_CONTENT = 204;
    static final int BAD_REQUEST = 400;
    static final int UNAUTHORIZED = 401;
    static final int FORBIDDEN = 403;
    static final int NOT_FOUND = 404;
    static final int METHOD_NOT_ALLOWED = 405;
    static final int TIMEOUT = 408;
    static final int CONFLICT = 409;
    static final int PRECONDITION_FAILED = 412;
    static final int TOO_LARGE = 413;
    static final int PATH_TOO_LONG = 414;
    static final int UNPROCESSABLE = 422;
    static final int HEADERS_TOO_LARGE = 431;
    static final int FAILED = 500;
    static final int NOT_IMPLEMENTED = 501;
    static final int UNAVAILABLE = 503;

    private static final String CONTENT_TYPE = "Content-Type";

    /** The rest of a long body. The server asks for a part when the client has received the one before. */
    interface Rest extends AutoCloseable {
        /** The next part; empty after the last. */
        CompletableFuture<Bytes> next();

        /** Called when the client has disconnected, or after the last part. */
        @Override
        void close();
    }

    /** A response with its whole body. */
    HttpResponse(int status, Map<String, String> headers, Bytes body) {
        this(status, headers, body, null);
    }

    /** This response, with further parts after its body. */
    HttpResponse followedBy(Rest more) {
        return new HttpResponse(status, headers, body, more);
    }

    /** Plain text. */
    static HttpResponse text(String text) {
        return new HttpResponse(OK, Map.of(CONTENT_TYPE, "text/plain; charset=utf-8"), Bytes.utf8(text));
    }

    /** An error with one line of explanation. */
    static HttpResponse problem(int status, String line) {
        return new HttpResponse(status, text("").headers(), Bytes.utf8(line + "\n"));
    }

    /** The value of a pair. */
    static HttpResponse value(Pair pair) {
        return new HttpResponse(OK, Map.of(CONTENT_TYPE, "application/octet-stream", "ETag", pair.tag()), pair.value());
    }

    /** The answer to a request for a key without a value. */
    static HttpResponse missing() {
        return problem(NOT_FOUND, "there is no such key");
    }

    /** A JSON document. */
    static HttpResponse json(byte[] document) {
        return new HttpResponse(OK, Map.of(CONTENT_TYPE, "application/json"), Bytes.wrap(document));
    }

    /** This response with another header. */
    HttpResponse with(String header, String value) {
        Map<String, String> all = new HashMap<>(headers);
        all.put(header, value);
        return new HttpResponse(status, all, body, rest);
    }

    /** Success without a body. */
    static HttpResponse noContent() {
        return new HttpResponse(NO_CONTENT, Map.of(), Bytes.EMPTY);
    }

    /** The path exists, but not with this method. */
    static HttpResponse methodNotAllowed(HttpRequest request, String allowed) {
        String line = request.method() + " is not supported for " + request.rawPath() + ": use " + allowed;
        return new HttpResponse(
                METHOD_NOT_ALLOWED,
                Map.of(CONTENT_TYPE, "text/plain; charset=utf-8", "Allow", allowed),
                Bytes.utf8(line + "\n"));
    }
}
