package io.raftkit.system.swarm;

import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.Snapshot;
import io.raftkit.recovery.Restore;
import io.raftkit.spi.SnapshotStream;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import io.raftkit.testkit.simulation.cluster.SimulatedNode;
import io.raftkit.testkit.simulation.environment.Draw;
import io.raftkit.testkit.simulation.environment.OfflineLogStore;
import io.raftkit.testkit.simulation.observation.FaultKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Members take backups under faults, and each must contain what was committed before its request. In the end, one of
 * them is restored on new servers, which run the latest release.
 */
final class BackupsAndRestores extends Feature {
    record Backup(Group group, Snapshot snapshot, Bytes state) {}

    private final List<Backup> backups = new ArrayList<>();

    BackupsAndRestores(Swarm swarm) {
        super(swarm);
    }

    @Override
    void begin() {
        atMembers(6, FaultKind.REQUEST, "is asked for a backup", (replica, node) -> {
            long committed = replica.group.commitIndex();
            var _ = node.administration().backup().thenAccept(stream -> save(replica, stream, committed));
        });
    }

    private void save(Replica replica, SnapshotStream stream, long committed) {
        replica.group.expect(
                stream.snapshot().index() >= committed,
                "Backups Are Complete",
                () -> "the backup of " + replica + " ends at "
                        + stream.snapshot().index() + ", before " + committed);
        try (stream) {
            backups.add(new Backup(
                    replica.group, stream.snapshot(), Bytes.wrap(stream.state().readAllBytes())));
        } catch (IOException e) {
            swarm.world().note("the backup of " + replica + " cannot be read: " + e);
        }
    }

    @Override
    void check() {
        anyOf(backups).ifPresent(backup -> {
            restore(swarm, backup, Draw.one(random, 1, 3));
            swarm.coverage.add(FeatureKind.BACKUPS);
        });
    }

    static void restore(Swarm swarm, Backup backup, int servers) {
        try (Disaster disaster = new Disaster(swarm, servers)) {
            SimulatedCluster cluster = disaster.cluster;
            cluster.note("the backup up to entry " + backup.snapshot.index() + " is restored");
            cluster.hashes().conflicting(backup.snapshot.lastIncluded(), 0);
            cluster.hashes().allowGapAfter(backup.snapshot.lastIncluded());
            for (SimulatedNode node : cluster.nodes()) {
                Restore.among(
                                GroupId.DEFAULT,
                                node.id(),
                                cluster.bootstrap().first().endpoints())
                        .into(
                                new OfflineLogStore(node.view().disk(), cluster.hashes()),
                                node.snapshotStore(),
                                new SnapshotStream(backup.snapshot, backup.state.asInputStream()),
                                bytes -> {});
            }
            disaster.requireServiceWith(backup.group, backup.snapshot.index());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
