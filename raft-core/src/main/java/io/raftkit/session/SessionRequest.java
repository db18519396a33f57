package io.raftkit.session;

import io.raftkit.model.Bytes;
import io.raftkit.model.EntryType;
import io.raftkit.model.LogEntry;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A client's request, or the leader's request to expire sessions: the payload of an entry of the type {@code SESSION}.
 * The encoding is big-endian, and begins with a byte for the kind.
 *
 * <p>Two features take effect only from {@code Levels.REVISED_RULES} on (ADR 0033): the tickets of prepared commands
 * (see {@link Apply}), and keeping results for handles (see {@link KeepAlive}). {@link Skip} and {@link KeepAlive}
 * encode the fields for them last, and stored entries may lack them.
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
     * @param sequence the number of the command in its session, from 1 on without gaps; {@link #UNORDERED} for a
     *     {@code PreparedCommand} that is sent by its {@link Handle}
     * @param answered the client has the answers up to this number, so that they can be discarded
     * @param ticket the number of a {@code PreparedCommand}, which is applied once under whichever sequence numbers it
     *     is sent; 0 for others. Tickets may have gaps
     * @param command the input of the state machine
     */
    record Apply(long session, long sequence, long answered, long ticket, Bytes command) implements SessionRequest {
        public Apply(long session, long sequence, long answered, Bytes command) {
            this(session, sequence, answered, 0, command);
        }

        /** The request that replaces this one if it is refused. */
        Skip skipped() {
            return new Skip(session, sequence, answered, ticket);
        }
    }

    /**
     * Replaces a command that a leader has permanently refused, so that those after it can be applied. If an earlier
     * attempt was applied anyway, this asks for its result.
     */
    record Skip(long session, long sequence, long answered, long ticket) implements SessionRequest {
        public Skip(long session, long sequence, long answered) {
            this(session, sequence, answered, 0);
        }
    }

    /**
     * Keeps an idle session open. It is answered after the session's earlier requests, and so shows which of them were
     * lost, unless it is a {@link #renewal}.
     *
     * @param keep if bit i is set, the result of command {@code keepFrom + i} is kept even after the client has it,
     *     because the holder of its {@link Handle} may ask for it
     */
    record KeepAlive(long session, long answered, long keepFrom, long keep) implements SessionRequest {
        public KeepAlive(long session, long answered) {
            this(session, answered, 0, 0);
        }

        /**
         * A keep-alive that may overtake the session's other requests, and is answered as soon as it is committed. It
         * is applied like any other. The index of its answer is one that the leader has applied.
         */
        public static KeepAlive renewal(long session, long answered) {
            return new KeepAlive(session, answered, RENEWAL, 0);
        }
    }

    /** Ends a session. */
    record Close(long session) implements SessionRequest {}

    /** A member declares or confirms a version of the application. From feature level 3 on; clients cannot send it. */
    record Declare(Bytes content) implements SessionRequest {}

    /** A member compares its results or its state with the others'. From feature level 4 on; clients cannot send it. */
    record Compare(Bytes content) implements SessionRequest {}

    /** A session that has been silent since the entry at {@code since}. */
    record Silent(long session, long since) {}

    /**
     * Ends the listed sessions, except those that have sent a request after their {@link Silent#since} entry.
     *
     * @param term the term of the leader that found the sessions idle. If the request is appended in another term, it
     *     ends no session
     */
    record Expire(long term, List<Silent> sessions) implements SessionRequest {
        /** The number of sessions that fit into a request of this length. */
        public static int fitting(int bytes) {
            return (bytes - 1 - Long.BYTES - Integer.BYTES) / (2 * Long.BYTES);
        }
    }

    /** The sequence number of a request that has no place in the order of its session. */
    long UNORDERED = 0;

    /** The {@link KeepAlive#keepFrom} that marks a {@link KeepAlive#renewal}. */
    long RENEWAL = -1;

    /** Bytes that an {@link Apply} request adds to a command; a ticket adds 8 more. */
    int HEADER_BYTES = 1 + 3 * Long.BYTES;

    byte OPEN = 1;
    byte APPLY = 2;
    byte KEEP_ALIVE = 3;
    byte CLOSE = 4;
    byte EXPIRE = 5;
    byte SKIP = 6;
    byte APPLY_PREPARED = 7;

    byte DECLARE = 8;
    byte COMPARE = 9;

    /** Whether an entry has a {@link Compare}. */
    static boolean compares(LogEntry entry) {
        return entry.type() == EntryType.SESSION
                && !entry.payload().isEmpty()
                && entry.payload().at(0) == COMPARE;
    }

    /** Whether an encoded request is one that only members make. */
    static boolean isOfMember(Bytes encoded) {
        return declares(encoded) || (!encoded.isEmpty() && encoded.at(0) == COMPARE);
    }

    /** Whether an encoded request is a {@link Declare}. */
    static boolean declares(Bytes encoded) {
        return !encoded.isEmpty() && encoded.at(0) == DECLARE;
    }

    /** Whether the encoded request opens a session, and so belongs to none yet. */
    static boolean opens(Bytes encoded) {
        return !encoded.isEmpty() && encoded.at(0) == OPEN;
    }

    /** Whether an encoded request is a {@link KeepAlive#renewal}. */
    static boolean renews(Bytes encoded) {
        return encoded.length() == 1 + 4 * Long.BYTES
                && encoded.at(0) == KEEP_ALIVE
                && encoded.longAt(1 + 2 * Long.BYTES) == RENEWAL;
    }

    /** The sessions that the request in an entry may end. */
    static List<Long> endedBy(LogEntry entry) {
        Bytes encoded = entry.payload();
        if (encoded.isEmpty() || (encoded.at(0) != CLOSE && encoded.at(0) != EXPIRE)) {
            return List.of();
        }
        return of(entry) instanceof Expire expire
                ? expire.sessions().stream().map(Silent::session).toList()
                : List.of(sessionOf(encoded));
    }

    /** Whether the encoded request has a command for the state machine. */
    static boolean hasCommand(Bytes encoded) {
        return !encoded.isEmpty() && (encoded.at(0) == APPLY || encoded.at(0) == APPLY_PREPARED);
    }

    /** The session to which an encoded request belongs; 0 if it belongs to none. */
    static long sessionOf(Bytes encoded) {
        byte kind = encoded.length() > Long.BYTES ? encoded.at(0) : OPEN;
        return kind == OPEN || kind == EXPIRE || isOfMember(encoded) ? 0 : encoded.longAt(1);
    }

    /** The encoded form. */
    default Bytes encode() {
        return switch (this) {
            case Apply apply -> write(apply);
            case Skip skip ->
                skip.ticket() == 0
                        ? write(SKIP, skip.session(), skip.sequence(), skip.answered())
                        : write(SKIP, skip.session(), skip.sequence(), skip.answered(), skip.ticket());
            case Open open ->
                write(1 + Integer.BYTES, target -> target.put(OPEN).putInt(open.timeoutMillis()));
            case KeepAlive alive ->
                alive.keep() == 0 && alive.keepFrom() != RENEWAL
                        ? write(KEEP_ALIVE, alive.session(), alive.answered())
                        : write(KEEP_ALIVE, alive.session(), alive.answered(), alive.keepFrom(), alive.keep());
            case Close close -> write(CLOSE, close.session());
            case Declare(Bytes content) ->
                write(1 + content.length(), target -> target.put(DECLARE).put(content.asByteBuffer()));
            case Compare(Bytes content) ->
                write(1 + content.length(), target -> target.put(COMPARE).put(content.asByteBuffer()));
            case Expire(long term, List<Silent> sessions) ->
                write(1 + Long.BYTES + Integer.BYTES + sessions.size() * 2 * Long.BYTES, target -> {
                    target.put(EXPIRE).putLong(term).putInt(sessions.size());
                    sessions.forEach(each -> target.putLong(each.session()).putLong(each.since()));
                });
        };
    }

    private static Bytes write(Apply apply) {
        int header = apply.ticket() == 0 ? HEADER_BYTES : HEADER_BYTES + Long.BYTES;
        byte[] encoded = new byte[header + apply.command().length()];
        ByteBuffer target = ByteBuffer.wrap(encoded)
                .put(apply.ticket() == 0 ? APPLY : APPLY_PREPARED)
                .putLong(apply.session())
                .putLong(apply.sequence())
                .putLong(apply.answered());
        if (apply.ticket() != 0) {
            target.putLong(apply.ticket());
        }
        apply.command().copyTo(encoded, header);
        return Bytes.wrap(encoded);
    }

    private static Bytes write(byte kind, long... fields) {
        return write(
                1 + fields.length * Long.BYTES,
                target -> target.put(kind).asLongBuffer().put(fields));
    }

    private static Bytes write(int size, Consumer<ByteBuffer> content) {
        byte[] encoded = new byte[size];
        content.accept(ByteBuffer.wrap(encoded));
        return Bytes.wrap(encoded);
    }

    /** Decodes the request in an entry. */
    static SessionRequest of(LogEntry entry) {
        SessionRequest request = decode(entry.payload());
        // An Expire of another term was forwarded by a deposed leader. Ignore it: an outage must not expire sessions.
        return request instanceof Expire expire && expire.term() != entry.term()
                ? new Expire(expire.term(), List.of())
                : request;
    }

    /**
     * Decodes the result of {@link #encode}; a decoded command shares the bytes of {@code encoded}.
     *
     * @throws IllegalArgumentException if the bytes are not a request
     */
    static SessionRequest decode(Bytes encoded) {
        if (encoded.length() >= HEADER_BYTES && encoded.at(0) == APPLY) { // the common case needs no ByteBuffer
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
                case APPLY_PREPARED ->
                    new Apply(
                            source.getLong(),
                            source.getLong(),
                            source.getLong(),
                            ticket(source),
                            encoded.slice(HEADER_BYTES + Long.BYTES));
                case KEEP_ALIVE ->
                    source.remaining() == 4 * Long.BYTES
                            ? new KeepAlive(source.getLong(), source.getLong(), source.getLong(), source.getLong())
                            : new KeepAlive(source.getLong(), source.getLong());
                case DECLARE -> new Declare(encoded.slice(1));
                case COMPARE -> new Compare(encoded.slice(1));
                case CLOSE -> new Close(source.getLong());
                case EXPIRE -> new Expire(source.getLong(), silent(source));
                case SKIP ->
                    new Skip(
                            source.getLong(),
                            source.getLong(),
                            source.getLong(),
                            source.remaining() == Long.BYTES ? source.getLong() : 0);
                default -> throw new IllegalArgumentException("unknown kind of session request: " + kind);
            };
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("the encoded session request is truncated", e);
        }
    }

    /**
     * Reads the ticket (number) of a {@code PreparedCommand}, which must be positive. With ticket 0, the request would
     * pass for an unprepared command, and could reach the log while members still run releases that cannot decode it.
     */
    private static long ticket(ByteBuffer source) {
        long ticket = source.getLong();
        if (ticket <= 0) {
            throw new IllegalArgumentException("the ticket of a prepared command must be positive, not " + ticket);
        }
        return ticket;
    }

    private static List<Silent> silent(ByteBuffer source) {
        List<Silent> sessions = new ArrayList<>();
        for (int left = source.getInt(); left > 0; left--) {
            sessions.add(new Silent(source.getLong(), source.getLong()));
        }
        return sessions;
    }
}
