package io.raftkit.examples.quickstart;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.model.Bytes;
import io.raftkit.testkit.cluster.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class CounterClusterIT {
    @AutoClose
    final TestCluster<Counter> cluster = TestCluster.start(3, Counter::new);

    @Test
    void sumSurvivesACrashOfTheLeader() throws Exception {
        RaftNode first = cluster.leader();
        Session session = Session.open(first).get(); // repeats a command if the leader changes
        session.propose(Bytes.utf8("5")).get();

        cluster.crash(first.id());
        assertThat(cluster.leader().id()).isNotEqualTo(first.id());

        cluster.restart(first.id());
        cluster.awaitApplied();
        Counter restarted = cluster.stateMachine(first.id());
        assertThat(restarted.query(Bytes.EMPTY).toUtf8()).isEqualTo("5");
    }
}
