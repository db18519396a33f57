package io.raftkit.testkit.contract;

import io.raftkit.model.Bytes;
import java.util.HexFormat;
import java.util.List;

/**
 * A requirement of a contract. A failure message begins with it, followed by what was expected and what was found.
 *
 * @param text a sentence without the full stop
 */
record Guarantee(String text) {
    private static final int SHOWN_BYTES = 200;

    /** The error for a violation; {@code finding} says what was expected and what was found. */
    AssertionError violated(String finding) {
        return new AssertionError("Contract violated: " + text + ". " + finding);
    }

    /** The error for a violation that an exception revealed. */
    AssertionError violated(String finding, Throwable cause) {
        return new AssertionError("Contract violated: " + text + ". " + finding + ": " + cause, cause);
    }

    /** Throws the error for a violation unless {@code holds}. */
    void check(boolean holds, String finding) {
        if (!holds) {
            throw violated(finding);
        }
    }

    /** Compares two lists element by element, and reports the first difference. */
    void checkEqual(String what, List<Bytes> expected, List<Bytes> actual) {
        for (int i = 0; i < Math.min(expected.size(), actual.size()); i++) {
            if (!expected.get(i).equals(actual.get(i))) {
                checkEqual(what + " " + (i + 1) + " of " + expected.size(), expected.get(i), actual.get(i));
            }
        }
        check(
                expected.size() == actual.size(),
                what + "s: expected " + expected.size() + " of them, found " + actual.size());
    }

    void checkEqual(String what, Bytes expected, Bytes actual) {
        check(expected.equals(actual), what + ": expected " + shown(expected) + ", found " + shown(actual));
    }

    /**
     * The first bytes as text if most of them are printable ASCII, else in hexadecimal. In text, unprintable bytes
     * appear as escapes such as {@code \x01}.
     */
    static String shown(Bytes bytes) {
        Bytes first = bytes.slice(0, Math.min(SHOWN_BYTES, bytes.length()));
        StringBuilder text = new StringBuilder();
        int others = 0;
        for (int i = 0; i < first.length(); i++) {
            byte each = first.at(i);
            boolean isPrintable = each >= ' ' && each < 127;
            others += isPrintable ? 0 : 1;
            text.append(isPrintable ? String.valueOf((char) each) : String.format("\\x%02x", each));
        }
        boolean isText = 2 * others <= first.length();
        String shown = isText ? "'" + text + "'" : "0x" + HexFormat.of().formatHex(first.toByteArray());
        return first.length() < bytes.length() ? shown + ".. (" + bytes + ")" : shown;
    }
}
