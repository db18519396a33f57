package io.raftkit.client;

import static io.raftkit.client.ServedCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.error.ConfigurationConflictException;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.RaftException;
import io.raftkit.error.UnreachableException;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Suffrage;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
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
        cluster.await(
                "the new configuration", () -> get(administration.status()).configurationIndex() == added);
        NodeStatus status = get(administration.status());
        assertThat(status.configuration().member(joining.id())).hasValue(joining);

        get(administration.changeMembership(status.configuration().without(joining.id()), added));
        assertThatThrownBy(() -> get(administration.changeMembership(status.configuration(), added)))
                .isInstanceOf(ConfigurationConflictException.class);
    }

    @Test
    void leadershipIsTransferredThroughAnyServer() {
        NodeId named = NodeId.of(server);
        assertThat(transfer(() -> administration.transferLeadership(named)).to())
                .isEqualTo(named);

        Transfer toAny = transfer(administration::transferLeadership);
        assertThat(toAny.to()).isNotEqualTo(toAny.from());

        assertThatThrownBy(() -> get(administration.transferLeadership(NodeId.of("n9"))))
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("n9");
    }

    private record Transfer(NodeId from, NodeId to) {}

    /** Repeats the request only if the term shows that another election has disturbed it, and at most twice. */
    private Transfer transfer(Supplier<CompletableFuture<Void>> request) {
        for (int attempt = 1; attempt <= 3; attempt++) {
            NodeStatus before = cluster.leaderStatus();
            try {
                get(request.get());
            } catch (RaftException e) {
                if (cluster.leaderStatus().term() == before.term()) {
                    throw e;
                }
                continue;
            }
            NodeStatus after = cluster.leaderStatus();
            if (after.term() <= before.term() + 1) {
                return new Transfer(before.id(), after.id());
            }
        }
        throw new AssertionError("each of three transfers has failed or caused several elections");
    }

    @Test
    void eachServerReportsAndTakesSnapshotsItself() {
        NodeId id = NodeId.of(server);
        long index = get(administration.snapshot(id));
        cluster.await(
                "the snapshot in the status",
                () -> cluster.node(server).status().snapshotIndex() == index);
        ServerReport report = reportAtRest(id);
        assertThat(report.status().snapshotIndex()).isEqualTo(index);
        assertThat(report.health().isReady()).isTrue();
        assertThat(report.connected()).hasSize(2);
        assertThatThrownBy(() -> administration.report(NodeId.of("n9"))).hasMessageContaining("n9");

        cluster.stop(server);
        assertThatThrownBy(() -> get(administration.report(id))).isInstanceOf(UnreachableException.class);
    }

    /** A report during which the node has a leader and its status does not change. It must have that status. */
    private ServerReport reportAtRest(NodeId id) {
        while (true) {
            cluster.leader();
            NodeStatus before = cluster.node(server).status();
            ServerReport report = get(administration.report(id));
            if (before.leader() != null && before.equals(cluster.node(server).status())) {
                assertThat(report.status()).isEqualTo(before);
                return report;
            }
        }
    }
}
