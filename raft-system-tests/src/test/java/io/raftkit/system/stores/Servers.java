package io.raftkit.system.stores;

import io.raftkit.RaftNode;
import io.raftkit.examples.demo.FreePorts;
import io.raftkit.examples.jdbc.Sqlite;
import io.raftkit.fixtures.Eventually;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.recovery.Stores;
import io.raftkit.server.Backups;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Servers in this process, with the default stores or SQLite. */
final class Servers implements AutoCloseable {
    static final Backups.Progress SILENT = (done, total) -> {};

    private final Path root;
    private final List<String> members = new ArrayList<>();
    private final List<RaftServer> started = new ArrayList<>();

    Servers(Path root, int count) throws IOException {
        this.root = root;
        FreePorts.choose(count).forEach(port -> members.add("n" + members.size() + "=127.0.0.1:" + port));
    }

    Path directory(int server) {
        return root.resolve("n" + server);
    }

    String member(int server) {
        return members.get(server);
    }

    RaftServerBuilder builder(int server) {
        return RaftServer.builder()
                .id("n" + server)
                .members(members.toArray(String[]::new))
                .directory(directory(server))
                .set("segmentBytes", "256KiB");
    }

    RaftServerBuilder onSqlite(int server) {
        return builder(server).log(Sqlite.log(directory(server))).snapshots(Sqlite.snapshots(directory(server)));
    }

    void move(int server, boolean toSqlite) {
        Path directory = directory(server);
        Stores files = RaftServer.storesIn(directory);
        Stores sqlite = Stores.of(() -> Sqlite.log(directory), () -> Sqlite.snapshots(directory));
        (toSqlite ? files : sqlite).moveTo(toSqlite ? sqlite : files, GroupId.DEFAULT, NodeId.of("n" + server));
    }

    RaftServer start(RaftServerBuilder builder) {
        RaftServer server = builder.start();
        started.add(server);
        return server;
    }

    static RaftNode serving(RaftNode node) {
        Eventually.holds(
                node.id() + " serves",
                () -> node.readIndex()
                        .handle((index, failure) -> failure == null)
                        .get());
        return node;
    }

    static String read(RaftNode node, String query) {
        return serving(node).query(Bytes.utf8(query)).join().toUtf8();
    }

    /** Stops the servers that run. */
    @Override
    public void close() {
        started.forEach(RaftServer::close);
    }
}
