package io.raftkit.system.released;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.Eventually;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas move from n1 to n4, of which one runs the last release and the other this build. */
@Tag("releases")
class MixedMovesIT {
    private static final List<String> IDS = List.of("n1", "n2", "n3", "n4");
    private static final List<String> MEMBERS = IDS.subList(0, 3);

    private final Map<String, Integer> ports =
            IDS.stream().collect(Collectors.toMap(id -> id, id -> LoopbackPorts.next()));
    private final Map<String, Process> hosts = new HashMap<>();
    private final Path directory;

    MixedMovesIT(@TempDir Path directory) {
        this.directory = directory;
    }

    @AfterEach
    void kill() {
        hosts.values().forEach(host -> host.destroyForcibly().onExit().join());
    }

    @ParameterizedTest(name = "the source runs the release: {0}")
    @ValueSource(booleans = {true, false})
    void replicasLeaveTheirSourceAndSurviveAChangeOfVersion(boolean isSourceReleased) throws IOException {
        Build release = Release.last().build();
        for (String id : IDS) {
            start(id, id.equals("n1") == isSourceReleased ? release : Build.CURRENT);
        }
        create("follower", MEMBERS, "n2");
        create("leader", MEMBERS, "n1");
        create("single", List.of("n1"), "n1");
        create("cleaned", MEMBERS, "n2");

        for (String group : List.of("follower", "leader", "single")) {
            run("n1", "move", group, endpoint("n4"));
        }
        run("n1", "replace", "cleaned", endpoint("n4"));
        assertThat(ask("n1", "stored", "cleaned", "")).isEqualTo("true");
        run("n1", "clean", "cleaned", endpoints(IDS));

        for (String group : List.of("follower", "leader", "single", "cleaned")) {
            assertThat(ask("n1", "stored", group, "")).as(group).isEqualTo("false");
            await("n4", "read", group, "", "x");
            await("n4", "voters", group, "", group.equals("single") ? "[n4]" : "[n2, n3, n4]");
        }

        // An upgrade or a rollback. The group "single" has no other replica, so only the disk of n4 can serve it.
        Objects.requireNonNull(hosts.get("n4")).destroyForcibly().onExit().join();
        start("n4", isSourceReleased ? release : Build.CURRENT);
        for (String group : List.of("follower", "leader", "single", "cleaned")) {
            await("n4", "read", group, "", "x");
        }
    }

    private void create(String group, List<String> members, String leader) throws IOException {
        for (String id : members) {
            run(id, "create", group, endpoints(members));
        }
        // Both requests are idempotent, and can fail during an election.
        await(leader, "write", group, "x", ScriptedHost.DONE);
        await(leader, "prefer", group, leader, ScriptedHost.DONE);
        await("n1", "leader", group, "", leader);
    }

    private void start(String id, Build build) throws IOException {
        String[] flags = {"--id=" + id, "--members=" + endpoints(IDS), "--data=" + directory.resolve(id)};
        ProcessBuilder host = OtherJvm.program(build, ScriptedHost.class, flags);
        hosts.put(
                id, host.redirectOutput(directory.resolve(id + ".txt").toFile()).start());
    }

    private void run(String id, String command, String group, String argument) throws IOException {
        assertThat(ask(id, command, group, argument))
                .as("%s %s on %s", command, group, id)
                .isEqualTo(ScriptedHost.DONE);
    }

    private void await(String id, String command, String group, String argument, String answer) {
        Eventually.holds(
                "%s answers '%s %s' with %s".formatted(id, command, group, answer),
                () -> ask(id, command, group, argument).equals(answer));
    }

    private String ask(String id, String command, String group, String argument) throws IOException {
        Process host = Objects.requireNonNull(hosts.get(id));
        int known = output(id).length();
        host.getOutputStream()
                .write("%s %s %s\n".formatted(command, group, argument).getBytes(UTF_8));
        host.getOutputStream().flush();
        return Eventually.returns("an answer of " + id + " to " + command, () -> {
            String printed = output(id);
            assertThat(host.isAlive()).as(printed).isTrue();
            return printed.substring(known)
                    .lines()
                    .filter(line -> line.startsWith(ScriptedHost.ANSWER))
                    .map(line -> line.substring(ScriptedHost.ANSWER.length()))
                    .findFirst();
        });
    }

    /** The complete lines that a host has printed. */
    private String output(String id) throws IOException {
        String printed = new String(Files.readAllBytes(directory.resolve(id + ".txt")), UTF_8);
        return printed.substring(0, printed.lastIndexOf('\n') + 1);
    }

    private String endpoint(String id) {
        return id + "=127.0.0.1:" + ports.get(id);
    }

    private String endpoints(List<String> ids) {
        return ids.stream().map(this::endpoint).collect(Collectors.joining(","));
    }
}
