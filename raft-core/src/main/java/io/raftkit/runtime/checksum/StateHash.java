package io.raftkit.runtime.checksum;

import io.raftkit.model.Bytes;
import io.raftkit.shapes.DescribedState;
import io.raftkit.shapes.StrictStreams;
import io.raftkit.spi.StateMachine.Capture;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The hashes of the application's state after one entry. The arithmetic is part of the protocol.
 *
 * @param strict the hash of the bytes that the state machines' captures write; {@link #NONE} if a capture is empty, and
 *     so says nothing about the state
 * @param unordered a digest of the captured bytes that ignores their order
 * @param json the hash of the JSON of the declared states (immutable values that RaftKit encodes itself); {@link #NONE}
 *     if there are none
 * @param declared the hash of the values of the declared states; {@link #NONE} if there are none
 * @param whole like {@code strict}, but a capture that is only a declared state counts by its value
 * @param jdk the version of the JDK that wrote the captures; 0 if one is compressed
 */
public record StateHash(long index, long strict, StateDigest unordered, long json, long declared, long whole, int jdk) {
    public static final long NONE = 0;

    /** Where {@code unordered} ends in the encoding. */
    private static final int END_OF_DIGEST = 3 * Long.BYTES + StateDigest.BYTES;

    public static final int BYTES = END_OF_DIGEST + 3 * Long.BYTES + Integer.BYTES;

    /** Computes one {@link StateHash} from the captures of one or more state machines, which are added in order. */
    public static final class Builder {
        private static final int BYTES_BETWEEN_PAUSES = 1 << 16;

        /** The hash of the bytes of several captures in a row. */
        private static final class Concatenation {
            MessageDigest digest = sha256();
            boolean isEmpty = true;
        }

        private final Concatenation strict = new Concatenation();
        private final Concatenation json = new Concatenation();
        private final List<Long> values = new ArrayList<>();
        private final List<Long> undeclared = new ArrayList<>();
        private final StateDigest.ByteSum unordered = new StateDigest.ByteSum();
        private final IntConsumer throttle;
        private int parts;
        private boolean hasEmptyPart;

        /**
         * Creates a builder that passes the length of each hashed block of bytes to {@code throttle}, which may sleep.
         */
        public Builder(IntConsumer throttle) {
            this.throttle = throttle;
        }

        /**
         * Has the effect of {@link #add} for each capture, and then {@link #addDeclared} for each state. Writes a state
         * only once if its capture is exactly that state.
         */
        public void addAll(List<Capture> captures, List<DescribedState.Value> declared) throws IOException {
            Queue<DescribedState.Value> left = new ArrayDeque<>(declared);
            for (Capture capture : captures) {
                if (!left.isEmpty() && left.element().isWrittenBy(capture)) {
                    addValue(left.remove(), addPart(capture, strict, json));
                } else {
                    add(capture);
                }
            }
            for (DescribedState.Value state : left) {
                addDeclared(state);
            }
        }

        /** Adds the capture of one state machine. */
        void add(Capture capture) throws IOException {
            addPart(capture, strict);
        }

        /** Adds a declared state, after all captures. A capture to which a wrapper has added bytes still counts. */
        void addDeclared(DescribedState.Value state) throws IOException {
            addValue(state, write(state, OutputStream.nullOutputStream(), json));
        }

        private long addPart(Capture capture, Concatenation... totals) throws IOException {
            parts++;
            unordered.beginPart();
            long hash = write(capture, unordered, totals);
            undeclared.add(hash);
            hasEmptyPart |= unordered.isPartEmpty();
            return hash;
        }

        private void addValue(DescribedState.Value state, long hashOfJson) throws IOException {
            undeclared.remove(Long.valueOf(hashOfJson));
            values.add(state.hash(throttle));
        }

        /**
         * Writes a capture to {@code sink}, appends it to {@code totals}, and returns its own hash. An empty total
         * takes a copy of the capture's digest instead of hashing the same bytes again.
         */
        private long write(Capture capture, OutputStream sink, Concatenation... totals) throws IOException {
            MessageDigest digest = sha256();
            OutputStream next = sink;
            List<Concatenation> copying = new ArrayList<>();
            for (Concatenation total : totals) {
                if (total.isEmpty && digest instanceof Cloneable) {
                    copying.add(total);
                } else {
                    next = new DigestOutputStream(next, total.digest);
                }
                total.isEmpty = false;
            }
            OutputStream throttled = new DigestOutputStream(next, digest) {
                @Override
                public void write(byte[] bytes, int from, int length) throws IOException {
                    throttle.accept(length);
                    super.write(bytes, from, length);
                }
            };
            try (OutputStream target = new BufferedOutputStream(throttled, BYTES_BETWEEN_PAUSES)) {
                StrictStreams.write(capture, target);
            }
            copying.forEach(total -> total.digest = copy(digest));
            return shorten(digest);
        }

        /** The hashes of the state at {@code index}. {@code schemas} is the hash of the declared states' schemas. */
        public StateHash build(long index, int schemas) {
            return new StateHash(
                    index,
                    hasEmptyPart ? NONE : shorten(strict.digest),
                    unordered.digest(parts + schemas),
                    values.isEmpty() ? NONE : shorten(json.digest),
                    values.isEmpty() ? NONE : combine(values),
                    hasEmptyPart ? NONE : combine(List.of(combine(values), combine(undeclared))),
                    unordered.isCompressed() ? 0 : Runtime.version().feature());
        }

        private static long combine(List<Long> hashes) {
            ByteBuffer bytes = ByteBuffer.allocate(hashes.size() * Long.BYTES);
            hashes.forEach(bytes::putLong);
            MessageDigest digest = sha256();
            digest.update(bytes.flip());
            return shorten(digest);
        }

        private static long shorten(MessageDigest digest) {
            return ByteBuffer.wrap(digest.digest()).getLong() | 1;
        }

        private static MessageDigest copy(MessageDigest digest) {
            try {
                return (MessageDigest) digest.clone();
            } catch (CloneNotSupportedException e) {
                throw new IllegalStateException("a Cloneable digest cannot be cloned", e);
            }
        }

        private static MessageDigest sha256() {
            try {
                return MessageDigest.getInstance("SHA-256");
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException("every JVM must have SHA-256", e);
            }
        }
    }

    /**
     * Whether the two states are proven equal. If a wrapper adds bytes to a declared state whose fields are reordered,
     * the order of its bytes cannot count either.
     */
    public boolean matches(StateHash other) {
        boolean isReordered = json != other.json && hasSameDeclaredStates(other) && unordered.equals(other.unordered);
        return strict != NONE && (strict == other.strict || whole == other.whole || isReordered);
    }

    /** Whether the declared states are proven equal. */
    public boolean hasSameDeclaredStates(StateHash other) {
        return json == other.json || declared == other.declared;
    }

    /**
     * Whether the declared states have equal schemas, and are proven different.
     */
    public boolean differsExactlyFrom(StateHash other) {
        return unordered.parts() == other.unordered.parts()
                && json != NONE
                && other.json != NONE
                && !hasSameDeclaredStates(other);
    }

    /**
     * Whether both captures are uncompressed, and differ in more than the order of their bytes, or the way in which two
     * JDKs write a number. This proves a divergence only if captures are repeatable, that is, if one state always
     * yields the same content.
     */
    public boolean differsInContentFrom(StateHash other) {
        boolean isComparable = (isPlain() && other.isPlain()) || (jdk != 0 && jdk == other.jdk);
        return isComparable && unordered.parts() == other.unordered.parts() && unordered.sum() != other.unordered.sum();
    }

    private boolean isPlain() {
        return unordered.kind() == StateDigest.Kind.CAPTURE;
    }

    public void writeTo(ByteBuffer target) {
        // The third place is unused, and stays for the layout that peers read.
        unordered.encode().writeTo(target.putLong(index).putLong(strict).putLong(NONE));
        target.putLong(json).putLong(declared).putLong(whole).putInt(jdk);
    }

    /** Null if the bytes begin with no hash that this version can read. */
    public static @Nullable StateHash decode(Bytes bytes) {
        StateDigest unordered = bytes.length() < BYTES
                ? null
                : StateDigest.decode(bytes.slice(0, END_OF_DIGEST).slice(3 * Long.BYTES));
        if (unordered == null) {
            return null;
        }
        long index = bytes.longAt(0);
        long strict = bytes.longAt(8);
        Bytes rest = bytes.slice(END_OF_DIGEST);
        return new StateHash(index, strict, unordered, rest.longAt(0), rest.longAt(8), rest.longAt(16), rest.intAt(24));
    }
}
