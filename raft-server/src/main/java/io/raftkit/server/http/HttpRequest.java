package io.raftkit.server.http;

import io.raftkit.model.Bytes;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A request of a client.
 *
 * @param method for instance {@code GET}; a {@code HEAD} request also arrives as {@code GET}
 * @param rawPath percent-encoded, with the leading slash
 * @param rawQuery the part after a question mark, null if there is none
 * @param headers by their names, which are turned to lower case; if one was sent several times, the values are
 *     separated by commas
 * @param body may be empty
 */
public record HttpRequest(
        String method, String rawPath, @Nullable String rawQuery, Map<String, String> headers, Bytes body) {
    public HttpRequest {
        Map<String, String> lower = new HashMap<>();
        headers.forEach((name, value) ->
                lower.merge(name.toLowerCase(Locale.ROOT), value, (first, next) -> first + ", " + next));
        headers = Map.copyOf(lower);
    }

    /** A request without headers. */
    public HttpRequest(String method, String rawPath, @Nullable String rawQuery, Bytes body) {
        this(method, rawPath, rawQuery, Map.of(), body);
    }

    /** This request with a body. */
    public HttpRequest with(Bytes newBody) {
        return new HttpRequest(method, rawPath, rawQuery, headers, newBody);
    }

    /** The value of a header; null if there is none. */
    @Nullable
    public String header(String name) {
        return headers.get(name.toLowerCase(Locale.ROOT));
    }

    /** Omits the headers, because a token must not appear in logs. */
    @Override
    public String toString() {
        return method + " " + rawPath;
    }
}
