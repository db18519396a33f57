package io.raftkit.typed.state;

import io.raftkit.model.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Streams JSON with the same bytes as Jackson 2. Surrogates are escaped one by one, so every string can be written. */
final class JsonOutput {
    static final String ESCAPED = "\"\\\b\f\n\r\t/";
    static final String ESCAPES = "\"\\bfnrt/";
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private final OutputStream target;
    private final byte[] buffer;
    private final Nesting nesting = new Nesting();
    private int length;
    private boolean isFirst;

    JsonOutput(OutputStream target, int bufferBytes) {
        this.target = target;
        this.buffer = new byte[bufferBytes];
    }

    /** A small value as JSON. */
    static Bytes of(TypeAdapter adapter, @Nullable Object value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        JsonOutput out = new JsonOutput(bytes, 64);
        try {
            adapter.writeNullable(value, out, ReaderSchema.SELF);
            out.drain();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Bytes.wrap(bytes.toByteArray());
    }

    Nesting nesting() {
        return nesting;
    }

    void open(char bracket) throws IOException {
        put(bracket);
        isFirst = true;
    }

    void close(char bracket) throws IOException {
        put(bracket);
        isFirst = false;
    }

    /** Begins an element of an array. */
    void next() throws IOException {
        if (!isFirst) {
            put(',');
        }
        isFirst = false;
    }

    /** Begins a field of an object. */
    void name(String name) throws IOException {
        next();
        string(name);
        put(':');
    }

    void literal(String ascii) throws IOException {
        for (int i = 0; i < ascii.length(); i++) {
            put(ascii.charAt(i));
        }
    }

    void string(String text) throws IOException {
        put('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ' || c == '"' || c == '\\' || Character.isSurrogate(c)) {
                int known = ESCAPED.indexOf(c);
                put('\\');
                literal(known < 0 ? "u" + HEX.toHexDigits(c) : ESCAPES.substring(known, known + 1));
            } else if (c < 0x80) {
                put(c);
            } else if (c < 0x800) {
                put(0xC0 | (c >> 6));
                put(0x80 | (c & 0x3F));
            } else {
                put(0xE0 | (c >> 12));
                put(0x80 | ((c >> 6) & 0x3F));
                put(0x80 | (c & 0x3F));
            }
        }
        put('"');
    }

    private void put(int octet) throws IOException {
        if (length == buffer.length) {
            drain();
        }
        buffer[length++] = (byte) octet;
    }

    void drain() throws IOException {
        target.write(buffer, 0, length);
        length = 0;
    }
}
