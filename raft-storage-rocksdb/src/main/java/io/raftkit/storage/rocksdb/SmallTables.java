package io.raftkit.storage.rocksdb;

import io.raftkit.phrases.Log;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.LevelMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;

/**
 * Merges small table files that are neighbours. Each commit writes a file, and RocksDB merges only files whose keys
 * overlap. So with ascending keys, such as times, even a small state would get up to a million files a year.
 */
final class SmallTables {
    private static final Log LOG = Log.of(SmallTables.class);

    /** The number of commits between two merges. These commits add fewer files than one merge can combine. */
    static final int COMMITS_PER_MERGE = 32;

    private static final int MIN_FILES = 8;
    private static final int MAX_FILES = 2 * COMMITS_PER_MERGE;
    private static final long SMALL_BYTES = 1 << 20;

    /** The most that one merge writes. */
    static final long MAX_BYTES = MAX_FILES * SMALL_BYTES;

    private SmallTables() {}

    /** Merges at most one series of adjacent small files in each level. Skips level 0, which RocksDB empties itself. */
    static void merge(RocksDB db, ColumnFamilyHandle family) {
        for (LevelMetaData level : db.getColumnFamilyMetaData(family).levels()) {
            List<String> run = level.level() == 0 ? List.of() : firstRun(level.files());
            if (run.isEmpty()) {
                continue;
            }
            try (CompactionOptions options = new CompactionOptions()) {
                options.setCompression(CompressionType.DISABLE_COMPRESSION_OPTION); // use the level's compression
                db.compactFiles(options, family, run, level.level(), 0, null);
            } catch (RocksDBException e) {
                // Usually a running compaction uses one of the files. If the disk failed, the next write reports it.
                LOG.debug("could not merge small table files; a later merge will try again", e);
            }
        }
    }

    private static List<String> firstRun(List<SstFileMetaData> files) {
        List<String> run = new ArrayList<>();
        for (SstFileMetaData file : files) {
            if (file.size() < SMALL_BYTES && !file.beingCompacted() && run.size() < MAX_FILES) {
                run.add(file.fileName());
            } else if (run.size() >= MIN_FILES) {
                break;
            } else {
                run.clear();
            }
        }
        return run.size() >= MIN_FILES ? run : List.of();
    }
}
