package io.raftkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.consensus.Message;
import io.raftkit.error.EventsDroppedException;
import io.raftkit.error.NotLeaderException;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.fixtures.VirtualHosts;
import io.raftkit.model.Bytes;
import io.raftkit.model.Published;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Requests for the events after an index that the node has not committed. */
class ForeignCursorTest {
    private static final String[] ALL = {"n1", "n2", "n3"};

    private final VirtualCluster cluster = VirtualCluster.of(ALL);

    @AfterEach
    void close() {
        cluster.close();
    }

    private long write(String command) {
        return cluster.get(cluster.leader().apply(Bytes.utf8(command))).index();
    }

    @Test
    void everyNodeRefusesACursorBeyondTheLog() {
        long last = write("a");
        for (String id : ALL) {
            assertThatThrownBy(() -> cluster.get(cluster.node(id).events(last + 1)))
                    .hasCauseInstanceOf(EventsDroppedException.class)
                    .hasMessageContaining("only up to " + last);
        }
    }

    @Test
    void everyHostRefusesACursorBeyondTheLogOfAnIdleGroup() {
        VirtualHosts hosts = new VirtualHosts();
        hosts.start(ALL);
        hosts.create("g", ALL);
        hosts.write("g", "a");
        hosts.loop.pass(Duration.ofMinutes(1));
        long last = hosts.awaitLeader("g").status().commitIndex();
        for (String id : ALL) {
            assertThatThrownBy(() -> hosts.result(hosts.node(id, "g").events(last + 1)))
                    .hasCauseInstanceOf(EventsDroppedException.class);
        }
    }

    @Test
    void aLaggingNodeServesACursorFromTheLeader() {
        String id = cluster.follower(ALL);
        cluster.cut(id, VirtualCluster.HEARTBEAT);
        long last = write("a");
        cluster.await(() -> cluster.leader().status().commitIndex() >= last);
        cluster.network.connect(cluster.node(id).id());
        assertThat(cluster.node(id).status().commitIndex()).isLessThan(last);

        CompletableFuture<List<Published>> next = cluster.node(id).events(last);
        cluster.pass(Duration.ofMinutes(1));
        assertThat(next).isNotDone();
        long later = write("b");
        assertThat(cluster.get(next)).extracting(Published::index).containsExactly(later);
    }

    @Test
    void withoutALeaderTheRequestCanBeRetried() {
        long last = write("a");
        String id = cluster.follower(ALL);
        cluster.cut(id, Duration.ofMinutes(1));
        assertThatThrownBy(() -> cluster.get(cluster.node(id).events(last + 1)))
                .hasCauseInstanceOf(NotLeaderException.class);
    }

    @Test
    void aNodeThatStartsWithoutALeaderDoesNotWaitForEver() {
        long last = write("a");
        Stream.of(ALL).forEach(cluster::stop);
        RaftNode alone = cluster.start(
                "n1",
                builder -> builder.members(
                        Stream.of(ALL).map(VirtualCluster::endpoint).toList()));
        assertThatThrownBy(() -> cluster.get(alone.events(last + 1))).hasCauseInstanceOf(NotLeaderException.class);
    }

    @Test
    void aCommittedCursorNeedsNoReadIndex() {
        String id = cluster.follower(ALL);
        AtomicInteger reads = new AtomicInteger();
        cluster.stop(id);
        RaftNode node = cluster.start(
                id,
                builder -> builder.members(
                                Stream.of(ALL).map(VirtualCluster::endpoint).toList())
                        .transport(cluster.losing(
                                id, message -> message instanceof Message.ReadIndex && reads.incrementAndGet() < 0)));
        write("a");
        cluster.pass(Duration.ofSeconds(5));
        long last = cluster.leader().status().lastIndex();
        reads.set(0);

        CompletableFuture<List<Published>> next = node.events(last);
        cluster.pass(Duration.ofMillis(1));
        assertThat(next).isNotDone();
        assertThat(reads).hasValue(0);

        assertThatThrownBy(() -> cluster.get(node.events(last + 1))).hasCauseInstanceOf(EventsDroppedException.class);
        assertThat(reads).hasValue(1);
    }
}
