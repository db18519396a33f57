package io.raftkit.storage.mapdb.service;

import io.raftkit.spi.SharedLog;
import io.raftkit.spi.SharedLogProvider;
import io.raftkit.storage.mapdb.MapDbOptions;
import io.raftkit.storage.mapdb.MapDbSharedLog;
import java.nio.file.Path;

/** Gives a host a {@link MapDbSharedLog} with the default options. */
public final class MapDbLogProvider implements SharedLogProvider {
    private static final int SEGMENT_BYTES_OF_COPY = 256 << 10;

    @Override
    public SharedLog open(Path directory) {
        return MapDbSharedLog.open(directory);
    }

    @Override
    public SharedLog openForCopy(Path directory) {
        return MapDbSharedLog.open(directory, MapDbOptions.defaults().withSegmentBytes(SEGMENT_BYTES_OF_COPY));
    }
}
