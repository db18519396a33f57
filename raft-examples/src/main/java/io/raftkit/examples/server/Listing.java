package io.raftkit.examples.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkit.examples.kv.Pair;
import io.raftkit.model.Bytes;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;

/** Pairs as readable text: one {@code key="value"} a line, with quotes and control characters escaped. */
final class Listing {
    private static final HexFormat HEX = HexFormat.of();

    private Listing() {}

    static String of(List<Pair> pairs) {
        StringBuilder lines = new StringBuilder();
        pairs.forEach(pair -> append(pair, lines).append('\n'));
        return lines.toString();
    }

    /** Like {@link #of}, with the {@code ETag} of each pair at the end of its line. */
    static String withTags(List<Pair> pairs) {
        StringBuilder lines = new StringBuilder();
        pairs.forEach(
                pair -> append(pair, lines).append(" etag=").append(pair.tag()).append('\n'));
        return lines.toString();
    }

    static String line(Pair pair) {
        return of(List.of(pair));
    }

    private static StringBuilder append(Pair pair, StringBuilder lines) {
        escape(pair.key(), false, lines);
        lines.append("=\"");
        appendValue(pair.value(), lines);
        return lines.append('"');
    }

    private static void appendValue(Bytes value, StringBuilder target) {
        try {
            escape(UTF_8.newDecoder().decode(value.asByteBuffer()).toString(), false, target);
        } catch (CharacterCodingException e) {
            escape(new String(value.toByteArray(), StandardCharsets.ISO_8859_1), true, target);
        }
    }

    private static void escape(String text, boolean binary, StringBuilder target) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '"', '\\' -> target.append('\\').append(c);
                case '\n' -> target.append("\\n");
                case '\r' -> target.append("\\r");
                case '\t' -> target.append("\\t");
                default -> {
                    if (Character.isISOControl(c) || (binary && c > '~')) {
                        HEX.toHexDigits(target.append("\\x"), (byte) c);
                    } else {
                        target.append(c);
                    }
                }
            }
        }
    }
}
