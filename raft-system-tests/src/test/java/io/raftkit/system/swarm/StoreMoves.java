package io.raftkit.system.swarm;

import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.recovery.Stores;
import io.raftkit.runtime.startup.LogMark;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import io.raftkit.testkit.simulation.environment.MachineFaults;
import io.raftkit.testkit.simulation.environment.OfflineLogStore;
import io.raftkit.testkit.simulation.environment.SimulatedSnapshotStore;
import io.raftkit.testkit.simulation.observation.DiskContents;
import io.raftkit.testkit.simulation.observation.FaultKind;
import io.raftkit.testkit.simulation.observation.Violation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Nodes stop, move to other stores, and start again. Moves are interrupted and repeated; the oracles see any loss. */
final class StoreMoves extends Feature {
    /** The incarnation of the store to which each moved replica's log belongs now. */
    private final Map<Incarnation, Incarnation> stores = new HashMap<>();

    private int opensUntilCrash;

    StoreMoves(Swarm swarm) {
        super(swarm);
    }

    @Override
    void begin() {
        atMembers(3, FaultKind.REQUEST, "moves to other stores", (replica, node) -> move(replica));
    }

    @Override
    LogStore log(Replica replica, LogStore log) {
        Incarnation ofStore = stores.get(replica.disk.incarnation());
        return ofStore == null ? log : new MovedLog(log, replica.disk.incarnation(), ofStore);
    }

    private void move(Replica replica) {
        swarm.world().stop(replica.id());
        DiskContents disk = replica.disk;
        if (disk.log().last().index() > 0
                && !replica.isCorrupt()
                && !replica.machine.faults().isFull()) {
            Incarnation ofStore = stores.getOrDefault(disk.incarnation(), disk.incarnation());
            Replica source = new Replica(
                    replica.group,
                    replica.machine,
                    new DiskContents(ofStore, disk.log().copy(), disk.snapshots()));
            source.note = replica.note;
            if (!ofStore.equals(disk.incarnation())) {
                source.disk
                        .log()
                        .hardState(new LogMark.Inherited(
                                        disk.incarnation(), disk.log().hardState())
                                .encode());
            }
            Replica target = new Replica(replica.group, replica.machine, DiskContents.empty(random));
            moveWithCrash(source, target);
            RecoveredLog moved = LogMark.usable(target.disk.log().recovered(target.disk.incarnation()), replica.id());
            replica.group.expect(
                    moved.incarnation().equals(disk.incarnation())
                            && moved.hardState().equals(disk.log().hardState()),
                    "Moves Keep the Member",
                    () -> replica + " has become " + moved);
            disk.log().copyFrom(target.disk.log());
            disk.log().hardState(moved.hardState());
            disk.snapshots().clear();
            disk.snapshots().addAll(target.disk.snapshots());
            replica.note = target.note;
            stores.put(disk.incarnation(), target.disk.incarnation());
            swarm.coverage.add(FeatureKind.STORE_MOVES);
        }
        swarm.world().start(replica.id());
    }

    private void moveWithCrash(Replica source, Replica target) {
        opensUntilCrash = random.nextInt(1, 16);
        try {
            storesOf(source).moveTo(storesOf(target), GroupId.DEFAULT, source.id());
        } catch (UncheckedIOException crash) {
            storesOf(source).moveTo(storesOf(target), GroupId.DEFAULT, source.id());
        }
    }

    private Stores storesOf(Replica replica) {
        MachineFaults none = new MachineFaults(swarm.time());
        return Stores.of(
                () -> opened(new OfflineLogStore(
                        replica.disk, swarm.standalone().cluster.hashes())),
                () -> opened(
                        new VerifiedSnapshots(new SimulatedSnapshotStore(replica.disk, 2, none, () -> {}), replica)));
    }

    private <S> S opened(S store) {
        if (--opensUntilCrash == 0) {
            throw new UncheckedIOException(new IOException("the move is interrupted"));
        }
        return store;
    }

    /** The node sees a moved log, whose vote carries the member's incarnation. The oracles see the plain vote. */
    private record MovedLog(LogStore log, Incarnation ofMember, Incarnation ofStore) implements LogStore {
        @Override
        public RecoveredLog recover(Context context) {
            RecoveredLog plain = log.recover(context);
            return new RecoveredLog(
                    ofStore,
                    null,
                    new LogMark.Inherited(ofMember, plain.hardState()).encode(),
                    plain.base(),
                    plain.termStarts(),
                    plain.lastIndex(),
                    plain.lastTimestamp(),
                    plain.configurations());
        }

        @Override
        public CompletionStage<Void> write(LogWrite write) {
            if (write.hardState() == null) {
                return log.write(write);
            }
            RecoveredLog.Scan scan = new RecoveredLog.Scan(ofStore, LogId.ZERO);
            scan.hardState(write.hardState());
            if (LogMark.of(scan.finish()) instanceof LogMark.Inherited mark
                    && mark.incarnation().equals(ofMember)) {
                return log.write(new LogWrite(mark.state(), write.truncateAfter(), write.entries()));
            }
            throw new Violation("Moves Keep the Member", "a vote overwrites the incarnation of a moved log");
        }

        @Override
        public CompletionStage<Void> reset(LogId lastIncluded) {
            return log.reset(lastIncluded);
        }

        @Override
        public List<LogEntry> read(long after, long upTo, long maxBytes) {
            return log.read(after, upTo, maxBytes);
        }

        @Override
        public void compact(LogId upTo) {
            log.compact(upTo);
        }

        @Override
        public void close() {
            log.close();
        }
    }
}
