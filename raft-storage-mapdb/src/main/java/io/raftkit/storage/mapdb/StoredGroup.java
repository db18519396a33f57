package io.raftkit.storage.mapdb;

import io.raftkit.model.HardState;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import java.nio.file.Path;
import java.util.List;

/**
 * A batch: changes of the log that were written and synced together.
 *
 * @param file the segment
 * @param offset of the batch's first byte in it
 * @param sequence counts the batches of the whole log from 1
 * @param after the batch removes the entries after this one
 * @param reset whether it also removes all entries up to {@code after}
 * @param hardState term and vote after the batch
 * @param entries then appended after {@code after}
 * @deprecated use {@link StoredBatch}
 */
@Deprecated(since = "0.3.0")
public record StoredGroup(
        Path file,
        long offset,
        long sequence,
        LogId after,
        boolean reset,
        HardState hardState,
        List<LogEntry> entries) {}
