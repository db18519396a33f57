package io.raftkit.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeaderCommandTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    /** A cluster whose answers name these leaders, as JSON. */
    private static ClusterAccess naming(String... leaders) {
        Iterator<String> next = List.of(leaders).iterator();
        return (ClusterAccess) Proxy.newProxyInstance(
                ClusterAccess.class.getClassLoader(),
                new Class<?>[] {ClusterAccess.class},
                (proxy, method, arguments) -> method.getName().equals("members")
                        ? Members.parse(Cluster.JSON.readTree("{\"leader\": " + next.next() + "}"))
                        : null);
    }

    @Test
    void waitsWhileServersNameTheOldLeaderOrNone() throws Exception {
        assertThat(LeaderCommand.handOver(naming("1", "1", "null", "2"), "2", LIMIT))
                .isEqualTo("2");
        assertThat(LeaderCommand.handOver(naming("1", "1", "null", "3"), null, LIMIT))
                .isEqualTo("3");
    }

    @Test
    void oldLeaderThatWasNotKnownAtFirstIsNotTakenForTheNext() throws Exception {
        assertThat(LeaderCommand.handOver(naming("null", "1", "1", "3"), null, LIMIT))
                .isEqualTo("3");
    }

    @Test
    void targetMayLeadAlready() throws Exception {
        assertThat(LeaderCommand.handOver(naming("1", "1"), "1", LIMIT)).isEqualTo("1");
    }

    @Test
    void failsIfTheTargetIsNotElected() {
        assertThatIOException()
                .isThrownBy(() -> LeaderCommand.handOver(naming("1", "3"), "2", Duration.ZERO))
                .withMessageContaining("node 3 leads");
        assertThatIOException()
                .isThrownBy(() -> LeaderCommand.handOver(naming("1", "null"), null, Duration.ZERO))
                .withMessageContaining("no node leads");
    }
}
