package io.raftkit.storage.rocksdb;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ChecksumType;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;
import org.rocksdb.TablePropertiesCollectorFactory;

/** RocksDB's options for a state, and its share of the memory. Close it after its databases. */
final class Tuning implements AutoCloseable {
    /**
     * The table format is fixed, because members exchange table files in snapshots: a newer RocksDB must not write a
     * format that other members cannot read. Changing the format or the checksum type requires a new feature level.
     */
    private static final int TABLE_FORMAT = 7;

    private static final int MAX_OPEN_FILES = 1024;
    private static final int MAX_BACKGROUND_JOBS = 8;

    /** Each commit adds a file to level 0. Compacting many together rewrites the next level less often. */
    private static final int LEVEL_0_FILES = 8;

    /** A table file with this many consecutive tombstones is compacted soon. */
    private static final int DELETIONS = 4096;

    private final List<AbstractNativeReference> owned = new ArrayList<>();
    private final RocksDbMemory.Share share;
    private final DBOptions database;
    private final ColumnFamilyOptions family;

    Tuning(RocksDbOptions chosen, RocksDbMemory memory) {
        share = memory.open();
        Options options = own(new Options(own(withFileChecksums()), own(new ColumnFamilyOptions())));
        commitOnlyWhenAsked(options, chosen);
        boundMemory(options);
        compactRarely(options, chosen);
        compactDeletions(options);
        options.setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(1 << 20)
                .setKeepLogFileNum(2)
                .setStatsDumpPeriodSec(0)
                .setStatsPersistPeriodSec(0)
                .setMaxManifestFileSize(4 << 20)
                .setAllowFAllocate(false);
        database = own(new DBOptions(options));
        family = own(new ColumnFamilyOptions(options));
    }

    /**
     * Makes RocksDB record each table file's CRC32C, so that a snapshot need not read the files. The Java API has no
     * setter for this option.
     */
    private static DBOptions withFileChecksums() {
        Properties checksums = new Properties();
        checksums.setProperty("file_checksum_gen_factory", "FileChecksumGenCrc32cFactory");
        return Objects.requireNonNullElseGet(DBOptions.getDBOptionsFromProps(checksums), DBOptions::new);
    }

    /** A memtable holds only whole commits, so a flush of all families together is valid at any time. */
    private static void commitOnlyWhenAsked(Options options, RocksDbOptions chosen) {
        options.setAtomicFlush(true)
                .setAvoidFlushDuringShutdown(true)
                .setWriteBufferSize(2 * chosen.commitBytes())
                .setAllowConcurrentMemtableWrite(false) // non-concurrent writes insert sorted keys faster
                .setBytesPerSync(1 << 20); // a large sync would delay those of the Raft log
    }

    /** Keeps indexes and filters in the block cache. They are partitioned, so they need not fit into it as a whole. */
    private void boundMemory(Options options) {
        options.setMaxOpenFiles(MAX_OPEN_FILES)
                .setTableFormatConfig(new BlockBasedTableConfig()
                        .setFormatVersion(TABLE_FORMAT)
                        .setChecksumType(ChecksumType.kXXH3)
                        .setBlockCache(share.cache())
                        .setFilterPolicy(own(new BloomFilter(10)))
                        .setCacheIndexAndFilterBlocks(true)
                        .setCacheIndexAndFilterBlocksWithHighPriority(true)
                        .setIndexType(IndexType.kTwoLevelIndexSearch)
                        .setPartitionFilters(true)
                        .setPinTopLevelIndexAndFilter(true));
    }

    private void compactRarely(Options options, RocksDbOptions chosen) {
        options.setMaxBackgroundJobs(Math.max(
                        2, Math.min(MAX_BACKGROUND_JOBS, Runtime.getRuntime().availableProcessors())))
                .setLevel0FileNumCompactionTrigger(LEVEL_0_FILES)
                .setLevel0SlowdownWritesTrigger(3 * LEVEL_0_FILES)
                .setLevel0StopWritesTrigger(5 * LEVEL_0_FILES)
                .setMaxBytesForLevelBase(LEVEL_0_FILES * chosen.commitBytes())
                .setLevelCompactionDynamicLevelBytes(true)
                .setCompressionType(CompressionType.NO_COMPRESSION)
                .setBottommostCompressionType(
                        chosen.compresses() ? CompressionType.LZ4_COMPRESSION : CompressionType.NO_COMPRESSION);
    }

    /** Compacts files with many tombstones. Tombstones are too small to trigger a size-based compaction. */
    private void compactDeletions(Options options) {
        options.setTablePropertiesCollectorFactory(List.of(
                own(TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(DELETIONS, DELETIONS, 0))));
    }

    private <T extends AbstractNativeReference> T own(T object) {
        owned.add(object);
        return object;
    }

    RocksDbMemory.Share share() {
        return share;
    }

    DBOptions database() {
        return database;
    }

    ColumnFamilyOptions family() {
        return family;
    }

    @Override
    public void close() {
        owned.forEach(AbstractNativeReference::close);
        share.close();
    }
}
