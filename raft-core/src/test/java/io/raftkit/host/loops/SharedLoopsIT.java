package io.raftkit.host.loops;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.fixtures.Eventually;
import io.raftkit.fixtures.ManualLoop;
import io.raftkit.fixtures.VirtualLoop;
import io.raftkit.model.GroupId;
import io.raftkit.model.HostLimits;
import io.raftkit.model.NodeId;
import io.raftkit.runtime.WatchedLoop;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.EventLoops;
import io.raftkit.spi.RequestFuture;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class SharedLoopsIT {
    private static final long HOUR = Duration.ofHours(1).toNanos();

    private final SharedLoops shared =
            new SharedLoops(NodeId.of("h"), HostLimits.builder().threads(1).build(), null, name -> Optional.empty());
    private final List<EventLoops> views = new ArrayList<>();
    private final CompletableFuture<Void> release = new CompletableFuture<>();

    @AfterEach
    void close() {
        release.complete(null);
        views.forEach(EventLoops::close);
        shared.close();
        assertThat(Thread.getAllStackTraces().keySet())
                .noneMatch(thread -> thread.getName().matches("raftkit-h[-/].*"));
    }

    private EventLoops view(String group) {
        EventLoops view = shared.view(GroupId.of(group), false);
        views.add(view);
        return view;
    }

    private EventLoop apply(String group) {
        return view(group).open("h/" + group + "-apply");
    }

    private static <T> T on(EventLoop loop, Supplier<T> task) throws Exception {
        return CompletableFuture.supplyAsync(task, loop::execute).get(30, SECONDS);
    }

    private static void await(String what, Eventually.Condition condition) {
        Eventually.holds(what, Duration.ofSeconds(30), condition);
    }

    @Test
    void noTaskIsLostOrReorderedWhileThreadsParkAndWake() throws Exception {
        class Relay {
            final EventLoop loop;
            int count;

            Relay(int number) {
                loop = view("g" + number).open("h/g" + number + "-disk");
            }
        }
        List<Relay> relays = IntStream.range(0, 8).mapToObj(Relay::new).toList();
        AtomicBoolean isOutOfOrder = new AtomicBoolean();
        for (int round = 0; round < 2_000; round++) {
            int expected = round;
            relays.forEach(relay -> relay.loop.execute(() -> {
                if (relay.count++ != expected) {
                    isOutOfOrder.set(true);
                }
            }));
            Relay awaited = relays.get(round % relays.size());
            assertThat(on(awaited.loop, () -> awaited.count)).isEqualTo(round + 1);
        }
        assertThat(isOutOfOrder).isFalse();
    }

    @Test
    void manyBlockedGroupsDoNotStopAnother() throws Exception {
        passThirtyBlockedGroups();
    }

    private void passThirtyBlockedGroups() throws Exception {
        for (int i = 0; i < 30; i++) {
            apply("blocked" + i).execute(release::join);
        }
        assertThat(on(apply("free"), () -> "done")).isEqualTo("done");
    }

    @Test
    void aTaskThatNeverWaitsIsReportedWithItsStackAndNamesItsThread() throws Exception {
        WatchedLoop loop = (WatchedLoop) apply("orders-7");
        List<@Nullable Throwable> stacks = new CopyOnWriteArrayList<>();
        loop.watch(Duration.ofMillis(100), stacks::add);
        loop.execute(() -> {
            while (!release.isDone()) {
                Thread.onSpinWait();
            }
        });
        assertThat(on(apply("free"), () -> "done")).isEqualTo("done");
        await("a report", () -> !stacks.isEmpty());
        assertThat(stacks.get(0))
                .hasMessageContaining("raftkit-h/orders-7-apply")
                .hasStackTraceContaining("SharedLoopsIT");
    }

    @Test
    void aLongTaskIsReportedOnlyWhenItMakesNoProgress() throws Exception {
        WatchedLoop loop = (WatchedLoop) apply("orders-7");
        AtomicLong looks = new AtomicLong();
        CompletableFuture<Long> reportedAt = new CompletableFuture<>();
        loop.watch(
                Duration.ofMillis(50),
                () -> Math.min(8, looks.incrementAndGet()),
                stack -> reportedAt.complete(looks.get()));
        loop.execute(release::join);

        await("a report", reportedAt::isDone);
        assertThat(reportedAt.get()).isEqualTo(10);
    }

    @Test
    void atTheLimitOfThreadsOtherGroupsWaitUntilATaskEnds() throws Exception {
        ManualLoop clock = new ManualLoop();
        Pool pool = new Pool("raftkit-h-apply", 1, 3, clock, Runnable::run);
        List<Lane> lanes = IntStream.range(0, 4)
                .mapToObj(i -> new Lane("h/g" + i + "-apply", "g" + i, pool, clock))
                .toList();
        List<Lane> begun = new CopyOnWriteArrayList<>();
        lanes.forEach(lane -> lane.execute(() -> {
            begun.add(lane);
            release.join();
        }));
        await("three blocked tasks", () -> {
            clock.passTime();
            return begun.size() == 3;
        });
        IntStream.range(0, 10).forEach(tick -> clock.passTime());
        assertThat(pool.threads()).isEqualTo(3);
        assertThat(begun).hasSize(3);

        release.complete(null);
        await("the fourth task", () -> begun.size() == 4);
        await("the watch to end", () -> {
            clock.passTime();
            return clock.timers() == 0;
        });
        pool.close();
    }

    @Test
    void theRaftLoopStepsItsWaitingGroupsBeforeItWakesTheDiskLoop() throws Exception {
        AtomicInteger stepped = new AtomicInteger();
        CompletableFuture<Integer> steppedBeforeWrite = new CompletableFuture<>();
        shared.raft().execute(release::join);
        shared.raft().execute(() -> shared.disk().execute(() -> steppedBeforeWrite.complete(stepped.get())));
        IntStream.range(0, 100_000).forEach(group -> shared.raft().execute(stepped::incrementAndGet));
        release.complete(null);
        assertThat(steppedBeforeWrite.get(30, SECONDS)).isEqualTo(100_000);
    }

    @Test
    void theWatchdogWakesAThreadIfTheHandoverIsBlocked() throws Exception {
        ManualLoop clock = new ManualLoop();
        List<Runnable> blocked = new CopyOnWriteArrayList<>();
        Pool pool = new Pool("raftkit-h-apply", 2, 2, clock, blocked::add);
        Lane first = new Lane("h/a-apply", "a", pool, clock);
        CompletableFuture<Void> begun = new CompletableFuture<>();
        first.execute(() -> {
            begun.complete(null);
            release.join();
        });
        begun.get(30, SECONDS); // an idle pool needs no handover

        CompletableFuture<Integer> second =
                CompletableFuture.supplyAsync(() -> 2, new Lane("h/b-apply", "b", pool, clock)::execute);
        assertThat(blocked).hasSize(1);
        assertThat(pool.threads()).isEqualTo(1);
        clock.passTime();
        assertThat(second.get(30, SECONDS)).isEqualTo(2);
        release.complete(null);
        pool.close();
    }

    @Test
    void aGroupWithEndlessWorkTakesTurnsWithOthersOnOneThread() throws Exception {
        ManualLoop clock = new ManualLoop();
        Pool pool = new Pool("raftkit-h-apply", 1, 1, clock, Runnable::run);
        Lane busy = new Lane("h/busy-apply", "busy", pool, clock);
        busy.execute(new Runnable() {
            @Override
            public void run() {
                busy.execute(this);
            }
        });
        assertThat(on(new Lane("h/other-apply", "other", pool, clock), () -> 1)).isEqualTo(1);
        busy.close(HOUR);
        pool.close();
    }

    @Test
    void neitherAnErrorNorAnInterruptReachesTheNextTask() throws Exception {
        EventLoop loop = apply("a");
        loop.execute(() -> {
            Thread.currentThread().interrupt();
            throw new StackOverflowError("expected by the test");
        });
        assertThat(on(apply("b"), Thread::interrupted)).isFalse();
        assertThat(on(loop, Thread::interrupted)).isFalse();
    }

    @Test
    void aTaskMayWaitForOtherGroupsButNotForItsOwn() throws Exception {
        EventLoops view = view("a");
        EventLoop own = view.open("h/a-apply");
        EventLoop other = apply("b");
        RequestFuture<String> ofOwn = new RequestFuture<>(own::isCurrentThread);
        RequestFuture<String> ofOther = new RequestFuture<>(other::isCurrentThread);
        assertThatThrownBy(() -> on(own, ofOwn::join)).hasCauseInstanceOf(IllegalStateException.class);
        assertThat(on(own, () -> {
                    view.await(ofOwn, Duration.ofHours(1));
                    other.execute(() -> ofOther.complete("answer"));
                    return ofOther.join();
                }))
                .isEqualTo("answer");
        assertThat(on(other, own::isCurrentThread)).isFalse();
    }

    @Test
    void closingRunsEarlierTasksTheLastOpenedLoopFirst() {
        EventLoops view = view("a");
        EventLoop disk = view.open("h/a-disk");
        EventLoop apply = view.open("h/a-apply");
        List<Integer> written = new ArrayList<>();
        IntStream.range(0, 500).forEach(i -> apply.execute(() -> disk.execute(() -> written.add(i))));
        Thread.currentThread().interrupt();
        view.close();
        assertThat(Thread.interrupted()).isTrue();
        assertThat(written).hasSize(500).isSorted();
    }

    @Test
    void aTaskMayCloseItsOwnGroup() throws Exception {
        EventLoops view = view("a");
        assertThat(on(view.open("h/a-events"), () -> {
                    view.close();
                    return true;
                }))
                .isTrue();
    }

    @Test
    void timersOfAClosedGroupDoNotKeepItOnTheHeap() throws Exception {
        VirtualLoop given = new VirtualLoop();
        SharedLoops virtual = new SharedLoops(NodeId.of("v"), HostLimits.DEFAULTS, given, name -> Optional.empty());
        WeakReference<Object> onPool = closedWithTimer(view("a"));
        WeakReference<Object> onGiven = closedWithTimer(virtual.view(GroupId.of("a"), false));
        await("the groups to be collected", () -> {
            System.gc();
            return onPool.get() == null && onGiven.get() == null;
        });
        assertThat(given.timers()).isEqualTo(1);
    }

    private static WeakReference<Object> closedWithTimer(EventLoops view) {
        List<String> group = new ArrayList<>();
        view.open("h/a-apply").schedule(HOUR, group::clear);
        view.close();
        return new WeakReference<>(group);
    }

    @Test
    void slowQueriesOfManyGroupsShareAFewThreads() throws Exception {
        AtomicInteger begun = new AtomicInteger();
        for (int i = 0; i < 30; i++) {
            view("g" + i).open("h/g" + i + "-1-query").execute(() -> {
                begun.incrementAndGet();
                release.join();
            });
        }
        await("four queries", () -> begun.get() >= 4);
        passThirtyBlockedGroups(); // the time that a pool takes to grow to 30 threads

        assertThat(begun).hasValue(4);
    }
}
