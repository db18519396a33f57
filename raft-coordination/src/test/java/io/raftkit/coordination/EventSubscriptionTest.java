package io.raftkit.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.Consistency;
import io.raftkit.RaftAccess;
import io.raftkit.error.ResultTooLongException;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.model.Published;
import io.raftkit.spi.SessionLink;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class EventSubscriptionTest {
    /** For instance because very many values expired at once. The same answer would never fit. */
    @Test
    void stateIsReadWhenTheEventsOfAnEntryAreTooLongForAClient() {
        List<String> seen = new ArrayList<>();
        RaftAccess access = new RaftAccess() {
            @Override
            public CompletableFuture<Applied> read(Bytes query, Consistency consistency) {
                seen.add("read " + consistency);
                return CompletableFuture.completedFuture(new Applied(8, Bytes.EMPTY));
            }

            @Override
            public CompletableFuture<List<Published>> events(long index) {
                seen.add("events after " + index);
                return index < 7
                        ? CompletableFuture.failedFuture(new ResultTooLongException("too long", 7))
                        : new CompletableFuture<>();
            }

            @Override
            public SessionLink sessions() {
                throw new AssertionError("it would ask for the same again");
            }
        };
        new EventSubscription(access, Bytes.EMPTY, state -> {}, event -> {}).follow(5);
        assertThat(seen).containsExactly("events after 5", "read " + Consistency.atLeast(7), "events after 8");
    }
}
