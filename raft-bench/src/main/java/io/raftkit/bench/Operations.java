package io.raftkit.bench;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.client.ClientPort;
import io.raftkit.client.RaftClient;
import io.raftkit.model.Bytes;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/** Sends reads and writes to a leader; each call of {@link #get} sends one. Not thread-safe. */
final class Operations implements Supplier<CompletableFuture<Bytes>>, AutoCloseable {
    /** Sends the operation with this number. */
    private final LongFunction<CompletableFuture<Bytes>> operation;

    private final Runnable onClose;
    private long count;

    private Operations(LongFunction<CompletableFuture<Bytes>> operation) {
        this(operation, () -> {});
    }

    private Operations(LongFunction<CompletableFuture<Bytes>> operation, Runnable onClose) {
        this.operation = operation;
        this.onClose = onClose;
    }

    /** Proposes {@code command} each time. */
    static Operations writes(RaftNode leader, Bytes command) {
        return new Operations(number -> leader.propose(command));
    }

    /**
     * Sends operations of one kind.
     *
     * @param kind {@code write}, {@code session} or {@code client} (writes), {@code linearizable}, {@code lease} or
     *     {@code local} (reads), or {@code mixed}: nine linearizable reads to a write
     */
    static Operations of(String kind, RaftNode leader, Bytes command) {
        return switch (kind) {
            case "write" -> writes(leader, command);
            case "session" -> ofSession(leader, command);
            case "client" -> ofClient(leader, command);
            case "linearizable" -> reads(leader, Consistency.LINEARIZABLE);
            case "lease" -> reads(leader, Consistency.LEASE);
            case "local" -> reads(leader, Consistency.LOCAL);
            case "mixed" ->
                new Operations(number -> number % 10 == 0 ? leader.propose(command) : leader.query(Bytes.EMPTY));
            default ->
                throw new IllegalArgumentException("unknown operation " + kind
                        + ", expected write, session, client, linearizable, lease, local or mixed");
        };
    }

    private static Operations reads(RaftNode leader, Consistency consistency) {
        return new Operations(number -> leader.query(Bytes.EMPTY, consistency));
    }

    private static Operations ofSession(RaftNode leader, Bytes command) {
        Session session = Session.open(leader).join();
        return new Operations(number -> session.propose(command), session::close);
    }

    private static Operations ofClient(RaftNode leader, Bytes command) {
        ClientPort port = ClientPort.open(leader, ":0");
        RaftClient client = RaftClient.connect(leader.id() + "=:" + port.port());
        CompletableFuture<Session> session = Session.open(client);
        return new Operations(number -> session.join().propose(command), () -> {
            client.close();
            port.close();
        });
    }

    @Override
    public CompletableFuture<Bytes> get() {
        return operation.apply(count++);
    }

    @Override
    public void close() {
        onClose.run();
    }
}
