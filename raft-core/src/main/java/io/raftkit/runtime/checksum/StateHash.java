package io.raftkit.runtime.checksum;

import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine.Capture;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The hashes of the application's state after one entry. The arithmetic is part of the protocol.
 *
 * @param strict the hash of the bytes that the state machines' captures write; {@link #NONE} if a capture is empty, and
 *     so says nothing about the state
 * @param declared the hash of the declared states (immutable values that RaftKit encodes itself); {@link #NONE} if
 *     there are none
 * @param unordered a digest of the captured bytes that ignores their order
 */
public record StateHash(long index, long strict, long declared, StateDigest unordered) {
    public static final long NONE = 0;
    public static final int BYTES = 3 * Long.BYTES + StateDigest.BYTES;

    /** Computes one {@link StateHash} from the captures of one or more state machines, which are added in order. */
    public static final class Builder {
        private static final int BYTES_BETWEEN_PAUSES = 1 << 16;

        private final MessageDigest strict = sha256();
        private final MessageDigest declared = sha256();
        private final StateDigest.ByteSum unordered = new StateDigest.ByteSum();
        private final IntConsumer throttle;
        private int parts;
        private boolean hasEmptyPart;
        private boolean hasDeclared;

        /**
         * Creates a builder that passes the length of each hashed block of bytes to {@code throttle}, which may sleep.
         */
        public Builder(IntConsumer throttle) {
            this.throttle = throttle;
        }

        /** Adds the capture of one state machine. */
        public void add(Capture capture) throws IOException {
            parts++;
            unordered.beginPart();
            write(capture, strict, unordered);
            hasEmptyPart |= unordered.isPartEmpty();
        }

        public void addDeclared(Capture exact) throws IOException {
            hasDeclared = true;
            write(exact, declared, OutputStream.nullOutputStream());
        }

        private void write(Capture capture, MessageDigest digest, OutputStream next) throws IOException {
            OutputStream throttled = new DigestOutputStream(next, digest) {
                @Override
                public void write(byte[] bytes, int from, int length) throws IOException {
                    throttle.accept(length);
                    super.write(bytes, from, length);
                }
            };
            try (OutputStream target = new BufferedOutputStream(throttled, BYTES_BETWEEN_PAUSES)) {
                capture.writeTo(target);
            }
        }

        /** The hashes of the state at {@code index}. {@code schemas} is the hash of the declared states' schemas. */
        public StateHash build(long index, int schemas) {
            return new StateHash(
                    index,
                    hasEmptyPart ? NONE : shorten(strict),
                    hasDeclared ? shorten(declared) : NONE,
                    unordered.digest(parts + schemas));
        }

        private static long shorten(MessageDigest digest) {
            return ByteBuffer.wrap(digest.digest()).getLong() | 1;
        }

        private static MessageDigest sha256() {
            try {
                return MessageDigest.getInstance("SHA-256");
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException("every JVM must have SHA-256", e);
            }
        }
    }

    /** Whether the two states are proven equal. */
    public boolean matches(StateHash other) {
        return strict != NONE && strict == other.strict;
    }

    /** Whether the declared states have equal schemas, and are proven different. */
    public boolean differsExactlyFrom(StateHash other) {
        return unordered.parts() == other.unordered.parts()
                && declared != NONE
                && other.declared != NONE
                && declared != other.declared;
    }

    /**
     * Whether both captures are uncompressed, and differ in more than the order of their bytes. This proves a
     * divergence only if captures are repeatable, that is, if one state always yields the same content.
     */
    public boolean differsInContentFrom(StateHash other) {
        return isPlain() && other.isPlain() && unordered.differsFrom(other.unordered);
    }

    private boolean isPlain() {
        return unordered.kind() == StateDigest.Kind.CAPTURE;
    }

    public void writeTo(ByteBuffer target) {
        unordered.encode().writeTo(target.putLong(index).putLong(strict).putLong(declared));
    }

    /** Null if the bytes begin with no hash that this version can read. */
    public static @Nullable StateHash decode(Bytes bytes) {
        StateDigest unordered = bytes.length() < BYTES
                ? null
                : StateDigest.decode(bytes.slice(0, BYTES).slice(3 * Long.BYTES));
        return unordered == null ? null : new StateHash(bytes.longAt(0), bytes.longAt(8), bytes.longAt(16), unordered);
    }
}
