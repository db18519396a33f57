package io.raftkit.snapshot;

import io.raftkit.libraries.Library;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Encodes the state bytes of a chunk for the file. The result is never longer than the state. */
enum ChunkCodec {
    /** Stored unchanged. */
    PLAIN(0) {
        @Override
        ByteBuffer encode(byte[] state, int from, int length) {
            return ByteBuffer.wrap(state, from, length);
        }

        @Override
        ByteBuffer decode(ByteBuffer stored, int stateLength) throws IOException {
            if (stored.remaining() != stateLength) {
                throw new IOException("expected " + stateLength + " stored bytes, found " + stored.remaining());
            }
            return stored;
        }
    },

    /** Stored as a zstd frame if that is shorter, else unchanged. The stored length tells which. */
    ZSTD(1) {
        @Override
        void require() {
            try {
                ZstdChunks.load();
            } catch (LinkageError e) {
                if (e.getCause() instanceof ClassNotFoundException) {
                    throw new IllegalStateException(
                            "the zstd library is missing: add com.github.luben:zstd-jni to the application's"
                                    + " dependencies; " + Library.ZSTD.versions()
                                    + Library.flagFor("com.github.luben.zstd_jni"),
                            e);
                }
                String cure = Library.explainDenial(e, "com.github.luben.zstd_jni")
                        .orElse("it unpacks the library to java.io.tmpdir, which is "
                                + System.getProperty("java.io.tmpdir") + ": set that property to a writable directory"
                                + " whose files may be executed; " + Library.ZSTD.versions());
                throw new IllegalStateException("zstd-jni cannot load its native library (" + e + "); " + cure, e);
            }
        }

        @Override
        ByteBuffer encode(byte[] state, int from, int length) {
            ByteBuffer frame = ZstdChunks.compress(state, from, length);
            return frame.remaining() < length ? frame : PLAIN.encode(state, from, length);
        }

        @Override
        ByteBuffer decode(ByteBuffer stored, int stateLength) throws IOException {
            return stored.remaining() == stateLength ? stored : ZstdChunks.decompress(stored, stateLength);
        }
    };

    private final byte number;

    ChunkCodec(int number) {
        this.number = (byte) number;
    }

    /** The number that identifies the codec in files. */
    byte number() {
        return number;
    }

    /**
     * Returns a codec by its number.
     *
     * @throws IllegalArgumentException if this version does not know it
     * @throws IllegalStateException if its library is missing or does not work
     */
    static ChunkCodec of(byte number) {
        ChunkCodec found = Arrays.stream(values())
                .filter(codec -> codec.number == number)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("codec " + number + " is unknown to this version"));
        found.require();
        return found;
    }

    /**
     * Checks that the codec can be used.
     *
     * @throws IllegalStateException if its library is missing or does not work; the message has the remedy
     */
    void require() {}

    /** Encodes {@code length} bytes of state. If they are stored unchanged, the result shares the array. */
    abstract ByteBuffer encode(byte[] state, int from, int length);

    /** Decodes a chunk; returns {@code stored} itself if it was stored unchanged. */
    abstract ByteBuffer decode(ByteBuffer stored, int stateLength) throws IOException;
}
