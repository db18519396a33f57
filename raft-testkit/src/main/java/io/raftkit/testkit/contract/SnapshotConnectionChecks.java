package io.raftkit.testkit.contract;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkit.error.StorageException;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;

/** Breaks the connection of a snapshot store. After each break, one snapshot may fail, but the next must succeed. */
final class SnapshotConnectionChecks {
    private static final Guarantee RECONNECTS =
            new Guarantee("a snapshot store reconnects, because a node keeps running when its snapshots fail");
    private static final Guarantee WHOLE =
            new Guarantee("commit() fails if a part of the snapshot was lost with the connection");
    private static final Guarantee EXCLUSIVE =
            new Guarantee("a store does not reconnect after another process has claimed it");

    private final SnapshotStoreContract test;

    SnapshotConnectionChecks(SnapshotStoreContract test) {
        this.test = test;
    }

    void run() throws Exception {
        assumeTrue(test.breakStoreConnection(), LogConnectionChecks.NO_HOOK);
        RECONNECTS.check(takes(10) || takes(11), "Two snapshots fail after an idle connection broke");
        breakWhileWriting();
        RECONNECTS.check(takes(30) || takes(31), "Two more snapshots fail after the connection broke during one");
        if (test.refusesOtherNodes()) {
            checkTakeover();
        }
    }

    private void breakWhileWriting() throws Exception {
        int written = SnapshotWriterProcess.UNFINISHED_BYTES;
        ExpectedSnapshot next = ExpectedSnapshot.expected(20, written + 1000);
        SnapshotStore.Writer writer = test.opened.begin(next.snapshot().metadata());
        next.state().slice(0, written).writeTo(writer.output());
        test.breakStoreConnection();
        try (writer) {
            next.state().slice(written).writeTo(writer.output());
            writer.commit();
        } catch (IOException | StorageException allowed) {
            return;
        }
        next.checkLatest(WHOLE, test.opened);
    }

    private void checkTakeover() throws Exception {
        test.breakStoreConnection();
        try (SnapshotStore second = test.claimed(test.open())) {
            ExpectedSnapshot.take(second, 40, 100);
        } catch (StorageException stillLocked) {
            return;
        }
        EXCLUSIVE.check(!takes(50) && !takes(51), "The first store has committed another snapshot");
    }

    private boolean takes(long index) throws IOException {
        ExpectedSnapshot next = ExpectedSnapshot.expected(index, 100);
        try (SnapshotStore.Writer writer = test.opened.begin(next.snapshot().metadata())) {
            next.state().writeTo(writer.output());
            writer.commit();
        } catch (IOException | StorageException e) {
            return false;
        }
        next.checkLatest(WHOLE, test.opened);
        return true;
    }
}
