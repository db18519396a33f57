package io.raftkit.testkit.contract;

import static io.raftkit.testkit.contract.LogStoreUnderTest.SELF;

import io.raftkit.model.Bytes;
import io.raftkit.model.EntryType;
import io.raftkit.model.HardState;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.spi.LogWrite;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** A fixed sequence with every kind of operation that a server performs on its log. */
final class LogWorkload {
    /** The disk loop runs after each step. */
    private static final List<Consumer<LogStoreUnderTest>> SCRIPT = List.of(
            log -> log.write(new HardState(1, SELF), LogWrite.NO_TRUNCATION, entries(1, 1, 3)),
            log -> {
                for (long index = 4; index <= 12; index++) {
                    log.write(null, LogWrite.NO_TRUNCATION, entries(1, index, index));
                    log.loop().runNext();
                }
                log.write(new HardState(2, NodeId.of("n2")), 9, entries(2, 10, 14));
                log.write(new HardState(3, null), 12, List.of());
            },
            log -> log.write(new HardState(3, NodeId.of("n3")), LogWrite.NO_TRUNCATION, List.of()),
            log -> log.write(new HardState(4, null), LogWrite.NO_TRUNCATION, entries(4, 13, 60)),
            log -> log.perform(new LogOperation.Compact(new LogId(4, 50))),
            log -> log.write(new HardState(5, SELF), 55, entries(5, 56, 70)),
            log -> {
                log.perform(new LogOperation.Reset(new LogId(5, 90)));
                log.write(null, LogWrite.NO_TRUNCATION, entries(5, 91, 99));
            },
            log -> log.write(new HardState(6, NodeId.of("n2")), 95, entries(6, 96, 97)),
            log -> log.write(null, LogWrite.NO_TRUNCATION, entries(6, 98, 98)));

    private LogWorkload() {}

    /** Performs all steps. */
    static void play(LogStoreUnderTest log) {
        playUntil(log, () -> false);
    }

    /** Performs the steps until {@code end} holds. */
    static void playUntil(LogStoreUnderTest log, BooleanSupplier end) {
        for (Consumer<LogStoreUnderTest> step : SCRIPT) {
            if (end.getAsBoolean()) {
                return;
            }
            step.accept(log);
            log.runDiskLoop();
        }
    }

    /** The number of steps of {@link #playOn}. */
    static final int STEPS_OF_ANOTHER_TERM = 4;

    /** Performs the first {@code count} of four steps that append to, truncate and compact a log in a new term. */
    static void playOn(LogStoreUnderTest log, int count) {
        LogModel before = log.current();
        long term = 1 + Math.max(before.hardState().term(), before.last().term());
        long last = before.last().index();
        List<Consumer<LogStoreUnderTest>> steps = List.of(
                next -> next.write(
                        new HardState(term, SELF), LogWrite.NO_TRUNCATION, entries(term, last + 1, last + 40)),
                next -> next.write(null, last + 35, entries(term, last + 36, last + 45)),
                next -> next.perform(new LogOperation.Compact(new LogId(term, last + 30))),
                next -> next.write(null, LogWrite.NO_TRUNCATION, entries(term, last + 46, last + 60)));
        for (Consumer<LogStoreUnderTest> step : steps.subList(0, count)) {
            step.accept(log);
            log.runDiskLoop();
        }
    }

    /** A command whose payload names its index. */
    static LogEntry entry(long term, long index) {
        return LogEntry.of(new LogId(term, index), EntryType.COMMAND, 1000 + index, Bytes.utf8("value " + index));
    }

    /** Consecutive entries of one term. */
    static List<LogEntry> entries(long term, long from, long to) {
        return LongStream.rangeClosed(from, to)
                .mapToObj(index -> entry(term, index))
                .toList();
    }
}
