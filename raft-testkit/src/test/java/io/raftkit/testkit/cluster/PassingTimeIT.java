package io.raftkit.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.fixtures.Alarms;
import io.raftkit.model.NodeId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class PassingTimeIT {
    @AutoClose
    final TestCluster<Alarms> cluster = TestCluster.start(3, Alarms::new);

    @Test
    void hoursPassAtOnceAndStayPassedAfterARestart() {
        Session session = Session.open(cluster.leader()).join();
        session.propose(Alarms.in(Duration.ofHours(5))).join();

        cluster.pass(Duration.ofHours(4));
        assertThat(session.propose(Alarms.in(Duration.ofHours(5))).join().toUtf8())
                .isEqualTo("2");
        cluster.pass(Duration.ofHours(1));
        awaitRings(1);

        List<NodeId> ids = cluster.nodes().stream().map(RaftNode::id).toList();
        ids.forEach(cluster::crash);
        cluster.pass(Duration.ofHours(4));
        ids.forEach(cluster::restart);
        awaitRings(2);
        assertThatThrownBy(() -> cluster.pass(Duration.ofHours(-1))).hasMessageContaining("0 to 100 years");
    }

    private void awaitRings(int count) {
        List<Long> delays = cluster.stateMachine(NodeId.of("n1")).delays;
        cluster.await(
                count + " rings",
                () -> delays.stream().filter(delay -> delay >= 0).count() == count);
        assertThat(delays).allMatch(delay -> delay < Duration.ofMinutes(10).toMillis());
    }
}
