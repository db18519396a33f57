package io.raftkit.testkit.contract;

import io.raftkit.model.Bytes;
import io.raftkit.model.Snapshot;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Detects snapshot data that a store never deletes. A database keeps freed space for later, so the size of a store says
 * little. But if the same work is repeated, only a store with a leak grows every time.
 */
final class SnapshotLeaks {
    /** Must exceed the number of snapshots that a store keeps. */
    static final int MAX_ROUNDS = 12;

    private static final Guarantee FREES =
            new Guarantee("a store deletes all pieces of old, replaced and unfinished snapshots");

    /** A step of a test. */
    interface Step<T> {
        T run() throws IOException;
    }

    /**
     * Measures the size of a store.
     *
     * @param tolerance the growth per round that does not count as a leak
     */
    record Gauge(Step<Long> size, String unit, long tolerance) {}

    private final Step<SnapshotStore> claimed;
    private final Gauge gauge;
    private final Bytes state;
    private long index = 1000;

    /** Unfinished snapshots get {@code length} bytes, and committed ones a quarter of that. */
    SnapshotLeaks(Step<SnapshotStore> claimed, Gauge gauge, int length) {
        this.claimed = claimed;
        this.gauge = gauge;
        this.state = ExpectedSnapshot.state(length, 1);
    }

    /**
     * Checks that a store frees space while it stays open. A node runs for months, so cleanup at startup is too late.
     */
    void checkWhileOpen() throws IOException {
        try (SnapshotStore store = claimed.run()) {
            checkLevelsOff("committed, replaced and aborted snapshots", () -> {
                take(store, ++index);
                take(store, index);
                try (SnapshotStore.Writer writer = store.begin(ExpectedSnapshot.metadata(++index))) {
                    state.writeTo(writer.output());
                }
                Snapshot announced = new Snapshot(ExpectedSnapshot.metadata(++index), state.length() + 1L, 0);
                try (SnapshotStore.Partial partial = store.receive(announced)) {
                    partial.append(state);
                }
                take(store, ++index);
                return gauge.size().run();
            });
        }
    }

    /**
     * Checks that a store frees what a killed process left. {@code kill} kills a process that is writing a snapshot.
     */
    void checkAfter(Step<?> kill) throws IOException {
        checkLevelsOff("a kill during a snapshot, and the next snapshot", () -> {
            kill.run();
            try (SnapshotStore store = claimed.run()) {
                index += 10;
                ExpectedSnapshot.take(store, index, 10);
            }
            return gauge.size().run();
        });
    }

    private void take(SnapshotStore store, long at) {
        ExpectedSnapshot.take(store, ExpectedSnapshot.metadata(at), state.slice(0, state.length() / 4));
    }

    private void checkLevelsOff(String work, Step<Long> round) throws IOException {
        List<Long> sizes = new ArrayList<>(List.of(round.run()));
        for (int i = 1; i < MAX_ROUNDS; i++) {
            sizes.add(round.run());
            if (sizes.get(i) - sizes.get(i - 1) <= gauge.tolerance()) {
                return;
            }
        }
        throw FREES.violated("It grows with each round of " + work + ": " + sizes + " " + gauge.unit());
    }
}
