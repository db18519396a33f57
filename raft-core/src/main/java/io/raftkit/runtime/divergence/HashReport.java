package io.raftkit.runtime.divergence;

import io.raftkit.consensus.Message.ChecksumsResponse;
import io.raftkit.model.Bytes;
import io.raftkit.model.ReplicaDifference;
import io.raftkit.runtime.checksum.StateHash;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A request for a {@link StateHash}, or the answer. It travels in a {@link ChecksumsResponse} without entries.
 *
 * @param wanted the entry after which the receiver should hash its state, {@link #ONLY_ANSWER} or {@link #NO_ANSWER}
 * @param copiedAt the last entry that the sender may have got in another member's snapshot, or that was accepted
 * @param hash the sender's latest hash; null if it has none
 * @param version the sender's application version
 * @param difference the divergence that is recorded for the sender itself; null if it has none
 */
record HashReport(
        long wanted,
        long lastApplied,
        long copiedAt,
        boolean isHashing,
        @Nullable StateHash hash,
        int version,
        @Nullable ReplicaDifference difference) {
    static final long ONLY_ANSWER = 0;
    static final long NO_ANSWER = -1;

    private static final long FIRST_INDEX = 3;
    private static final int HEADER_BYTES = 3 * Long.BYTES + 1;

    ChecksumsResponse encode() {
        byte[] bytes = new byte[HEADER_BYTES + (hash == null ? 0 : StateHash.BYTES)];
        ByteBuffer target = ByteBuffer.wrap(bytes)
                .putLong(wanted)
                .putLong(lastApplied)
                .putLong(copiedAt)
                .put((byte) (isHashing ? 1 : 0));
        if (hash != null) {
            hash.writeTo(target);
        }
        return new ChecksumsResponse(FIRST_INDEX, 0, Bytes.wrap(bytes), version, difference);
    }

    /** Decodes the report that the message carries; null if it carries none. */
    static @Nullable HashReport in(ChecksumsResponse message) {
        Bytes bytes = message.checksums();
        if (message.firstIndex() != FIRST_INDEX || message.lastIndex() != 0 || bytes.length() < HEADER_BYTES) {
            return null;
        }
        return new HashReport(
                bytes.longAt(0),
                bytes.longAt(8),
                bytes.longAt(16),
                bytes.at(24) != 0,
                StateHash.decode(bytes.slice(HEADER_BYTES)),
                message.applicationVersion(),
                message.difference());
    }
}
