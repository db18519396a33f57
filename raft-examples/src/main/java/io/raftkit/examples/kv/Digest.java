package io.raftkit.examples.kv;

import io.raftkit.model.Bytes;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Computes SHA-256 digests. */
final class Digest {
    /** The length of a short digest, which is enough to tell contents apart. */
    static final int SHORT_BYTES = 16;

    private Digest() {}

    static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java runtime lacks the required algorithm SHA-256", e);
        }
    }

    /** The first {@link #SHORT_BYTES} of the digest. */
    static Bytes ofShort(Bytes content) {
        MessageDigest sha256 = sha256();
        sha256.update(content.asByteBuffer());
        return Bytes.wrap(sha256.digest(), 0, SHORT_BYTES);
    }
}
