package io.raftkit.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.bench.AdapterFactory;
import io.raftkit.bench.cluster.KeyValueStateMachine;
import io.raftkit.bench.compare.measurement.Measurement;
import io.raftkit.bench.compare.measurement.Scenario;
import io.raftkit.bench.compare.measurement.Setup;
import io.raftkit.bench.compare.process.JvmLauncher;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.spi.StateMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class SideBySideIT {
    private static final String JOURNAL = "raftkit.journal";

    @TempDir
    Path directory;

    /** With each command, appends the id of its process to a file that all contenders share. */
    public static final class Journaling implements AdapterFactory {
        @Override
        public StateMachine stateMachine(NodeId node, Path directory) {
            return new KeyValueStateMachine();
        }

        @Override
        public Bytes command(long key, Bytes value) {
            try {
                Files.writeString(
                        Path.of(System.getProperty(JOURNAL)),
                        ProcessHandle.current().pid() + "\n",
                        StandardOpenOption.APPEND);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return AdapterFactory.super.command(key, value);
        }
    }

    @Test
    void contendersAlternateWindowByWindowAndAnIncompleteBuildFailsAlone() throws Exception {
        Path journal = Files.createFile(directory.resolve("journal"));
        Path incomplete = directory.resolve("incomplete.jar");
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(incomplete), new Manifest())) {
            jar.putNextEntry(new ZipEntry("io/raftkit/RaftNode.class"));
        }
        Scenario works = new Scenario(
                "raftkit-state=" + Journaling.class.getName(), "write", 1, 1, 0, 0, 16, 100, 0, 500, Setup.PLAIN);
        Scenario fails = works.withLibrary("raftkit@" + incomplete);
        JvmLauncher launcher = new JvmLauncher(
                directory.resolve("data"),
                List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-D" + JOURNAL + "=" + journal));

        List<Measurement> results =
                launcher.measureInTurns(List.of(List.of(fails), List.of(works, works), List.of(works, works)), 1);

        assertThat(results.get(0).failure()).contains("NoClassDefFoundError");
        assertThat(results.subList(1, 5))
                .allMatch(Measurement::succeeded)
                .map(Measurement::round)
                .containsExactly(1, 2, 1, 2);
        assertThat(results)
                .anyMatch(each -> each.counts() != null && each.counts().allocatedBytes() > 0);
        List<String> senders = Files.readAllLines(journal);
        assertThat(IntStream.range(0, senders.size())
                        .filter(i -> i == 0 || !senders.get(i).equals(senders.get(i - 1)))
                        .count())
                .as("turns: a warm-up and two windows for each contender")
                .isEqualTo(6);
        assertThat(launcher.directory()).isEmptyDirectory();
    }
}
