package io.raftkit.testkit.contract;

import static io.raftkit.testkit.contract.LogWorkload.entries;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** One thread writes, syncs and compacts while another reads. The checks hold for any interleaving. */
final class ConcurrentLogReads {
    private static final int WRITES = 2_000;

    /** The number of newest entries that are never compacted. */
    private static final int TAIL = 100;

    private final LogStore store;
    private final ManualEventLoop disk;
    private final AtomicLong written = new AtomicLong();

    /** For a new store whose disk loop is {@code disk}. */
    ConcurrentLogReads(LogStore store, ManualEventLoop disk) {
        this.store = store;
        this.disk = disk;
    }

    void run() {
        CompletableFuture<Void> writer = Threads.run(this::write);
        for (long round = 0; !writer.isDone(); round++) {
            readAndCheck(round % TAIL);
        }
        writer.join();
        EntryComparison.checkEqual(
                "the last entry", entries(1, WRITES, WRITES), store.read(WRITES - 1, Long.MAX_VALUE, 0));
    }

    private void write() {
        for (long index = 1; index <= WRITES; index++) {
            var _ = store.write(LogWrite.append(entries(1, index, index)));
            written.set(index);
            if (index % 3 == 0) {
                disk.runAll();
            }
            if (index % TAIL == 0) {
                disk.runAll();
                store.compact(new LogId(1, index - TAIL));
            }
        }
    }

    private void readAndCheck(long back) {
        long last = written.get();
        long after = Math.max(0, last - back);
        List<LogEntry> found = store.read(after, Long.MAX_VALUE, Long.MAX_VALUE);
        EntryComparison.checkEqual(
                "a read during writes returns consecutive entries, as they were written",
                entries(1, after + 1, after + found.size()),
                found);
        boolean mayBeCompacted = written.get() >= after + 1 + TAIL;
        assertThat(after + found.size())
                .as("a read during writes returns all entries that were written before it began")
                .isGreaterThanOrEqualTo(mayBeCompacted ? after : last);
    }
}
