package io.raftkit.system.stores;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.Session;
import io.raftkit.client.RaftClient;
import io.raftkit.examples.demo.FreePorts;
import io.raftkit.examples.ondisk.Scores;
import io.raftkit.fixtures.Eventually;
import io.raftkit.model.Bytes;
import io.raftkit.model.Member;
import io.raftkit.server.Backups;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.spi.StateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The life of a cluster that begins with existing data, and changes its stores twice. */
@Tag("full")
@Timeout(600)
class ChangingStoresIT {
    private static final int ROWS = 100_000;
    private static final int SIZE = 3;

    private final RaftServer[] running = new RaftServer[SIZE];
    private final Scores[] states = new Scores[SIZE];
    private final AtomicInteger acknowledged = new AtomicInteger(ROWS);
    private final AtomicBoolean isWriting = new AtomicBoolean(true);
    private List<String> clientPorts = List.of();

    @TempDir
    Path root;

    @Test
    void importedRowsAndAllWritesSurviveMovesToSqliteAndBackAndARestore() throws Exception {
        clientPorts =
                FreePorts.choose(SIZE).stream().map(port -> "127.0.0.1:" + port).toList();
        Path imported = root.resolve("import.raft");
        try (Scores existing = new Scores(root.resolve("existing"))) {
            IntStream.range(0, ROWS).forEach(row -> existing.apply(new StateMachine.ApplyContext(0, 0, 0), add(row)));
            Backups.create(existing, imported, Servers.SILENT);
        }
        Path backup = root.resolve("backup.raft");
        try (Servers servers = new Servers(root.resolve("first"), SIZE)) {
            restoreAll(servers, imported, false);
            List<Member> members = running[0].node().status().configuration().members();
            try (RaftClient client = RaftClient.connect(IntStream.range(0, SIZE)
                    .mapToObj(i -> "n" + i + "=" + clientPorts.get(i))
                    .toArray(String[]::new))) {
                Session session = Session.open(client).get();
                CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> write(session));
                moveAll(servers, true, writer);
                moveAll(servers, false, writer);
                moveAll(servers, true, writer);
                isWriting.set(false);
                writer.get();
                Backups.save(client.administration(), backup, Servers.SILENT);
            }
            assertThat(running[0].node().status().configuration().members()).isEqualTo(members);
            findAllRows();
        }
        try (Servers servers = new Servers(root.resolve("second"), SIZE)) {
            restoreAll(servers, backup, true);
            findAllRows();
        }
    }

    private static Bytes add(int row) {
        return Bytes.utf8("row" + row + " " + (row + 1));
    }

    private void write(Session session) {
        while (isWriting.get()) {
            session.propose(add(acknowledged.get())).join();
            acknowledged.incrementAndGet();
        }
    }

    private RaftServerBuilder builder(Servers servers, int server, boolean isOnSqlite) {
        return (isOnSqlite ? servers.onSqlite(server) : servers.builder(server))
                .clients(clientPorts.get(server))
                .stateOnDisk(directory -> {
                    states[server] = new Scores(directory);
                    return states[server];
                });
    }

    private void restoreAll(Servers servers, Path file, boolean isOnSqlite) throws IOException {
        for (int i = 0; i < SIZE; i++) {
            builder(servers, i, isOnSqlite).restore(file, Servers.SILENT);
            running[i] = servers.start(builder(servers, i, isOnSqlite));
        }
        Stream.of(running).forEach(server -> Servers.serving(server.node()));
    }

    private void moveAll(Servers servers, boolean toSqlite, CompletableFuture<Void> writer) {
        for (int i = 0; i < SIZE; i++) {
            running[i].node().snapshot().join();
            running[i].close();
            int before = acknowledged.get();
            servers.move(i, toSqlite);
            Eventually.holds("writes by the other two", () -> acknowledged.get() > before + 20 || writer.isDone());
            running[i] = servers.start(builder(servers, i, toSqlite));
            Servers.serving(running[i].node());
        }
    }

    /** Reads the states directly, once their nodes have caught up and stopped. */
    private void findAllRows() {
        for (RaftServer server : running) {
            assertThat(Servers.read(server.node(), "row0")).isEqualTo("1");
            assertThat(server.node().gauges().differences()).isEmpty();
        }
        Stream.of(running).forEach(server -> server.node().close());
        for (Scores state : states) {
            IntStream wrong = IntStream.range(0, acknowledged.get())
                    .filter(row -> Integer.parseInt(
                                    state.query(Bytes.utf8("row" + row)).toUtf8())
                            != row + 1);
            assertThat(wrong).isEmpty();
        }
    }
}
