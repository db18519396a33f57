package io.raftkit.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.NotLeaderException;
import io.raftkit.error.ResultTooLongException;
import io.raftkit.typed.Codec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The listeners, locks and leases of one {@link Coordination} share their events, and nothing else. */
class ListenersTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final Machines machines = new Machines(1);
    private Tap tap;
    private Coordination listening;
    private Coordination writing;

    @BeforeEach
    void start() {
        machines.start(machine -> {});
        tap = new Tap(machines.all.get(0).node());
        listening = Coordination.on(tap, Duration.ofMinutes(1));
        writing = Coordination.on(machines.all.get(1).node());
        put("a", "1");
    }

    private void put(String map, String value) {
        machines.get(writing.map(map, Codec.TEXT).putAsync("x", value));
        machines.pass(SECOND);
    }

    private ReplicatedMap.Subscription listen(String map, List<String> seen) {
        ReplicatedMap.Subscription subscription =
                listening.map(map, Codec.TEXT).listen((key, value) -> seen.add(value.orElse("")));
        machines.pass(Duration.ofMillis(100));
        return subscription;
    }

    private List<String> listen(String map) {
        List<String> seen = new ArrayList<>();
        var _ = listen(map, seen);
        return seen;
    }

    @Test
    void processReceivesOnlyItsOwnEventsOnceForAllItsListenersLocksAndLeases() {
        List<List<String>> seen = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            seen.add(listen(i % 2 == 0 ? "a" : "a" + i));
            machines.get(writing.counter("n").incrementAndGetAsync()); // the next listener begins at another index
        }
        var _ = listening.leases();
        Held held = machines.get(writing.lock("l").acquireAsync());
        CompletableFuture<Held> waiting = listening.lock("l").acquireAsync();
        machines.pass(SECOND);
        assertThat(tap.openEventRequests).isEqualTo(1);

        put("other", "1"); // ends the request for all events that followed the new listeners
        tap.eventBytes = 0;
        put("other", "v".repeat(10_000));
        put("a", "2");
        held.close();
        machines.pass(SECOND);

        assertThat(tap.eventBytes).isBetween(1L, 60L);
        assertThat(waiting).isCompleted();
        for (int i = 0; i < 20; i++) {
            assertThat(seen.get(i)).isEqualTo(i % 2 == 0 ? List.of("1", "2") : List.of());
        }
    }

    @Test
    void processWithMoreMapsThanARequestCanNameHearsAllOfThem() {
        List<String> seen = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            listening.map("m" + i, Codec.TEXT).listen((key, value) -> seen.add(value.orElse("")));
        }
        machines.pass(SECOND);
        List.of("m0", "other", "m199", "m20").forEach(map -> put(map, map));
        assertThat(seen).containsExactly("m0", "m199", "m20");
        assertThat(tap.openEventRequests).isEqualTo(1);
    }

    @Test
    void listenerWhoseValuesArriveLateCatchesUpAndThenSharesTheRequest() {
        List<String> early = listen("a");
        List<Runnable> delayed = new ArrayList<>();
        tap.mapDelivery = delayed::add;
        List<String> late = listen("a");
        put("a", "2");
        put("a", "3");
        assertThat(early).containsExactly("1", "2", "3");
        assertThat(late).isEmpty();

        delayed.forEach(Runnable::run);
        put("a", "4");

        assertThat(late).containsExactly("1", "2", "3", "4").isEqualTo(early);
        assertThat(tap.openEventRequests).isEqualTo(1);
    }

    @Test
    void listenerSkipsTheEventsThatItsFirstValuesContain() {
        List<String> early = listen("a");
        List<Runnable> delayed = new ArrayList<>();
        tap.eventDelivery = delayed::add;
        put("a", "2");
        put("a", "3");
        List<String> late = listen("a");
        put("a", "4");

        tap.eventDelivery = Runnable::run;
        delayed.forEach(Runnable::run);
        machines.pass(SECOND);

        assertThat(early).containsExactly("1", "2", "3", "4");
        assertThat(late).containsExactly("3", "4");
        assertThat(tap.openEventRequests).isEqualTo(1);
    }

    /** The cluster runs on inside the listener, as it does while another thread is blocked there. */
    @Test
    void listenerThatBlocksInItsFirstValuesHoldsUpNoOther() {
        List<String> other = listen("a");
        List<Runnable> delayed = new ArrayList<>();
        tap.mapDelivery = delayed::add;
        List<String> seenMeanwhile = new ArrayList<>();
        List<String> blocking = new ArrayList<>();
        listening.map("a", Codec.TEXT).listen((key, value) -> {
            if (blocking.isEmpty()) {
                put("a", "2");
                seenMeanwhile.addAll(other);
            }
            blocking.add(value.orElse(""));
        });
        machines.pass(SECOND);

        delayed.forEach(Runnable::run);
        machines.pass(SECOND);

        assertThat(seenMeanwhile).containsExactly("1", "2");
        assertThat(blocking).containsExactly("1", "2");
    }

    @Test
    void listenersThatThrowOrCannotReadAffectNoOther() {
        listening.map("a", Codec.TEXT).listen((key, value) -> {
            throw new AssertionError("a listener that fails");
        });
        List<String> healthy = listen("a");
        tap.mapFailure = () -> new ResultTooLongException("too long", 1);
        List<String> refused = listen("a");

        put("a", "2");
        put("a", "3");

        assertThat(healthy).containsExactly("1", "2", "3");
        assertThat(refused).isEmpty();
    }

    @Test
    void requestForEventsEndsWithTheLastListener() {
        List<String> seen = new ArrayList<>();
        ReplicatedMap.Subscription first = listen("a", new ArrayList<>());
        ReplicatedMap.Subscription second = listen("a", seen);
        first.close();
        put("a", "2");
        assertThat(seen).containsExactly("1", "2");

        second.close();
        assertThat(tap.openEventRequests).isZero();

        List<String> next = listen("a");
        put("a", "3");
        assertThat(next).containsExactly("2", "3");
    }

    @Test
    void requestForEventsEndsWithTheCoordination() {
        listen("a");
        var _ = listening.leases();
        machines.get(listening.lock("l").acquireAsync());
        assertThat(tap.openEventRequests).isPositive();

        machines.get(listening.closeAsync());
        machines.pass(SECOND);

        assertThat(tap.openEventRequests).isZero();
    }

    static Stream<RuntimeException> lastingFailures() {
        return Stream.of(new ResultTooLongException("too long", 1), new InvalidRequestException("refused"));
    }

    @ParameterizedTest
    @MethodSource("lastingFailures")
    void listenerBacksOffWhileItsMapCannotBeRead(RuntimeException failure) {
        tap.mapFailure = () -> failure;
        List<String> seen = listen("a");
        machines.pass(Duration.ofMinutes(2));
        assertThat(tap.mapReads).isEqualTo(11); // after pauses of 0.2, 0.4 .. 25.6, 30 and 30 s

        tap.mapFailure = () -> null;
        machines.pass(Duration.ofSeconds(30));
        put("a", "2");
        assertThat(seen).containsExactly("1", "2");
    }

    @Test
    void listenerBeginsSoonAfterALongTimeWithoutALeader() {
        tap.mapFailure = () -> new NotLeaderException("no leader", null);
        List<String> seen = listen("a");
        machines.pass(Duration.ofMinutes(1));
        tap.mapFailure = () -> null;
        machines.pass(SECOND);
        assertThat(seen).containsExactly("1");
    }

    @Test
    void closedListenerDoesNotReadAgain() {
        tap.mapFailure = () -> new ResultTooLongException("too long", 1);
        listen("a", new ArrayList<>()).close();
        machines.pass(SECOND);
        assertThat(tap.mapReads).isEqualTo(1);
    }
}
