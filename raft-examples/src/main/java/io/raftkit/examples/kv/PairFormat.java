package io.raftkit.examples.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkit.model.Bytes;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * The encoding of key-value pairs in snapshots and query results, big-endian: the format (byte), the number of entries
 * (int), and for each the length of the key (unsigned short), the key in UTF-8, the length of the value (int) and the
 * value.
 *
 * <p>Format 1 has the keys and values of clients. Nodes write it until all members support {@link Commands#VERSION}.
 * Format 2 has the raw entries of a {@link State}.
 */
final class PairFormat {
    private static final int PLAIN = 1;
    private static final int WHOLE = 2;

    private PairFormat() {}

    /** Writes a snapshot of the map that {@link State#save} has completed. */
    static void write(Pairs saved, DataOutputStream target) throws IOException {
        if (saved.get(State.TIME) != null) {
            write(saved, saved.size(), target);
            return;
        }
        writeHeader(PLAIN, saved.size(), target);
        for (Map.Entry<String, Bytes> entry : saved) {
            write(entry.getKey().substring(State.VALUE.length()), Pair.valueIn(entry.getValue()), target);
        }
        target.flush();
    }

    static void write(Iterable<Map.Entry<String, Bytes>> entries, int count, DataOutputStream target)
            throws IOException {
        writeHeader(WHOLE, count, target);
        for (Map.Entry<String, Bytes> entry : entries) {
            write(entry.getKey(), entry.getValue(), target);
        }
        target.flush();
    }

    private static void writeHeader(int format, int count, DataOutputStream target) throws IOException {
        target.writeByte(format);
        target.writeInt(count);
    }

    private static void write(String key, Bytes value, DataOutputStream target) throws IOException {
        byte[] name = key.getBytes(UTF_8);
        target.writeShort(name.length);
        target.write(name);
        target.writeInt(value.length());
        value.writeTo(target);
    }

    /**
     * Passes all entries to {@code target}. Fails if the bytes are damaged or there are trailing bytes; {@code target}
     * may have received some entries by then.
     */
    static void read(DataInputStream source, BiConsumer<String, Bytes> target) throws IOException {
        int format = source.readUnsignedByte();
        if (format != PLAIN && format != WHOLE) {
            throw new IOException("unknown key-value format " + format + ": a newer version wrote it");
        }
        int count = source.readInt();
        for (int i = 0; i < count; i++) {
            String key = new String(exactly(source, source.readUnsignedShort()), UTF_8);
            Bytes value = Bytes.wrap(exactly(source, source.readInt()));
            if (format == PLAIN) {
                target.accept(State.VALUE + key, Pair.stored(0, 0, value));
            } else {
                target.accept(key, value);
            }
        }
        if (count < 0 || source.read() >= 0) {
            throw new IOException(
                    "the key-value data is damaged: its length does not match its declared " + count + " entries");
        }
    }

    private static byte[] exactly(DataInputStream source, int length) throws IOException {
        // readNBytes allocates only for bytes that it reads, so a damaged length cannot exhaust the heap.
        byte[] bytes = source.readNBytes(Math.max(0, length));
        if (bytes.length != length) {
            throw new IOException("the key-value data is damaged: it ends inside a key or value");
        }
        return bytes;
    }
}
