package io.raftkit.runtime.checksum;

import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateRows;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A summary of a state that does not depend on the order of its rows, or of the bytes in a value or capture: hash
 * tables write equal content in different orders. The arithmetic is part of the protocol.
 *
 * @param parts the number of state machines, plus a hash of their declared states' schemas; two digests are comparable
 *     only if this value is equal
 * @param size the number of rows, or of captured bytes
 */
public record StateDigest(Kind kind, int parts, long size, long sum) {
    static final int BYTES = 24;

    /** What the digest was computed from. The ordinals are stored and sent, so the order must not change. */
    public enum Kind {
        ROWS,
        CAPTURE,
        /**
         * A capture whose bytes can differ for equal content. It is compressed or has back references, so that the
         * order changes its bytes. Or it has a number with an exponent, whose digits depend on the JDK: 2.0E23 was
         * 1.9999999999999998E23 before JDK 19.
         */
        OPAQUE_CAPTURE,
        /**
         * A capture at a restart, before the node restored its snapshot. The state at the very first start may have
         * been different.
         */
        LATER_CAPTURE
    }

    /** The digest of all rows; null if {@code listRows} returns false for one of the state machines. */
    static @Nullable StateDigest ofRows(List<StateRows> machines) {
        long[] countAndSum = new long[2];
        BiConsumer<Bytes, Bytes> rows = (key, value) -> {
            long row = 0;
            for (int i = 0; i < key.length(); i++) {
                row = mix(row + key.at(i));
            }
            for (int i = 0; i < value.length(); i++) {
                row += mix(value.at(i));
            }
            countAndSum[0]++;
            countAndSum[1] += mix(row);
        };
        return machines.stream().allMatch(machine -> machine.listRows(rows))
                ? new StateDigest(Kind.ROWS, machines.size(), countAndSum[0], countAndSum[1])
                : null;
    }

    static StateDigest ofCaptures(List<StateMachine> machines, int shapes, boolean isLater) throws IOException {
        ByteSum bytes = new ByteSum();
        for (StateMachine machine : machines) {
            bytes.beginPart();
            try (StateMachine.Capture capture = machine.capture()) {
                capture.writeTo(bytes);
            }
        }
        bytes.hasExponent = false; // initial states are only reported, and a survey judges those of nearly equal size
        StateDigest digest = bytes.digest(machines.size() + shapes);
        return isLater ? new StateDigest(Kind.LATER_CAPTURE, digest.parts, digest.size, digest.sum) : digest;
    }

    static final class ByteSum extends OutputStream {
        /** The signatures of Java's serialization, gzip with deflate, zip, zstd and LZ4. */
        private static final Pattern OPAQUE = Pattern.compile("(..){0,14}(aced0005|1f8b08|504b0304|28b52ffd|04224d18"
                // zlib at its four levels, with a first block that is compressed or the only one
                + "|78(01|5e|9c|da)(.[2-5a-d]|01)(..){5})");

        /** How many leading bytes are searched for those signatures, which may follow an application's header. */
        private static final int HEADER_BYTES = 16;

        /** zlib needs eight bytes to be recognized, which is the length of its shortest stream. */
        private static final int SEARCHED_BYTES = HEADER_BYTES + 6;

        /** The summand of each unsigned byte. */
        private static final long[] MIXED =
                LongStream.range(0, 256).map(each -> mix((byte) each)).toArray();

        private long start;
        private long size;
        private long sum;
        private final StringBuilder header = new StringBuilder();
        private boolean isCompressed;

        /** How many of the five steps of {@code \d \. \d+ E [-\d]} the last bytes match. */
        private int matched;

        private boolean hasExponent;

        void beginPart() {
            start = size;
            header.setLength(0);
        }

        boolean isPartEmpty() {
            return start == size;
        }

        boolean isCompressed() {
            return isCompressed;
        }

        StateDigest digest(int parts) {
            return new StateDigest(isCompressed || hasExponent ? Kind.OPAQUE_CAPTURE : Kind.CAPTURE, parts, size, sum);
        }

        @Override
        public void write(int value) {
            if (size++ - start < SEARCHED_BYTES) {
                isCompressed |= OPAQUE.matcher(HexFormat.of().toHexDigits(header, (byte) value))
                        .lookingAt();
            }
            sum += mix((byte) value);
            findExponent((byte) value);
        }

        @Override
        public void write(byte[] bytes, int from, int length) {
            int end = Objects.checkFromIndexSize(from, length, bytes.length) + length;
            int at = from;
            while (at < end && size - start < SEARCHED_BYTES) {
                write(bytes[at++]);
            }
            size += end - at;
            long added = 0;
            for (; at < end; at++) {
                added += MIXED[bytes[at] & 0xff];
                if (matched > 0 || at + 1 == end || bytes[at + 1] == '.') { // a match begins only before a point
                    findExponent(bytes[at]);
                }
            }
            sum += added;
        }

        private void findExponent(byte next) {
            boolean isDigit = next >= '0' && next <= '9';
            hasExponent |= matched == 4 && (isDigit || next == '-');
            if (isDigit) {
                matched = matched == 2 || matched == 3 ? 3 : 1;
            } else if (next == '.') {
                matched = matched == 1 || matched == 3 ? 2 : 0;
            } else {
                matched = next == 'E' && matched == 3 ? 4 : 0;
            }
        }
    }

    /** A step of SplitMix64. */
    private static long mix(long value) {
        long z = value + 0x9E37_79B9_7F4A_7C15L;
        z = (z ^ (z >>> 30)) * 0xBF58_476D_1CE4_E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D0_49BB_1331_11EBL;
        return z ^ (z >>> 31);
    }

    /** Whether the digests show different states; false if they are not comparable. */
    public boolean differsFrom(StateDigest other) {
        if (parts != other.parts || (kind == Kind.ROWS) != (other.kind == Kind.ROWS)) {
            return false;
        }
        if (kind == other.kind && (kind == Kind.ROWS || kind == Kind.CAPTURE)) {
            return !equals(other);
        }
        return lacksDataOf(other) || other.lacksDataOf(this);
    }

    /**
     * Whether both digests are of uncompressed captures of nearly the same length. Their difference may then be
     * harmless, such as a timestamp that the capture embeds.
     */
    public boolean isCloseTo(StateDigest other) {
        return kind == Kind.CAPTURE && other.kind == kind && Math.abs(size - other.size) <= ByteSum.HEADER_BYTES;
    }

    /**
     * Whether this state is clearly less than half the size of the other. False for {@link Kind#LATER_CAPTURE}, because
     * the program may load its initial rows only once.
     */
    private boolean lacksDataOf(StateDigest other) {
        return kind != Kind.LATER_CAPTURE && other.size > 2 * size + ByteSum.HEADER_BYTES;
    }

    public String amount() {
        return size + (kind == Kind.ROWS ? " rows" : " bytes");
    }

    @SuppressWarnings("EnumOrdinal")
    public Bytes encode() {
        byte[] bytes = new byte[BYTES];
        ByteBuffer.wrap(bytes)
                .putInt(kind.ordinal())
                .putInt(parts)
                .putLong(size)
                .putLong(sum);
        return Bytes.wrap(bytes);
    }

    /** Decodes a digest; null if the length is wrong, or the kind is unknown to this release. */
    @SuppressWarnings("EnumOrdinal")
    public static @Nullable StateDigest decode(Bytes bytes) {
        if (bytes.length() != BYTES || bytes.intAt(0) < 0 || bytes.intAt(0) >= Kind.values().length) {
            return null;
        }
        return new StateDigest(Kind.values()[bytes.intAt(0)], bytes.intAt(4), bytes.longAt(8), bytes.longAt(16));
    }
}
