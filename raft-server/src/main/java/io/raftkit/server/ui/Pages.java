package io.raftkit.server.ui;

import io.raftkit.model.Bytes;
import io.raftkit.server.http.HttpResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The web pages at {@code /ui}. Each page is one file that loads nothing from elsewhere, and contains no data. */
public final class Pages {
    private static final String SHARED = "/META-INF/raftkit/page/";

    /** The page runs its own script, and sends requests to its own server only. */
    private static final Map<String, String> HEADERS = Map.of(
            "Content-Type",
            "text/html; charset=utf-8",
            "Content-Security-Policy",
            "default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'; connect-src 'self';"
                    + " frame-ancestors 'none'; base-uri 'none'; form-action 'none'");

    /** The web page that shows the members of one cluster or group. */
    public static final HttpResponse CLUSTER = page(
            "live.html",
            joined(SHARED + "base.css", "live.css"),
            joined(SHARED + "model.js", SHARED + "canvas.js", "page.js", "live.js"));

    /** The web page that shows the hosts and their groups. */
    public static final HttpResponse HOSTS =
            page("hosts.html", joined(SHARED + "base.css", "live.css", "hosts.css"), joined("page.js", "hosts.js"));

    private Pages() {}

    private static HttpResponse page(String html, String style, String script) {
        String text = resource(html).replace("/* style */", style).replace("/* script */", script);
        return new HttpResponse(HttpResponse.OK, HEADERS, Bytes.utf8(text));
    }

    private static String joined(String... names) {
        return Stream.of(names).map(Pages::resource).collect(Collectors.joining());
    }

    private static String resource(String name) {
        try (InputStream file = Objects.requireNonNull(Pages.class.getResourceAsStream(name), name)) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
