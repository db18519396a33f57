package io.raftkit.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftkit.model.Bytes;
import io.raftkit.model.CorruptRecordException;
import io.raftkit.spi.Envelope;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the messages of one connection. Each may arrive in pieces of any size:
 *
 * <pre>
 *   begin(length) → take(piece), until all bytes of the frame were taken → finish(...)
 * </pre>
 *
 * <p>Entries are decoded as they arrive, so that little work is left when the last byte of a long AppendEntries
 * arrives. Group and cluster, with which most messages begin, are decoded only once. Not thread-safe.
 */
public final class MessageReader {
    private static final int FINISHED = -1;

    private final AppendEntriesReader common = new AppendEntriesReader();
    private int frameBytes;
    private int takenBytes;
    private boolean isCommon;

    /** The bytes of a frame that protobuf must decode. */
    private byte @Nullable [] collected;

    /** A reader for a new connection. */
    public MessageReader() {}

    /** Begins a frame of {@code length} bytes. Discards the previous frame if that is incomplete. */
    public void begin(int length) {
        frameBytes = length;
        takenBytes = 0;
        collected = null;
    }

    /**
     * Reads all bytes of {@code piece}, which may be reused afterwards.
     *
     * @throws MalformedMessageException if no server sends such a message
     * @throws IllegalArgumentException if the bytes exceed the length of the frame
     */
    public void take(ByteBuffer piece) throws MalformedMessageException {
        int count = piece.remaining();
        if (takenBytes == FINISHED || count > frameBytes - takenBytes) {
            throw new IllegalArgumentException(count + " more bytes do not fit into a frame of " + frameBytes
                    + " bytes, of which " + takenBytes + " were already read");
        }
        try {
            if (takenBytes == 0) {
                isCommon = common.begin(piece, frameBytes);
            }
            if (isCommon) {
                common.take(piece);
            } else {
                collect(piece);
            }
        } catch (CorruptRecordException | IllegalArgumentException e) {
            throw malformed(e);
        }
        takenBytes += count;
    }

    private void collect(ByteBuffer piece) {
        byte[] target = collected;
        if (target == null) {
            target = new byte[frameBytes];
            collected = target;
        }
        piece.get(target, takenBytes, piece.remaining());
    }

    /**
     * Decodes the message when all bytes of its frame have been taken.
     *
     * @param ignored receives the number of bytes that were skipped, if any: fields or a type of message that this
     *     version does not know
     * @return empty if this version does not know the type of message
     * @throws MalformedMessageException if no server sends such a message
     * @throws IllegalStateException if bytes of the frame are missing, or the message was already decoded
     */
    public Optional<Envelope> finish(IntConsumer ignored) throws MalformedMessageException {
        if (takenBytes != frameBytes) {
            throw new IllegalStateException("the frame is incomplete or was already decoded");
        }
        takenBytes = FINISHED;
        try {
            if (isCommon && frameBytes > 0) {
                return Optional.of(common.finish());
            }
            Bytes frame = collected == null ? Bytes.EMPTY : Bytes.wrap(collected);
            collected = null;
            return MessageCodec.decodeAny(frame, ignored);
        } catch (InvalidProtocolBufferException | CorruptRecordException | IllegalArgumentException e) {
            throw malformed(e);
        }
    }

    /**
     * Wraps a decoding failure. That includes the IllegalArgumentException with which message constructors reject
     * invalid values.
     */
    private static MalformedMessageException malformed(Exception cause) {
        return MalformedMessageException.because("malformed message", cause);
    }
}
