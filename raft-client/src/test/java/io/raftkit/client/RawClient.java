package io.raftkit.client;

import io.raftkit.Consistency;
import io.raftkit.client.protocol.ClientHandshake;
import io.raftkit.client.protocol.ClientHandshake.Hello;
import io.raftkit.client.protocol.Frame;
import io.raftkit.client.protocol.Frame.Kind;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** A connection without a {@link RaftClient}. */
final class RawClient implements AutoCloseable {
    private final Socket socket;

    RawClient(Endpoint server) throws IOException {
        String address = server.address();
        int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(60_000);
    }

    void send(byte[] bytes) throws IOException {
        try {
            socket.getOutputStream().write(bytes);
        } catch (SocketException e) {
            // The server has closed the connection.
        }
    }

    void sendFrame(byte[] content) throws IOException {
        DataOutputStream target = new DataOutputStream(socket.getOutputStream());
        target.writeInt(content.length);
        target.write(content);
        target.flush();
    }

    void sendRequest(Frame request) throws IOException {
        Bytes text = Bytes.utf8(request.text());
        ByteBuffer encoded = ByteBuffer.allocate(request.length())
                .put(request.kind().code)
                .putLong(request.number())
                .putLong(request.value())
                .putShort((short) text.length())
                .put(text.toByteArray())
                .put(request.body().toByteArray());
        sendFrame(encoded.array());
    }

    /** The next frame that answers a request. */
    Frame receiveReply() throws Exception {
        Frame frame = receive();
        while (frame.kind() == Kind.LEADER || frame.kind() == Kind.SERVERS) {
            frame = receive();
        }
        return frame;
    }

    /** Sends them together, so that the server reads all before it writes an answer. */
    void sendQueries(int count) throws IOException {
        String level = Consistency.LOCAL.toString();
        int length = Frame.length(level, Bytes.EMPTY);
        ByteBuffer frames = ByteBuffer.allocate(count * (Integer.BYTES + length));
        for (int number = 1; number <= count; number++) {
            frames.putInt(length).put((byte) 2).putLong(number).putLong(0).putShort((short) level.length());
            frames.put(level.getBytes(StandardCharsets.US_ASCII));
        }
        send(frames.array());
    }

    /** The next frame that is no keep-alive. */
    Frame receive() throws Exception {
        DataInputStream source = new DataInputStream(socket.getInputStream());
        int length = 0;
        while (length == 0) {
            length = source.readInt();
        }
        return Frame.decode(Bytes.wrap(source.readNBytes(length)));
    }

    ClientHandshake.Response greet(Hello hello) throws Exception {
        sendFrame(ClientHandshake.encode(hello).toByteArray());
        DataInputStream source = new DataInputStream(socket.getInputStream());
        return ClientHandshake.decodeResponse(Bytes.wrap(source.readNBytes(source.readInt())));
    }

    /** Whether the server closes the connection. */
    boolean isClosed() throws IOException {
        try {
            return socket.getInputStream().readAllBytes() != null;
        } catch (SocketException | EOFException e) {
            return true;
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
