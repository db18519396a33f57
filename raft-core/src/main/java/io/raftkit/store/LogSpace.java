package io.raftkit.store;

import io.raftkit.spi.BlockingLog;
import java.io.IOException;
import java.util.OptionalLong;

/** The background work of a log, and its free space: the part of a {@link BlockingLog} that is about the disk. */
public interface LogSpace {
    /** See {@link BlockingLog#preallocate}. */
    boolean preallocate() throws IOException;

    /** See {@link BlockingLog#runsShort}. */
    boolean runsShort();

    /** See {@link BlockingLog#usableBytes}. */
    OptionalLong usableBytes() throws IOException;

    /** A {@code LogSpace} that delegates to the methods of {@code log}. */
    static LogSpace of(BlockingLog log) {
        return new LogSpace() {
            @Override
            public boolean preallocate() throws IOException {
                return log.preallocate();
            }

            @Override
            public boolean runsShort() {
                return log.runsShort();
            }

            @Override
            public OptionalLong usableBytes() throws IOException {
                return log.usableBytes();
            }
        };
    }
}
