package io.raftkit.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.Eventually;
import io.raftkit.fixtures.Text;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.NodeId;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code raftkit init} on servers whose addresses count as other machines. They talk through memory. */
@Tag("full")
@Timeout(600)
class InitIT {
    @TempDir
    private Path directory;

    private final MemoryNetwork network = new MemoryNetwork();
    private final List<RaftServer> servers = new ArrayList<>();

    @AfterEach
    void stop() {
        servers.forEach(RaftServer::close);
    }

    private void start(String id, UnaryOperator<RaftServerBuilder> settings) {
        servers.add(settings.apply(RaftServer.builder()
                        .id(id)
                        .members("n1=host1:7000", "n2=host2:7000")
                        .transport(network.transport(NodeId.of(id)))
                        .directory(directory.resolve(id))
                        .set("segmentBytes", "256KiB")
                        .set("electionTimeout", "300ms")
                        .set("heartbeatInterval", "30ms")
                        .stateMachine(new Text()))
                .start());
    }

    private static String succeeds(Object... arguments) {
        Tool tool = Tool.run(arguments);
        assertThat(tool.exitCode()).as(tool.output()).isZero();
        return tool.output();
    }

    private void awaitCluster() {
        servers.forEach(server -> server.node().whenReady().join());
    }

    @ParameterizedTest
    @ValueSource(strings = {"--data", "--server", "--client"})
    void aWaitingClusterPassesTheOrderedStartAndBeginsWithOneInit(String option) {
        String port = "127.0.0.1:" + LoopbackPorts.next();
        start("n1", server -> switch (option) {
            case "--server" -> server.http(port);
            case "--client" -> server.clients(port);
            default -> server;
        });
        start("n2", server -> server);
        Path data = directory.resolve("n1");
        Object member = option.equals("--data") ? data : port;
        for (RaftServer server : servers) {
            Eventually.holds("the wait", () -> server.node().awaitsInit() && server.waitsForOthers());
        }
        assertThat(servers.get(0).node().health().reason()).contains("raftkit init --data ", data.toString());

        assertThat(succeeds("init", option, member)).contains("initialized");

        awaitCluster();
        Eventually.holds("no file", () -> !Files.exists(data.resolve(".init")));
        assertThat(succeeds("init", option, member)).contains("nothing was changed");
        assertThat(data.resolve(".init")).doesNotExist();
    }

    @Test
    void aDirectoryCanBeInitializedBeforeItsFirstStart() throws IOException {
        assertThat(Tool.run("init", "--data", directory.resolve("n2")).output()).contains("does not exist");
        Files.createDirectory(directory.resolve("n2"));
        assertThat(succeeds("init", "--data", directory.resolve("n2"))).contains("the new directory");
        assertThat(succeeds("init", "--data", directory.resolve("n2"))).contains("nothing was changed");

        start("n1", server -> server);
        start("n2", server -> server);

        awaitCluster();
    }

    @Test
    void aDisposableClusterBeginsUnattended() {
        start("n1", server -> server.arguments("--auto-init"));
        start("n2", server -> server);

        awaitCluster();
    }

    @Test
    void wrongTargetsAreRefused() throws IOException {
        String port = "127.0.0.1:" + LoopbackPorts.next();
        start("n1", server -> server.neverBootstrap().http(port));
        Path file = Files.createFile(directory.resolve("file"));

        assertThat(Tool.run("init", "--server", port).output()).contains("neverBootstrap is set");
        assertThat(Tool.run("init", "--data", file).output()).contains("is a file");
        assertThat(Tool.run("init", "--data", directory, "--server", port).exitCode())
                .isEqualTo(2);
    }

    @Test
    void hostsNeedNoInit() {
        String port = "127.0.0.1:" + LoopbackPorts.next();
        servers.add(RaftServer.builder()
                .id("n1")
                .inMemory()
                .clients(port)
                .groups(group -> group.stateMachine(new Text()))
                .start());

        assertThat(Tool.run("init", "--client", port).output()).contains("needs no init");
    }
}
