package io.raftkit.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.fixtures.Eventually;
import io.raftkit.testkit.cluster.TestCluster;
import io.raftkit.typed.Codec;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The methods that wait for the cluster. */
@Tag("full")
class BlockingCallsIT {
    @Test
    void timeoutOfZeroGetsAFreeLockAndDoesNotQueue() throws InterruptedException, TimeoutException {
        try (TestCluster<?> cluster = TestCluster.start(1, Coordination::stateMachine);
                Coordination coordination = Coordination.on(cluster.leader())) {
            FencedLock lock = coordination.lock("a");
            Held held = lock.acquire(Duration.ZERO);
            long before = cluster.leader().status().lastIndex();
            for (int i = 0; i < 20; i++) {
                assertThatThrownBy(() -> lock.acquire(Duration.ZERO)).isInstanceOf(TimeoutException.class);
            }
            // A request that is queued takes a second entry to leave the queue.
            assertThat(cluster.leader().status().lastIndex() - before).isLessThan(30);
            held.release().join();
            lock.acquire(Duration.ofSeconds(-1)).close();
        }
    }

    @Test
    void listenerCannotWaitAndTheProcessKeepsItsLock() throws InterruptedException {
        try (TestCluster<?> cluster = TestCluster.start(1, Coordination::stateMachine);
                Coordination coordination = Coordination.on(cluster.leader())) {
            Held held = coordination.lock("a").acquire();
            Held released = coordination.lock("b").acquire();
            ReplicatedMap<String> map = coordination.map("m", Codec.TEXT);
            List<ThrowingCallable> calls = List.of(
                    () -> map.get("x"),
                    () -> map.put("refused", "1"),
                    () -> coordination.counter("n").incrementAndGet(),
                    () -> coordination.leadership("a").leader(),
                    () -> coordination.lock("c").acquire(),
                    () -> coordination.lock("c").acquire(Duration.ofHours(1)),
                    () -> coordination.lock("c").tryAcquire(),
                    () -> coordination.locks().list(),
                    () -> coordination.locks().revoke("lock/a", Duration.ofHours(1)),
                    () -> coordination
                            .locks()
                            .revokeAsync("lock/free", Duration.ofHours(1))
                            .join(),
                    () -> map.putAsync("goes on", "1").join(),
                    () -> released.release().get(),
                    () -> held.lost().get());
            CompletableFuture<Void> listens = new CompletableFuture<>();
            CompletableFuture<Void> refused = new CompletableFuture<>();
            map.put("ready", "1");
            map.listen((key, value) -> {
                listens.complete(null);
                if (key.equals("x")) {
                    Failures.passOn(refused, () -> calls.forEach(BlockingCallsIT::assertRefused));
                    refused.complete(null);
                }
            });
            listens.join();
            map.put("x", "1");
            assertThat(refused).succeedsWithin(Duration.ofMinutes(1));
            assertThat(held.isSurelyMine()).isTrue();
            map.remove("ready"); // after the changes of the listener
            assertThat(map.all()).containsOnlyKeys("x", "goes on");
        }
    }

    /** The map has changed when the listener asks for events, so the answer is ready at once. */
    @Test
    void listenerCannotWaitInABacklogOfEventsEither() {
        try (TestCluster<?> cluster = TestCluster.start(1, Coordination::stateMachine)) {
            CompletableFuture<Runnable> firstValues = new CompletableFuture<>();
            Tap tap = new Tap(cluster.leader());
            tap.mapDelivery = firstValues::complete;
            try (Coordination coordination = Coordination.on(tap)) {
                ReplicatedMap<String> map = coordination.map("m", Codec.TEXT);
                CompletableFuture<Void> refused = new CompletableFuture<>();
                map.listen((key, value) -> {
                    Failures.passOn(refused, () -> assertRefused(() -> map.get("x")));
                    refused.complete(null);
                });
                Runnable delivery = firstValues.join();
                map.put("x", "1");
                delivery.run();
                assertThat(refused).succeedsWithin(Duration.ofMinutes(1));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void closeInAListenerReleasesTheLocksAfterTheTaskOfALeader(boolean leads) throws Exception {
        try (TestCluster<?> cluster = TestCluster.start(1, Coordination::stateMachine);
                Coordination other = Coordination.on(cluster.leader())) {
            Coordination worker = Coordination.on(cluster.leader(), Duration.ofHours(1));
            Held held = worker.lock("a").acquire();
            if (leads) {
                CompletableFuture<Void> began = new CompletableFuture<>();
                worker.leadership("l").whileLeading(leadership -> {
                    began.complete(null);
                    leadership.lost().join();
                    worker.counter("clean")
                            .addAndGetAsync(leadership.isStoppedCleanly() ? 1 : 0)
                            .join();
                });
                began.join();
            }
            worker.map("m", Codec.TEXT).listen((key, value) -> worker.close());

            other.map("m", Codec.TEXT).put("stop", "now");

            other.lock("a").acquire(Duration.ofMinutes(1)).close();
            assertThat(held.isStoppedCleanly()).isTrue();
            assertThat(other.counter("clean").get()).isEqualTo(leads ? 1 : 0);
            assertThatThrownBy(() -> worker.counter("n").incrementAndGet()).hasMessageContaining("is closed");
        }
    }

    /** The holder cannot hear of a revocation or a grant, and its keep-alive requests still reach the cluster. */
    @Test
    void revokedLockPassesOnWhileAListenerBlocksItsHolder() throws InterruptedException, TimeoutException {
        CompletableFuture<Void> blocked = new CompletableFuture<>();
        CompletableFuture<Void> unblocked = new CompletableFuture<>();
        try (TestCluster<?> cluster = TestCluster.start(3, Coordination::stateMachine);
                Coordination holder = Coordination.on(cluster.followers().get(0), Duration.ofSeconds(3));
                Coordination other = Coordination.on(cluster.leader())) {
            Held held = holder.lock("a").acquire();
            Held awaited = other.lock("b").acquire();
            CompletableFuture<Held> waiting = holder.lock("b").acquireAsync();
            Eventually.holds("it waits", () -> other.locks().list("lock/b").size() == 2);
            holder.map("m", Codec.TEXT).listen((key, value) -> {
                blocked.complete(null);
                unblocked.join();
            });
            try {
                other.map("m", Codec.TEXT).put("x", "1"); // only now: listen() itself may pass the current values
                blocked.join();
                awaited.close();
                CompletableFuture<Held> next = other.lock("a").acquireAsync();
                other.locks().revoke("lock/a", held.token(), Duration.ofSeconds(30));
                assertThat(next).succeedsWithin(Duration.ofSeconds(30));
                assertThat(held.isSurelyMine()).isFalse();
                other.lock("b").acquire(Duration.ofSeconds(30)).close();
            } finally {
                unblocked.complete(null);
            }
            assertThat(waiting).succeedsWithin(Duration.ofSeconds(30));
        }
    }

    private static void assertRefused(ThrowingCallable call) {
        assertThatThrownBy(call).isInstanceOf(IllegalStateException.class).hasMessageContaining("cannot wait");
    }
}
