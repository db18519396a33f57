package io.raftkit.system.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.examples.Jvm;
import io.raftkit.examples.Main;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the {@code bash} blocks of OPERATIONS.md, UPGRADING.md and RECOVERY.md in docs, with other ports. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag("full")
@Tag("runbooks")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs bash and kill")
class OperationsGuideIT {
    private static final Pattern COMMANDS = Pattern.compile("(?s)```bash\n(.*?)```");

    private static final int SERVERS = 4;

    private final List<Integer> ports = LoopbackPorts.next(2 * SERVERS);

    @TempDir
    private Path directory;

    @Test
    void everyCommandForOperationsWorks() throws Exception {
        assertThat(run(commands("OPERATIONS.md", 11))).contains("serving", "node 3 is removed", "re-added");
    }

    @Test
    void everyCommandForUpgradingWorks() throws Exception {
        assertThat(run(afterTheStart(commands("UPGRADING.md", 1)))).contains("serving");
    }

    @Test
    void everyCommandForBackupAndRecoveryWorks() throws Exception {
        assertThat(run(afterTheStart(commands("RECOVERY.md", 11))))
                .containsSubsequence(
                        "backup.raft is verified",
                        "hello",
                        "only member of the new cluster",
                        "hello",
                        "recovered.raft is verified");
        assertThat(directory.resolve("2.log")).content().containsOnlyOnce("was restored from a backup");
    }

    private static List<String> commands(String name, int leastBlocks) throws IOException {
        String page = Files.readString(Path.of("").toAbsolutePath().resolveSibling("docs/operations/" + name));
        List<String> blocks =
                COMMANDS.matcher(page).results().map(block -> block.group(1)).toList();
        assertThat(blocks).as(name).hasSizeGreaterThanOrEqualTo(leastBlocks);
        return blocks;
    }

    /** The first block of OPERATIONS.md starts the three servers from which the other pages continue. */
    private static List<String> afterTheStart(List<String> blocks) throws IOException {
        return Stream.concat(commands("OPERATIONS.md", 1).stream().limit(1), blocks.stream())
                .toList();
    }

    /** Runs the blocks in one shell, which must succeed, and returns its output. */
    private String run(List<String> blocks) throws Exception {
        Path script =
                Files.writeString(directory.resolve("manual.sh"), prologue() + onFreePorts(String.join("\n", blocks)));
        Path output = directory.resolve("manual.out");
        Process shell = new ProcessBuilder("bash", script.toString())
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        int exitCode = shell.waitFor();

        assertThat(exitCode).as(Files.readString(output)).isZero();
        assertThat(output).content().contains("greeting=\"hello\"");
        return Files.readString(output);
    }

    /** Replaces port 6001 of server 1, and its port 8001 for clients, which it otherwise uses by default; and so on. */
    private String onFreePorts(String commands) {
        String ported = commands;
        for (int id = 1; id <= SERVERS; id++) {
            String http = "127.0.0.1:" + http(id);
            ported = ported.replace(
                            "\"addr\": \":600" + id + "\"", "\"addr\": \":600" + id + "\", \"http\": \"" + http + "\"")
                    .replace("start " + id + " --addr", "start " + id + " --http " + http + " --addr")
                    .replace(":600" + id, ":" + ports.get(id - 1))
                    .replace(":800" + id, ":" + http(id));
        }
        return ported.replace(":800$id", ":${http[$id]}");
    }

    private int http(int id) {
        return ports.get(SERVERS + id - 1);
    }

    /**
     * Ends at the first command that fails, and stops the servers at the end. {@code java} runs the classes of this
     * build. {@code raftkit} repeats a command that was refused for lack of a leader or a majority.
     */
    private String prologue() {
        return """
            set -e
            trap 'for server in *.pid; do kill -9 $(cat $server) 2>/dev/null || true; done' EXIT
            http=(0 %1$d %2$d %3$d %4$d)
            export RAFTKIT_SERVER=127.0.0.1:%1$d
            mkdir raft-examples
            cat > raft-examples/raftkit <<'END'
            #!/bin/bash
            [ "$1" != server ] || exec %5$s "$@"
            until output=$(%5$s "$@" 2>&1); do
              echo "$output"
              [[ $output =~ 'nothing was changed, try again'|'is reachable: nothing was changed' ]] || exit 1
              sleep 1
            done
            echo "$output"
            END
            chmod +x raft-examples/raftkit
            java() {
              %5$s "${@:3}"
            }
            """.formatted(
                        http(1),
                        http(2),
                        http(3),
                        http(4),
                        "'" + String.join("' '", Jvm.command(Main.class, "-Xmx128m")) + "'");
    }
}
