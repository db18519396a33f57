package io.raftkit.bench.compare.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import java.util.function.IntConsumer;

/**
 * etcd's own protocol: gRPC over HTTP/2. Each request is a stream of its own, with a frame of headers and one of data.
 * The response has data only if the request has succeeded, so its headers need not be decoded.
 */
final class EtcdProtocol {
    private static final byte DATA = 0;
    private static final byte HEADERS = 1;
    private static final byte RESET = 3;
    private static final byte SETTINGS = 4;
    private static final byte PING = 6;
    private static final byte GO_AWAY = 7;
    private static final byte WINDOW_UPDATE = 8;

    /** Flag of {@link #SETTINGS} and {@link #PING}. */
    private static final byte ACKNOWLEDGED = 1;

    /** Flag of {@link #HEADERS} and {@link #DATA}. */
    private static final byte END_OF_STREAM = 1;

    private static final byte END_OF_HEADERS = 4;

    private static final int FRAME_HEADER_BYTES = 9;
    private static final int MESSAGE_HEADER_BYTES = 5;

    /** The flow-control window: the bytes that the server may send before the client allows more. */
    private static final int WINDOW_BYTES = 1 << 30;

    private static final byte[] PUT = headers("Put");
    private static final byte[] GET = headers("Range");

    private final IntConsumer onResponse;
    private final Set<Integer> streamsWithData = new HashSet<>();
    private int stream = -1;
    private int unacknowledgedBytes;

    /** {@code onResponse} gets the stream of each complete response. */
    EtcdProtocol(IntConsumer onResponse) {
        this.onResponse = onResponse;
    }

    /** The HTTP/2 stream id of the last request. */
    int stream() {
        return stream;
    }

    /** The headers of a request (RFC 7541). All but {@code te} are named by their index in HPACK's static table. */
    private static byte[] headers(String method) {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        block.write(0x83); // :method POST
        block.write(0x86); // :scheme http
        block.write(0x04); // :path
        string("/etcdserverpb.KV/" + method, block);
        block.write(0x01); // :authority
        string("localhost", block);
        block.write(0x0f); // content-type, whose number is 15 + 16
        block.write(0x10);
        string("application/grpc", block);
        block.write(0x00); // a name follows
        string("te", block);
        string("trailers", block);
        return block.toByteArray();
    }

    private static void string(String text, ByteArrayOutputStream target) {
        target.write(text.length());
        target.writeBytes(text.getBytes(ISO_8859_1));
    }

    /** Writes what a client sends before its first request. */
    void greet(ByteBuffer target) {
        target.put("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(ISO_8859_1));
        frame(0, SETTINGS, (byte) 0, 0, target);
        frame(Integer.BYTES, WINDOW_UPDATE, (byte) 0, 0, target).putInt(WINDOW_BYTES);
    }

    private static ByteBuffer frame(int length, byte type, byte flags, int stream, ByteBuffer target) {
        return target.putInt(length << Byte.SIZE | type).put(flags).putInt(stream);
    }

    /** Writes a request that sets a key. */
    void put(String key, byte[] value, ByteBuffer target) {
        request(PUT, message(key, value), target);
    }

    /** Writes a request that reads a key linearizably. */
    void get(String key, ByteBuffer target) {
        request(GET, message(key, new byte[0]), target);
    }

    /** A {@code PutRequest} with key and value, or a {@code RangeRequest} with a key alone. */
    private static byte[] message(String key, byte[] value) {
        ByteArrayOutputStream message = new ByteArrayOutputStream();
        field(1, key.getBytes(ISO_8859_1), message);
        if (value.length > 0) {
            field(2, value, message);
        }
        return message.toByteArray();
    }

    private static void field(int number, byte[] bytes, ByteArrayOutputStream target) {
        target.write(number << 3 | 2);
        int length = bytes.length;
        for (; length > 0x7f; length >>>= 7) {
            target.write((length & 0x7f) | 0x80);
        }
        target.write(length);
        target.writeBytes(bytes);
    }

    private void request(byte[] headers, byte[] message, ByteBuffer target) {
        stream += 2;
        frame(headers.length, HEADERS, END_OF_HEADERS, stream, target).put(headers);
        frame(MESSAGE_HEADER_BYTES + message.length, DATA, END_OF_STREAM, stream, target)
                .put((byte) 0) // not compressed
                .putInt(message.length)
                .put(message);
    }

    /**
     * Consumes what the server has sent, except an incomplete frame at its end.
     *
     * @param reply gets the control frames that the client has to send
     * @throws IOException if the server has refused a request
     */
    void receive(ByteBuffer received, ByteBuffer reply) throws IOException {
        while (received.remaining() >= FRAME_HEADER_BYTES) {
            int start = received.position();
            int length = received.getInt(start) >>> Byte.SIZE;
            if (received.remaining() < FRAME_HEADER_BYTES + length) {
                break;
            }
            byte type = received.get(start + 3);
            byte flags = received.get(start + 4);
            ByteBuffer payload = received.slice(start + FRAME_HEADER_BYTES, length);
            received.position(start + FRAME_HEADER_BYTES + length);
            int answered = received.getInt(start + 5);
            if (type == DATA) {
                streamsWithData.add(answered);
            }
            if (handle(type, flags, payload, reply)) {
                if (!streamsWithData.remove(answered)) {
                    throw new IOException("etcd has refused a request: " + ISO_8859_1.decode(payload));
                }
                onResponse.accept(answered);
            }
        }
    }

    /** Handles a frame; returns whether it ends the response. */
    private boolean handle(byte type, byte flags, ByteBuffer payload, ByteBuffer reply) throws IOException {
        switch (type) {
            case DATA -> allowMore(payload.remaining(), reply);
            case HEADERS -> {
                return (flags & END_OF_STREAM) != 0;
            }
            case SETTINGS, PING -> {
                if ((flags & ACKNOWLEDGED) == 0) {
                    int length = type == PING ? payload.remaining() : 0;
                    frame(length, type, ACKNOWLEDGED, 0, reply).put(payload.limit(length));
                }
            }
            case RESET, GO_AWAY -> throw new IOException("etcd has reset a request or closed the connection");
            default -> {}
        }
        return false;
    }

    private void allowMore(int bytes, ByteBuffer reply) {
        unacknowledgedBytes += bytes;
        if (unacknowledgedBytes > WINDOW_BYTES / 2) {
            frame(Integer.BYTES, WINDOW_UPDATE, (byte) 0, 0, reply).putInt(unacknowledgedBytes);
            unacknowledgedBytes = 0;
        }
    }
}
