package io.raftkit.host.watch;

import static io.raftkit.host.watch.WatchedHosts.ALL;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.spi.DiskListener;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The disk of the host n1 fills up while its groups are quiet. In virtual time. */
class FullHostTest {
    private static final int GROUPS = 9;
    private static final List<String> FULL = List.of("n1");

    private final WatchedHosts watched = new WatchedHosts(GROUPS);

    @BeforeEach
    void fill() {
        assertThat(watched.leaders(FULL)).isEqualTo(GROUPS / 3);
        watched.diskListeners("n1").forEach(DiskListener::full);
        watched.pass(500);
    }

    @Test
    void leadersLeaveAtOnceAndAreBalancedBackOnlyWhenThereIsRoom() {
        for (int i = 0; i < 80; i++) {
            assertThat(watched.leaders(FULL)).isZero();
            watched.pass(500);
        }
        watched.diskListeners("n1").forEach(DiskListener::hasRoom);
        watched.millisUntil(() -> watched.leaders(FULL) == GROUPS / 3);
        watched.awaitQuiet(ALL);
    }

    @Test
    void stoppingHostHandsItsGroupsToTheHostWithRoom() {
        watched.hosts.host("n2").close();
        watched.pass(100);
        assertThat(watched.leaders(List.of("n3"))).isEqualTo(GROUPS);
    }
}
