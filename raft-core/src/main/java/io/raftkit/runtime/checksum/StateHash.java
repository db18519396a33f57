package io.raftkit.runtime.checksum;

import io.raftkit.model.Bytes;
import io.raftkit.shapes.DescribedState;
import io.raftkit.shapes.StrictStreams;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.spi.StateRows;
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
public record StateHash(long strict, StateDigest unordered, long json, long declared, long whole, int jdk) {
    public static final long NONE = 0;

    private static final int BYTES = StateDigest.BYTES + 4 * Long.BYTES + Integer.BYTES;

    /** Computes one {@link StateHash} from the captures of one or more state machines, which are added in order. */
    public static final class Builder {
        private static final int BYTES_BETWEEN_PAUSES = 1 << 16;

        /** The hash of the bytes of several captures in a row. */
        private static final class Concatenation {
            MessageDigest digest = sha256();
            boolean isEmpty = true;

            void add(byte[] bytes) {
                digest.update(bytes);
                isEmpty = false;
            }
        }

        private final Concatenation strict = new Concatenation();
        private final Concatenation json = new Concatenation();
        private final List<Long> values = new ArrayList<>();
        private final List<Long> undeclared = new ArrayList<>();
        private final StateDigest.ByteSum unordered = new StateDigest.ByteSum();
        private final IntConsumer throttle;
        private boolean hasEmptyPart;
        private boolean hasRows;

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

        /**
         * Adds the rows of a state on disk, in any order. Canonical rows count like a declared state, and others only
         * prove that states are equal.
         */
        public void addRows(StateRows.Frozen rows) throws IOException {
            MessageDigest digest = sha256();
            long[] sum = new long[1];
            boolean isCanonical = rows.list((key, value) -> {
                throttle.accept(key.length() + value.length());
                digest.update(ByteBuffer.allocate(Integer.BYTES).putInt(0, key.length()));
                digest.update(key.asByteBuffer());
                digest.update(value.asByteBuffer());
                sum[0] += shorten(digest);
            });
            byte[] hash = ByteBuffer.allocate(Long.BYTES).putLong(sum[0]).array();
            strict.add(hash);
            hasRows = true;
            if (isCanonical) {
                json.add(hash);
            }
            (isCanonical ? values : undeclared).add(sum[0]);
        }

        /**
         * The hashes of all that was added.
         *
         * @param parts the number of state machines, plus the hash of the declared states' schemas
         */
        public StateHash build(int parts) {
            boolean isWhole = !hasEmptyPart && !strict.isEmpty;
            StateDigest digest = unordered.digest(parts);
            return new StateHash(
                    isWhole ? shorten(strict.digest) : NONE,
                    hasRows || strict.isEmpty ? new StateDigest(StateDigest.Kind.ROWS, parts, 0, 0) : digest,
                    values.isEmpty() ? NONE : shorten(json.digest),
                    values.isEmpty() ? NONE : combine(values),
                    isWhole ? combine(List.of(combine(values), combine(undeclared))) : NONE,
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
        return json != NONE && (json == other.json || declared == other.declared);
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

    public Bytes encode() {
        ByteBuffer target = ByteBuffer.allocate(BYTES);
        unordered.encode().writeTo(target);
        return Bytes.wrap(target.putLong(strict)
                .putLong(json)
                .putLong(declared)
                .putLong(whole)
                .putInt(jdk)
                .array());
    }

    /** Null if the bytes are no hash. */
    public static @Nullable StateHash decode(Bytes bytes) {
        StateDigest unordered = bytes.length() == BYTES ? StateDigest.decode(bytes.slice(0, StateDigest.BYTES)) : null;
        if (unordered == null) {
            return null;
        }
        ByteBuffer rest = bytes.slice(StateDigest.BYTES).asByteBuffer();
        return new StateHash(rest.getLong(), unordered, rest.getLong(), rest.getLong(), rest.getLong(), rest.getInt());
    }
}
