package io.raftkit.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.ReplicaDifference;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.runtime.SingleNode;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class DivergenceMarkerTest {
    private static final NodeId N1 = NodeId.of("n1");

    private static DivergenceMarker mark(long replacedAt) {
        List<NodeId> majority = List.of(NodeId.of("n2"), NodeId.of("n3"));
        return new DivergenceMarker(
                new Divergence(
                        new ReplicaDifference(N1, 257, 512, "n1 differs"), Divergence.Verdict.OUTVOTED, majority, ""),
                replacedAt,
                0,
                0);
    }

    @Test
    void theNoteOfACopyOutlastsARestartAndMarksNothingForEarlierReleases() throws IOException {
        MemorySnapshotStore store = new MemorySnapshotStore();
        startingAt(0, store).copying(snapshotAt(700));

        assertThat(store.note().toUtf8()).matches("named in entries 1 to 1 by \nreplaced at 1\n.*\n");
        assertThat(startingAt(900, store).copiedAt()).isEqualTo(700);
        assertThat(startingAt(900, store).now()).isEqualTo(ReplicaCondition.HEALTHY);
    }

    @Test
    void afterARebuildTheMarkHoldsOnlyForOlderSnapshots() {
        Bytes note = Bytes.utf8("outvoted in entries 257 to 512 by n2 n3\nreplaced at 900\nn1 differs\n");

        assertThat(DivergenceMarker.in(N1, mark(900).encode())).contains(mark(900));
        assertThat(DivergenceMarker.of(N1, note, 0)).isEmpty();
        assertThat(DivergenceMarker.of(N1, note, 100)).contains(mark(900));
        assertThat(DivergenceMarker.of(N1, note, 899)).contains(mark(900));
        assertThat(DivergenceMarker.of(N1, note, 900)).isEmpty();
    }

    private static ConditionTracker startingAt(long index, SnapshotStore store) {
        ConditionTracker tracker = new ConditionTracker(SingleNode.settings(), store);
        tracker.recover(index);
        return tracker;
    }

    @Test
    void aSnapshotFromBeforeTheRebuildIsNotGivenAndBringsTheMarkBackForGood() {
        MemorySnapshotStore store = new MemorySnapshotStore();
        store.saveNote(mark(900).encode());

        assertThat(startingAt(900, store).mayGive(snapshotAt(900))).isTrue();
        assertThat(startingAt(900, store).mayGive(snapshotAt(800))).isFalse();
        assertThat(startingAt(800, store).now().isOutvoted()).isTrue();
        assertThat(startingAt(1200, store).now().isOutvoted()).isTrue();
    }

    @Test
    void aRebuildOnRequestAlsoBarsTheSnapshotsOfAStateThatWasNeverNamed() {
        MemorySnapshotStore store = new MemorySnapshotStore();
        ConditionTracker tracker = startingAt(800, store);
        tracker.rebuildBegins();
        tracker.change(ReplicaCondition::restoring);
        tracker.restored(900, true);

        assertThat(startingAt(900, store).now().shouldLead()).isTrue();
        assertThat(startingAt(800, store).now().isOutvoted()).isTrue();
    }

    @Test
    void anAcceptanceIsStoredEvenIfTheMarkWasNot() throws IOException {
        MemorySnapshotStore store = new MemorySnapshotStore();
        ConditionTracker tracker = startingAt(0, store);
        tracker.change(now -> now.differing(mark(0).divergence())); // in memory only, as on a full disk

        tracker.accept(600, 600, null);

        assertThat(startingAt(600, store).acceptedAt()).isEqualTo(600);
    }

    private static Snapshot snapshotAt(long index) {
        return new Snapshot(
                new SnapshotMetadata(new LogId(1, index), 1, new Configuration(ClusterId.NONE, List.of()), 0), 0, 0);
    }

    @Test
    void noFlippedBitEndsAMark() {
        for (int bit = 0; bit < 8 * mark(0).encode().length(); bit++) {
            byte[] note = mark(0).encode().toByteArray();
            note[bit / 8] ^= (byte) (1 << (bit % 8));
            assertThat(DivergenceMarker.of(N1, Bytes.wrap(note), 900)).isPresent();
        }
    }
}
