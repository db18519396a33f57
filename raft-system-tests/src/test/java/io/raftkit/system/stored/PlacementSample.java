package io.raftkit.system.stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.deployment.LocalHost;
import io.raftkit.deployment.Step;
import io.raftkit.fixtures.Eventually;
import io.raftkit.model.ClusterId;
import io.raftkit.model.GroupId;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.storage.mapdb.MapDbLogStore;
import io.raftkit.storage.mapdb.MapDbOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

/** The marks of hosts: n2 has an unfinished move, n3 is drained and has a group to grow, n1 has left a log. */
final class PlacementSample implements Sample {
    private static final GroupId MOVING = GroupId.of("a");
    private static final GroupId REMOVED = GroupId.of("b");
    private static final Step.MarkGrowing GROWING =
            new Step.MarkGrowing(GroupId.of("c"), new ClusterId(new UUID(1, 2)), 3);

    @Override
    public void write(Path directory) throws Exception {
        List<RaftServerBuilder> hosts = Nodes.three(directory, AllGroupsSample::host);
        RaftServer source = hosts.get(0).start();
        Ledger.send(Nodes.serving(startRemoved(source, directory)), 0, 5);
        source.host().remove(REMOVED);

        Ledger.send(
                Nodes.serving(source.host().group(MOVING).members(Nodes.SELF).start()), 0, 5);
        RaftServer target = hosts.get(1)
                .groups(group -> {
                    source.close(); // interrupts the move
                    group.stateMachine(Ledger.machine());
                })
                .start();
        var _ = source.host().move(MOVING, Nodes.THREE.get(1));
        Eventually.holds("the new replica", () -> hasMovingReplica(target));

        LocalHost third = LocalHost.of(hosts.get(2).start().host());
        third.run(new Step.MarkDrained(true)).join();
        third.run(GROWING).join();
    }

    @Override
    public void check(Path directory) throws Exception {
        List<RaftServerBuilder> hosts = Nodes.three(directory, AllGroupsSample::host);
        try (RaftServer source = hosts.get(0).start()) {
            Ledger.assertApplied(Nodes.serving(source.host().node(MOVING).orElseThrow()), 5);
            assertThatThrownBy(() -> startRemoved(source, directory)).hasMessageContaining(REMOVED + ".removed");
        }
        try (RaftServer target = hosts.get(1).start();
                RaftServer third = hosts.get(2).start()) {
            Eventually.holds("the resumed move", () -> hasMovingReplica(target));
            assertThat(third.host().isDrained()).isTrue();
            assertThat(LocalHost.of(third.host()).facts().growing()).containsExactly(GROWING);
        }
    }

    private static boolean hasMovingReplica(RaftServer server) {
        return LocalHost.of(server.host()).facts().replicas().stream()
                .anyMatch(replica -> replica.isMoving() && replica.status() != null);
    }

    private static RaftNode startRemoved(RaftServer server, Path directory) {
        return server.host()
                .group(REMOVED)
                .members(Nodes.SELF)
                .log(MapDbLogStore.open(
                        directory.resolve("own-log"), MapDbOptions.defaults().withSegmentBytes(16 * 1024)))
                .start();
    }
}
