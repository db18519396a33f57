package io.raftkit.system.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.Eventually;
import io.raftkit.system.released.DeclaredShop.Code;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Declared states are upgraded from release 0.5.0, which hashes the JSON of a state instead of its values. */
@Tag("releases")
class DeclaredUpgradeIT {
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    private final String members =
            IDS.stream().map(id -> id + "=127.0.0.1:" + LoopbackPorts.next()).collect(Collectors.joining(","));
    private final Map<String, Process> servers = new HashMap<>();
    private final Path directory;

    DeclaredUpgradeIT(@TempDir Path directory) {
        this.directory = directory;
    }

    private void startTheRelease() throws IOException {
        for (String id : IDS) {
            deploy(id, new Release("0.5.0").build(), Code.FIRST);
        }
        for (String id : IDS) {
            awaitMore(id, DeclaredShop.READY + 1, 1);
        }
    }

    @AfterEach
    void kill() {
        servers.values().forEach(server -> server.destroyForcibly().onExit().join());
    }

    @Test
    void reorderedFieldsAreComparedAndRaiseNoAlarm() throws IOException {
        startTheRelease();
        upgrade("n1", Code.GUARDED);
        awaitMore("n1", DeclaredShop.CAPTURED, 2); // no snapshot is due, so only comparisons capture the state
        awaitMore("n2", DeclaredShop.CAPTURED, 1);
        upgrade("n2", Code.GUARDED);
        upgrade("n3", Code.GUARDED);

        for (String id : IDS) {
            awaitMore(id, DeclaredShop.READY + 2, 10);
            assertThat(output(id)).doesNotContain("REPLICAS_DIFFER");
        }
    }

    @Test
    void membersOfBothReleasesTogetherStopAnUnguardedChange() throws IOException {
        startTheRelease();
        upgrade("n2", Code.FIRST);

        deploy("n1", Build.CURRENT, Code.UNGUARDED);

        awaitMore("n1", "n1 is outvoted", 1);
        assertThat(output("n1")).contains("context.applicationVersion() >= 2");
        awaitMore("n2", DeclaredShop.READY + 1, 1);
        awaitMore("n3", DeclaredShop.READY + 1, 1);
    }

    @ParameterizedTest(name = "sent by the release: {0}")
    @ValueSource(booleans = {true, false})
    void snapshotsOfAPersistentMapPassBetweenTheReleases(boolean isSentByRelease) throws IOException {
        Build release = new Release("0.5.0").build();
        Build receiver = isSentByRelease ? Build.CURRENT : release;
        List<String> senders = List.of("n1", "n2");
        for (String id : senders) {
            start(id, isSentByRelease ? release : Build.CURRENT, DeclaredBank.class);
        }
        start("n3", receiver, DeclaredBank.class);
        awaitMore("n3", DeclaredBank.READY, 3);

        Objects.requireNonNull(servers.remove("n3")).destroyForcibly().onExit().join();
        for (String id : senders) {
            awaitMore(id, DeclaredBank.READY, 5);
            OutputStream requests = Objects.requireNonNull(servers.get(id)).getOutputStream();
            requests.write('\n');
            requests.flush();
            Eventually.holds(id + " takes a snapshot", () -> output(id).contains(DeclaredBank.COMPACTED));
        }
        assertThat(output("n3")).doesNotContain(DeclaredBank.RESTORED);
        start("n3", receiver, DeclaredBank.class);
        awaitMore("n3", DeclaredBank.READY, 20);

        assertThat(output("n3")).containsSubsequence(DeclaredBank.RESTORED, DeclaredBank.AUDIT);
        String audit = output("n3")
                .lines()
                .filter(line -> line.startsWith(DeclaredBank.AUDIT))
                .reduce((earlier, later) -> later)
                .orElseThrow();
        for (String id : IDS) {
            awaitMore(id, DeclaredBank.READY, 10);
            assertThat(output(id))
                    .contains(audit)
                    .doesNotContain("REPLICAS_DIFFER", "STATE_IN_DOUBT", "SNAPSHOTS_FAIL", "DAMAGE");
        }
    }

    private void upgrade(String id, Code code) throws IOException {
        deploy(id, Build.CURRENT, code);
        awaitMore(id, DeclaredShop.READY, 10);
    }

    private void deploy(String id, Build build, Code code) throws IOException {
        Process former = servers.get(id);
        if (former != null) {
            former.destroy();
            former.onExit().join();
        }
        start(id, build, DeclaredShop.class, code.name());
    }

    private void start(String id, Build build, Class<?> main, String... arguments) throws IOException {
        String classPath = build.runnableJar()
                + File.pathSeparator
                + Build.CURRENT.target("raft-system-tests").resolve("test-classes");
        ProcessBuilder server = OtherJvm.of(classPath, "-Xmx128m", main.getName());
        server.command().addAll(List.of(arguments));
        server.command().addAll(List.of("--id=" + id, "--members=" + members, "--data=" + directory.resolve(id)));
        server.redirectOutput(
                ProcessBuilder.Redirect.appendTo(directory.resolve(id + ".txt").toFile()));
        servers.put(id, server.start());
    }

    /** Waits until a server has printed the text in this many further lines. */
    private void awaitMore(String id, String text, int lines) throws IOException {
        int known = output(id).length();
        Eventually.holds(id + " prints: " + text, () -> {
            String printed = output(id).substring(known);
            assertThat(servers.values()).as(printed).allMatch(Process::isAlive);
            return printed.lines().filter(line -> line.contains(text)).count() >= lines;
        });
    }

    private String output(String id) throws IOException {
        return new String(Files.readAllBytes(directory.resolve(id + ".txt")), UTF_8);
    }
}
