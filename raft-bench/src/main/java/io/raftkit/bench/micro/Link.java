package io.raftkit.bench.micro;

import io.raftkit.bench.cluster.AdapterKind;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** A TCP connection on the loopback address that carries copies of one AppendEntries message. */
public interface Link extends AutoCloseable {
    /** How long a call waits for its messages. Only a broken connection takes this long. */
    long TIMEOUT_SECONDS = 60;

    /**
     * Opens a connection.
     *
     * @param name {@code raw}: Netty alone sends bytes encoded beforehand, and the receiver discards them; {@code
     *     heap}: the same, but the receiver copies each message to the heap; {@code kept}: the same, but the receiver
     *     copies each record to the heap and verifies its checksum, which every follower must do; {@code raftkit}:
     *     RaftKit's transport encodes, sends and decodes messages; any other name is that of a transport, see
     *     {@link AdapterKind#factory}
     * @param entries number of entries of 256 bytes in a message
     */
    static Link open(String name, int entries, Path directory) throws Exception {
        return switch (name) {
            case "raw" -> new NettyLink(entries, NettyLink.Arrival.DROPPED);
            case "heap" -> new NettyLink(entries, NettyLink.Arrival.COPIED);
            case "kept" -> new NettyLink(entries, NettyLink.Arrival.KEPT);
            default ->
                new TransportLink(
                        AdapterKind.TRANSPORT.factory(name.equals("raftkit") ? "netty" : name), entries, directory);
        };
    }

    /** Sends messages without waiting for responses, and returns when all have arrived. */
    void stream(int messages) throws InterruptedException, ExecutionException, TimeoutException;

    /** Sends a message and waits for its response, {@code count} times. */
    void roundTrips(int count) throws InterruptedException, ExecutionException, TimeoutException;

    /** Bytes that one message takes on the connection. */
    int frameBytes();

    @Override
    void close();
}
