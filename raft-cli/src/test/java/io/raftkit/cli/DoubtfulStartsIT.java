package io.raftkit.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.fixtures.Eventually;
import io.raftkit.fixtures.Text;
import io.raftkit.model.Bytes;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Starts and recoveries that could lose writes or begin a second cluster, on real servers. */
@Tag("full")
@Timeout(600)
class DoubtfulStartsIT {
    @TempDir
    private Path directory;

    private final List<RaftServer> servers = new ArrayList<>();
    private final String[] members = IntStream.rangeClosed(1, 3)
            .mapToObj(number -> "n" + number + "=127.0.0.1:" + LoopbackPorts.next())
            .toArray(String[]::new);

    @AfterEach
    void stop() {
        servers.forEach(RaftServer::close);
    }

    private RaftServerBuilder server(String id) {
        return RaftServer.builder()
                .id(id)
                .members(members)
                .directory(directory.resolve(id))
                .set("segmentBytes", "256KiB");
    }

    private RaftServer start(RaftServerBuilder builder) {
        servers.add(builder.start());
        return servers.getLast();
    }

    private RaftNode startAlone() {
        return start(server("n1").members(members[0]).stateMachine(new Text())).node();
    }

    @Test
    void anOnlyVoterWithACorruptWriteServesOnceTheLossIsAccepted() throws IOException {
        startAlone().whenReady().join();
        stop();
        Path data = directory.resolve("n1");
        Files.createFile(data.resolve("log").resolve("dropped-write"));
        RaftNode node = startAlone();
        Eventually.holds("the advice", () -> node.health().reason().contains("raftkit storage accept-loss"));
        assertThat(node.status().isLeader()).isFalse();

        assertThat(Tool.run("storage", "accept-loss", "--data", data).output()).contains("accepted");

        node.whenReady().join();
        assertThat(Tool.run("storage", "accept-loss", "--data", data).output()).contains("nothing was changed");
    }

    @Test
    void aRecoveryIsRefusedWhileTheMajorityAnswersUnlessItIsACopy() {
        List.of("n1", "n2", "n3").forEach(id -> start(server(id).stateMachine(new Text())));
        servers.forEach(server -> server.node().whenReady().join());
        servers.getLast().close();
        Path data = directory.resolve("n3");

        Tool refused = Tool.run("recover", "--data", data, "--yes");

        assertThat(refused.exitCode()).isOne();
        assertThat(refused.output()).contains(members[0], members[1], "--copy");
        assertThat(Tool.run("recover", "--data", data, "--copy", "--yes").output())
                .contains("on this copy");
    }

    @Test
    void aDrillOnTheCopyOfAnOnlyVoterAsksToStopNothing() {
        RaftNode node = startAlone();
        node.whenReady().join();
        long index = node.apply(Bytes.utf8("a")).join().index();
        stop();
        Path data = directory.resolve("n1");

        Tool rewound = Tool.run(
                "recover",
                "--data",
                data,
                "--until",
                index - 1,
                "--into",
                directory.resolve("drill"),
                "--copy",
                "--yes");

        assertThat(rewound.output()).contains("It stops no server").doesNotContain("Stop the old cluster");
        assertThat(Tool.run("recover", "--data", data, "--copy", "--yes").output())
                .contains("on this copy");
    }

    @Test
    void aSecondProgramCannotCreateAGroupAgain() {
        for (String id : List.of("n1", "n2", "n3")) {
            start(server(id).set("electionTimeout", "10s").groups(group -> group.stateMachine(new Text())));
        }
        servers.get(0).host().group("orders").members(members[0]).start();

        assertThatThrownBy(() -> servers.get(1)
                        .host()
                        .group("orders")
                        .members(members[1])
                        .start())
                .hasMessageContaining("orders, which exists on [n1]");
        assertThat(servers.get(1).host().stored()).isEmpty();
    }

    @Test
    void anInterruptedStartDoesNotBlameTheDisk() {
        RaftNode first = startAlone();
        first.whenReady().join();
        first.propose(Bytes.utf8("a")).join();
        first.snapshot().join();
        stop();

        Thread.currentThread().interrupt();
        try {
            assertThatThrownBy(this::startAlone).hasMessageContaining("its thread was interrupted");
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }

        assertThat(startAlone().whenReady()).succeedsWithin(Duration.ofMinutes(5));
    }
}
