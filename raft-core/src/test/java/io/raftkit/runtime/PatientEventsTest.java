package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.Published;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** In 0.2.0, a wait for events outlasted any outage. */
@Isolated("sets a system property")
class PatientEventsTest {
    private static final String PROPERTY = "io.raftkit.patientEvents";

    @AfterEach
    void clearProperty() {
        System.clearProperty(PROPERTY);
    }

    private static CompletableFuture<List<Published>> eventsAcrossAnOutage(VirtualCluster cluster) {
        cluster.awaitLeaderOtherThan("n3");
        RaftNode node = cluster.node("n3");
        CompletableFuture<List<Published>> events = node.events(node.status().lastApplied());
        cluster.cut("n3", VirtualCluster.ELECTION_TIMEOUT.multipliedBy(10));
        cluster.get(cluster.leader().propose(Bytes.utf8("x")));
        cluster.await(events::isDone);
        return events;
    }

    @Test
    void failureNamesTheProperty() {
        try (VirtualCluster cluster = VirtualCluster.of("n1", "n2", "n3")) {
            assertThatThrownBy(eventsAcrossAnOutage(cluster)::join).hasMessageContaining("-D" + PROPERTY + "=true");
        }
    }

    @Test
    void withThePropertyEventsArriveAfterTheOutage() {
        System.setProperty(PROPERTY, "true");
        try (VirtualCluster cluster = VirtualCluster.of("n1", "n2", "n3")) {
            assertThat(eventsAcrossAnOutage(cluster).join()).hasSize(1);
        }
    }
}
