package io.raftkit.testkit.contract;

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
import java.util.random.RandomGenerator;

/**
 * Draws operations that a server could perform on its log. The same random numbers and the same logs give the same
 * operations.
 */
final class RandomLogOperations {
    /** The next operation is always a compaction if the log has more uncompacted entries than this. */
    private static final int MOST_ENTRIES = 200;

    private static final List<EntryType> TYPES = List.of(EntryType.values());

    private final RandomGenerator random;

    RandomLogOperations(RandomGenerator random) {
        this.random = random;
    }

    /**
     * Draws an operation that is valid for {@code log}.
     *
     * @param floor the index up to which the log was compacted
     */
    LogOperation next(LogModel log, long floor) {
        long length = log.last().index() - floor;
        int dice = random.nextInt(100);
        if (length > MOST_ENTRIES || dice < 8) {
            return new LogOperation.Compact(log.idAt(floor + random.nextLong(length + 1)));
        }
        if (dice < 11) {
            return reset(log, floor);
        }
        return dice < 25
                ? write(log, floor + random.nextLong(length + 1))
                : write(log, log.last().index());
    }

    private LogOperation reset(LogModel log, long floor) {
        long index = Math.max(floor, log.last().index() + random.nextInt(40) - 20);
        long term = Math.max(log.hardState().term(), log.last().term());
        return new LogOperation.Reset(new LogId(Math.max(1, term), Math.max(1, index)));
    }

    private LogOperation write(LogModel log, long truncateAfter) {
        boolean isNewTerm = truncateAfter < log.last().index() || random.nextInt(4) == 0;
        long term = Math.max(Math.max(1, log.hardState().term()), log.last().term());
        HardState next = new HardState(isNewTerm ? term + 1 : term, vote());
        List<LogEntry> entries = new ArrayList<>();
        for (int count = random.nextInt(5); count > 0; count--) {
            entries.add(entry(next.term(), truncateAfter + entries.size() + 1));
        }
        boolean saysSo = isNewTerm || log.hardState().term() < next.term();
        long truncation = truncateAfter < log.last().index() ? truncateAfter : LogWrite.NO_TRUNCATION;
        return new LogOperation.Write(new LogWrite(saysSo ? next : null, truncation, entries));
    }

    private NodeId vote() {
        return NodeId.of("n" + random.nextInt(1, 6));
    }

    private LogEntry entry(long term, long index) {
        byte[] payload = new byte[random.nextInt(12) == 0 ? random.nextInt(3000) : random.nextInt(120)];
        random.nextBytes(payload);
        int dice = random.nextInt(10);
        EntryType type = dice < TYPES.size() ? TYPES.get(dice) : EntryType.COMMAND;
        return LogEntry.of(
                new LogId(term, index),
                type,
                1000 + index,
                type == EntryType.NO_OP ? Bytes.EMPTY : Bytes.wrap(payload));
    }

    /** Performs random operations drawn from {@code seed}, and checks reads after each. */
    static void play(LogStoreUnderTest log, long seed, int steps) {
        SplittableRandom random = new SplittableRandom(seed);
        RandomLogOperations operations = new RandomLogOperations(random.split());
        for (int step = 0; step < steps; step++) {
            String when = "seed " + seed + ", step " + step;
            step(log, operations, random, when);
            if (random.nextInt(12) == 0) {
                log.close();
                var _ = log.open(when + ", after closing and opening");
            }
        }
        log.close();
    }

    private static void step(
            LogStoreUnderTest log, RandomLogOperations operations, SplittableRandom random, String when) {
        LogOperation next = operations.next(log.current(), log.floor());
        if (next instanceof LogOperation.Compact) {
            log.runDiskLoop();
        }
        var _ = log.perform(next);
        log.checkReads(when);
        if (random.nextBoolean()) {
            log.loop().runNext();
        } else if (random.nextBoolean()) {
            log.runDiskLoop();
        }
        log.checkOrder();
        log.checkReads(when);
    }
}
