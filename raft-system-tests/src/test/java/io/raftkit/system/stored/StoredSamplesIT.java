package io.raftkit.system.stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.raftkit.examples.Jvm;
import io.raftkit.system.consumers.Outcome;
import io.raftkit.system.consumers.SeparateMaven;
import io.raftkit.system.released.Release;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class StoredSamplesIT {
    @TestFactory
    Stream<DynamicTest> dataOfEveryReleaseOpensWhole(@TempDir Path directory) throws IOException {
        return Release.all().stream()
                .flatMap(release -> checks(release.version(), Path.of("released", release + ".zip"), directory));
    }

    /** Leaves {@code target/VERSION.zip}, which a release adds to the recorded samples. */
    @TestFactory
    @Tag("releases")
    Stream<DynamicTest> thisVersionRecordsItsSamples(@TempDir Path directory) throws Exception {
        String version = SeparateMaven.version();
        Path written = directory.resolve("written");
        List<String> command = Jvm.command(Samples.class, "-Djava.io.tmpdir=" + directory);
        command.addAll(List.of(version, written.toString()));
        Outcome outcome = Outcome.of(new ProcessBuilder(command), directory.resolve("output"));
        assertThat(outcome.status()).as(outcome.printed()).isZero();
        // RocksDB's diagnostics name the machine and its paths.
        for (Path diagnostics : Nodes.files(written, "**/LOG*")) {
            Files.delete(diagnostics);
        }

        Path archive = Path.of("target", version + ".zip");
        Files.deleteIfExists(archive);
        try (FileSystem zip = FileSystems.newFileSystem(archive, Map.of("create", true))) {
            Nodes.copy(written, zip.getPath("/"), "**");
        }
        return checks(version, archive, directory);
    }

    private static Stream<DynamicTest> checks(String version, Path archive, Path directory) {
        return Samples.of(version).entrySet().stream()
                .map(sample -> dynamicTest(sample.getKey() + " of " + version, () -> {
                    Path copy = directory.resolve(version).resolve(sample.getKey());
                    try (FileSystem zip = FileSystems.newFileSystem(archive)) {
                        Nodes.copy(zip.getPath(sample.getKey()), copy, "**");
                        sample.getValue().check(copy);
                    } catch (Exception | AssertionError e) {
                        throw new AssertionError(sample.getKey() + " in " + archive + ": " + e, e);
                    }
                }));
    }
}
