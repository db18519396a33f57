package io.raftkit.storage.mapdb;

import static io.raftkit.storage.mapdb.SharedHarness.BUSY;
import static io.raftkit.storage.mapdb.SharedHarness.IDLE;
import static io.raftkit.storage.mapdb.SharedHarness.entries;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.spi.DiskListener;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SharedLog;
import io.raftkit.storage.mapdb.SharedHarness.View;
import java.io.UncheckedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Replicas of a shared log: their life, their turns, and the owner of the directory. */
class SharedLogTest {
    private final SharedHarness disk = new SharedHarness(1 << 16);

    @Test
    void theWritesOfAHundredGroupsShareOneWriteAndOneSync() {
        disk.start();
        List<View> views = IntStream.range(0, 100)
                .mapToObj(i -> disk.create(GroupId.of("g" + i)))
                .toList();
        long before = disk.files.changes();
        List<CompletableFuture<Void>> writes =
                views.stream().map(view -> view.append(entries(1, 2, 40))).toList();
        assertThat(disk.loop.tasks()).isOne();
        disk.loop.runAll();
        assertThat(writes).allMatch(CompletableFuture::isDone);
        assertThat(disk.files.changes() - before).isEqualTo(2);
    }

    @Test
    void aGroupWithMuchToWriteTakesTurnsWithTheOthers() {
        SharedHarness large = new SharedHarness(8 << 20).start();
        View busy = large.create(BUSY);
        View idle = large.create(IDLE);
        List<CompletableFuture<Void>> many = entries(1, 12, 1 << 18).stream()
                .map(entry -> busy.append(List.of(entry)))
                .toList();
        CompletableFuture<Void> one = idle.append(entries(1, 1, 50));
        large.loop.runOne();
        assertThat(one).isCompleted();
        assertThat(many).filteredOn(CompletableFuture::isDone).hasSize(4);
    }

    @Test
    void anIdleGroupHearsNothingOfTheWritesOfOthers() {
        disk.start().log().create(IDLE);
        List<String> heard = new ArrayList<>();
        View idle = disk.open(IDLE, new DiskListener() {
            @Override
            public void synced(long nanos) {
                heard.add("synced");
            }

            @Override
            public void usable(long bytes) {
                heard.add("usable");
            }
        });
        View busy = disk.create(BUSY);
        for (int i = 1; i <= 5; i++) {
            disk.loop.spend(2_000_000_000L);
            disk.appendDurably(busy, i, i);
        }
        assertThat(heard).isEmpty();
        disk.appendDurably(idle, 1, 1);
        assertThat(heard).containsExactly("usable", "synced");
        assertThat(disk.news.syncs()).isEqualTo(6);
    }

    @Test
    void theFreeSpaceThatAGroupHearsFallsWithTheWritesOfOthers() {
        SharedHarness large = new SharedHarness(2 << 20).start();
        large.log().create(IDLE);
        List<Long> heard = new ArrayList<>();
        View idle = large.open(IDLE, new DiskListener() {
            @Override
            public void usable(long bytes) {
                heard.add(bytes);
            }
        });
        large.appendDurably(idle, 1, 2);
        long before = heard.get(heard.size() - 1);
        var _ = large.create(BUSY).append(entries(1, 17, 1 << 20));
        large.loop.runAll();
        large.appendDurably(idle, 3, 3);
        assertThat(heard).endsWith(before - (16 << 20));
    }

    @Test
    void aReadSkipsTheBytesOfOtherGroups() {
        AtomicLong read = new AtomicLong();
        disk.wrapVolumes(volume -> new ForwardingVolume(volume) {
            @Override
            public void getData(long offset, byte[] bytes, int from, int count) {
                read.addAndGet(count);
                super.getData(offset, bytes, from, count);
            }
        });
        View idle = disk.start().create(IDLE);
        View busy = disk.create(BUSY);
        for (int i = 1; i <= 20; i++) {
            var _ = busy.append(entries(i, i, 5000));
            disk.appendDurably(idle, i, i);
        }
        read.set(0);
        assertThat(idle.readAll()).isEqualTo(entries(1, 20, 100));
        assertThat(read).hasValue(2000);
    }

    @Test
    void aReplicaIsCreatedOnceOpenedOnceAndRemovedOnlyWhileItIsClosed() {
        View view = disk.start().create(IDLE);
        MapDbSharedLog log = disk.log();
        assertThatThrownBy(() -> log.create(IDLE)).hasMessage("group idle has a replica already");
        assertThatThrownBy(() -> log.open(IDLE)).hasMessage("the replica of group idle is open");
        assertThatThrownBy(() -> log.remove(IDLE)).hasMessage("the replica of group idle is open");
        assertThatThrownBy(() -> log.open(BUSY)).hasMessage("group busy has no replica");
        disk.appendDurably(view, 1, 3);
        view.store().close();
        log.remove(IDLE);
        RecoveredLog again = disk.create(IDLE).recovered();
        assertThat(again.isEmpty()).isTrue();
        assertThat(again.incarnation()).isNotEqualTo(view.recovered().incarnation());
    }

    @Test
    void anInterruptOfTheCallerDuringAWriteClosesNoFile() {
        AtomicReference<@Nullable Thread> caller = new AtomicReference<>();
        disk.wrapVolumes(volume -> new ForwardingVolume(volume) {
            @Override
            public void sync() {
                Optional.ofNullable(caller.get()).ifPresent(Thread::interrupt);
                if (Thread.interrupted()) {
                    throw new UncheckedIOException(new ClosedByInterruptException());
                }
                super.sync();
            }
        });
        View idle = disk.start().create(IDLE);
        caller.set(Thread.currentThread());

        View busy = disk.create(BUSY);
        assertThat(Thread.interrupted()).isTrue();
        List<CompletableFuture<Void>> writes = List.of(busy.append(entries(1, 2, 50)), idle.append(entries(1, 2, 50)));
        busy.store().close();
        assertThat(Thread.interrupted()).isTrue();
        disk.log().remove(BUSY);
        assertThat(Thread.interrupted()).isTrue();
        disk.log().close();
        assertThat(Thread.interrupted()).isTrue();

        assertThat(writes).allSatisfy(write -> assertThat(write).isCompleted());
    }

    @Test
    void aReadThatFailsOnAFreedSegmentContinuesWithTheCopies() {
        Queue<Runnable> duringRead = new ArrayDeque<>();
        disk.wrapVolumes(volume -> new ForwardingVolume(volume) {
            @Override
            public void getData(long offset, byte[] bytes, int from, int count) {
                if (!duringRead.isEmpty()) {
                    duringRead.remove().run();
                    throw new UncheckedIOException(new NoSuchFileException("opened again after an interrupt"));
                }
                super.getData(offset, bytes, from, count);
            }
        });
        View idle = disk.start().create(IDLE);
        List<LogEntry> kept = disk.appendDurably(idle, 1, 3);
        View busy = disk.create(BUSY);
        duringRead.add(() -> {
            for (long index = 1; disk.oldest() == 1; index++) {
                var _ = busy.append(entries(index, index, 10_000));
                busy.store().compact(new LogId(1, index));
                disk.loop.runAll();
            }
        });

        assertThat(idle.readAll()).isEqualTo(kept);
    }

    @Test
    void aFailedSyncFailsAllGroups() {
        View idle = disk.start().create(IDLE);
        View busy = disk.create(BUSY);
        List<LogEntry> durable = disk.appendDurably(idle, 1, 2);
        disk.files.failSyncAfter(0);
        CompletableFuture<Void> lost = busy.append(entries(1, 1, 50));
        disk.loop.runAll();
        long changes = disk.files.changes();
        assertThat(lost).isCompletedExceptionally();
        assertThat(idle.append(entries(3, 3, 50))).isCompletedExceptionally();
        assertThatThrownBy(() -> disk.log().create(GroupId.of("new"))).hasMessageContaining("the shared log failed");
        assertThat(idle.readAll()).isEqualTo(durable);
        disk.log().close();
        assertThat(disk.files.changes()).isEqualTo(changes);
    }

    @Test
    void closingMakesTheQueuedWritesOfAllGroupsDurable() {
        CompletableFuture<Void> first = disk.start().create(IDLE).append(entries(1, 300, 100));
        CompletableFuture<Void> second = disk.create(BUSY).append(entries(1, 2, 100));
        disk.log().close();
        assertThat(first).isCompleted();
        assertThat(second).isCompleted();
        disk.files.crashKeepingNothing();
        assertThat(disk.start().open(BUSY).readAll()).isEqualTo(entries(1, 2, 100));
    }

    @Test
    void aDirectoryOfAnotherHostOrDeploymentIsRefusedAndALoneNodeRefusesThatOfAHost() {
        disk.start().log().close();
        Map<String, Bytes> before = Harness.content(disk.directory);
        assertThatThrownBy(() -> recover(GroupId.DEFAULT, NodeId.of("n2")))
                .hasMessage("/log belongs to host n1, not n2: give host n2 its own directory");
        assertThatThrownBy(() -> recover(GroupId.of("test"), Harness.N1))
                .hasMessageStartingWith("/log belongs to deployment default, not test");
        assertThatThrownBy(this::recoverAlone).hasMessageStartingWith("/log holds the shared log of host n1");
        assertThat(Harness.content(disk.directory)).isEqualTo(before);
        // Released versions refuse any format but their own.
        assertThat(Harness.bytes(disk.directory.resolve("identity")).toByteArray())
                .asString()
                .startsWith("format=shared\n");
    }

    @Test
    void theDirectoryOfALoneNodeIsRefused() {
        recoverAlone();
        assertThatThrownBy(disk::start)
                .hasMessageStartingWith("/log holds the log of the lone node n1 of group default");
    }

    private void recover(GroupId deployment, NodeId host) {
        MapDbSharedLog.open(disk.directory, disk.options)
                .recover(new SharedLog.Context(deployment, host, disk.loop, disk.news, new SplittableRandom(1)));
    }

    private void recoverAlone() {
        try (LogStore lone = MapDbLogStore.open(disk.directory, disk.options)) {
            lone.recover(new LogStore.Context(GroupId.DEFAULT, Harness.N1, disk.loop));
        }
    }
}
