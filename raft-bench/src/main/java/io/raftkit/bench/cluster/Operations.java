package io.raftkit.bench.cluster;

import io.raftkit.Consistency;
import io.raftkit.RaftAccess;
import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.bench.AdapterFactory;
import io.raftkit.client.ClientPort;
import io.raftkit.client.RaftClient;
import io.raftkit.model.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.stream.IntStream;

/** Clients for one kind of operation. Closing this object closes their sessions and connections. */
public final class Operations implements AutoCloseable {
    private final String kind;
    private final AdapterFactory state;
    private final List<Bytes> commands;
    private final List<Runnable> onClose = new ArrayList<>();

    /**
     * Prepares a command for each key, with the values of {@link Samples#commands}.
     *
     * @param kind {@code write}, {@code session} or {@code client} (writes), {@code linearizable}, {@code lease} or
     *     {@code local} (reads), or {@code mixed}: nine linearizable reads to a write
     */
    public Operations(String kind, AdapterFactory state, int keys, int valueBytes) {
        List<Bytes> values = Samples.commands(keys, valueBytes);
        this.kind = kind;
        this.state = state;
        this.commands = IntStream.range(0, keys)
                .mapToObj(key -> state.command(key, values.get(key % values.size())))
                .toList();
    }

    /** The command for the request with this number. The requests cycle through the keys. */
    public Bytes command(long number) {
        return commands.get((int) (number % commands.size()));
    }

    /** Whether some of the operations are reads. */
    public boolean hasReads() {
        return !Set.of("write", "session", "client").contains(kind);
    }

    /** A client that sends the operations to this leader. */
    public Client to(RaftNode leader) {
        return Client.of(
                switch (kind) {
                    case "write" -> number -> leader.propose(command(number));
                    case "session" -> inSession(leader);
                    case "client" -> inSession(connect(leader));
                    case "linearizable" -> number -> leader.query(query(number));
                    case "lease" -> number -> leader.query(query(number), Consistency.LEASE);
                    case "local" -> number -> leader.query(query(number), Consistency.LOCAL);
                    case "mixed" ->
                        number -> number % 10 == 0 ? leader.propose(command(number)) : leader.query(query(number));
                    default ->
                        throw new IllegalArgumentException("unknown operation " + kind
                                + ", expected write, session, client, linearizable, lease, local or mixed");
                });
    }

    private Bytes query(long number) {
        return state.query(number % commands.size());
    }

    private LongFunction<CompletableFuture<Bytes>> inSession(RaftAccess access) {
        Session session = Session.open(access).join();
        onClose.add(0, session::close);
        return number -> session.propose(command(number));
    }

    private RaftClient connect(RaftNode leader) {
        ClientPort port = ClientPort.open(leader, ":0");
        onClose.add(0, port::close);
        RaftClient client = RaftClient.connect(leader.id() + "=:" + port.port());
        onClose.add(0, client::close);
        return client;
    }

    @Override
    public void close() {
        onClose.forEach(Runnable::run);
        onClose.clear();
    }
}
