package io.raftkit.testkit.contract;

import com.sun.management.ThreadMXBean;
import io.raftkit.model.Bytes;
import io.raftkit.model.EntryType;
import io.raftkit.model.GroupId;
import io.raftkit.model.HardState;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * Checks that a store recovers a log which no buffer or result of 64 MiB holds. Unlike the other checks, it keeps no
 * copy of the log, so that it fits the 512 MiB of heap that Gradle gives to tests.
 */
final class LargeLog {
    private static final int MIB = 72;
    private static final int ENTRIES = 4 * MIB;
    private static final int ENTRIES_PER_WRITE = 32;
    private static final Guarantee WHOLE = new Guarantee("a log of " + MIB + " MiB is recovered whole");

    private static final int MAX_MIB_OF_A_READ = 16;
    private static final Guarantee FRUGAL = new Guarantee("a read loads little more than maxBytes into the heap");

    private LargeLog() {}

    static void check(Supplier<LogStore> opener) {
        write(opener);
        try (LogStore store = opener.get()) {
            long last = store.recover(context(new ManualEventLoop())).lastIndex();
            WHOLE.check(last == ENTRIES, "recover() reports the last index " + last + ", expected " + ENTRIES);
            for (long after = 0; after < ENTRIES; after += ENTRIES_PER_WRITE) {
                EntryComparison.checkEqual(
                        "after recovering a log of " + MIB + " MiB, read() does not return the written entries",
                        entriesAfter(after),
                        store.read(after, after + ENTRIES_PER_WRITE, Long.MAX_VALUE));
            }
            checkHeapOfRead(store);
        }
    }

    /** A database driver fetches many rows at once, also those that the store then ignores. */
    private static void checkHeapOfRead(LogStore store) {
        ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        long before = threads.getCurrentThreadAllocatedBytes();
        int count = store.read(0, ENTRIES, 1).size();
        long mib = (threads.getCurrentThreadAllocatedBytes() - before) >> 20;
        FRUGAL.check(
                mib < MAX_MIB_OF_A_READ,
                "read() has allocated " + mib + " MiB to return " + count + " entry of 256 KiB");
    }

    private static void write(Supplier<LogStore> opener) {
        ManualEventLoop loop = new ManualEventLoop();
        try (LogStore store = opener.get()) {
            store.recover(context(loop));
            for (long after = 0; after < ENTRIES; after += ENTRIES_PER_WRITE) {
                LogWrite write = new LogWrite(new HardState(1, null), LogWrite.NO_TRUNCATION, entriesAfter(after));
                var written = store.write(write).toCompletableFuture();
                loop.runAll();
                written.getNow(null); // throws if the write has failed
            }
        }
    }

    private static LogStore.Context context(ManualEventLoop loop) {
        return new LogStore.Context(GroupId.DEFAULT, LogStoreUnderTest.SELF, loop);
    }

    /** The payloads are zeros, so that a store that compresses stays fast. */
    private static List<LogEntry> entriesAfter(long after) {
        Bytes payload = Bytes.wrap(new byte[(MIB << 20) / ENTRIES]);
        return LongStream.rangeClosed(after + 1, after + ENTRIES_PER_WRITE)
                .mapToObj(index -> LogEntry.of(new LogId(1, index), EntryType.COMMAND, index, payload))
                .toList();
    }
}
