package io.raftkit.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
class DiskUseIT {
    private static final int KEYS = 10_000;

    @Test
    void spaceComesBackAfterAMassDeletion(@TempDir Path directory) throws Exception {
        try (RocksDbState state =
                RocksDbState.open(directory, RocksDbOptions.defaults().withCompression(false))) {
            ColumnFamily family = state.family("values");
            for (int key = 0; key < KEYS; key++) {
                family.put(Bytes.utf8("" + key), Bytes.wrap(new byte[500]));
            }
            state.commit(Bytes.utf8("full")).finish();
            assertThat(state.sizeBytes()).isGreaterThan(KEYS * 500);

            family.all().forEach(entry -> family.delete(entry.getKey()));
            for (int commit = 0; commit < 300 && state.sizeBytes() > KEYS * 5; commit++) {
                state.commit(Bytes.utf8("empty")).finish(); // measures the size again
                Thread.sleep(100);
            }
            assertThat(state.sizeBytes()).isLessThanOrEqualTo(KEYS * 5);
        }
    }

    @Test
    void smallCommitsOfAscendingKeysDoNotLeaveAFileEach(@TempDir Path directory) throws Exception {
        int commits = 300;
        try (RocksDbState state =
                RocksDbState.open(directory, RocksDbOptions.defaults().withCompression(false))) {
            ColumnFamily events = state.family("events");
            for (int i = 0; i < commits; i++) {
                Bytes key = Bytes.utf8(String.valueOf(1000 + i));
                events.put(key, key);
                state.commit(key).finish();
            }
            assertThat(events.all()).hasSize(commits);
        }
        // Up to 40 files in level 0 of each of two families, and as many that wait for a merge.
        assertThat(StoreDirectory.namesIn(directory.resolve("db-1"))).hasSizeLessThan(commits / 2);
    }
}
