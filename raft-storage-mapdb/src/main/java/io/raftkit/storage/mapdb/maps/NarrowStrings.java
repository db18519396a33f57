package io.raftkit.storage.mapdb.maps;

import java.io.IOException;
import java.nio.CharBuffer;
import org.mapdb.DataInput2;
import org.mapdb.DataOutput2;
import org.mapdb.serializer.SerializerStringAscii;

/**
 * Fixes {@code Serializer.STRING_ASCII}, which stores only the low byte of each character. This class writes a
 * {@link #MARK} before a text with a wider character, and three bytes for each character from {@link #ESCAPE} on.
 */
final class NarrowStrings extends SerializerStringAscii {
    /** MapDB reads this as a leading zero of the packed length, and never writes it. */
    private static final byte MARK = 0;

    private static final char ESCAPE = 0xFF;

    @Override
    public void serialize(DataOutput2 output, String text) throws IOException {
        if (isNarrow(text)) {
            super.serialize(output, text);
            return;
        }
        StringBuilder escaped = new StringBuilder();
        text.chars().forEach(letter -> {
            if (letter >= ESCAPE) {
                escaped.append(ESCAPE).append((char) (letter >> Byte.SIZE));
            }
            escaped.append((char) (letter & 0xFF));
        });
        output.writeByte(MARK);
        super.serialize(output, escaped.toString());
    }

    private static boolean isNarrow(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > ESCAPE) {
                return false;
            }
        }
        return true;
    }

    @Override
    public String deserialize(DataInput2 input, int bytes) throws IOException {
        boolean isEscaped = input.readByte() == MARK;
        input.setPos(input.getPos() - 1);
        String stored = super.deserialize(input, bytes);
        if (!isEscaped) {
            return stored;
        }
        StringBuilder text = new StringBuilder();
        for (CharBuffer rest = CharBuffer.wrap(stored); rest.hasRemaining(); ) {
            char letter = rest.get();
            text.append(letter == ESCAPE ? (char) (rest.get() << Byte.SIZE | rest.get()) : letter);
        }
        return text.toString();
    }
}
