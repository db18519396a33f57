package io.raftkit.system.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Levels;
import io.raftkit.system.released.ExampleServer.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A server returns to a release while its feature level is held, and loses nothing by an attempt after that. */
@Tag("releases")
class WayBackIT {
    private final Build release = new Release("0.3.0").build();
    private final List<String> pairs = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({
        "--state=heap, the cluster uses feature level " + Levels.NEWEST,
        "--state=disk, the position stored by the state machine is damaged"
    })
    void theReleaseOpensDataOfItsLevelAndRefusesNewerData(String state, String refusal, @TempDir Path directory)
            throws Exception {
        Member member = ExampleServer.cluster(directory, 1).get(0);
        serve(member, release, state);
        serve(member, Build.CURRENT, state, "--newest-features=" + Levels.REVISED_RULES);
        serve(member, release, state);
        serve(member, Build.CURRENT, state);

        Map<Path, Long> before = checksums(directory);
        try (ExampleServer old = start(member, release, state)) {
            assertThat(old.awaitRefusal()).contains(refusal);
        }
        assertThat(checksums(directory)).isEqualTo(before);
        serve(member, Build.CURRENT, state);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--state=heap", "--state=disk"})
    void releaseOfLevelThreeOpensDataOfThatLevel(String state, @TempDir Path directory) throws Exception {
        Member member = ExampleServer.cluster(directory, 1).get(0);
        serve(member, Build.CURRENT, state, "--newest-features=" + Levels.SHAPES);
        serve(member, new Release("0.4.0").build(), state);
    }

    /** Finds all earlier pairs, and adds one to a snapshot and one to the log. */
    private void serve(Member member, Build build, String... flags) throws Exception {
        try (ExampleServer server = start(member, build, flags)) {
            assertThat(server.awaitPairs()).containsAll(pairs);
            put(member);
            assertThat(member.send("POST", "/snapshot", "")).isPresent();
            put(member);
            server.stop();
        }
    }

    private void put(Member member) throws InterruptedException {
        String key = "k" + pairs.size();
        assertThat(member.send("PUT", "/kv/" + key, "v")).isPresent();
        pairs.add(key + "=\"v\"");
    }

    private static ExampleServer start(Member member, Build build, String... flags) throws IOException {
        return new ExampleServer(member, build.runnableJar().toString(), List.of(flags));
    }

    private static Map<Path, Long> checksums(Path directory) throws IOException {
        Map<Path, Long> checksums = new TreeMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                CRC32C checksum = new CRC32C();
                checksum.update(Files.readAllBytes(file));
                checksums.put(directory.relativize(file), checksum.getValue());
            }
        }
        return checksums;
    }
}
