package io.raftkit.machines;

import io.raftkit.shapes.StrictStreams;
import io.raftkit.spi.StateMachine.Capture;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Objects;

/** Embeds a stream of unknown length in another stream: length-prefixed blocks, ended by an empty block. */
public final class Blocks {
    private static final int MAX_BYTES = 64 << 10;

    private Blocks() {}

    /**
     * Skips further empty blocks after the end of a stream. Earlier releases wrote one each time the stream was closed.
     *
     * @param source supports {@code mark}, and does not continue with four zero bytes otherwise
     */
    public static void skipEmpty(DataInputStream source) throws IOException {
        source.mark(Integer.BYTES);
        while (source.readInt() == 0) {
            source.mark(Integer.BYTES);
        }
        source.reset();
    }

    /** Writes a capture as blocks. */
    public static void write(Capture capture, DataOutputStream target) throws IOException {
        try (OutputStream blocks = new Output(target)) {
            StrictStreams.write(capture, blocks);
        }
    }

    /** Writes blocks. Closing it writes the empty block, and leaves the outer stream open. */
    private static final class Output extends OutputStream {
        private final DataOutputStream target;
        private final byte[] block = new byte[MAX_BYTES];
        private int length;

        Output(DataOutputStream target) {
            this.target = target;
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value}, 0, 1);
        }

        @Override
        public void write(byte[] source, int offset, int count) throws IOException {
            Objects.checkFromIndexSize(offset, count, source.length);
            for (int done = 0; done < count; ) {
                int next = Math.min(count - done, MAX_BYTES - length);
                System.arraycopy(source, offset + done, block, length, next);
                length += next;
                done += next;
                if (length == MAX_BYTES) {
                    writeBlock();
                }
            }
        }

        private void writeBlock() throws IOException {
            target.writeInt(length);
            target.write(block, 0, length);
            length = 0;
        }

        @Override
        public void close() throws IOException {
            if (length > 0) {
                writeBlock();
            }
            writeBlock();
        }
    }

    /** Reads the blocks up to their end. Leaves the outer stream open. */
    public static final class Input extends InputStream {
        private final DataInputStream source;
        private int left;
        private boolean isAtEnd;

        public Input(DataInputStream source) {
            this.source = source;
        }

        @Override
        public int read() throws IOException {
            byte[] value = new byte[1];
            return read(value, 0, 1) < 0 ? -1 : value[0] & 0xFF;
        }

        @Override
        public int read(byte[] target, int offset, int count) throws IOException {
            Objects.checkFromIndexSize(offset, count, target.length);
            if (count == 0) {
                return 0;
            }
            if (available() == 0) {
                return -1;
            }
            int next = Math.min(count, left);
            source.readFully(target, offset, next);
            left -= next;
            return next;
        }

        /** The number of bytes left in the current block or, if none are, in the next block: 0 only at the end. */
        @Override
        public int available() throws IOException {
            if (left == 0 && !isAtEnd) {
                left = source.readInt();
                isAtEnd = left == 0;
            }
            if (left < 0 || left > MAX_BYTES) {
                throw new IOException("the snapshot is damaged: a block of " + left + " bytes is impossible");
            }
            return left;
        }
    }
}
