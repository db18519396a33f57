package io.raftkit.testkit.contract;

import static io.raftkit.testkit.contract.LogWorkload.entries;

import io.raftkit.model.Bytes;
import io.raftkit.model.EntryType;
import io.raftkit.model.HardState;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.spi.LogWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Checks that a log store handles the sizes and values that a cluster with default settings can reach. */
final class LogSizeChecks {
    /**
     * A log has 100,000 entries before its first snapshot. At two parameters a row, this also exceeds the limit of
     * 250,000 for a statement of sqlite-jdbc.
     */
    private static final int MANY = 130_000;

    private static final int ENTRIES_PER_TERM = 100;
    private static final int LARGE_WRITE_MIB = 17;
    private static final long TIMESTAMP = 1_800_000_000_123L;
    private static final Guarantee ANY_SIZE = new Guarantee("a store takes writes of all sizes that a node makes");
    private static final Guarantee LIMITED = new Guarantee("a read ends before the first entry that exceeds maxBytes");

    private final LogStoreUnderTest log;

    LogSizeChecks(LogStoreUnderTest log) {
        this.log = log;
    }

    void manyEntries() {
        List<LogEntry> entries = new ArrayList<>();
        for (int index = 1; index <= MANY; index++) {
            EntryType type = index % ENTRIES_PER_TERM == 2 ? EntryType.CONFIGURATION : EntryType.COMMAND;
            entries.add(entry(new LogId(1 + index / ENTRIES_PER_TERM, index), type, 1));
        }
        log.write(new HardState(MANY, null), LogWrite.NO_TRUNCATION, entries);
        check("a write of " + MANY + " entries");

        int kept = 2500;
        log.write(null, MANY / 2 + kept, List.of());
        awaitDurable("a truncation of half of the log");
        log.perform(new LogOperation.Compact(log.current().idAt(MANY / 2)));
        check("truncating and compacting all but " + kept + " of " + MANY + " entries");

        log.perform(new LogOperation.Reset(new LogId(MANY, MANY / 2 + 1)));
        check("a reset of a long log");
    }

    void manyBytes() {
        List<LogEntry> entries = new ArrayList<>();
        for (int index = 1; index <= 2 * LARGE_WRITE_MIB; index++) {
            entries.add(entry(new LogId(1, index), EntryType.COMMAND, index % 2 == 0 ? 1 << 20 : 10));
        }
        log.write(new HardState(1, null), LogWrite.NO_TRUNCATION, entries);
        check("a write of " + LARGE_WRITE_MIB + " MiB");

        List<LogEntry> found = log.store().read(0, Long.MAX_VALUE, 2 << 20);
        LIMITED.check(found.equals(entries.subList(0, 3)), "Expected entries 1 to 3 within 2 MiB, found " + found);
    }

    void largeNumbers() {
        for (int bits : new int[] {31, 32, 40}) {
            long limit = 1L << bits;
            String where = " with indexes and terms around 2^" + bits;
            log.write(new HardState(limit - 1, null), LogWrite.NO_TRUNCATION, List.of());
            log.perform(new LogOperation.Reset(new LogId(limit - 1, limit - 4)));
            log.write(null, LogWrite.NO_TRUNCATION, entries(limit - 1, limit - 3, limit + 6));
            check("a reset and a write" + where);

            log.write(new HardState(limit + 1, null), limit + 1, entries(limit + 1, limit + 2, limit + 4));
            check("a truncation" + where);

            log.perform(new LogOperation.Compact(new LogId(limit + 1, limit + 2)));
            check("a compaction" + where);
        }
    }

    /**
     * Stores values that a database column may alter: a long text that it may truncate, "007" that it may read as a
     * number, and an empty payload that it may read as null.
     */
    void unusualValues() {
        long term = 0;
        for (String candidate : List.of("Node-" + "x".repeat(59), "007", "null")) {
            term++;
            LogEntry empty = entry(new LogId(term, term), EntryType.NO_OP, 0);
            log.write(new HardState(term, null), LogWrite.NO_TRUNCATION, List.of(empty));
            check("a new term, and an entry without payload");

            log.write(new HardState(term, NodeId.of(candidate)), LogWrite.NO_TRUNCATION, List.of());
            check("a vote for \"" + candidate + "\" in the same term");
        }
    }

    void everyType() {
        long index = 0;
        for (EntryType type : EntryType.values()) {
            LogEntry entry = entry(new LogId(1, ++index), type, type == EntryType.NO_OP ? 0 : 20);
            log.write(new HardState(1, null), LogWrite.NO_TRUNCATION, List.of(entry));
            check("an entry of the type " + type);
        }
    }

    private static LogEntry entry(LogId id, EntryType type, int length) {
        byte[] payload = new byte[length];
        new SplittableRandom(id.index()).nextBytes(payload);
        return LogEntry.of(id, type, TIMESTAMP + id.index(), Bytes.wrap(payload));
    }

    private void awaitDurable(String done) {
        log.runDiskLoop();
        try {
            log.failed().forEach(CompletableFuture::join);
        } catch (CompletionException e) {
            throw ANY_SIZE.violated("The store fails in " + done, e);
        }
    }

    private void check(String done) {
        awaitDurable(done);
        try {
            log.checkReads("after " + done);
            Verification.checkIntact(log.store());
            log.close();
            var _ = log.open("after " + done + ", closing and opening");
        } catch (RuntimeException e) {
            throw ANY_SIZE.violated("The store fails after " + done, e);
        }
    }
}
