package io.raftkit.consensus;

import static io.raftkit.consensus.Given.incarnation;
import static io.raftkit.consensus.TestCore.N2;
import static io.raftkit.consensus.TestCore.N3;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.NodeId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** When the members of a new group stand for election. */
class FirstElectionTest {
    @Test
    void onAnOverloadedHostTheFirstElectionsBeginAtOnceOrHalfATimeoutApart() {
        HostHeartbeats overloaded = new HostHeartbeats() {
            @Override
            public long silence(NodeId peer, long now) {
                return 0;
            }

            @Override
            public int timeoutFactor() {
                return 10;
            }
        };
        Set<Long> delays = new TreeSet<>();
        for (int group = 0; group < 20; group++) {
            Configuration first = Configuration.bootstrap(
                    List.of(Given.member("n1"), Given.member("n2").with(incarnation("g" + group)), Given.member("n3")));
            TestCore server = TestCore.of(3).log().hosted(overloaded).start();
            server.receives(N3, NewcomerTest.from("n3", ClusterId.NONE, 0, 0));
            server.receives(N2, NewcomerTest.from("g" + group, first.clusterId(), 0, 0));
            server.receives(N3, NewcomerTest.from("n3", first.clusterId(), 0, 0));
            server.persistsEverything();
            delays.add(server.millisUntilDeadline());
        }

        assertThat(delays).containsExactly(100L, 5_100L, 10_100L);
    }
}
