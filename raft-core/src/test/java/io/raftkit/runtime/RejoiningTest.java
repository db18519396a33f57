package io.raftkit.runtime;

import static io.raftkit.fixtures.VirtualCluster.endpoint;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.Suffrage;
import io.raftkit.spi.Admission;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Members that are gone, and members that come back after their removal. */
class RejoiningTest {
    private static final List<String> FIRST = List.of("n1", "n2", "n3");

    private final VirtualCluster cluster = VirtualCluster.of("n1", "n2", "n3");

    private record Asking(boolean asksToRejoin) implements Admission {
        @Override
        public Optional<String> objection(Member applicant, Bytes proof) {
            return Optional.empty();
        }
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private RaftNode start(String id, boolean asks, int version) {
        return cluster.start(id, builder -> {
            builder.admission(new Asking(asks)).applicationVersion(version);
            return FIRST.contains(id)
                    ? builder.members(
                            FIRST.stream().map(VirtualCluster::endpoint).toList())
                    : builder.joinAs(Suffrage.OBSERVER, endpoint(id), endpoint("n1"));
        });
    }

    private RaftNode addObserver(boolean asks) {
        RaftNode observer = start("n4", asks, 0);
        cluster.await(() -> observer.health().isReady());
        cluster.get(observer.readIndex());
        return observer;
    }

    private void remove(String id) {
        cluster.get(cluster.leader().administration().changeMembers(now -> now.without(NodeId.of(id))));
    }

    private Optional<Suffrage> suffrageSoon(String id) {
        cluster.pass(Duration.ofSeconds(15));
        return cluster.leader().status().configuration().member(NodeId.of(id)).map(Member::suffrage);
    }

    @ParameterizedTest
    @CsvSource({"n4, false, OBSERVER", "n4, true, OBSERVER", "n3, false, VOTER", "n3, true, VOTER"})
    void removedNodeComesBackWithOrWithoutItsData(String id, boolean isWiped, Suffrage expected) {
        addObserver(true);
        cluster.awaitLeaderOtherThan(id);
        cluster.stop(id);
        remove(id);
        cluster.get(cluster.leader().propose(Bytes.utf8("a")));
        if (isWiped) {
            cluster.wipe(id);
        }

        RaftNode again = start(id, true, 0);

        assertThat(suffrageSoon(id)).contains(expected);
        assertThat(again.health().reason()).isEmpty();
        assertThat(cluster.text(again.query(Bytes.EMPTY))).isEqualTo("a");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void runningNodeComesBackEachTimeButOnlyIfItAsks(boolean asks) {
        RaftNode observer = addObserver(asks);
        for (int round = 0; round < (asks ? 3 : 1); round++) {
            remove("n4");

            assertThat(suffrageSoon("n4").isPresent()).isEqualTo(asks);
            assertThat(observer.health().isReady()).isEqualTo(asks);
        }
    }

    @Test
    void healthOfTheLeaderNamesAGoneObserverThatHoldsTheVersionBack() {
        addObserver(true);
        cluster.stop("n4");
        for (String id : FIRST) {
            assertThat(cluster.leader().health().reason()).isEmpty();
            cluster.stop(id);
            start(id, false, 1);
            cluster.pass(Duration.ofSeconds(15));
        }

        assertThat(cluster.leader().health().reason()).contains("version 1 waits for the silent members [n4]");
        assertThat(cluster.leader().health().isReady()).isTrue();

        remove("n4");
        start("n4", true, 1);
        assertThat(suffrageSoon("n4")).contains(Suffrage.OBSERVER);
        assertThat(cluster.leader().health().reason()).isEmpty();
    }
}
