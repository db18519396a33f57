package io.raftkit.storage.mapdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.error.DamagedLogException;
import io.raftkit.model.Bytes;
import io.raftkit.model.EntryType;
import io.raftkit.model.GroupId;
import io.raftkit.model.HardState;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.runtime.ThreadEventLoops;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log works without the libraries that only MapDB's collections need, see docs/guides/USING.md. */
@Tag("full")
class LogOnlyIT {
    private static final List<String> ONLY_FOR_COLLECTIONS =
            List.of("kotlin-stdlib", "eclipse-collections", "guava", "elsa", "lz4-java");

    @TempDir
    private Path directory;

    @Test
    void theLogWorksWithoutTheLibrariesOfTheCollections() throws Exception {
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> ONLY_FOR_COLLECTIONS.stream()
                        .noneMatch(name -> new File(entry).getName().startsWith(name)))
                .collect(Collectors.joining(File.pathSeparator));
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        classPath,
                        LogOnlyIT.class.getName(),
                        directory.resolve("log").toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        assertThat(process.waitFor()).as(Files.readString(output, UTF_8)).isZero();
    }

    /** Writes, compacts and reads a log, and finds damage in it. */
    public static void main(String[] arguments) throws Exception {
        for (String present : List.of("kotlin.Unit", "com.google.common.cache.Cache", "org.mapdb.elsa.ElsaMaker")) {
            try {
                Class.forName(present);
                throw new AssertionError(present + " is on the class path");
            } catch (ClassNotFoundException expected) {
                // as it should be
            }
        }
        Path log = Path.of(arguments[0]);
        MapDbOptions options = MapDbOptions.defaults().withSegmentBytes(1 << 20);
        try (ThreadEventLoops loops = new ThreadEventLoops()) {
            LogStore.Context context = new LogStore.Context(GroupId.DEFAULT, NodeId.of("n1"), loops.open("disk"));
            try (LogStore store = MapDbLogStore.open(log, options)) {
                store.recover(context);
                for (int i = 0; i < 300; i++) {
                    write(store, 10 * i);
                }
                store.compact(new LogId(1, 2_000));
            }
            try (LogStore store = MapDbLogStore.open(log, options)) {
                if (store.recover(context).lastIndex() != 3_000
                        || store.read(2_500, 3_000, Long.MAX_VALUE).size() != 500) {
                    throw new AssertionError("the log is incomplete");
                }
            }
            requireDamageFound(log, options, context);
        }
    }

    private static void requireDamageFound(Path log, MapDbOptions options, LogStore.Context context)
            throws IOException {
        Path oldest;
        try (Stream<Path> files = Files.list(log)) {
            oldest = files.filter(file -> file.toString().endsWith(".seg"))
                    .sorted()
                    .findFirst()
                    .orElseThrow();
        }
        byte[] content = Files.readAllBytes(oldest);
        content[100_000] ^= 1;
        Files.write(oldest, content);
        try (LogStore store = MapDbLogStore.open(log, options)) {
            store.recover(context);
            throw new AssertionError("the damage was not found");
        } catch (DamagedLogException expected) {
            // as it should be
        }
    }

    private static void write(LogStore store, int after) {
        List<LogEntry> entries = IntStream.rangeClosed(after + 1, after + 10)
                .mapToObj(index -> LogEntry.of(new LogId(1, index), EntryType.COMMAND, 0, Bytes.wrap(new byte[1_000])))
                .toList();
        store.write(new LogWrite(new HardState(1, null), LogWrite.NO_TRUNCATION, entries))
                .toCompletableFuture()
                .join();
    }
}
