package io.raftkit.storage.mapdb.maps;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.mapdb.DataInput2;
import org.mapdb.DataOutput2;
import org.mapdb.Serializer;

/**
 * Serializes the keys of a hash map unchanged, and hashes them alike in every process.
 *
 * <p>MapDB places a key by its {@code hashCode()}. If that differs between processes, the key's serialized bytes are
 * hashed instead. Other keys stay where MapDB puts them, so that stored maps find their keys and keep their order.
 */
public final class HashedKeys<K> implements Serializer<K> {
    /** The multiplier of Fibonacci hashing: MapDB uses the high bits of a hash first. */
    private static final int GOLDEN_RATIO = 0x9e37_79b9;

    /** Which keys are hashed by their serialized bytes. The constant names are stored on disk: do not rename them. */
    enum ByBytes {
        NONE,
        /** Keys that contain an object with an identity hash code. See {@link IdentityHashes}. */
        UNSTABLE,
        ALL
    }

    private final Serializer<K> keys;
    private final Serializer<K> corrected;

    /** Whether the application's serializer has a hash function of its own. */
    private final boolean hasOwnHash;

    private volatile ByBytes byBytes = ByBytes.UNSTABLE;

    public HashedKeys(Serializer<K> keys) {
        this.keys = keys instanceof HashedKeys<K> wrapped ? wrapped.keys : keys;
        this.corrected = CorrectedSerializers.ofObjects(this.keys);
        this.hasOwnHash = !IdentityHashes.method(this.keys.getClass(), "hashCode", Object.class, int.class)
                .getDeclaringClass()
                .getName()
                .startsWith("org.mapdb.");
    }

    void place(ByBytes which) {
        byBytes = which;
    }

    /** Whether a key's hash may differ between processes. Examines a decoded copy, so cache fields have no effect. */
    boolean isUnstable(K key) {
        if (hasOwnHash) {
            return false;
        }
        try {
            byte[] bytes = bytesOf(key);
            return IdentityHashes.occurIn(keys.deserialize(new DataInput2.ByteArray(bytes), bytes.length));
        } catch (IOException | RuntimeException e) {
            return false; // the map cannot contain this key, and a lookup finds nothing
        }
    }

    private boolean isPlacedByBytes(K key) {
        ByBytes which = byBytes;
        return which == ByBytes.ALL || (which == ByBytes.UNSTABLE && isUnstable(key));
    }

    private byte[] bytesOf(K key) {
        DataOutput2 output = new DataOutput2();
        try {
            corrected.serialize(output, key);
        } catch (IOException e) {
            throw new UncheckedIOException("a key of " + key.getClass() + " cannot be serialized", e);
        }
        return output.copyBytes();
    }

    @Override
    public int hashCode(K key, int seed) {
        if (!isPlacedByBytes(key)) {
            return keys.hashCode(key, seed);
        }
        CRC32C checksum = new CRC32C();
        checksum.update(bytesOf(key));
        return ((int) checksum.getValue() + seed) * GOLDEN_RATIO;
    }

    @Override
    public boolean equals(K first, K second) {
        return keys.equals(first, second) || (isPlacedByBytes(first) && Arrays.equals(bytesOf(first), bytesOf(second)));
    }

    @Override
    public void serialize(DataOutput2 output, K key) throws IOException {
        corrected.serialize(output, key);
    }

    @Override
    public K deserialize(DataInput2 input, int bytes) throws IOException {
        return corrected.deserialize(input, bytes);
    }

    @Override
    public boolean isTrusted() {
        return keys.isTrusted();
    }
}
