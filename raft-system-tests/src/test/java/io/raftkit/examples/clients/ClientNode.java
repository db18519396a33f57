package io.raftkit.examples.clients;

import io.raftkit.RaftNode;
import io.raftkit.client.ClientPort;
import io.raftkit.examples.kv.KeyValueStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.spi.StateMachine;
import io.raftkit.storage.mapdb.MapDbLogStore;
import io.raftkit.transport.netty.NettyTransport;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A key-value node in a process of its own that serves clients, and publishes the number of each command. */
final class ClientNode {
    private ClientNode() {}

    /** The arguments are the id, the address for clients, the data directory, and the members. */
    public static void main(String[] arguments) {
        List<String> all = List.of(arguments);
        Path data = Path.of(all.get(2));
        RaftNode node = RaftNode.builder()
                .id(NodeId.of(all.get(0)))
                .members(all.subList(3, all.size()).toArray(String[]::new))
                .stateMachine(new Numbered())
                .log(MapDbLogStore.open(data.resolve("log")))
                .snapshots(FileSnapshotStore.open(data.resolve("snapshots")))
                .transport(NettyTransport.create())
                .build()
                .start();
        ClientPort port = ClientPort.open(node, all.get(1));
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            port.close();
            node.close();
        }));
        new CompletableFuture<Void>().join(); // all other threads are daemons
    }

    /** Counts the commands of a {@link KeyValueStore}, and publishes the count after each. */
    private static final class Numbered implements StateMachine {
        private final KeyValueStore store = new KeyValueStore();
        private long count;

        @Override
        public List<?> wrappedStateMachines() {
            return List.of(); // the store serves only as a map
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            count++;
            context.publish(Bytes.utf8(Long.toString(count)));
            return store.apply(context, command);
        }

        @Override
        public Bytes query(Bytes query) {
            return query.isEmpty() ? Bytes.utf8(Long.toString(count)) : store.query(query);
        }

        @Override
        public Capture capture() {
            long counted = count;
            Capture captured = store.capture();
            return new Capture() {
                @Override
                public void writeTo(OutputStream target) throws IOException {
                    new DataOutputStream(target).writeLong(counted);
                    captured.writeTo(target);
                }

                @Override
                public void close() {
                    captured.close();
                }
            };
        }

        @Override
        public void restore(InputStream source) throws IOException {
            count = new DataInputStream(source).readLong();
            store.restore(source);
        }
    }
}
