package io.raftkit.storage.rocksdb;

import io.raftkit.phrases.Durations;
import java.time.Duration;

/**
 * Options of a {@link RocksDbState}. They may differ between servers, and from one start to the next.
 *
 * @param cacheBytes the native memory for blocks, indexes and filters of all column families; at least 1 MiB
 * @param commitBytes the size of changes at which the state is committed, 64 KiB to 1 GiB. Changes need twice as much
 *     heap, and about three times as much native memory while a commit is written
 * @param commitInterval the time after which changes are committed even if they are below {@code commitBytes}; positive
 * @param compresses whether RocksDB's bottommost level, which has most of the data, is compressed with LZ4
 */
public record RocksDbOptions(long cacheBytes, long commitBytes, Duration commitInterval, boolean compresses) {
    public RocksDbOptions {
        if (cacheBytes < 1 << 20) {
            throw new IllegalArgumentException("cacheBytes is " + cacheBytes + " but must be at least 1 MiB");
        }
        if (commitBytes < 64 << 10 || commitBytes > 1 << 30) {
            throw new IllegalArgumentException("commitBytes is " + commitBytes + " but must be 64 KiB to 1 GiB");
        }
        if (commitInterval.isNegative() || commitInterval.isZero()) {
            throw new IllegalArgumentException(
                    "commitInterval is " + Durations.text(commitInterval) + " but must be positive");
        }
    }

    /** A cache of 128 MiB, a commit after 32 MiB of changes or 30 s, and compression. */
    public static RocksDbOptions defaults() {
        return new RocksDbOptions(128 << 20, 32 << 20, Duration.ofSeconds(30), true);
    }

    /** Returns these options with a cache of {@code bytes}. */
    public RocksDbOptions withCacheBytes(long bytes) {
        return new RocksDbOptions(bytes, commitBytes, commitInterval, compresses);
    }

    /** Returns these options with a commit after {@code bytes} of changes. */
    public RocksDbOptions withCommitBytes(long bytes) {
        return new RocksDbOptions(cacheBytes, bytes, commitInterval, compresses);
    }

    /** Returns these options with another time until a commit. */
    public RocksDbOptions withCommitInterval(Duration interval) {
        return new RocksDbOptions(cacheBytes, commitBytes, interval, compresses);
    }

    /** Returns these options with or without compression. */
    public RocksDbOptions withCompression(boolean isOn) {
        return new RocksDbOptions(cacheBytes, commitBytes, commitInterval, isOn);
    }
}
