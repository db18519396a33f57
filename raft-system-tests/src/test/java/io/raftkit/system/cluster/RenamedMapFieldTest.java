package io.raftkit.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.raftkit.RaftNode;
import io.raftkit.coordination.Coordination;
import io.raftkit.coordination.ReplicatedMap;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.typed.JsonCodec;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A map has a JSON value whose field the application has renamed since. In virtual time. */
class RenamedMapFieldTest {
    record Old(int limit) {}

    record Renamed(int max) {}

    record Aliased(@JsonAlias("limit") int max) {}

    @JsonIgnoreProperties("limit")
    record Replaced(int max) {}

    private final VirtualCluster cluster = new VirtualCluster();
    private final Coordination coordination;

    RenamedMapFieldTest() {
        RaftNode node = cluster.start(
                "n1",
                builder -> builder.members(List.of(VirtualCluster.endpoint("n1")))
                        .stateMachine(Coordination.stateMachine()));
        cluster.await(() -> node.health().isReady());
        coordination = Coordination.on(node);
        cluster.get(map(Old.class).putAsync("ann", new Old(500)));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private <V> ReplicatedMap<V> map(Class<V> type) {
        return coordination.map("limits", JsonCodec.of(type));
    }

    private void assertRefused(CompletableFuture<?> answer, boolean wasApplied) {
        assertThatThrownBy(() -> cluster.get(answer))
                .cause()
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("@JsonAlias(\"limit\")", "@JsonIgnoreProperties(\"limit\")")
                .matches(e -> String.valueOf(e.getMessage()).contains("was applied") == wasApplied);
    }

    @Test
    void theValueIsRefusedAndStays() {
        assertRefused(map(Renamed.class).getAsync("ann"), false);
        assertRefused(map(Renamed.class).allAsync(), false);
        assertRefused(map(Renamed.class).putIfAbsentAsync("ann", new Renamed(1)), false);
        assertThat(cluster.get(map(Renamed.class).replaceAsync("ann", new Renamed(0), new Renamed(1))))
                .isFalse();

        assertThat(cluster.get(map(Old.class).getAsync("ann"))).contains(new Old(500));
    }

    @Test
    void putSaysThatItWasApplied() {
        assertRefused(map(Renamed.class).putAsync("ann", new Renamed(501)), true);
        assertThat(cluster.get(map(Renamed.class).getAsync("ann"))).contains(new Renamed(501));
    }

    @Test
    void removeSaysThatItWasApplied() {
        assertRefused(map(Renamed.class).removeAsync("ann"), true);
        assertThat(cluster.get(map(Old.class).getAsync("ann"))).isEmpty();
    }

    @Test
    void bothCuresWork() {
        assertThat(cluster.get(map(Aliased.class).getAsync("ann"))).contains(new Aliased(500));
        assertThat(cluster.get(map(Replaced.class).getAsync("ann"))).contains(new Replaced(0));
    }
}
