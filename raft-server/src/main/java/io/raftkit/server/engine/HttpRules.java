package io.raftkit.server.engine;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftkit.model.Bytes;
import io.raftkit.server.http.HttpRequest;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.http.RequestHandler;
import java.io.IOException;
import java.io.InputStream;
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
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/** The rules of RFC 9110 that hold for every route, so that no route has to know them. */
public final class HttpRules {
    static final int NOT_MODIFIED = 304;
    private static final int UNSUPPORTED_MEDIA_TYPE = 415;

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
                        .orElseGet(() ->
                                decoded(request, routes, routes).thenApply(response -> applied(request, response)));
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

    static boolean hasUnknownTransferCoding(HttpRequest request) {
        String coding = request.header("Transfer-Encoding");
        return coding != null && !coding.equalsIgnoreCase("chunked");
    }

    /**
     * Passes a request to {@code route} with its body decompressed (§8.4), or refuses it. Otherwise a route would take
     * the compressed bytes for the value. The limit of {@code routes} applies to the result too.
     */
    static CompletableFuture<HttpResponse> decoded(HttpRequest request, RequestHandler routes, RequestHandler route) {
        String coding = request.header("Content-Encoding");
        if (coding == null || request.body().isEmpty() || coding.matches("(?i)|identity")) {
            return route.route(request);
        }
        if (!coding.matches("(?i)(x-)?gzip")) {
            String line = "this Content-Encoding is not supported: send the body uncompressed, or as gzip";
            return completedFuture(
                    HttpResponse.problem(UNSUPPORTED_MEDIA_TYPE, line).with("Accept-Encoding", "gzip"));
        }
        Bytes body;
        try (InputStream plain = new GZIPInputStream(request.body().asInputStream())) {
            body = Bytes.wrap(plain.readNBytes(routes.maxValueBytes()));
            if (plain.read() >= 0) {
                return completedFuture(routes.tooLarge());
            }
        } catch (IOException e) {
            return completedFuture(HttpResponse.problem(
                    HttpResponse.BAD_REQUEST, "Content-Encoding is gzip, but the body is not valid gzip"));
        }
        Map<String, String> headers = new HashMap<>(request.headers());
        headers.remove("content-encoding");
        headers.replace("content-length", String.valueOf(body.length()));
        return route.route(new HttpRequest(request.method(), request.rawPath(), request.rawQuery(), headers, body));
    }

    /**
     * Refuses a body that a route would mistake for the value: one in an unknown transfer coding (RFC 9112, §6.1), or
     * that of a partial {@code PUT} (§14.5).
     */
    static Optional<HttpResponse> refusal(HttpRequest request) {
        if (hasUnknownTransferCoding(request)) {
            return Optional.of(HttpResponse.problem(
                    HttpResponse.NOT_IMPLEMENTED,
                    "the only supported Transfer-Encoding is chunked: compress with Content-Encoding: gzip"));
        }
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
