package io.raftkit.system.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.examples.Jvm;
import io.raftkit.examples.Main;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs all commands of docs/OPERATIONS.md in one shell, with other ports. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag("full")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs bash and kill")
class OperationsGuideIT {
    private static final Pattern COMMANDS = Pattern.compile("(?s)```bash\n(.*?)```");

    private static final int SERVERS = 4;

    private final List<Integer> ports = LoopbackPorts.next(2 * SERVERS);

    @TempDir
    private Path directory;

    @Test
    void everyCommandOfTheManualWorks() throws Exception {
        String page = Files.readString(Path.of("").toAbsolutePath().resolveSibling("docs/OPERATIONS.md"));
        List<String> blocks = new ArrayList<>();
        Matcher matcher = COMMANDS.matcher(page);
        while (matcher.find()) {
            blocks.add(matcher.group(1));
        }
        assertThat(blocks).hasSizeGreaterThan(8);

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
        assertThat(output).content().contains("greeting=\"hello\"", "serving", "configurationIndex");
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
