package io.raftkit.storage.mapdb;

import static io.raftkit.storage.mapdb.SharedHarness.BUSY;
import static io.raftkit.storage.mapdb.SharedHarness.IDLE;
import static io.raftkit.storage.mapdb.SharedHarness.entries;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.error.StorageException;
import io.raftkit.model.GroupId;
import io.raftkit.model.HardState;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.spi.LogWrite;
import io.raftkit.storage.mapdb.SharedHarness.View;
import io.raftkit.testkit.files.CrashFileSystem;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** How a shared log frees space, also when the power fails or the disk is full. */
class SharedSpaceTest {
    private static final int SEGMENT = 8192;
    private static final int SMALL_FILES = 200;
    private static final HardState VOTE = new HardState(7, Harness.N1);

    private SharedHarness disk = new SharedHarness(SEGMENT);

    @Test
    void theFilesStayUnderTwiceTheLiveBytesPlusThreeSegments() {
        for (int idleEntries : new int[] {0, 10, 70, 400}) {
            for (int trailing : new int[] {5, 150}) {
                disk = new SharedHarness(SEGMENT).start();
                View idle = createIdle(idleEntries);
                idle.store().close();
                View busy = disk.create(BUSY);
                long base = 0;
                for (int index = 1; index <= 900; index++) {
                    disk.appendDurably(busy, index, index);
                    if (index % 40 == 0 && index > trailing) {
                        base = (long) index - trailing;
                        busy.store().compact(new LogId(1, base));
                        disk.loop.runAll();
                    }
                    assertThat(disk.files.used())
                            .as("%d idle entries, %d to %d of the busy group", idleEntries, base, index)
                            .isLessThan(2 * 100 * (idleEntries + index - base) + 3 * SEGMENT + SMALL_FILES);
                }
                assertThat(disk.oldest()).isGreaterThan(5);
                disk.log().close();
                checkIdle(idleEntries);
            }
        }
    }

    private View createIdle(int count) {
        View idle = disk.create(IDLE);
        var _ = idle.store().write(new LogWrite(VOTE, LogWrite.NO_TRUNCATION, List.of()));
        entries(1, count, 100).forEach(entry -> {
            var _ = idle.append(List.of(entry));
        });
        disk.loop.runAll();
        return idle;
    }

    private void checkIdle(int count) {
        View idle = disk.start().open(IDLE);
        assertThat(idle.recovered().hardState()).isEqualTo(VOTE);
        assertThat(idle.readAll()).isEqualTo(entries(1, count, 100));
    }

    /** Writes and compacts until the oldest segment is at least {@code oldest}, or a write is not durable. */
    private void churn(View busy, long oldest) {
        for (long index = busy.recovered().lastIndex(); !disk.files.isPoweredOff() && disk.oldest() < oldest; ) {
            CompletableFuture<Void> durable = busy.append(entries(index + 1, index + 2, 700));
            disk.loop.runAll();
            index += 2;
            if (!durable.isDone() || durable.isCompletedExceptionally()) {
                return;
            }
            busy.store().compact(new LogId(1, index - 1));
            disk.loop.runAll();
        }
    }

    @Test
    @Tag("full")
    @Tag("stores")
    void aPowerCutAtAnyStepOfCopyingAReplicaLargerThanASegmentLosesNothingAndRevivesNothing() {
        boolean isCut = true;
        for (int cut = 0; isCut; cut++) {
            for (int variant = 0; variant < 3; variant++) {
                disk = new SharedHarness(
                        variant == 2 ? CrashFileSystem.likeWindows() : CrashFileSystem.create(), SEGMENT);
                View removed = disk.start().create(GroupId.of("removed"));
                disk.appendDurably(removed, 1, 2);
                createIdle(150);
                removed.store().close();
                disk.log().remove(GroupId.of("removed"));
                View busy = disk.create(BUSY);
                disk.files.powerOffAfter(cut);
                churn(busy, 5);
                isCut = disk.files.isPoweredOff();
                disk.stop();
                disk.files.crash(new SplittableRandom(3L * cut + variant));
                checkIdle(150);
                assertThat(disk.log().replicas()).containsOnlyKeys(IDLE, BUSY);
                churn(disk.open(BUSY), 7);
                disk.stop();
                disk.files.crashKeepingNothing();
                checkIdle(150);
                disk.log().close();
            }
        }
    }

    @Test
    void aLargeReplicaIsAskedToCompactAndASmallOneIsNot() {
        DiskNews large = new DiskNews();
        DiskNews small = new DiskNews();
        disk.start().log().create(IDLE);
        disk.log().create(GroupId.of("small"));
        disk.appendDurably(disk.open(GroupId.of("small"), small), 1, 2);
        disk.appendDurably(disk.open(IDLE, large), 1, 30);
        churn(disk.create(BUSY), 2);
        assertThat(large.oldEntriesReports()).isOne();
        assertThat(large.shortages()).as("the disk has plenty of space").isZero();
        assertThat(small.oldEntriesReports()).isZero();
    }

    @Test
    void copyingEndsIfEntriesFitSoBadlyThatItGainsNothing() {
        View idle = disk.start().create(IDLE);
        for (LogEntry entry : entries(1, 30, 3500)) {
            var _ = idle.append(List.of(entry));
            for (int tasks = 0; disk.loop.runNext(); tasks++) {
                assertThat(tasks).isLessThan(200);
            }
        }
        assertThat(disk.oldest()).isBetween(2L, 150L);
        assertThat(idle.readAll()).isEqualTo(entries(1, 30, 3500));
    }

    @Test
    void aFullDiskKeepsRoomForVotesAndForTheCopiesThatFreeIt() {
        for (int segments = 3; segments <= 7; segments++) {
            disk = new SharedHarness(SEGMENT).start();
            disk.files.limit((long) segments * SEGMENT + SMALL_FILES);
            int idleEntries = 25 * (segments - 2);
            View idle = createIdle(idleEntries);
            DiskNews news = new DiskNews();
            disk.log().create(BUSY);
            View busy = disk.open(BUSY, news);
            long index = 0;
            for (int round = 0; round < 4; round++) {
                CompletableFuture<Void> write;
                do {
                    index++;
                    write = busy.append(entries(index, index, 300));
                    disk.loop.runAll();
                } while (write.isDone() && !write.isCompletedExceptionally());
                assertThat(write).isNotDone();
                assertThat(news.isFull()).isTrue();
                CompletionStage<Void> vote = idle.store().write(new LogWrite(VOTE, LogWrite.NO_TRUNCATION, List.of()));
                disk.loop.runAll();
                assertThat(vote).isCompleted();
                busy.store().compact(new LogId(1, index - 1));
                disk.loop.runAll();
                assertThat(write).as("%d segments, round %d", segments, round).isCompleted();
            }
            disk.files.limit(Long.MAX_VALUE);
            disk.loop.passTime();
            assertThat(news.isFull()).isFalse();
            disk.log().close();
            checkIdle(idleEntries);
        }
    }

    @Test
    void aCompactionOrResetBehindWaitingEntriesFreesTheDiskForAllReplicas() {
        for (boolean resets : new boolean[] {false, true}) {
            disk = new SharedHarness(SEGMENT).start();
            disk.files.limit(5L * SEGMENT + SMALL_FILES);
            View idle = createIdle(10);
            View busy = disk.create(BUSY);
            List<CompletableFuture<Void>> writes = entries(1, 400, 300).stream()
                    .map(entry -> busy.append(List.of(entry)))
                    .toList();
            disk.loop.runAll();
            CompletableFuture<Void> waiting = idle.append(entries(11, 40, 100));
            disk.loop.runAll();
            assertThat(waiting).isNotDone();

            if (resets) {
                var _ = busy.store().reset(new LogId(2, 500));
                busy.store().compact(new LogId(2, 500));
            } else {
                busy.store().compact(new LogId(1, 400));
            }
            disk.loop.runAll();

            assertThat(waiting).isCompleted();
            assertThat(writes.get(399)).isCompleted();
            disk.log().close();
            checkIdle(40);
        }
    }

    @Test
    void removingAReplicaFreesAFullDisk() {
        disk.start().files.limit(5L * SEGMENT + SMALL_FILES);
        View idle = createIdle(10);
        View busy = disk.create(BUSY);
        entries(1, 200, 300).forEach(entry -> {
            var _ = busy.append(List.of(entry));
        });
        disk.loop.runAll();
        CompletableFuture<Void> waiting = idle.append(entries(11, 40, 100));
        disk.loop.runAll();
        assertThat(waiting).isNotDone();
        assertThatThrownBy(busy.store()::close).isInstanceOf(StorageException.class);
        disk.log().remove(BUSY);
        disk.loop.runAll();
        assertThat(waiting).isCompleted();
    }

    @Test
    void aFullDiskIsReportedAlthoughADamagedEntryPinsIt() {
        disk.start().files.limit(6L * SEGMENT + SMALL_FILES);
        var _ = disk.create(IDLE).append(entries(1, 1, 1000));
        disk.loop.runAll();
        disk.files.flip(disk.segments().get(0), 8 * 1000);
        View busy = disk.create(BUSY);
        CompletableFuture<Void> write;
        long index = 0;
        do {
            index++;
            write = busy.append(entries(index, index, 300));
            busy.store().compact(new LogId(1, index));
            disk.loop.runAll();
        } while (write.isDone() && !write.isCompletedExceptionally());
        disk.loop.passTime();
        assertThat(write).isNotDone();
        assertThat(disk.news.isFull()).isTrue();
    }

    @Test
    void aDamagedEntryIsNotCopiedAndItsGroupIsAskedToCompact() {
        DiskNews news = new DiskNews();
        disk.start().log().create(IDLE);
        View idle = disk.open(IDLE, news);
        var _ = idle.append(entries(1, 1, 1000));
        disk.loop.runAll();
        disk.files.flip(disk.segments().get(0), 8 * 1000);
        View busy = disk.create(BUSY);
        for (int index = 1; index <= 200; index++) {
            disk.appendDurably(busy, index, index);
            busy.store().compact(new LogId(1, index));
        }
        assertThat(disk.oldest()).isOne();
        assertThat(news.oldEntriesReports()).isPositive();
        assertThatThrownBy(idle::readAll).hasMessageStartingWith("entry 1 of group idle in /log/");
        idle.store().compact(new LogId(1, 1));
        disk.loop.runAll();
        assertThat(disk.oldest()).isGreaterThan(1);
    }
}
