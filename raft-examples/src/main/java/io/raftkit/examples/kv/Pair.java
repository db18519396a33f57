package io.raftkit.examples.kv;

import io.raftkit.model.Bytes;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/**
 * A key and its value.
 *
 * @param version greater than that of every earlier write; 0 if the value was written before all members of the cluster
 *     supported {@link Commands#VERSION}
 * @param expires the expiry time in seconds since 1970; 0 for never
 */
public record Pair(String key, Bytes value, long version, long expires) {
    private static final int HEADER_BYTES = 2 * Long.BYTES;

    /** The length of an {@code ETag} that is a digest of the value: 32 hexadecimal digits in quotes. */
    private static final int DIGEST_LENGTH = 2 * Digest.SHORT_BYTES + 2;

    /** A pair without a version, which does not expire. */
    public Pair(String key, Bytes value) {
        this(key, value, 0, 0);
    }

    /** Identifies the value among all that the key has had, as an HTTP {@code ETag}. */
    public String tag() {
        return version == 0 ? digestTag() : '"' + Long.toString(version) + '"';
    }

    /**
     * Whether this value matches one of the comma-separated {@code ETag}s, by its {@link #tag} or by the digest that
     * would be its tag without a version.
     */
    boolean hasOneOf(String tags) {
        List<String> all = Stream.of(tags.split(",")).map(String::strip).toList();
        boolean mayBeDigest = all.stream().anyMatch(tag -> tag.length() == DIGEST_LENGTH);
        return all.contains(tag()) || (mayBeDigest && all.contains(digestTag()));
    }

    private String digestTag() {
        return '"' + HexFormat.of().formatHex(Digest.ofShort(value).toByteArray()) + '"';
    }

    /** The pair as it is stored under its key: expiry, version, value. */
    static Bytes stored(long expires, long version, Bytes value) {
        byte[] stored = new byte[HEADER_BYTES + value.length()];
        ByteBuffer.wrap(stored).putLong(expires).putLong(version);
        value.copyTo(stored, HEADER_BYTES);
        return Bytes.wrap(stored);
    }

    static Pair of(String key, Bytes stored) {
        return new Pair(key, valueIn(stored), stored.longAt(Long.BYTES), expiryIn(stored));
    }

    static long expiryIn(Bytes stored) {
        return stored.longAt(0);
    }

    static Bytes valueIn(Bytes stored) {
        return stored.slice(HEADER_BYTES);
    }
}
