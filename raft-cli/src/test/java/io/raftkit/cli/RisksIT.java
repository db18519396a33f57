package io.raftkit.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.OldLevels;
import io.raftkit.RaftNode;
import io.raftkit.fixtures.Eventually;
import io.raftkit.fixtures.UnsavableText;
import io.raftkit.model.Bytes;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Risks of a node and of a host reach {@code status} over both ports, and the metrics, but no probe. */
@Tag("full")
class RisksIT {

    @TempDir
    private Path directory;

    private final String member = "n1=127.0.0.1:" + LoopbackPorts.next();
    private final String http = "127.0.0.1:" + LoopbackPorts.next();
    private final String clients = "127.0.0.1:" + LoopbackPorts.next();
    private final UnsavableText text = new UnsavableText();

    private RaftServerBuilder server(boolean isHost) {
        RaftServerBuilder builder = RaftServer.builder()
                .id("n1")
                .members(member)
                .directory(directory.resolve("n1"))
                .set("segmentBytes", "256KiB")
                .http(http)
                .clients(clients);
        return isHost ? builder.groups(group -> group.stateMachine(text)) : builder.stateMachine(text);
    }

    private RaftNode serving(RaftServer server, boolean isHost) {
        RaftNode node = isHost ? server.host().group("a").members(member).start() : server.node();
        Eventually.holds(
                "a leader", () -> node.status().isLeader() && node.status().lastApplied() > 0);
        return node;
    }

    private void awaitStatus(int exitCode, String words, String... options) {
        for (String way : List.of("--server=" + http, "--client=n1=" + clients)) {
            Eventually.holds("exit code " + exitCode + " and '" + words + "' with " + way, () -> {
                Tool tool = Tool.run(Stream.concat(Stream.of("status", way), Stream.of(options))
                        .toArray());
                return tool.exitCode() == exitCode && tool.output().contains(words);
            });
        }
    }

    private String get(String path) throws IOException {
        try (InputStream body = URI.create("http://" + http + path).toURL().openStream()) {
            return Bytes.wrap(body.readAllBytes()).toUtf8();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFailedSnapshotFailsStatusButADeliberateHoldDoesNot(boolean isHost) throws IOException {
        RaftServerBuilder held = isHost
                ? server(true).groups(group -> OldLevels.upTo(1, group).stateMachine(text))
                : server(false).node(node -> OldLevels.upTo(1, node));
        try (RaftServer server = held.start()) {
            RaftNode node = serving(server, isHost);
            Eventually.holds("the failure", node.snapshot()::isCompletedExceptionally);

            awaitStatus(1, "risk (snapshots_fail): ");
            awaitStatus(1, "\"snapshots_fail\"", "--json");
            awaitStatus(1, UnsavableText.CAUSE, "--group", isHost ? "a" : "default");
            awaitStatus(0, UnsavableText.CAUSE, "--ignore-risks");
            if (isHost) {
                assertThat(Tool.run("group", "list", "--trouble", "--server=" + http)
                                .output())
                        .contains(UnsavableText.CAUSE);
            }
            assertThat(get("/health/serving")).startsWith("serving");
            assertThat(get(isHost ? "/groups?trouble=true" : "/status")).contains("snapshots_fail");
            assertThat(get("/metrics"))
                    .contains(
                            "raftkit_risk{alarm=\"true\",kind=\"snapshots_fail\",node=\"n1\"} 1",
                            "raftkit_risk{alarm=\"false\",kind=\"version_held\",node=\"n1\"} 1");

            text.mend();
            node.snapshot().join();
            awaitStatus(0, "from becoming active (version_held: see --json)");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @DisabledOnOs(OS.WINDOWS)
    void aWarningOfTheStartStaysVisibleWithoutAnAlarm(boolean isHost) throws IOException {
        server(isHost).start().close();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
            }
        }
        try (RaftServer server = server(isHost).start()) {
            serving(server, isHost);
            awaitStatus(0, "chmod 700", "--json");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMissingTokenFileIsARiskUntilItIsBack(boolean isHost) throws IOException {
        Path own = Files.writeString(directory.resolve("own"), "0123456789abcdef");
        Path tokens = Files.copy(own, directory.resolve("tokens"));
        try (RaftServer server = server(isHost).adminTokenFile(tokens).start()) {
            serving(server, isHost);
            Files.delete(tokens);
            awaitStatus(1, "risk (credentials): the server would not start again", "--token-file=" + own);

            Files.copy(own, tokens);
            Eventually.holds("no risk", () -> server.risks().isEmpty());
        }
    }
}
