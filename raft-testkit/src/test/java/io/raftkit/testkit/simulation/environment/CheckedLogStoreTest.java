package io.raftkit.testkit.simulation.environment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.fixtures.VirtualLoop;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.EntryType;
import io.raftkit.model.GroupId;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import io.raftkit.testkit.simulation.observation.DiskContents;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observers;
import io.raftkit.testkit.simulation.observation.PrefixHashes;
import io.raftkit.testkit.simulation.observation.Violation;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** When a crash may bring back entries that a store under test has compacted. */
class CheckedLogStoreTest {
    private static final NodeId N1 = NodeId.of("n1");
    private static final DiskConditions CONDITIONS = new DiskConditions(1_000_000, 0, 0, 0, 2);
    private static final LogEntry FIRST = LogEntry.of(new LogId(1, 1), EntryType.COMMAND, 0, Bytes.EMPTY);
    private static final LogEntry SECOND = LogEntry.of(new LogId(1, 2), EntryType.COMMAND, 0, Bytes.EMPTY);

    private final SplittableRandom random = new SplittableRandom(1);
    private final VirtualTime time = new VirtualTime();
    private final DiskContents disk = DiskContents.empty(random);
    private final ExpectedLog expected = new ExpectedLog();
    private final Observers observers = new Observers();

    @Test
    void aCrashMayUndoACompactionThatAReopenedReplicaHasSeen() {
        compactOpenAndCrash(/* isReopenedReplica= */ true);

        CheckedLogStore restarted = restartWith(FIRST, SECOND);

        assertThat(restarted.recover(context()).base()).isEqualTo(LogId.ZERO);
        assertThat(restarted.read(0, 2, Long.MAX_VALUE)).containsExactly(FIRST, SECOND);
        assertThat(observers.violation()).isNull();
    }

    @Test
    void compactedEntriesMustReturnUnchanged() {
        compactOpenAndCrash(/* isReopenedReplica= */ true);

        assertRejected(restartWith(LogEntry.of(FIRST.id(), EntryType.COMMAND, 7, Bytes.EMPTY), SECOND));
    }

    @Test
    void aCompactionThatARestartHasSeenIsDurable() {
        compactOpenAndCrash(/* isReopenedReplica= */ false);

        assertRejected(restartWith(FIRST, SECOND));
    }

    private void assertRejected(CheckedLogStore store) {
        assertThatThrownBy(() -> store.recover(context()))
                .isInstanceOf(Violation.class)
                .hasMessageContaining("does not match the writes before the crash");
    }

    private void compactOpenAndCrash(boolean isReopenedReplica) {
        LogStore store = MemoryLogStore.of(disk.incarnation());
        try (CheckedLogStore first = wrap(store, /* isReopenedReplica= */ false)) {
            first.recover(context());
            var _ = first.write(LogWrite.append(List.of(FIRST, SECOND)));
            first.compact(FIRST.id());
        }

        CheckedLogStore second = wrap(store, isReopenedReplica);
        assertThat(second.recover(context()).base()).isEqualTo(FIRST.id());
        assertThat(second.read(0, 2, Long.MAX_VALUE)).isEmpty();
        second.detach();
        second.recordPossible();
    }

    private CheckedLogStore restartWith(LogEntry... entries) {
        LogStore store = MemoryLogStore.of(disk.incarnation());
        store.recover(context());
        var _ = store.write(LogWrite.append(List.of(entries)));
        store.close();
        return wrap(store, /* isReopenedReplica= */ false);
    }

    private CheckedLogStore wrap(LogStore store, boolean isReopenedReplica) {
        NodeView view = new NodeView(N1, disk.log().copy(), disk);
        StoreContext context = new StoreContext(
                view, () -> CONDITIONS, new MachineFaults(time), random, observers, new PrefixHashes());
        return new CheckedLogStore(store, expected, context, isReopenedReplica);
    }

    private static LogStore.Context context() {
        return new LogStore.Context(GroupId.DEFAULT, N1, new VirtualLoop());
    }
}
