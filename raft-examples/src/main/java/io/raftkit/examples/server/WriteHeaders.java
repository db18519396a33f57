package io.raftkit.examples.server;

import io.raftkit.examples.kv.Write;
import io.raftkit.examples.kv.Written;
import io.raftkit.model.Bytes;
import io.raftkit.server.http.HttpRequest;
import io.raftkit.server.http.HttpResponse;
import org.jspecify.annotations.Nullable;

/**
 * Parses the request headers that control a write: {@code If-Match} and {@code If-None-Match} (RFC 9110, section 13),
 * {@code TTL} in seconds, and {@code Idempotency-Key}.
 */
final class WriteHeaders {
    private WriteHeaders() {}

    /**
     * The write that a request asks for.
     *
     * @param value null to delete the pair
     * @throws IllegalArgumentException if a header is invalid; the message says what is expected
     */
    static Write read(HttpRequest request, String key, @Nullable Bytes value) {
        return new Write(key, value, condition(request), secondsToLive(request), id(request));
    }

    private static String condition(HttpRequest request) {
        String match = request.header("If-Match");
        String noneMatch = request.header("If-None-Match");
        if (match == null && noneMatch == null) {
            return "";
        }
        if (match == null && "*".equals(noneMatch)) {
            return Write.NO_VALUE;
        }
        if (match != null && noneMatch == null && (match.equals(Write.ANY_VALUE) || match.endsWith("\""))) {
            return match;
        }
        throw new IllegalArgumentException("expected either If-Match with an ETag, or If-None-Match: *");
    }

    private static int secondsToLive(HttpRequest request) {
        String seconds = request.header("TTL");
        if (seconds == null) {
            return 0;
        }
        if (!seconds.matches("[1-9][0-9]{0,8}")) {
            throw new IllegalArgumentException("expected TTL with 1 to 999999999 seconds, not \"" + seconds + "\"");
        }
        return Integer.parseInt(seconds);
    }

    private static String id(HttpRequest request) {
        String id = request.header("Idempotency-Key");
        if (id != null && (id.isEmpty() || id.length() > Write.MAX_ID_BYTES)) {
            throw new IllegalArgumentException("Idempotency-Key must have 1 to " + Write.MAX_ID_BYTES + " characters");
        }
        return id == null ? "" : id;
    }

    /** The response to a write, which is {@code done} if the pair was changed. */
    static HttpResponse response(Written written, HttpResponse done) {
        return switch (written.outcome()) {
            case DONE ->
                written.version() == 0 ? done : done.with("ETag", '"' + Long.toString(written.version()) + '"');
            case ABSENT -> Routes.missing();
            case OTHER_VALUE ->
                HttpResponse.problem(
                        HttpResponse.PRECONDITION_FAILED,
                        "the key has another value, or none: nothing was changed, read it again");
            case OTHER_WRITE ->
                HttpResponse.problem(
                        HttpResponse.UNPROCESSABLE,
                        "this Idempotency-Key was sent with another request: nothing was changed, use a new one");
            case TOO_MANY_IDS ->
                HttpResponse.problem(
                                HttpResponse.UNAVAILABLE,
                                "the limit of stored Idempotency-Keys is reached: nothing was changed, try again"
                                        + " in a few minutes, or without one")
                        .with("Retry-After", "60");
            case NOT_YET_POSSIBLE ->
                HttpResponse.problem(
                        HttpResponse.NOT_IMPLEMENTED,
                        "a server runs a version that does not support TTL, Idempotency-Key and conditional"
                                + " DELETE: nothing was changed, upgrade all servers first");
        };
    }
}
