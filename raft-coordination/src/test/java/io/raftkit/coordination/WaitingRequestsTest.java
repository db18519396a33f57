package io.raftkit.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.error.OverloadedException;
import io.raftkit.error.UndecidedException;
import io.raftkit.typed.Codec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Requests that wait until their process has a session, or is in touch with the cluster again. */
class WaitingRequestsTest {
    private final Machines machines = new Machines(1);
    private final Machines.Machine follower;
    private final Coordination here;

    WaitingRequestsTest() {
        machines.start(machine -> {});
        follower = machines.follower();
        here = Coordination.on(follower.node(), Duration.ofSeconds(3));
    }

    private void crashTheOthers() {
        machines.all.stream().filter(each -> each != follower).forEach(Machines.Machine::crash);
    }

    private void startTheOthers() {
        machines.all.stream().filter(each -> each != follower).forEach(Machines.Machine::start);
    }

    /** The value that is too long fails just as the session opens, and its callback adds the last request. */
    @Test
    void changesKeepTheirOrderWhileTheSessionOpens() {
        Counter counter = here.counter("n");
        List<CompletableFuture<Long>> answers = new ArrayList<>();
        var _ = here.map("m", Codec.TEXT)
                .putAsync("x", "x".repeat(2 << 20))
                .whenComplete((former, failure) -> answers.add(counter.incrementAndGetAsync()));
        for (int i = 0; i < 9; i++) {
            answers.add(counter.incrementAndGetAsync());
        }
        machines.pass(Duration.ofSeconds(2));
        assertThat(answers.stream().map(machines::get))
                .containsExactlyElementsOf(LongStream.rangeClosed(1, 10).boxed().toList());
    }

    @Test
    void waitersKeepTheirOrderThroughAttemptsToOpenASession() {
        crashTheOthers();
        List<Integer> order = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            int number = i;
            var _ = here.lock("a").acquireAsync().thenAccept(held -> {
                order.add(number);
                held.close();
            });
            machines.pass(Duration.ofSeconds(7));
        }
        startTheOthers();
        machines.await("all turns", () -> order.size() == 4);
        assertThat(order).containsExactly(0, 1, 2, 3);
    }

    @Test
    void queueIsBoundedAndForgetsRequestsThatWereGivenUp() {
        ReplicatedMap<String> map = here.map("m", Codec.TEXT);
        String value = "x".repeat(512 << 10);
        long fit = follower.node().sessions().maxPendingBytes() / value.length();
        List<CompletableFuture<?>> waiting = new ArrayList<>();
        for (int i = 0; i < fit; i++) {
            waiting.add(map.putAsync("x", value));
        }
        assertThat(waiting.get(waiting.size() - 1)).isCompletedExceptionally();
        assertThatThrownBy(waiting.get(waiting.size() - 1)::join).hasCauseInstanceOf(OverloadedException.class);
        waiting.forEach(each -> each.cancel(false));
        CompletableFuture<?> next = map.putAsync("y", value);
        assertThat(next).isNotDone();
        machines.get(next);
        assertThat(machines.get(map.allAsync())).containsOnlyKeys("y");
    }

    @Test
    void cancelReturnsTrueOnlyIfTheChangeIsWithdrawn() {
        Counter counter = here.counter("n");
        assertThat(counter.addAndGetAsync(1).cancel(false))
                .as("before the session is open")
                .isTrue();
        machines.get(counter.addAndGetAsync(10));
        CompletableFuture<Long> sent = counter.addAndGetAsync(100);
        machines.pass(Duration.ofMillis(1));
        assertThat(sent.cancel(false)).as("on its way").isFalse();
        assertThatThrownBy(sent::join).hasCauseInstanceOf(UndecidedException.class);
        assertThat(machines.get(counter.addAndGetAsync(0))).isEqualTo(110);
    }

    @Test
    void changeThatTimedOutWithoutALeaderIsWithdrawn() {
        Counter counter =
                Coordination.on(follower.node(), Duration.ofMinutes(1)).counter("n");
        machines.get(counter.addAndGetAsync(1));
        crashTheOthers();
        machines.pass(Duration.ofSeconds(4));
        CompletableFuture<Long> given = counter.addAndGetAsync(10);
        machines.pass(Duration.ofMillis(700));
        given.completeExceptionally(new TimeoutException()); // as orTimeout does
        assertThatThrownBy(given::join).hasCauseInstanceOf(TimeoutException.class);
        startTheOthers();
        assertThat(machines.get(counter.addAndGetAsync(0))).isEqualTo(1);
    }

    /** Meanwhile, their node fails each request for events. */
    @Test
    void waitersAndListenersGoOnAfterTheirNodeWasCutOff() {
        Coordination patient = Coordination.on(follower.node(), Duration.ofMinutes(1));
        Coordination there = Coordination.on(
                machines.all.get(machines.all.get(0) == follower ? 1 : 0).node());
        Held held = machines.get(there.lock("a").acquireAsync());
        CompletableFuture<Held> waiting = patient.lock("a").acquireAsync();
        List<String> seen = new ArrayList<>();
        patient.map("m", Codec.TEXT).listen((key, value) -> seen.add(value.orElse("")));
        machines.pass(Duration.ofSeconds(1));
        follower.cut(Duration.ofSeconds(15));
        held.close();
        machines.get(there.map("m", Codec.TEXT).putAsync("x", "1"));
        machines.get(there.map("m", Codec.TEXT).putAsync("x", "2"));
        machines.pass(Duration.ofSeconds(17));
        assertThat(waiting).isDone();
        assertThat(seen).containsExactly("1", "2");
    }

    /** As with {@code acquire(timeout)} in a loop, during a long outage. */
    @Test
    void requestsThatWereGivenUpWithoutALeaderNeverReachTheLog() {
        machines.get(here.lock("a").acquireAsync()).close();
        machines.pass(Duration.ofSeconds(1));
        long before = follower.node().status().commitIndex();
        crashTheOthers();
        machines.pass(Duration.ofSeconds(4));
        for (int i = 0; i < 500; i++) {
            here.lock("a").acquireAsync().cancel(false);
        }
        CompletableFuture<Held> last = here.lock("a").acquireAsync();
        startTheOthers();
        assertThat(machines.get(last).isSurelyMine()).isTrue();
        assertThat(follower.node().status().commitIndex()).isLessThan(before + 50);
    }
}
