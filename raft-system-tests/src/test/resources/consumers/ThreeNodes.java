package demo;

import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.spi.StateMachine;
import io.raftkit.storage.mapdb.MapDbLogStore;
import io.raftkit.transport.netty.NettyTransport;
import io.raftkit.transport.netty.TlsOptions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Stream;

/** Starts three nodes over TCP, commits, takes snapshots, and restarts the nodes with TLS. */
public final class ThreeNodes implements Callable<Void> {
    private final String[] members = Main.members(3);

    @Override
    public Void call() throws Exception {
        List<RaftNode> nodes = start(id -> NettyTransport.create());
        Main.check(append(nodes.get(0), "a"), "a");
        for (RaftNode node : nodes) {
            Main.check(node.query(Bytes.EMPTY).get().toUtf8(), "a");
            node.snapshot().get();
        }
        Main.check(append(nodes.get(1), "b"), "ab");
        nodes.forEach(RaftNode::close);

        nodes = start(ThreeNodes::tls);
        Main.check(append(nodes.get(2), "c"), "abc");
        nodes.forEach(RaftNode::close);
        return null;
    }

    private List<RaftNode> start(Function<String, NettyTransport> transport) {
        return Stream.of("n1", "n2", "n3")
                .map(id -> RaftNode.builder()
                        .id(NodeId.of(id))
                        .members(members)
                        .stateMachine(new Text())
                        .log(MapDbLogStore.open(Path.of(id, "log")))
                        .snapshots(FileSnapshotStore.open(Path.of(id, "snapshots")))
                        .transport(transport.apply(id))
                        .build()
                        .start())
                .toList();
    }

    private static NettyTransport tls(String id) {
        Path files = Path.of(System.getProperty("certificates"));
        return NettyTransport.tls(
                TlsOptions.pem(files.resolve(id + ".pem"), files.resolve(id + ".key"), files.resolve("trust.pem")));
    }

    private static String append(RaftNode node, String text) throws Exception {
        try (Session session = Session.open(node).get()) {
            return session.propose(Bytes.utf8(text)).get().toUtf8();
        }
    }

    /** Appends each command to a text, which is also every answer. */
    static final class Text implements StateMachine {
        private String text = "";

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            text += command.toUtf8();
            return Bytes.utf8(text);
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.utf8(text);
        }

        @Override
        public Capture capture() {
            return Bytes.utf8(text)::writeTo;
        }

        @Override
        public void restore(InputStream source) throws IOException {
            text = Bytes.wrap(source.readAllBytes()).toUtf8();
        }
    }
}
