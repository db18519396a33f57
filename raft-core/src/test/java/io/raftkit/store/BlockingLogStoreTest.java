package io.raftkit.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.error.StorageException;
import io.raftkit.fixtures.ManualLoop;
import io.raftkit.model.Bytes;
import io.raftkit.model.EntryType;
import io.raftkit.model.GroupId;
import io.raftkit.model.HardState;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.spi.BlockingLogStore;
import io.raftkit.spi.DiskListener;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The calls that the store makes. The contract of log stores tests that a log on it is durable. */
class BlockingLogStoreTest {
    private static final NodeId N1 = NodeId.of("n1");

    private final RecordingLog log = new RecordingLog();
    private final RefusingLoop disk = new RefusingLoop();
    private BlockingLogStore store = new BlockingLogStore(log);

    @BeforeEach
    void open() {
        assertThat(store.recover(new LogStore.Context(GroupId.DEFAULT, N1, disk))
                        .isEmpty())
                .isTrue();
    }

    @Test
    void writesDuringASyncAreMadeDurableByTheNextOne() {
        List<CompletionStage<Void>> later = new ArrayList<>();
        log.duringSync = () -> {
            later.add(append(2));
            later.add(append(3));
            later.add(append(4));
        };
        CompletionStage<Void> first = append(1);
        disk.runOne();
        assertThat(first.toCompletableFuture()).isCompleted();
        assertThat(later)
                .hasSize(3)
                .noneMatch(stage -> stage.toCompletableFuture().isDone());
        disk.runAll();
        assertThat(later).allMatch(stage -> stage.toCompletableFuture().isDone());
        assertThat(log.calls).containsExactly("append [1]", "sync", "append [2, 3, 4]", "sync");
    }

    @Test
    void termComesBeforeTruncationAndTruncationBeforeEntries() {
        append(1);
        append(2);
        store.write(new LogWrite(new HardState(2, N1), 1, List.of(entry(2))));
        store.write(LogWrite.append(List.of()));
        store.reset(new LogId(3, 9));
        append(10);
        store.compact(new LogId(3, 10));
        disk.runAll();
        assertThat(log.calls)
                .containsExactly(
                        "append [1, 2]",
                        "hardState 2",
                        "truncateAfter 1",
                        "append [2]",
                        "reset 9@3",
                        "append [10]",
                        "compact 10@3",
                        "sync");
    }

    @Test
    void aLongWriteTakesSeveralSyncsAndCompletesWithTheLast() {
        append(1);
        append(2);
        disk.runAll();
        log.calls.clear();
        List<LogEntry> entries = LongStream.rangeClosed(2, 20_000)
                .mapToObj(BlockingLogStoreTest::entry)
                .toList();
        CompletionStage<Void> write = store.write(new LogWrite(new HardState(2, N1), 1, entries));
        store.compact(entries.get(15_000).id());
        log.space = 10_000;

        disk.runAll();
        assertThat(log.entries).hasSize(1 + 8192);
        assertThat(write.toCompletableFuture()).isNotDone();
        assertThat(store.read(1, 20_000, Long.MAX_VALUE)).isEqualTo(entries);

        log.space = 20_000;
        disk.passTime();
        assertThat(write.toCompletableFuture()).isCompleted();
        assertThat(log.entries.subList(1, log.entries.size())).isEqualTo(entries);
        assertThat(log.calls.stream().map(call -> call.split(" ", 2)[0]).filter(call -> !call.equals("sync")))
                .containsExactly("hardState", "truncateAfter", "append", "compact", "append", "append", "compact");
    }

    @Test
    void aTruncationWithoutEffectIsNotPassedOn() {
        store.write(new LogWrite(null, 0, List.of(entry(1))));
        store.write(new LogWrite(null, 1, List.of(entry(2))));
        disk.runAll();
        assertThat(log.calls).containsExactly("append [1, 2]", "sync");
    }

    @Test
    void queuedEntriesAreReadFromMemory() {
        append(1);
        append(2);
        disk.runAll();
        append(3);
        store.write(new LogWrite(null, 1, List.of(entry(2), entry(3), entry(4))));
        assertThat(indexes(0)).containsExactly(1L, 2L, 3L, 4L);
        assertThat(log.entries).hasSize(2);
        store.reset(new LogId(1, 7));
        append(8);
        assertThat(indexes(0)).isEmpty();
        assertThat(indexes(7)).containsExactly(8L);
        disk.runAll();
        assertThat(indexes(7)).containsExactly(8L);
        assertThat(log.entries).hasSize(1);
    }

    @Test
    void readersSeeATruncationDuringASync() {
        List<Long> seen = new ArrayList<>();
        log.duringSync = () -> {
            store.write(new LogWrite(null, 1, List.of(entry(2))));
            seen.addAll(indexes(0));
        };
        append(1);
        append(2);
        append(3);
        disk.runAll();
        assertThat(seen).containsExactly(1L, 2L);
        assertThat(indexes(0)).containsExactly(1L, 2L);
    }

    @Test
    void afterAFailureAllWritesFail() {
        append(1);
        disk.runAll();
        log.failing = true;
        CompletionStage<Void> failed = append(2);
        List<CompletionStage<Void>> queued = new ArrayList<>();
        log.duringSync = () -> queued.add(append(3));
        disk.runOne();
        log.failing = false;
        int calls = log.calls.size();
        queued.add(append(4));
        queued.add(store.reset(new LogId(1, 9)));
        store.compact(new LogId(1, 1));
        disk.runAll();
        store.close();
        assertThat(failed.toCompletableFuture()).isCompletedExceptionally();
        assertThat(queued)
                .hasSize(3)
                .allMatch(stage -> stage.toCompletableFuture().isCompletedExceptionally());
        assertThat(log.calls.subList(calls, log.calls.size())).containsExactly("close");
    }

    @Test
    void closeMakesQueuedWritesDurable() {
        CompletionStage<Void> written = append(1);
        store.close();
        store.close();
        disk.runAll();
        assertThat(written.toCompletableFuture()).isCompleted();
        assertThat(log.calls).containsExactly("append [1]", "sync", "close");
        assertThat(append(2).toCompletableFuture()).isCompletedExceptionally();
        assertThatThrownBy(() -> indexes(0)).isInstanceOf(StorageException.class);
    }

    @Test
    void closeReportsWritesThatAreNotDurable() {
        CompletionStage<Void> written = append(1);
        log.failing = true;
        assertThatThrownBy(store::close).isInstanceOf(StorageException.class).hasMessageContaining("no sync");
        assertThat(written.toCompletableFuture()).isCompletedExceptionally();
        assertThat(log.calls).endsWith("close");
    }

    @Test
    void callsThatDoNotFitTheLogAreRefused() {
        append(1);
        assertThatThrownBy(() -> append(3)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> store.compact(new LogId(1, 2))).isInstanceOf(IllegalArgumentException.class);
        store.compact(new LogId(1, 1));
        assertThatThrownBy(() -> store.write(new LogWrite(null, 0, List.of())))
                .isInstanceOf(IllegalArgumentException.class);
        disk.runAll();
        assertThat(log.calls).containsExactly("append [1]", "compact 1@1", "sync");
    }

    @Test
    void aLogThatCannotBeOpenedIsClosed() {
        RecordingLog broken = new RecordingLog();
        broken.failing = true;
        BlockingLogStore closed = new BlockingLogStore(broken);
        assertThatThrownBy(() -> closed.recover(new LogStore.Context(GroupId.DEFAULT, N1, disk)))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("no file");
        assertThat(broken.calls).containsExactly("close");
    }

    @Test
    void aSecondRecoverIsRefusedAndLeavesTheStoreOpen() {
        LogStore.Context context = new LogStore.Context(GroupId.DEFAULT, N1, disk);
        assertThatThrownBy(() -> store.recover(context))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("open already");
        CompletionStage<Void> written = append(1);
        disk.runAll();
        assertThat(written.toCompletableFuture()).isCompleted();
        assertThat(log.calls).containsExactly("append [1]", "sync");
        store.close();
        assertThatThrownBy(() -> store.recover(context)).isInstanceOf(StorageException.class);
        assertThat(log.calls).containsExactly("append [1]", "sync", "close");
    }

    @Test
    void aFailureToCloseDoesNotHideWhyTheLogCouldNotBeOpened() {
        RecordingLog broken = new RecordingLog();
        broken.failing = true;
        broken.duringClose = () -> {
            throw new IllegalStateException("no close");
        };
        BlockingLogStore closed = new BlockingLogStore(broken);
        assertThatThrownBy(() -> closed.recover(new LogStore.Context(GroupId.DEFAULT, N1, disk)))
                .hasMessageContaining("no file")
                .cause()
                .hasSuppressedException(new IllegalStateException("no close"));
    }

    @Test
    void aCallbackMayCloseTheStore() {
        List<Integer> told = new ArrayList<>();
        List<CompletionStage<Void>> stages = new ArrayList<>();
        log.duringSync = () -> stages.add(append(3));
        append(1).thenRun(() -> {
            told.add(1);
            stages.get(0).thenRun(() -> told.add(3));
            store.close();
        });
        append(2).thenRun(() -> told.add(2));
        disk.runAll();
        assertThat(told).containsExactly(1, 2, 3);
        assertThat(log.calls).containsExactly("append [1, 2]", "sync", "append [3]", "sync", "close");
    }

    @Test
    void anotherThreadMayCloseTheStoreDuringACallback() {
        append(1).thenRun(() -> CompletableFuture.runAsync(store::close).join());
        disk.runAll();
        assertThat(log.calls).containsExactly("append [1]", "sync", "close");
    }

    @Test
    void aWriteFailsIfTheLoopIsClosed() {
        disk.isRefusing = true;
        CompletionStage<Void> refused = append(1);
        assertThat(refused.toCompletableFuture()).isCompletedExceptionally();
        disk.isRefusing = false;
        assertThat(append(2).toCompletableFuture()).isCompletedExceptionally();
        store.close();
        assertThat(log.calls).containsExactly("close");
    }

    @Test
    void theListenerGetsTheDurationOfEachSync() {
        List<Long> heard = new ArrayList<>();
        BlockingLogStore other = new BlockingLogStore(log);
        other.recover(new LogStore.Context(GroupId.DEFAULT, N1, disk, new DiskListener() {
            @Override
            public void synced(long nanos) {
                heard.add(nanos);
            }
        }));
        log.duringSync = () -> disk.spend(1234);
        other.write(LogWrite.append(List.of(entry(1))));
        disk.runAll();
        log.failing = true;
        other.write(LogWrite.append(List.of(entry(2))));
        disk.runAll();
        assertThat(heard).containsExactly(1234L);
    }

    @Test
    void writesWaitInOrderWhileTheDiskIsFull() {
        DiskReports reports = reopenWithReports();
        log.space = 2;
        List<CompletionStage<Void>> writes = new ArrayList<>();
        for (long index = 1; index <= 4; index++) {
            writes.add(append(index));
        }
        disk.runAll();
        assertThat(done(writes)).isEqualTo(2);
        assertThat(reports.calls).containsExactly("synced", "full");
        assertThat(indexes(0)).containsExactly(1L, 2L, 3L, 4L);
        assertThat(log.calls).containsExactly("append [1]", "append [2]", "sync", "sync");

        disk.passTime();
        assertThat(done(writes)).isEqualTo(2);
        assertThat(reports.calls).containsExactly("synced", "full", "full");

        log.space = 9;
        disk.passTime();
        assertThat(done(writes)).isEqualTo(4);
        assertThat(reports.calls).containsExactly("synced", "full", "full", "synced", "hasRoom");
        assertThat(indexes(0)).containsExactly(1L, 2L, 3L, 4L);
    }

    @Test
    void theTermOfAWriteThatWaitsIsWrittenOnce() {
        reopenWithReports();
        append(1);
        disk.runAll();
        log.space = 0;
        log.calls.clear();
        CompletionStage<Void> write = store.write(new LogWrite(new HardState(2, N1), 0, List.of(entry(1))));
        disk.runAll();
        disk.passTime();
        assertThat(write.toCompletableFuture()).isNotDone();
        log.space = 1;
        disk.passTime();
        assertThat(write.toCompletableFuture()).isCompleted();
        assertThat(log.calls)
                .filteredOn(call -> !call.equals("sync"))
                .containsExactly("hardState 2", "truncateAfter 0", "append [1]");
    }

    @Test
    void compactionMakesAFullStoreTryAgainAtOnce() {
        reopenWithReports();
        append(1);
        disk.runAll();
        log.space = 0;
        CompletionStage<Void> waiting = append(2);
        disk.runAll();
        assertThat(waiting.toCompletableFuture()).isNotDone();
        log.duringCompaction = () -> log.space = 1;
        store.compact(new LogId(1, 1));
        disk.runAll();
        assertThat(waiting.toCompletableFuture()).isCompleted();
    }

    @Test
    void aResetWithoutSpaceWaitsBeforeItIsTriedAgain() {
        reopenWithReports();
        log.space = 0;
        CompletionStage<Void> reset = store.reset(new LogId(1, 5));
        for (int tasks = 0; tasks < 100 && disk.tasks() > 0; tasks++) {
            disk.runOne();
        }
        assertThat(disk.tasks()).isZero();
        log.space = 1;
        disk.passTime();
        assertThat(reset.toCompletableFuture()).isCompleted();
    }

    @Test
    void aClosedStoreDoesNotWaitForSpace() {
        reopenWithReports();
        log.space = 0;
        CompletionStage<Void> waiting = append(1);
        disk.runAll();
        assertThatThrownBy(store::close).isInstanceOf(StorageException.class).hasMessageContaining("no space");
        assertThat(waiting.toCompletableFuture()).isCompletedExceptionally();
        assertThat(log.calls).endsWith("close");
    }

    @Test
    void preallocationGoesOnBetweenWritesAndReportsAFullDiskEarly() {
        DiskReports reports = reopenWithReports();
        log.pieces = 2;
        append(1);
        disk.runOne();
        append(2);
        disk.runAll();
        assertThat(log.calls).containsExactly("append [1]", "sync", "preallocate", "append [2]", "sync", "preallocate");
        log.pieces = -1;
        CompletionStage<Void> next = append(3);
        disk.runAll();
        assertThat(next.toCompletableFuture()).isCompleted();
        assertThat(reports.calls).endsWith("synced", "full");
        log.pieces = 1;
        disk.passTime();
        assertThat(reports.calls).endsWith("full", "hasRoom");
    }

    /** A node refuses commands while its disk is full, so no write would start another attempt. */
    @Test
    void theSearchForSpaceGoesOnAfterAnotherFailure() {
        DiskReports reports = reopenWithReports();
        log.pieces = -1;
        append(1);
        disk.runAll();
        log.pieces = 1;
        log.failing = true;
        disk.passTime();
        assertThat(reports.calls).endsWith("synced", "full");

        log.failing = false;
        disk.passTime();
        assertThat(reports.calls).endsWith("full", "hasRoom");
    }

    private static long done(List<CompletionStage<Void>> writes) {
        return writes.stream()
                .filter(write -> write.toCompletableFuture().isDone())
                .count();
    }

    private DiskReports reopenWithReports() {
        DiskReports reports = new DiskReports();
        store = new BlockingLogStore(log);
        store.recover(new LogStore.Context(GroupId.DEFAULT, N1, disk, reports));
        return reports;
    }

    private static final class DiskReports implements DiskListener {
        private final List<String> calls = new ArrayList<>();

        @Override
        public void synced(long nanos) {
            calls.add("synced");
        }

        @Override
        public void full() {
            calls.add("full");
        }

        @Override
        public void hasRoom() {
            calls.add("hasRoom");
        }
    }

    private CompletionStage<Void> append(long index) {
        return store.write(LogWrite.append(List.of(entry(index))));
    }

    private List<Long> indexes(long after) {
        return store.read(after, Long.MAX_VALUE, Long.MAX_VALUE).stream()
                .map(LogEntry::index)
                .toList();
    }

    private static LogEntry entry(long index) {
        return LogEntry.of(new LogId(1, index), EntryType.COMMAND, index, Bytes.EMPTY);
    }

    private static final class RefusingLoop extends ManualLoop {
        private boolean isRefusing;

        @Override
        public void execute(Runnable task) {
            if (isRefusing) {
                throw new RejectedExecutionException("no more tasks");
            }
            super.execute(task);
        }
    }
}
