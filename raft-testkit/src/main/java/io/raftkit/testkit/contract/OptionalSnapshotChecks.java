package io.raftkit.testkit.contract;

import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkit.model.Bytes;
import io.raftkit.model.Snapshot;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;

/**
 * Checks the optional methods of a snapshot store, which do nothing by default. A check is skipped if the first call
 * has no effect, because a wrapper may delegate the call to a store that does not implement it.
 */
final class OptionalSnapshotChecks {
    static final Guarantee NOTED = new Guarantee("note() returns the last note that was saved");

    private static final Guarantee DELETES =
            new Guarantee("deleteBefore() deletes exactly the snapshots before the index, even the latest");

    private final ClaimingContract test;

    OptionalSnapshotChecks(ClaimingContract test) {
        this.test = test;
    }

    /** Calls {@link SnapshotStore#saveNote}, and skips the test if the store ignores the call. */
    static void assumeNotes(SnapshotStore store) throws IOException {
        store.saveNote(Bytes.utf8("first"));
        assumeFalse(store.note().isEmpty(), "the store keeps no note, so a restart forgets that a node was outvoted");
    }

    void checkNotes() throws IOException {
        NOTED.checkEqual("In a new store", Bytes.EMPTY, test.opened.note());
        assumeNotes(test.opened);
        long index = 0;
        for (int length : new int[] {64 << 10, 10, 0, 20}) {
            Bytes note = ExpectedSnapshot.state(length, 1);
            test.opened.saveNote(note);
            NOTED.checkEqual("After saveNote()", note, test.opened.note());
            ExpectedSnapshot.take(test.opened, ++index, 10);
            test.opened.deleteBefore(index + 1);
            test.reopen();
            NOTED.checkEqual("After a snapshot, its deletion and a restart", note, test.opened.note());
        }
    }

    void checkDeletion() throws IOException {
        long base = 1L << 32;
        Snapshot older = ExpectedSnapshot.take(test.opened, base + 10, 100).snapshot();
        ExpectedSnapshot newer = ExpectedSnapshot.take(test.opened, base + 20, 100);
        test.opened.deleteBefore(base + 20);
        newer.checkLatest(DELETES, test.opened);
        boolean keepsOlder = test.opened.list().contains(older);

        ExpectedSnapshot next = ExpectedSnapshot.expected(base + 30, 1 << 20);
        try (SnapshotStore.Writer writer = test.opened.begin(next.snapshot().metadata())) {
            next.state().writeTo(writer.output());
            test.opened.deleteBefore(base + 21);
            assumeTrue(test.opened.latest().isEmpty(), "deleteBefore() leaves the latest snapshot");
            DELETES.check(!keepsOlder, "It has kept " + older);
            writer.commit();
        }
        test.reopen();
        next.checkLatest(DELETES, test.opened);
        ExpectedSnapshot.checkUnavailable(DELETES, test.opened, newer.snapshot(), newer + " was deleted");
    }
}
