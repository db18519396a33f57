package io.raftkit.consensus;

import static io.raftkit.consensus.Given.configuration;
import static io.raftkit.consensus.Given.send;
import static io.raftkit.consensus.TestCore.N2;
import static io.raftkit.consensus.TestCore.N3;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import org.junit.jupiter.api.Test;

/** Servers that begin a cluster from the same backup. */
class RestoredMembersTest {
    @Test
    void aRestoredMemberAnswersAHeartbeatOnceItsFirstEntryIsDurable() {
        Configuration restored = RestoredMembers.of(Given.snapshot("3@1", 3), Given.endpoints(3), false);
        ClusterId cluster =
                RestoredMembers.first(restored, configuration(3).members()).clusterId();
        TestCore server = TestCore.of(3)
                .log(1, 1, 1)
                .compactedTo(3)
                .snapshot("3@1", restored)
                .start();
        server.receives(N3, NewcomerTest.from("n3", ClusterId.NONE, 0, 0));
        server.receives(N2, NewcomerTest.from("n2", cluster, 0, 0));
        server.receives(N3, NewcomerTest.from("n3", cluster, 0, 0));

        assertThat(Given.messages(server.receives(N2, Given.heartbeat(3, "4@2", 4))))
                .isEmpty();
        assertThat(server.persistsEverything()).contains(send(N2, Given.accepted(3, "4@2", 4)));
    }
}
