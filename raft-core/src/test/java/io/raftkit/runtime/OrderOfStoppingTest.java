package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.Session;
import io.raftkit.fixtures.VirtualCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * A node that stops completes futures in a fixed order. Their callbacks are part of a simulated run, which could not be
 * replayed if the order depended on hash codes.
 */
class OrderOfStoppingTest {
    /** So many that a random order is never the right one. */
    private static final int FUTURES = 30;

    private final VirtualCluster cluster = VirtualCluster.of("n1", "n2", "n3");
    private final String follower = cluster.follower("n1", "n2");

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void sessionsEndInTheOrderInWhichTheyWereOpened() {
        assertStopCompletesInOrder(
                () -> cluster.get(Session.open(cluster.node(follower))).ended());
    }

    @Test
    void requestsForSnapshotsFailInTheOrderInWhichTheyWereMade() {
        assertStopCompletesInOrder(() -> cluster.node(follower).snapshot());
    }

    private void assertStopCompletesInOrder(Supplier<CompletableFuture<?>> futures) {
        List<Integer> completed = new ArrayList<>();
        for (int i = 0; i < FUTURES; i++) {
            int number = i;
            var _ = futures.get().whenComplete((result, failure) -> completed.add(number));
        }
        assertThat(completed).isEmpty();

        cluster.stop(follower);

        assertThat(completed).isEqualTo(IntStream.range(0, FUTURES).boxed().toList());
    }
}
