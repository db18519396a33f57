package io.raftkit.server.engine;

import io.raftkit.model.Bytes;
import io.raftkit.server.http.HttpRequest;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.http.RequestHandler;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rules of RFC 9110 that hold for every route, so that no route has to know them. */
public final class HttpRules {
    static final int NOT_MODIFIED = 304;

    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    private static final Pattern TAG = Pattern.compile("(W/)?\"[^\"]*\"");
    private static final String WEAK = "W/";
    private static final String SIGNS_IN_NAMES = "-!#$%&'*+.^_`|~";

    /** Characters that a URI must not contain, but that browsers and curl leave unencoded in a query. */
    private static final String LEFT_IN_QUERIES = "{}|^`\\";

    private HttpRules() {}

    /** Wraps routes in these rules, for an external web server. That server must drop the body of a HEAD response. */
    public static RequestHandler around(RequestHandler routes) {
        return new RequestHandler() {
            @Override
            public CompletableFuture<HttpResponse> route(HttpRequest sent) {
                HttpRequest request = sent.method().equals("HEAD")
                        ? new HttpRequest("GET", sent.rawPath(), sent.rawQuery(), sent.headers(), sent.body())
                        : sent;
                return refusal(request)
                        .map(CompletableFuture::completedFuture)
                        .orElseGet(() -> routes.route(request).thenApply(response -> applied(request, response)));
            }

            @Override
            public int maxValueBytes() {
                return routes.maxValueBytes();
            }
        };
    }

    /**
     * Parses the target of a request, in which each character stands for one byte. Bytes that are not ASCII become
     * percent-encoded.
     */
    static URI parse(String target) throws URISyntaxException {
        StringBuilder encoded = new StringBuilder(target.length());
        boolean isQuery = false;
        for (int i = 0; i < target.length(); i++) {
            char c = target.charAt(i);
            isQuery |= c == '?';
            if (c > 0x7F || (isQuery && LEFT_IN_QUERIES.indexOf(c) >= 0)) {
                HEX.toHexDigits(encoded.append('%'), (byte) c);
            } else {
                encoded.append(c);
            }
        }
        // Without a host in front, the first segment of "//a/b" would be parsed as the host.
        return new URI(target.startsWith("//") ? "//host" + encoded : encoded.toString());
    }

    /** A partial {@code PUT} must be refused, or its part would replace the whole value (§14.5). */
    static Optional<HttpResponse> refusal(HttpRequest request) {
        return request.method().equals("PUT") && request.header("Content-Range") != null
                ? Optional.of(HttpResponse.problem(
                        HttpResponse.BAD_REQUEST, "Content-Range is not supported: send the whole value"))
                : Optional.empty();
    }

    /**
     * Post-processes a route's response: evaluates a conditional {@code GET} (§13.2), and adds {@code HEAD} to the
     * {@code Allow} header. A response with a malformed status or header is replaced by an error.
     */
    static HttpResponse applied(HttpRequest request, HttpResponse response) {
        if (!isWellFormed(response)) {
            discard(response);
            return HttpResponse.problem(
                    HttpResponse.FAILED,
                    "the answer of the route has a malformed status or header;"
                            + " if this was a write, it may or may not take effect");
        }
        String allowed = response.headers().get("Allow");
        if (allowed != null && !allowed.contains("HEAD")) {
            return response.with("Allow", allowed.replace("GET", "GET, HEAD"));
        }
        String match = request.header("If-Match");
        String noneMatch = request.header("If-None-Match");
        if (!request.method().equals("GET") || response.status() / 100 != 2 || (match == null && noneMatch == null)) {
            return response;
        }
        String tag = tagOf(response);
        if (match != null && !match.equals("*") && tags(match).noneMatch(each -> isStrongMatch(each, tag))) {
            discard(response);
            return HttpResponse.problem(HttpResponse.PRECONDITION_FAILED, "If-Match does not match the current ETag");
        }
        if (noneMatch != null && (noneMatch.equals("*") || tags(noneMatch).anyMatch(each -> isWeakMatch(each, tag)))) {
            discard(response);
            Map<String, String> headers = new HashMap<>(response.headers());
            headers.keySet().removeIf("Content-Type"::equalsIgnoreCase);
            return new HttpResponse(NOT_MODIFIED, headers, Bytes.EMPTY);
        }
        return response;
    }

    /**
     * Validates status and headers (§5.1, §5.5, §15). Netty throws on invalid ones, and would then send no response.
     */
    private static boolean isWellFormed(HttpResponse response) {
        for (Map.Entry<String, String> header : response.headers().entrySet()) {
            if (!isFieldName(header.getKey()) || !isFieldValue(header.getValue())) {
                return false;
            }
        }
        return response.status() >= HttpResponse.OK;
    }

    // Uses a loop, because regular expressions here cost a twelfth of the HTTP thread's time.
    private static boolean isFieldName(String name) {
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (c > 0x7F || !(Character.isLetterOrDigit(c) || SIGNS_IN_NAMES.indexOf(c) >= 0)) {
                return false;
            }
        }
        return !name.isEmpty();
    }

    private static boolean isFieldValue(String value) {
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if ((c < ' ' && c != '\t') || c == 0x7F) {
                return false;
            }
        }
        return !value.startsWith(" ") && !value.startsWith("\t");
    }

    private static @Nullable String tagOf(HttpResponse response) {
        return response.headers().entrySet().stream()
                .filter(header -> header.getKey().equalsIgnoreCase("ETag"))
                .map(Map.Entry::getValue)
                .findAny()
                .orElse(null);
    }

    private static Stream<String> tags(String list) {
        return TAG.matcher(list).results().map(MatchResult::group);
    }

    private static boolean isStrongMatch(String named, @Nullable String present) {
        return named.equals(present) && !named.startsWith(WEAK);
    }

    private static boolean isWeakMatch(String named, @Nullable String present) {
        return present != null
                && (named.equals(present) || named.equals(WEAK + present) || present.equals(WEAK + named));
    }

    static void discard(HttpResponse response) {
        if (response.rest() != null) {
            response.rest().close();
        }
    }
}
