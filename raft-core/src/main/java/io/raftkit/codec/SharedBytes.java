package io.raftkit.codec;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.raftkit.model.Bytes;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/**
 * Converts byte strings to and from protobuf without copying them.
 *
 * <p>{@link Bytes} and {@link ByteString} hide their arrays, but pass them to a stream when they are written. Both are
 * immutable, so they can share an array.
 */
final class SharedBytes {
    private SharedBytes() {}

    /** A protobuf byte string with the same array. */
    static ByteString toProtobuf(Bytes bytes) {
        FromBytes tap = new FromBytes();
        try {
            bytes.writeTo(tap);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return tap.taken;
    }

    /** A byte string with the same array. */
    static Bytes fromProtobuf(ByteString bytes) {
        FromProtobuf tap = new FromProtobuf();
        try {
            UnsafeByteOperations.unsafeWriteTo(bytes, tap);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return tap.taken;
    }

    /** Parses the whole {@code frame}. The byte strings in the result are slices of its array. */
    static <T extends MessageLite> T parse(Parser<T> parser, Bytes frame) throws InvalidProtocolBufferException {
        CodedInputStream input = toProtobuf(frame).newCodedInput();
        input.enableAliasing(true);
        T message = parser.parseFrom(input);
        // Without this check, an end-group tag would end the message and the bytes after it would be ignored.
        input.checkLastTagWas(0);
        return message;
    }

    private static final class FromBytes extends OutputStream {
        private ByteString taken = ByteString.EMPTY;

        @Override
        public void write(byte[] array, int offset, int length) {
            taken = UnsafeByteOperations.unsafeWrap(array, offset, length);
        }

        @Override
        public void write(int value) {
            throw new UnsupportedOperationException("internal error: expected a whole byte string, not a single byte");
        }
    }

    private static final class FromProtobuf extends ByteOutput {
        private Bytes taken = Bytes.EMPTY;

        @Override
        public void writeLazy(byte[] array, int offset, int length) {
            taken = Bytes.wrap(array, offset, length);
        }

        @Override
        public void write(byte[] array, int offset, int length) {
            taken = Bytes.copyOf(ByteBuffer.wrap(array, offset, length));
        }

        @Override
        public void write(ByteBuffer buffer) {
            taken = Bytes.copyOf(buffer);
        }

        @Override
        public void writeLazy(ByteBuffer buffer) {
            taken = Bytes.copyOf(buffer);
        }

        @Override
        public void write(byte value) {
            throw new UnsupportedOperationException("internal error: expected a whole byte string, not a single byte");
        }
    }
}
