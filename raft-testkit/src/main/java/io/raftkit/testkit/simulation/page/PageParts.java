package io.raftkit.testkit.simulation.page;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/** Builds pages that draw nodes on a time line. Each is one file that loads nothing. */
final class PageParts {
    /** The build copies these files into raft-server, for its live page. */
    private static final String SHARED = "/META-INF/raftkit/page/";

    private PageParts() {}

    /**
     * Assembles a page from the shared style and drawing code and the page's own resources.
     *
     * @param owner the class relative to which the three resources are found
     * @param html the template; its comments {@code style} and {@code script} are replaced, as in {@code page.html}
     * @param css the style sheet that is appended to {@code base.css}
     * @param script the script that is appended to {@code model.js} and {@code canvas.js}, which read the element
     *     {@code data}
     */
    static String assemble(Class<?> owner, String html, String css, String script) {
        String page = resource(owner, html);
        page = replace(page, "/* style */", resource(PageParts.class, SHARED + "base.css") + resource(owner, css));
        String drawing =
                resource(PageParts.class, SHARED + "model.js") + resource(PageParts.class, SHARED + "canvas.js");
        return replace(page, "/* script */", drawing + resource(owner, script));
    }

    static String replace(String page, String placeholder, String content) {
        int at = page.indexOf(placeholder);
        return page.substring(0, at) + content + page.substring(at + placeholder.length());
    }

    private static String resource(Class<?> owner, String name) {
        try (InputStream file = Objects.requireNonNull(owner.getResourceAsStream(name), name)) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
