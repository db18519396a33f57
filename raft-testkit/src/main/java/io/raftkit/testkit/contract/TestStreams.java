package io.raftkit.testkit.contract;

import io.raftkit.model.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Objects;

/**
 * Streams that fail, return less than was asked for, or run callbacks, to test how a state machine reads and writes its
 * state.
 */
final class TestStreams {
    private TestStreams() {}

    /** Returns the first bytes of a state, then throws as a damaged snapshot does. */
    static final class FailingInput extends InputStream {
        private final Bytes source;
        private final int end;
        private int position;
        private boolean hasFailed;

        FailingInput(Bytes source, int end) {
            this.source = source;
            this.end = end;
        }

        /** Whether a read has reached {@code end} and thrown. */
        boolean hasFailed() {
            return hasFailed;
        }

        @Override
        public int read() throws IOException {
            if (position == end) {
                hasFailed = true;
                throw new IOException("the snapshot is damaged at byte " + end);
            }
            return Byte.toUnsignedInt(source.at(position++));
        }

        @Override
        public int read(byte[] target, int from, int length) throws IOException {
            Objects.checkFromIndexSize(from, length, target.length);
            if (length == 0) {
                return 0;
            }
            target[from] = (byte) read();
            return 1;
        }
    }

    /** Accepts a number of bytes, then throws as a full disk does. */
    static final class FailingOutput extends OutputStream {
        private long room;

        FailingOutput(long room) {
            this.room = room;
        }

        @Override
        public void write(int value) throws IOException {
            take(1);
        }

        @Override
        public void write(byte[] source, int from, int length) throws IOException {
            Objects.checkFromIndexSize(from, length, source.length);
            take(length);
        }

        private void take(int bytes) throws IOException {
            room -= bytes;
            if (room < 0) {
                throw new IOException("no space left on device");
            }
        }
    }

    /** Returns at most one byte for each read, and 0 for {@code available}, which the contract of streams allows. */
    static final class OneByteInput extends InputStream {
        private final InputStream source;

        OneByteInput(Bytes source) {
            this.source = source.asInputStream();
        }

        @Override
        public int read() throws IOException {
            return source.read();
        }

        @Override
        public int read(byte[] target, int from, int length) throws IOException {
            Objects.checkFromIndexSize(from, length, target.length);
            return source.read(target, from, Math.min(1, length));
        }

        @Override
        public int available() {
            return 0;
        }
    }

    /** Runs a callback before each write, and keeps the written bytes. */
    static final class CallbackOutput extends OutputStream {
        private final Runnable meanwhile;
        private final ByteArrayOutputStream written = new ByteArrayOutputStream();

        CallbackOutput(Runnable meanwhile) {
            this.meanwhile = meanwhile;
        }

        @Override
        public void write(int value) {
            meanwhile.run();
            written.write(value);
        }

        @Override
        public void write(byte[] source, int from, int length) {
            Objects.checkFromIndexSize(from, length, source.length);
            meanwhile.run();
            written.write(source, from, length);
        }

        Bytes written() {
            return Bytes.wrap(written.toByteArray());
        }
    }

    /** Calls back before each quarter of its content is read. */
    static final class CallbackInput extends InputStream {
        private static final int CALLS = 4;

        private final InputStream source;
        private final int part;
        private final Runnable callback;
        private int leftInPart;

        CallbackInput(Bytes content, Runnable callback) {
            this.source = content.asInputStream();
            this.part = content.length() / CALLS + 1;
            this.callback = callback;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            if (leftInPart == 0) {
                callback.run();
                leftInPart = part;
            }
            int count = source.read(target, offset, Math.min(length, leftInPart));
            leftInPart -= Math.max(0, count);
            return count;
        }
    }
}
