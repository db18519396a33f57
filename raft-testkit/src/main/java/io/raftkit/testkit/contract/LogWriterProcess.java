package io.raftkit.testkit.contract;

import io.raftkit.error.StorageException;
import io.raftkit.model.GroupId;
import io.raftkit.model.HardState;
import io.raftkit.model.LogId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.runtime.ThreadEventLoops;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The process that {@link LogStoreKillContract} kills: reports the index of the log's base, performs random
 * operations, and reports the number of each write that became durable.
 */
final class LogWriterProcess implements ChildProcess.Program {
    /** The maximum number of writes that are not acknowledged yet. */
    static final int IN_FLIGHT = 8;

    private final Semaphore room = new Semaphore(IN_FLIGHT);
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

    /** Performs one of {@link #KINDS}, reports the log's incarnation once that is durable, and waits to be killed. */
    static final class OneWrite implements ChildProcess.Program {
        static final List<LogOperation> KINDS = List.of(
                new LogOperation.Write(
                        new LogWrite(new HardState(1, LogStoreUnderTest.SELF), LogWrite.NO_TRUNCATION, List.of())),
                new LogOperation.Write(LogWrite.append(LogWorkload.entries(1, 1, 3))),
                new LogOperation.Write(new LogWrite(null, 1, List.of())),
                new LogOperation.Reset(new LogId(1, 9)));

        @Override
        public void run(RunnerCheck contract, Path directory, int kind) throws IOException {
            LogStore store = ((LogStoreKillContract) contract).open(directory);
            RecoveredLog recovered = recover(store);
            KINDS.get(kind).on(store).toCompletableFuture().join();
            ChildProcess.report(recovered.incarnation());
            ChildProcess.awaitKill(store);
        }
    }

    private static RecoveredLog recover(LogStore store) {
        return store.recover(
                new LogStore.Context(GroupId.DEFAULT, LogStoreUnderTest.SELF, new ThreadEventLoops().open("disk")));
    }

    @Override
    public void run(RunnerCheck contract, Path directory, int seed) throws InterruptedException {
        LogStore store = ((LogStoreKillContract) contract).open(directory);
        RandomLogOperations operations = new RandomLogOperations(new SplittableRandom(seed));
        LogModel log = LogModel.read(store, recover(store), "in the child");
        ChildProcess.report(log.base().index());
        long compacted = log.base().index();
        long number = 0;
        while (true) {
            LogOperation next = operations.next(log, compacted);
            if (next instanceof LogOperation.Compact compact) {
                compacted = Math.max(compacted, compact.upTo().index());
                compactWhenAllIsDurable(store, compact);
            } else {
                number++;
                acquire(1);
                reportWhenDurable(number, next.on(store));
                log = next.after(log);
                compacted = Math.max(compacted, log.base().index());
            }
        }
    }

    private void compactWhenAllIsDurable(LogStore store, LogOperation.Compact compact) throws InterruptedException {
        acquire(IN_FLIGHT);
        var _ = compact.on(store);
        room.release(IN_FLIGHT);
    }

    private void acquire(int permits) throws InterruptedException {
        room.acquire(permits);
        Throwable found = failure.get();
        if (found != null) {
            throw new StorageException("a write failed", found);
        }
    }

    private void reportWhenDurable(long number, CompletionStage<Void> stage) {
        var _ = stage.whenComplete((done, problem) -> {
            if (problem == null) {
                ChildProcess.report(number);
            } else {
                failure.compareAndSet(null, problem);
            }
            room.release();
        });
    }
}
