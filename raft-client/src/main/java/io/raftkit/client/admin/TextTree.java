package io.raftkit.client.admin;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringTokenizer;

/**
 * A word, or a list of trees in parentheses and separated by spaces. Words are escaped like the parameters of a URL; the
 * empty one is {@code ~}.
 */
record TextTree(String word, List<TextTree> items) {
    private static final int MAX_DEPTH = 32;
    private static final String EMPTY = "~";

    static String escaped(String word) {
        return word.isEmpty()
                ? EMPTY
                : URLEncoder.encode(word, StandardCharsets.UTF_8)
                        .replace("%3A", ":")
                        .replace("%3D", "=");
    }

    static TextTree parse(String text) {
        Deque<List<TextTree>> outer = new ArrayDeque<>();
        List<TextTree> items = new ArrayList<>();
        for (StringTokenizer tokens = new StringTokenizer(text, "() ", true); tokens.hasMoreTokens(); ) {
            String token = tokens.nextToken();
            if (token.equals("(")) {
                require(outer.size() < MAX_DEPTH);
                outer.push(items);
                items = new ArrayList<>();
            } else if (token.equals(")")) {
                require(!outer.isEmpty());
                TextTree list = new TextTree("", items);
                items = outer.pop();
                items.add(list);
            } else if (!token.isBlank()) {
                items.add(new TextTree(
                        token.equals(EMPTY) ? "" : URLDecoder.decode(token, StandardCharsets.UTF_8), List.of()));
            }
        }
        require(outer.isEmpty() && items.size() == 1);
        return items.getFirst();
    }

    /** The items as pairs of a name and a value. */
    Map<String, TextTree> fields() {
        require(word.isEmpty() && items.size() % 2 == 0);
        Map<String, TextTree> fields = new LinkedHashMap<>();
        for (int at = 0; at < items.size(); at += 2) {
            require(fields.put(items.get(at).word, items.get(at + 1)) == null);
        }
        return fields;
    }

    static void require(boolean isWellFormed) {
        if (!isWellFormed) {
            throw new IllegalArgumentException("the text is malformed: expected (name value name value ..)");
        }
    }
}
