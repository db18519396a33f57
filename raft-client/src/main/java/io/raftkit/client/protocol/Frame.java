package io.raftkit.client.protocol;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.raftkit.client.HostReport;
import io.raftkit.client.ServerReport;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Published;
import io.raftkit.transport.netty.wire.ProtocolViolationException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * A request of a client, or the reply. All have the same parts, whose meaning depends on the kind. Encoded as the kind
 * (1 byte), the number and the value (8 each), the length of the text (2), the text as UTF-8, and the body. In
 * protocol 2, the length of the group's name (1) and the name come first.
 *
 * @param kind decides what the other parts mean
 * @param number the number of the request, which the reply repeats
 * @param value a number whose meaning depends on the kind, usually a log index
 * @param text a short text, whose meaning depends on the kind
 * @param body the remaining bytes
 */
public record Frame(Kind kind, long number, long value, String text, Bytes body) {
    /** The type of a frame. */
    public enum Kind {
        /** The body is an encoded {@code SessionRequest}, for example a command. */
        COMMAND(1),
        /** The text is the consistency, the body the query. */
        READ(2),
        /**
         * Asks for the events after the index {@code value}. The text selects the state machines:
         * {@link Frame#EVENTS_OF_FIRST} or {@link Frame#EVENTS_OF_ALL}.
         */
        EVENTS(3),
        /** The client no longer waits for the reply to the request with this number. */
        CANCEL(4),
        /** The body is the result, {@code value} its index. */
        ANSWER(5),
        /** The body holds the events. */
        PUBLISHED(6),
        /** See {@link Failure}. */
        FAILURE(7),
        /** The text is the id of the leader, empty if none is known, and the body the cluster id as text. */
        LEADER(8),
        /** Asks for a {@link ServerReport}, and for the {@link ExecutingQueries}. */
        STATUS(9),
        /** Replaces the configuration at the index {@code value} with the body; with a text, see {@link Requests}. */
        MEMBERS(10),
        /** Requests a leadership transfer; the text is the target's id, or empty. */
        TRANSFER(11),
        /** Asks for a snapshot, whose index is in the answer; with a text, see {@link Requests}. */
        SNAPSHOT(12),
        /** A {@link MemberPorts}. Not sent to clients of the first revision, which would close the connection. */
        SERVERS(13),
        /**
         * Protocol 2: asks a host to serve the group on this connection. Its answer has the same kind and number, and
         * the cluster id as text in the body. Requests then reach that replica only, never a later one of the same
         * name.
         */
        ATTACH(14),
        /**
         * Protocol 2: refuses or ends an attachment. From a host, the number is that of the {@link #ATTACH} request,
         * {@code value} the code of a {@link ClientHandshake.Remedy}, and the text the reason.
         */
        DETACH(15),
        /** Protocol 2, for {@link Frame#HOST}: asks for a {@link HostReport}; with a text, of that group only. */
        GROUPS(16),
        /**
         * Protocol 2, for {@link Frame#HOST}: an operation on a host, such as creating a group; see {@link Requests}.
         */
        PLACE(17);

        public final byte code;

        Kind(int code) {
            this.code = (byte) code;
        }

        /** Whether a request changes state. Such a request may be resent only if it certainly had no effect. */
        public boolean hasEffect() {
            return this == COMMAND || this == MEMBERS || this == TRANSFER || this == PLACE;
        }

        private static Kind of(byte code) throws ProtocolViolationException {
            for (Kind kind : KINDS) {
                if (kind.code == code) {
                    return kind;
                }
            }
            throw new ProtocolViolationException("there is no frame of the kind " + code);
        }
    }

    /** In place of a group's name, in frames that concern the host itself. */
    public static final String HOST = "";

    /** Asks for the events of the first or only state machine. */
    public static final String EVENTS_OF_FIRST = "first";

    /** Asks for the events of all state machines, with the prefixes that name their state machine. */
    public static final String EVENTS_OF_ALL = "all";

    private static final Kind[] KINDS = Kind.values();
    private static final int HEAD_BYTES = 1 + 2 * Long.BYTES + Short.BYTES;
    private static final int LENGTH_BYTES = 4;

    /** Frames are copied together into buffers of this size, unless one is longer. */
    private static final int BUFFER_BYTES = 128 << 10;

    /** The length of a frame with such a text and body. */
    public static int length(String text, Bytes body) {
        return HEAD_BYTES + (text.isEmpty() ? 0 : text.getBytes(StandardCharsets.UTF_8).length) + body.length();
    }

    public int length() {
        return length(text, body);
    }

    /** A request whose number and {@code value} are 0, and whose text is empty. */
    public static Frame request(Kind kind, Bytes body) {
        return new Frame(kind, 0, 0, "", body);
    }

    /** A copy of this frame with another request number. */
    public Frame numbered(long other) {
        return new Frame(kind, other, value, text, body);
    }

    /** The result in an {@code ANSWER}, with its index. */
    public Applied applied() {
        return new Applied(value, body);
    }

    /** The cluster that a server names in a frame of the kind {@code ATTACH} or {@code LEADER}. */
    public ClusterId cluster() {
        return new ClusterId(UUID.fromString(body.toUtf8()));
    }

    /** The bytes with which the frames of a group begin in protocol 2. */
    public static Bytes prefix(String group) {
        return Bytes.utf8((char) group.length() + group); // a name has at most 64 characters of ASCII
    }

    /** Reads the group name at the start of a protocol 2 frame. {@code encoded} must not be empty. */
    public static String groupOf(Bytes encoded) throws ProtocolViolationException {
        int length = encoded.at(0);
        if (length < 0 || length >= encoded.length()) {
            throw new ProtocolViolationException("a frame does not begin with the name of a group");
        }
        return encoded.slice(1, length).toUtf8();
    }

    /** The bytes of a protocol 2 frame after its {@linkplain #groupOf group name}. */
    public static Bytes withoutGroup(Bytes encoded) {
        return encoded.slice(1 + encoded.at(0));
    }

    private void writeTo(ByteBuffer target, Bytes prefix) {
        int length = length();
        prefix.writeTo(target.putInt(prefix.length() + length));
        target.put(kind.code).putLong(number).putLong(value);
        target.putShort((short) (length - HEAD_BYTES - body.length()));
        if (!text.isEmpty()) {
            target.put(text.getBytes(StandardCharsets.UTF_8));
        }
        body.writeTo(target);
    }

    /** Sends frames of protocol 1. */
    static void write(Channel channel, List<Frame> frames) {
        append(channel, Bytes.EMPTY, frames);
        channel.flush();
    }

    /** Writes the frames without a flush. {@code prefix} is empty in protocol 1. */
    // A failed write closes the connection, and the close listener handles that.
    @SuppressWarnings("FutureReturnValueIgnored")
    public static void append(Channel channel, Bytes prefix, List<Frame> frames) {
        int before = LENGTH_BYTES + prefix.length();
        int next = 0;
        while (next < frames.size()) {
            int end = next;
            int bytes = 0;
            do {
                bytes += before + frames.get(end++).length();
            } while (end < frames.size() && bytes + before + frames.get(end).length() <= BUFFER_BYTES);
            ByteBuf buffer = channel.alloc().ioBuffer(bytes, bytes);
            ByteBuffer target = buffer.internalNioBuffer(0, bytes);
            for (; next < end; next++) {
                frames.get(next).writeTo(target, prefix);
            }
            channel.write(buffer.writerIndex(bytes), channel.voidPromise());
        }
    }

    /**
     * Decodes a frame. Its body is a view of {@code encoded}, not a copy.
     *
     * @throws ProtocolViolationException if the bytes are not a frame
     */
    public static Frame decode(Bytes encoded) throws ProtocolViolationException {
        if (encoded.length() < HEAD_BYTES) {
            throw new ProtocolViolationException("a frame of " + encoded.length() + " bytes is too short");
        }
        Kind kind = Kind.of(encoded.at(0));
        int textBytes = encoded.intAt(HEAD_BYTES - Integer.BYTES) & 0xFFFF;
        if (encoded.length() < HEAD_BYTES + textBytes) {
            throw new ProtocolViolationException("a frame of the kind " + kind + " is incomplete");
        }
        String text = textBytes == 0 ? "" : encoded.slice(HEAD_BYTES, textBytes).toUtf8();
        return new Frame(
                kind, encoded.longAt(1), encoded.longAt(1 + Long.BYTES), text, encoded.slice(HEAD_BYTES + textBytes));
    }

    /** The body of {@link Kind#PUBLISHED}: for each entry its index, the number of events, and each with its length. */
    public static Bytes encode(List<Published> published) {
        int length = 0;
        for (Published entry : published) {
            length += Long.BYTES + Integer.BYTES;
            for (Bytes event : entry.events()) {
                length += Integer.BYTES + event.length();
            }
        }
        ByteBuffer encoded = ByteBuffer.allocate(length);
        for (Published entry : published) {
            encoded.putLong(entry.index()).putInt(entry.events().size());
            for (Bytes event : entry.events()) {
                event.writeTo(encoded.putInt(event.length()));
            }
        }
        return Bytes.wrap(encoded.array());
    }

    /** Reads the result of {@link #encode}. The events are views of {@code encoded}, not copies. */
    public static List<Published> decodePublished(Bytes encoded) {
        List<Published> published = new ArrayList<>();
        int at = 0;
        while (at < encoded.length()) {
            long index = encoded.longAt(at);
            int count = encoded.intAt(at + Long.BYTES);
            at += Long.BYTES + Integer.BYTES;
            List<Bytes> events = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                int length = encoded.intAt(at);
                events.add(encoded.slice(at + Integer.BYTES, length));
                at += Integer.BYTES + length;
            }
            published.add(new Published(index, events));
        }
        return published;
    }
}
