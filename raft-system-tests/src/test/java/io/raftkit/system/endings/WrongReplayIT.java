package io.raftkit.system.endings;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.raftkit.RaftNode;
import io.raftkit.cli.Main;
import io.raftkit.fixtures.Eventually;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.runtime.apply.ReplayGuard;
import io.raftkit.server.RaftServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** Follows "Repair a wrong replay" in RECOVERY.md on a single server, which crashed before an unguarded release. */
@Tag("full")
class WrongReplayIT {
    private static final int SALES = 50_000;
    private static final int BURST = 1_000;

    // The builds of a Shop with and without the version check.
    private static final int GUARDED = 2;
    private static final int UNGUARDED = 3;

    private final Logger guard = (Logger) LoggerFactory.getLogger(ReplayGuard.class);
    private final ListAppender<ILoggingEvent> warnings = new ListAppender<>();

    @BeforeEach
    void listen() {
        warnings.start();
        guard.setLevel(Level.WARN);
        guard.addAppender(warnings);
    }

    @AfterEach
    void stopListening() {
        guard.detachAppender(warnings);
        guard.setLevel(null);
    }

    private static RaftServer start(Path data, Shop shop, int build, int version) {
        RaftServer server = RaftServer.builder()
                .id("n1")
                .members("n1=127.0.0.1:7001")
                .transport(new MemoryNetwork().transport(NodeId.of("n1")))
                .directory(data)
                .stateMachine(shop.machine(build))
                .set("applicationVersion", Integer.toString(version))
                .set("compareReplicas", "false") // the log would contradict the wrong replay
                .set("segmentBytes", "64KiB") // so that a compaction deletes files
                .start();
        RaftNode node = server.node();
        Eventually.holds(
                "the version is active",
                () -> node.health().isReady()
                        && node.status().configuration().levels().application() == version);
        return server;
    }

    private static void sell(RaftServer server, int count) {
        for (int i = 0; i < count; i += BURST) {
            Stream.generate(() -> server.node().propose(Shop.BUY))
                    .limit(BURST)
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private static long revenue(RaftServer server, Shop shop) {
        return shop.amountIn(server.node().query(Bytes.EMPTY).join());
    }

    @ParameterizedTest
    @CsvSource({"TYPED, 20000", "UNTYPED, 0"})
    void correctedCodeReplaysTheLogAgain(Shop shop, int inSnapshot, @TempDir Path directory) throws IOException {
        Path data = directory.resolve("data");
        long paid = 50L * (inSnapshot + SALES);
        try (RaftServer server = start(data, shop, 1, 1)) {
            if (inSnapshot > 0) {
                sell(server, inSnapshot);
                server.node().snapshot().join();
            }
            sell(server, SALES);
        }
        Files.delete(data.resolve("snapshots/checkpoint"));
        try (RaftServer server = start(data, shop, UNGUARDED, 2)) {
            assertThat(revenue(server, shop)).isEqualTo(paid + 10L * SALES);
            Eventually.holds(
                    "the activation has its snapshot",
                    () -> server.node().status().snapshotIndex()
                            >= server.node().status().configurationIndex());
            sell(server, BURST);
        }
        assertThat(warnings.list).hasSize(1);
        String until = warnings.list.get(0).getFormattedMessage().replaceFirst(".* with entry ", "");

        Path rewound = directory.resolve("rewound");
        assertThat(Main.commandLine()
                        .execute(
                                "recover",
                                "--data",
                                data.toString(),
                                "--until",
                                until,
                                "--into",
                                rewound.toString(),
                                "--yes"))
                .isZero();
        try (RaftServer server = start(rewound, shop, GUARDED, 2)) {
            assertThat(revenue(server, shop)).as("without the later writes").isEqualTo(paid);
        }

        try (Stream<Path> files = Files.list(data.resolve("snapshots"))) {
            Files.delete(files.filter(file -> file.toString().endsWith(".raft"))
                    .max(Comparator.naturalOrder())
                    .orElseThrow());
        }
        Files.delete(data.resolve("snapshots/checkpoint"));
        try (RaftServer server = start(data, shop, GUARDED, 2)) {
            assertThat(revenue(server, shop)).as("with the later writes").isEqualTo(paid + 60L * BURST);
        }
    }
}
