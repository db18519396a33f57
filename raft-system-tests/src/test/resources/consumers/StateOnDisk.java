package demo;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.metrics.RaftMetrics;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.snapshot.SnapshotCompression;
import io.raftkit.storage.mapdb.MapDbLogStore;
import io.raftkit.storage.mapdb.MapDbState;
import io.raftkit.storage.mapdb.MapDbStateMachine;
import io.raftkit.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.mapdb.Serializer;

/** Runs a node twice with MapDB's collections, compressed snapshots and metrics. */
public final class StateOnDisk implements Callable<Void> {
    @Override
    public Void call() throws Exception {
        String[] members = Main.members(1);
        for (String expected : new String[] {"1", "2"}) {
            try (Tally tally = new Tally();
                    RaftNode node = RaftNode.builder()
                            .id(NodeId.of("n1"))
                            .members(members)
                            .stateMachine(tally)
                            .log(MapDbLogStore.open(Path.of("disk/log")))
                            .snapshots(FileSnapshotStore.open(Path.of("disk/snapshots"), 2, SnapshotCompression.ZSTD))
                            .transport(NettyTransport.create())
                            .build()
                            .start();
                    RaftMetrics metrics = new RaftMetrics(node);
                    Session session = Session.open(node).get()) {
                SimpleMeterRegistry registry = new SimpleMeterRegistry();
                metrics.bindTo(registry);
                Main.check(session.propose(Bytes.utf8("a")).get().toUtf8(), expected);
                node.snapshot().get();
                Main.check(registry.getMetersAsString().contains("raft"), true);
            }
        }
        return null;
    }

    /** Counts how often each command was applied. */
    private static final class Tally extends MapDbStateMachine {
        Tally() {
            super(MapDbState.open(Path.of("disk/state")));
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            var counts = state().map("counts", Serializer.STRING, Serializer.LONG);
            return Bytes.utf8(counts.merge(command.toUtf8(), 1L, Long::sum).toString());
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.EMPTY;
        }
    }
}
