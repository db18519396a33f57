package io.raftkit.runtime.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.machines.EventFilter;
import io.raftkit.model.Bytes;
import io.raftkit.model.Published;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class EventFeedTest {
    private static final EventFilter ONLY_A = EventFilter.of(List.of(Bytes.utf8("a")));

    private final EventFeed feed = new EventFeed();

    private static Published entry(long index, String... events) {
        return new Published(index, Stream.of(events).map(Bytes::utf8).toList());
    }

    private void apply(Published... entries) {
        for (Published entry : entries) {
            entry.events().forEach(feed.publisher());
            feed.applied(entry.index());
        }
        feed.deliver();
    }

    @Test
    void requestWaitsForWantedEventsAndLearnsTheLastIndex() {
        apply(entry(1, "b"));
        var waiting = feed.after(0, ONLY_A);
        var ahead = feed.after(3, ONLY_A);
        apply(entry(2, "b"));
        assertThat(waiting).isNotDone();

        apply(entry(3, "a1", "b", "a2"), entry(4, "b"), entry(5, "b"));

        assertThat(waiting).isCompletedWithValue(List.of(entry(3, "a1", "a2"), entry(5)));
        assertThat(feed.after(0, ONLY_A)).isCompletedWithValue(waiting.join());
        assertThat(ahead).isNotDone();
        assertThat(feed.waiting()).isOne();
    }

    /** Without these answers, the index would be too old for any server when the client has to ask again. */
    @Test
    void indexOfAnIdleClientStaysWithinTheKeptEvents() {
        String other = "b".repeat(300 << 10);
        long after = 0;
        int answers = 0;
        var waiting = feed.after(after, ONLY_A);
        for (int index = 1; index <= 100; index++) {
            apply(entry(index, other));
            if (waiting.isDone()) {
                assertThat(waiting).isCompletedWithValue(List.of(entry(index - 1)));
                answers++;
                after = index - 1L;
                waiting = feed.after(after, ONLY_A);
            }
        }
        assertThat(answers).isEqualTo(33);
        assertThat(feed.after(0, ONLY_A)).isCompletedExceptionally();
        assertThat(feed.after(after, ONLY_A)).isNotDone();
    }

    @Test
    void snapshotFailsOnlyTheRequestsThatMayHaveMissedAnEvent() {
        var waiting = feed.after(0, ONLY_A);
        apply(entry(1, "b"));
        feed.restored(1);
        assertThat(waiting).isNotDone();
        feed.restored(2);
        assertThat(waiting).isCompletedExceptionally();
    }

    @Test
    void requestsThatWereGivenUpNoLongerWait() {
        feed.after(0, EventFilter.ALL).cancel(false);
        feed.after(0, EventFilter.ALL).completeExceptionally(new TimeoutException());
        assertThat(feed.after(0, EventFilter.ALL)).isNotDone();
        assertThat(feed.waiting()).isOne();
    }
}
