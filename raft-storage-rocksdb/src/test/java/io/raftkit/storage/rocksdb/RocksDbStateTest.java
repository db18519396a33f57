package io.raftkit.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.error.DamagedStateException;
import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine.Commit;
import io.raftkit.spi.QueryCapture;
import io.raftkit.spi.StateMachine.Capture;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RocksDbStateTest {
    private static final RocksDbOptions SMALL = RocksDbOptions.defaults().withCommitBytes(64 << 10);
    private static final Bytes KEY = Bytes.utf8("key");

    @TempDir
    Path directory;

    private static Commit commit(RocksDbState state, String value) {
        state.family("a").put(KEY, Bytes.utf8(value));
        state.family("b").put(KEY, Bytes.utf8(value));
        return state.commit(Bytes.utf8(value));
    }

    /** The position, and the value in each family. */
    private static String contentOf(RocksDbState state) {
        return state.position().toUtf8() + "/" + valueIn(state.family("a")) + "/" + valueIn(state.family("b"));
    }

    private static String valueIn(ColumnFamily family) {
        return family.get(KEY).map(Bytes::toUtf8).orElse("");
    }

    private String contentAfterRestart() {
        try (RocksDbState state = RocksDbState.open(directory)) {
            return contentOf(state);
        }
    }

    private static Bytes written(Capture capture) throws IOException {
        try (capture) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            capture.writeTo(out);
            return Bytes.wrap(out.toByteArray());
        }
    }

    private List<Path> files(String suffix) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(file -> file.toString().endsWith(suffix)).sorted().toList();
        }
    }

    private static void fill(ColumnFamily family, int entries) {
        for (int i = 0; i < entries; i++) {
            family.put(Bytes.utf8("key " + i), Bytes.wrap(new byte[1000]));
        }
    }

    /** A table's footer begins with the type of its checksums, and ends with its format and a magic number. */
    @Test
    void optionsWorkAtTheEndsOfTheirRanges() throws IOException {
        for (RocksDbOptions options : List.of(
                new RocksDbOptions(1 << 20, 64 << 10, Duration.ofNanos(1), true),
                new RocksDbOptions(Long.MAX_VALUE, 1 << 30, Duration.ofSeconds(Long.MAX_VALUE), true))) {
            String value = String.valueOf(options.cacheBytes());
            try (RocksDbState state = RocksDbState.open(directory, options)) {
                commit(state, value).finish();
            }
            assertThat(contentAfterRestart()).isEqualTo(String.join("/", value, value, value));
        }
    }

    @Test
    void tablesHaveAFixedFormat() throws IOException {
        try (RocksDbState state = RocksDbState.open(directory)) {
            commit(state, "1").finish();
        }
        ByteBuffer table =
                ByteBuffer.wrap(Files.readAllBytes(files(".sst").get(0))).order(ByteOrder.LITTLE_ENDIAN);

        assertThat(table.getInt(table.limit() - 12)).isEqualTo(7);
        assertThat(table.get(table.limit() - 53)).as("XXH3").isEqualTo((byte) 4);
    }

    @Test
    void onlyFinishingACommitWritesToTheDisk() throws IOException {
        try (RocksDbState state = RocksDbState.open(directory, SMALL)) {
            commit(state, "1").finish();
            List<Path> before = files("");
            assertThat(state.isCommitDue()).isFalse();
            fill(state.family("new"), 1000);
            assertThat(state.isCommitDue()).isTrue();
            commit(state, "2");
            assertThat(state.isBacklogFull()).isFalse();
            Capture capture = state.capture();
            FrozenState frozen = state.freeze();
            fill(state.family("new"), 100);
            assertThat(state.isBacklogFull()).isTrue();
            assertThat(files("")).isEqualTo(before);
            frozen.close(); // only now: RocksDB may compact in the background then
            capture.close();
        }
        assertThat(contentAfterRestart()).isEqualTo("1/1/1");
    }

    @Test
    void aCommitGoesToTableFilesOnly() throws IOException {
        try (RocksDbState state = RocksDbState.open(directory)) {
            fill(state.family("a"), 100);
            commit(state, "1").finish();
            assertThat(files(".log")).allSatisfy(log -> assertThat(log).isEmptyFile());
            assertThat(state.sizeBytes())
                    .isGreaterThan(100_000)
                    .isEqualTo(files(".sst").stream()
                            .mapToLong(file -> file.toFile().length())
                            .sum());
        }
    }

    @Test
    void aCaptureHasItsCommitWhetherItIsWrittenBeforeThatFinishesOrAfterLaterOnes() throws IOException {
        try (RocksDbState state = RocksDbState.open(directory)) {
            Commit first = commit(state, "1");
            Bytes early = written(state.capture());
            first.finish();
            commit(state, "2"); // as if it had failed
            Capture late = state.capture();
            commit(state, "3").finish();
            Capture beforeRestore = state.capture();

            state.restore(early.asInputStream());
            assertThat(contentOf(state)).isEqualTo("/1/1");
            state.restore(written(late).asInputStream());
            assertThat(contentOf(state)).isEqualTo("/2/2");
            state.restore(written(beforeRestore).asInputStream());
            state.commit(Bytes.utf8("own")).finish();
            assertThat(StoreDirectory.namesIn(directory)).hasSize(3).contains("current", "state.lock");
        }
        assertThat(contentAfterRestart()).isEqualTo("own/3/3");
    }

    @Test
    void aRestoreThatFailsOrIsNotCommittedLeavesThePreviousState() throws IOException {
        try (RocksDbState state = RocksDbState.open(directory)) {
            commit(state, "1").finish();
            Bytes snapshot = written(state.capture());
            commit(state, "2").finish();
            for (Bytes bad : List.of(snapshot.slice(0, snapshot.length() / 2), Bytes.utf8("something else"))) {
                assertThatThrownBy(() -> state.restore(bad.asInputStream())).isInstanceOf(IOException.class);
                assertThat(contentOf(state)).isEqualTo("2/2/2");
                assertThat(StoreDirectory.namesIn(directory)).containsExactly("current", "db-1", "state.lock");
            }
            state.restore(snapshot.asInputStream());
            written(commitAndCapture(state)); // durable in the new files, but the commit has not finished
        }
        assertThat(contentAfterRestart()).isEqualTo("2/2/2");
        assertThat(StoreDirectory.namesIn(directory)).containsExactly("current", "db-1", "state.lock");
    }

    private static Capture commitAndCapture(RocksDbState state) {
        commit(state, "3");
        return state.capture();
    }

    @Test
    void aClearedStateIsFilledOnDiskButCountsOnlyOnceItIsCommitted() throws IOException {
        try (RocksDbState state = RocksDbState.open(directory, SMALL)) {
            commit(state, "1").finish();
            state.clear();
            fill(state.family("a"), 200);
            assertThat(state.isCommitDue()).isFalse();
            assertThat(state.sizeBytes()).isGreaterThan(100_000);
            assertThat(state.family("a").all()).hasSize(200);
        }
        assertThat(contentAfterRestart()).isEqualTo("1/1/1");
    }

    @Test
    void aFrozenStateOutlastsCommitsAndRestores() throws IOException {
        try (RocksDbState state = RocksDbState.open(directory)) {
            state.family("c").put(KEY, KEY);
            assertThatThrownBy(state::freeze).hasMessageContaining("never committed");
            commit(state, "1").finish();
            Commit second = commit(state, "2");
            FrozenState frozen = state.freeze();
            second.finish();
            state.family("c").delete(KEY);
            commit(state, "3").finish();
            state.clear();
            commit(state, "4").finish();

            assertThat(valueIn(frozen.family("a"))).isEqualTo("2");
            assertThat(frozen.family("c").all()).containsExactly(Map.entry(KEY, KEY));
            assertThatThrownBy(() -> frozen.family("a").delete(KEY)).isInstanceOf(UnsupportedOperationException.class);
            frozen.close();
            assertThatThrownBy(() -> valueIn(frozen.family("a"))).hasMessageContaining("closed");
            commit(state, "5").finish();
            assertThat(directory.resolve("db-1")).doesNotExist();
        }
    }

    @Test
    void everyUseAfterClosingFailsWithAnException() throws IOException {
        RocksDbState state = RocksDbState.open(directory);
        ColumnFamily family = state.family("a");
        fill(family, 10);
        commit(state, "1").finish();
        Commit running = commit(state, "2");
        Capture capture = state.capture();
        FrozenState frozen = state.freeze();
        Iterator<Map.Entry<Bytes, Bytes>> iterator = family.all().iterator();
        iterator.next();
        state.close();
        state.close();

        List<ThrowingCallable> uses = List.of(
                () -> family.get(KEY),
                () -> family.put(KEY, KEY),
                () -> iterator.forEachRemaining(entry -> {}),
                () -> valueIn(frozen.family("c")),
                () -> written(capture),
                () -> state.commit(KEY),
                () -> state.restore(KEY.asInputStream()),
                running::finish,
                state::clear,
                state::capture,
                state::freeze);
        uses.forEach(use -> assertThatThrownBy(use).hasMessageContaining("closed"));
        frozen.close();
        assertThat(contentAfterRestart()).isEqualTo("1/1/1");
    }

    @Test
    void aDirectoryThatIsInUseOrHoldsSomethingElseIsRefused(@TempDir Path other) throws IOException {
        try (RocksDbState state = RocksDbState.open(directory)) {
            commit(state, "1").finish();
            assertThatThrownBy(() -> RocksDbState.open(directory))
                    .isInstanceOf(StorageException.class)
                    .hasMessageContaining("already open");
            assertThatThrownBy(() -> state.family("raftkit.node")).isInstanceOf(IllegalArgumentException.class);
        }
        Files.createFile(other.resolve("pages"));
        assertThatThrownBy(() -> RocksDbState.open(other)).hasMessageContaining("holds no RocksDbState (but 'pages')");
        assertThat(StoreDirectory.namesIn(other)).containsExactly("pages");
    }

    @Test
    void aStateThatLacksAFileIsNotTakenForANewOne(@TempDir Path aside) throws IOException {
        try (RocksDbState state = RocksDbState.open(directory)) {
            commit(state, "1").finish();
        }
        for (Path file : List.of(
                directory.resolve("current"),
                directory.resolve("db-1/CURRENT"),
                files(".sst").get(0))) {
            Files.move(file, aside.resolve("file"));
            assertThatThrownBy(() -> RocksDbState.open(directory))
                    .isInstanceOf(StorageException.class)
                    .hasMessageContaining("damaged");
            Files.move(aside.resolve("file"), file);
        }
        assertThat(contentAfterRestart()).isEqualTo("1/1/1");
    }

    @Test
    void aDamagedBlockIsNotTakenForAMissingKey() throws IOException {
        try (RocksDbState state = RocksDbState.open(directory)) {
            fill(state.family("a"), 100);
            state.commit(KEY).finish();
        }
        Path table = Collections.max(
                files(".sst"), Comparator.comparingLong(file -> file.toFile().length()));
        byte[] bytes = Files.readAllBytes(table);
        bytes[100] ^= 1;
        Files.write(table, bytes);
        try (RocksDbState state = RocksDbState.open(directory)) {
            assertThatThrownBy(() -> state.family("a").get(Bytes.utf8("key 0"))).hasMessageContaining("damaged");
            assertThatThrownBy(() -> state.family("a").all().first()).hasMessageContaining("damaged");
        }
    }

    @Test
    void aShortManifestCostsNoTable() throws IOException {
        try (RocksDbState state = RocksDbState.open(directory)) {
            commit(state, "1").finish();
        }
        List<Path> tables = files(".sst");
        Path manifest = Manifest.in(directory.resolve("db-1")).file();
        byte[] whole = Files.readAllBytes(manifest);
        for (int length : List.of(0, whole.length - 1, 200)) {
            Files.write(manifest, Arrays.copyOf(whole, length));
            assertThatThrownBy(() -> RocksDbState.open(directory)).isInstanceOf(DamagedStateException.class);
        }
        assertThat(files(".sst")).containsExactlyInAnyOrderElementsOf(tables);

        Files.delete(manifest.resolveSibling("manifest.length")); // as 0.3.0 leaves it
        RocksDbState.open(directory).close();
        tables.forEach(table -> assertThat(directory.resolve("damaged-1").resolve(directory.relativize(table)))
                .exists());
    }

    @Test
    void anEarlierReleasesManifestThatEndsBetweenRecordsCostsNoTableBeforeTheNextCommit() throws IOException {
        Manifest early;
        try (RocksDbState state = RocksDbState.open(directory)) {
            early = Manifest.in(directory.resolve("db-1"));
            commit(state, "1").finish();
        }
        Files.write(early.file(), Arrays.copyOf(Files.readAllBytes(early.file()), (int) early.length()));
        Files.delete(early.file().resolveSibling("manifest.length"));
        List<Path> tables = files(".sst");
        Path kept = directory.resolve("before-open");

        RocksDbState.open(directory).close();
        try (RocksDbState state = RocksDbState.open(directory)) {
            assertThat(tables).isNotEmpty().allMatch(table -> Files.exists(kept.resolve(directory.relativize(table))));
            commit(state, "1").finish();
            assertThat(kept).doesNotExist();
            assertThat(state.verifier().setAside()).isEmpty();
        }
    }

    @Test
    void aDamagedManifestIsNotCaptured() throws IOException {
        try (RocksDbState state = RocksDbState.open(directory)) {
            state.family("a").put(Bytes.wrap(new byte[40_000]), KEY); // its record spans several blocks
            commit(state, "1").finish();
            assertThat(state.verifier().verify()).isEmpty();
            Path manifest = Manifest.in(directory.resolve("db-1")).file();
            byte[] bytes = Files.readAllBytes(manifest);
            bytes[35_000] ^= 1;
            Files.write(manifest, bytes);

            assertThatThrownBy(() -> written(state.capture())).hasMessageContaining("damaged");
            assertThat(state.verifier().damage()).isPresent();
        }
    }

    @Test
    void aCapturedQuerySeesUncommittedChangesAndNoLaterOnes() throws IOException {
        try (RocksDbState state = RocksDbState.open(directory)) {
            SplittableRandom random = new SplittableRandom(1);
            ColumnFamily family = state.family("a");
            Map<QueryCapture<List<String>>, List<String>> expected = new LinkedHashMap<>();
            for (int i = 1; i <= 3000; i++) {
                family.put(Bytes.utf8("key " + random.nextInt(500)), Bytes.utf8("value " + i));
                family.delete(Bytes.utf8("key " + random.nextInt(500)));
                if (i % 70 == 0) {
                    expected.put(state.captureQuery(frozen -> rowsOf(frozen.family("a"))), rowsOf(family));
                } else if (i % 1000 == 0) {
                    commit(state, "at " + i).finish();
                }
            }
            state.restore(written(state.capture()).asInputStream());
            commit(state, "restored").finish();

            assertThat(expected).isNotEmpty().allSatisfy((capture, rows) -> {
                assertThat(capture.answer()).isEqualTo(rows);
                capture.close();
            });
        }
    }

    private static List<String> rowsOf(ColumnFamily family) {
        List<String> rows = new ArrayList<>();
        family.all()
                .forEach(row ->
                        rows.add(row.getKey().toUtf8() + "=" + row.getValue().toUtf8()));
        return rows;
    }
}
