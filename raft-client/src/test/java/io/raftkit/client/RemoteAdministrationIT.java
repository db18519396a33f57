package io.raftkit.client;

import static io.raftkit.client.ServedCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.error.ConfigurationConflictException;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.UnreachableException;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Suffrage;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An administrator whose client knows one server, a follower. */
@Timeout(600)
class RemoteAdministrationIT {
    private final ServedCluster cluster = new ServedCluster(ClientPortOptions.DEFAULTS);
    private final String server = cluster.follower();
    private final RaftClient client = RaftClient.connect(ClientOptions.DEFAULTS, List.of(cluster.server(server)));
    private final RemoteAdministration administration = client.administration();

    @AfterEach
    void close() {
        client.close();
        cluster.close();
    }

    @Test
    void membersAreAddedAndRemovedThroughAnyServer() {
        Member joining = Member.joining(Endpoint.parse("n4=memory:4"), Suffrage.LEARNER);
        long added = get(administration.changeMembers(now -> now.with(joining)));
        ServedCluster.await(
                "the new configuration", () -> get(administration.status()).configurationIndex() == added);
        NodeStatus status = get(administration.status());
        assertThat(status.configuration().member(joining.id())).hasValue(joining);

        get(administration.changeMembership(status.configuration().without(joining.id()), added));
        assertThatThrownBy(() -> get(administration.changeMembership(status.configuration(), added)))
                .isInstanceOf(ConfigurationConflictException.class);
    }

    @Test
    void leadershipIsTransferredThroughAnyServer() {
        ServedCluster.eventually(() -> {
            get(administration.transferLeadership(NodeId.of(server)));
            assertThat(cluster.leader()).isEqualTo(server);
            get(administration.transferLeadership());
            assertThat(cluster.leader()).isNotEqualTo(server);
        });
        assertThatThrownBy(() -> get(administration.transferLeadership(NodeId.of("n9"))))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("n9");
    }

    @Test
    void eachServerReportsAndTakesSnapshotsItself() {
        NodeId id = NodeId.of(server);
        long index = get(administration.snapshot(id));
        ServedCluster.eventually(() -> {
            ServerReport report = get(administration.report(id));
            assertThat(report.status().snapshotIndex()).isEqualTo(index);
            assertThat(report.status()).isEqualTo(cluster.node(server).status());
            assertThat(report.health().isReady()).isTrue();
            assertThat(report.connected()).hasSize(2);
        });
        assertThatThrownBy(() -> administration.report(NodeId.of("n9"))).hasMessageContaining("n9");

        cluster.stop(server);
        assertThatThrownBy(() -> get(administration.report(id))).isInstanceOf(UnreachableException.class);
    }
}
