package io.raftkit.typed.state;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Set;

/** Reads a stream of JSON, without limits on depth or on the length of names, texts and numbers. */
final class JsonInput {
    private static final int END = -1;
    private static final Set<String> UNSET = Set.of("null", "0", "0.0", "false");

    private final Reader source;
    private final Origin origin;
    private final Nesting nesting = new Nesting();
    private final StringBuilder text = new StringBuilder();
    private final char[] buffer = new char[8192];
    private int position;
    private int length;

    JsonInput(InputStream source, Origin origin) {
        this.source = new InputStreamReader(source, StandardCharsets.UTF_8.newDecoder());
        this.origin = origin;
    }

    Origin origin() {
        return origin;
    }

    Nesting nesting() {
        return nesting;
    }

    /** Skips white space, and returns the next character without consuming it; {@link #END} at the end. */
    int peek() throws IOException {
        while (Character.isWhitespace(current())) {
            position++;
        }
        return current();
    }

    /** Whether the next character is the given one. Unlike {@link #peek}, does not skip white space. */
    boolean isAt(char character) throws IOException {
        return current() == character;
    }

    boolean take(char token) throws IOException {
        boolean isNext = peek() == token;
        if (isNext) {
            position++;
        }
        return isNext;
    }

    void expect(char token) throws IOException {
        if (!take(token)) {
            throw Mismatch.expected("JSON with '" + token + "'");
        }
    }

    void expectEnd() throws IOException {
        if (peek() != END) {
            throw Mismatch.expected("the end of the snapshot");
        }
    }

    /** Consumes the opening bracket. If the object or array is empty, also consumes its end and returns false. */
    boolean open(char opening, char closing) throws IOException {
        expect(opening);
        return !take(closing);
    }

    /** Consumes a comma and returns true, or consumes the closing bracket and returns false. */
    boolean next(char closing) throws IOException {
        if (take(',')) {
            return true;
        }
        expect(closing);
        return false;
    }

    boolean takeNull() throws IOException {
        boolean isNull = peek() == 'n';
        if (isNull && !literal().equals("null")) {
            throw Mismatch.expected("JSON");
        }
        return isNull;
    }

    String name() throws IOException {
        String name = string();
        expect(':');
        return name;
    }

    String literal() throws IOException {
        text.setLength(0);
        for (int c = peek(); Character.isLetterOrDigit(c) || c == '-' || c == '+' || c == '.'; c = current()) {
            text.append(advance());
        }
        if (text.isEmpty()) {
            throw Mismatch.expected("a simple value");
        }
        return text.toString();
    }

    String string() throws IOException {
        expect('"');
        text.setLength(0);
        for (char c = advance(); c != '"'; c = advance()) {
            text.append(c == '\\' ? escaped() : c);
        }
        return text.toString();
    }

    private char escaped() throws IOException {
        char kind = advance();
        int known = JsonOutput.ESCAPES.indexOf(kind);
        if (known >= 0) {
            return JsonOutput.ESCAPED.charAt(known);
        }
        int code = 0;
        for (int i = 0; i < 4; i++) {
            char digit = advance();
            if (kind != 'u' || !HexFormat.isHexDigit(digit)) {
                throw Mismatch.expected("JSON");
            }
            code = code * 16 + HexFormat.fromHexDigit(digit);
        }
        return (char) code;
    }

    /** Skips a value, and returns whether it is anything other than null, 0, false, or an empty array or object. */
    boolean skip() throws IOException {
        boolean isSet = false;
        int depth = 0;
        do {
            if (depth > 0 && (take('}') || take(']'))) {
                depth--;
                continue;
            }
            isSet |= depth > 0;
            if (take('{') || take('[')) {
                depth++;
            } else if (peek() == '"') {
                string();
                isSet = true;
            } else if (depth == 0 || !(take(',') || take(':'))) {
                isSet |= !UNSET.contains(literal());
            }
        } while (depth > 0);
        return isSet;
    }

    private char advance() throws IOException {
        if (current() == END) {
            throw new EOFException("the snapshot ends inside a string");
        }
        return buffer[position++];
    }

    private int current() throws IOException {
        if (position == length) {
            position = 0;
            try {
                length = source.read(buffer);
            } catch (CharacterCodingException e) {
                throw Mismatch.expected("JSON in UTF-8");
            }
        }
        return length == END ? END : buffer[position];
    }
}
