package io.raftkit.session;

import io.raftkit.model.Bytes;
import io.raftkit.model.LogEntry;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A client's request, or the leader's request to expire sessions: the payload of an entry of the type {@code SESSION}.
 * Big-endian, and begins with a byte for the kind.
 */
public sealed interface SessionRequest {
    /**
     * Opens a session, whose id is the index of the entry.
     *
     * @param timeoutMillis the session expires when its client has been silent for so long
     */
    record Open(int timeoutMillis) implements SessionRequest {}

    /**
     * Applies a command once, however often it is sent.
     *
     * @param session the session
     * @param sequence the number of the command in its session, from 1 on without gaps
     * @param answered the client has the answers up to this number, so that they can be discarded
     * @param command the input of the state machine
     */
    record Apply(long session, long sequence, long answered, Bytes command) implements SessionRequest {}

    /**
     * Replaces a command that a leader has permanently refused, so that those after it can be applied. If an earlier
     * attempt was applied anyway, this asks for its result.
     */
    record Skip(long session, long sequence, long answered) implements SessionRequest {}

    /** Keeps an idle session open. */
    record KeepAlive(long session, long answered) implements SessionRequest {}

    /** Ends a session. */
    record Close(long session) implements SessionRequest {}

    /** A session that has been silent since the entry at {@code since}. */
    record Silent(long session, long since) {}

    /**
     * Ends sessions, except those that have sent something since.
     *
     * @param term the term of the leader that has measured their silence; in an entry of another term, this ends none
     */
    record Expire(long term, List<Silent> sessions) implements SessionRequest {}

    /** Bytes that a request adds to a command. */
    int HEADER_BYTES = 1 + 3 * Long.BYTES;

    byte OPEN = 1;
    byte APPLY = 2;
    byte KEEP_ALIVE = 3;
    byte CLOSE = 4;
    byte EXPIRE = 5;
    byte SKIP = 6;

    /** Whether the encoded request opens a session, and so belongs to none yet. */
    static boolean opens(Bytes encoded) {
        return !encoded.isEmpty() && encoded.at(0) == OPEN;
    }

    /** The encoded form. */
    default Bytes encode() {
        if (this instanceof Apply apply) {
            byte[] encoded = new byte[HEADER_BYTES + apply.command().length()];
            ByteBuffer.wrap(encoded)
                    .put(APPLY)
                    .putLong(apply.session())
                    .putLong(apply.sequence())
                    .putLong(apply.answered());
            apply.command().copyTo(encoded, HEADER_BYTES);
            return Bytes.wrap(encoded);
        } else if (this instanceof Skip skip) {
            return write(
                    HEADER_BYTES,
                    target -> target.put(SKIP)
                            .putLong(skip.session())
                            .putLong(skip.sequence())
                            .putLong(skip.answered()));
        } else if (this instanceof Open open) {
            return write(1 + Integer.BYTES, target -> target.put(OPEN).putInt(open.timeoutMillis()));
        } else if (this instanceof KeepAlive alive) {
            return write(
                    1 + 2 * Long.BYTES,
                    target -> target.put(KEEP_ALIVE).putLong(alive.session()).putLong(alive.answered()));
        } else if (this instanceof Close close) {
            return write(1 + Long.BYTES, target -> target.put(CLOSE).putLong(close.session()));
        }
        Expire expire = (Expire) this;
        List<Silent> sessions = expire.sessions();
        return write(1 + Long.BYTES + Integer.BYTES + sessions.size() * 2 * Long.BYTES, target -> {
            target.put(EXPIRE).putLong(expire.term()).putInt(sessions.size());
            sessions.forEach(each -> target.putLong(each.session()).putLong(each.since()));
        });
    }

    private static Bytes write(int size, Consumer<ByteBuffer> content) {
        byte[] encoded = new byte[size];
        content.accept(ByteBuffer.wrap(encoded));
        return Bytes.wrap(encoded);
    }

    /** Decodes the request in an entry. */
    static SessionRequest of(LogEntry entry) {
        SessionRequest request = decode(entry.payload());
        // A leader that was replaced meanwhile has forwarded it: the outage must not count.
        return request instanceof Expire expire && expire.term() != entry.term()
                ? new Expire(expire.term(), List.of())
                : request;
    }

    /**
     * Decodes the result of {@link #encode}; a command shares its bytes.
     *
     * @throws IllegalArgumentException if the bytes are not a request
     */
    static SessionRequest decode(Bytes encoded) {
        if (encoded.length() >= HEADER_BYTES && encoded.at(0) == APPLY) { // almost all are: allocate no buffer
            return new Apply(
                    encoded.longAt(1),
                    encoded.longAt(1 + Long.BYTES),
                    encoded.longAt(1 + 2 * Long.BYTES),
                    encoded.slice(HEADER_BYTES));
        }
        ByteBuffer source = encoded.asByteBuffer();
        try {
            byte kind = source.get();
            return switch (kind) {
                case OPEN -> new Open(source.getInt());
                case APPLY -> throw new BufferUnderflowException();
                case KEEP_ALIVE -> new KeepAlive(source.getLong(), source.getLong());
                case CLOSE -> new Close(source.getLong());
                case EXPIRE -> new Expire(source.getLong(), silent(source));
                case SKIP -> new Skip(source.getLong(), source.getLong(), source.getLong());
                default -> throw new IllegalArgumentException("a session has no request " + kind);
            };
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("the request of a session is incomplete", e);
        }
    }

    private static List<Silent> silent(ByteBuffer source) {
        List<Silent> sessions = new ArrayList<>();
        for (int left = source.getInt(); left > 0; left--) {
            sessions.add(new Silent(source.getLong(), source.getLong()));
        }
        return sessions;
    }
}
