package io.raftkit.system.stored;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.recovery.Stores;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.storage.mapdb.MapDbLogStore;
import io.raftkit.storage.mapdb.MapDbOptions;
import java.nio.file.Path;

/** The three marks of a move: on an unfinished copy, on the old stores, and on the new log. */
final class MovedSample implements Sample {

    @Override
    public void write(Path directory) throws Exception {
        try (RaftServer server = server(directory).start()) {
            Ledger.send(Nodes.serving(server.node()), 0, 20);
            server.node().snapshot().join();
            Ledger.send(server.node(), 20, 30);
        }
        Stores failing = Stores.of(() -> log(directory, "unfinished"), () -> {
            throw new IllegalStateException("interrupted");
        });
        assertThatThrownBy(() -> move(directory, failing)).hasMessage("interrupted");
        move(directory, Stores.of(() -> log(directory, "new"), () -> snapshots(directory)));
        Ledger.send(Nodes.serving(serverOn(directory, "new").start().node()), 30, 40);
    }

    @Override
    public void check(Path directory) throws Exception {
        Nodes.assertRefused(server(directory), "was moved");
        Nodes.assertRefused(serverOn(directory, "unfinished"), "interrupted");
        Ledger.assertServes(serverOn(directory, "new"), 40);
    }

    private static void move(Path directory, Stores target) {
        RaftServer.storesIn(directory.resolve("server")).moveTo(target, GroupId.DEFAULT, NodeId.of("n1"));
    }

    private static RaftServerBuilder server(Path directory) {
        return Ledger.server(directory.resolve("server"));
    }

    private static RaftServerBuilder serverOn(Path directory, String log) {
        return server(directory).log(log(directory, log)).snapshots(snapshots(directory));
    }

    private static MapDbLogStore log(Path directory, String name) {
        return MapDbLogStore.open(
                directory.resolve(name), MapDbOptions.defaults().withSegmentBytes(16 * 1024));
    }

    private static FileSnapshotStore snapshots(Path directory) {
        return FileSnapshotStore.open(directory.resolve("snapshots"));
    }
}
