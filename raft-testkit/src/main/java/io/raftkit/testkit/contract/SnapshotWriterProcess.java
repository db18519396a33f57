package io.raftkit.testkit.contract;

import io.raftkit.model.Bytes;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Snapshot;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.UUID;

/**
 * The process that {@link SnapshotStoreKillContract} kills. Continues after the latest snapshot: takes those with odd
 * indexes, and receives those with even ones.
 */
final class SnapshotWriterProcess implements ChildProcess.Program {
    static final Incarnation INCARNATION = new Incarnation(new UUID(7, 7));

    /** The bytes written to a snapshot that is left unfinished: more than a store is likely to hold in a buffer. */
    static final int UNFINISHED_BYTES = 6 << 20;

    /** The mode in which the process commits snapshots until it is killed, and reports the index of each. */
    static final int NEVER_STOPS = 0;

    /** The mode in which the process reports one commit, and waits to be killed without closing the writer. */
    static final int STOPS_AFTER_COMMIT = 1;

    /** The mode in which the process writes a snapshot without committing it, reports, and waits to be killed. */
    static final int STOPS_BEFORE_COMMIT = 2;

    /** The mode in which the process saves {@link #NOTE}, reports, and waits to be killed. */
    static final int STOPS_AFTER_NOTE = 3;

    /** The mode in which the process calls {@link SnapshotStore#saveNote} in a loop, and reports each call's number. */
    static final int SAVES_NOTES = 4;

    /** The mode in which the process saves {@link #NOTE} as a checkpoint, and waits to be killed during the next. */
    static final int STOPS_IN_CHECKPOINT = 5;

    static final Bytes NOTE = Bytes.utf8("saved by the child");

    /** The snapshot for an index. Most are small, so that commits are frequent and many kills interrupt one. */
    static ExpectedSnapshot snapshotAt(long index) {
        return ExpectedSnapshot.expected(index, index % 5 == 0 ? 2_500_000 : 70_000);
    }

    static Bytes note(long number) {
        return Bytes.utf8("note " + number);
    }

    @Override
    public void run(RunnerCheck contract, Path directory, int mode) throws IOException {
        SnapshotStore store = ((SnapshotStoreKillContract) contract).claimed(directory);
        long index = store.latest().map(Snapshot::index).orElse(0L);
        switch (mode) {
            case STOPS_AFTER_NOTE -> {
                store.saveNote(NOTE);
                ChildProcess.report(index);
                ChildProcess.awaitKill(store);
            }
            case SAVES_NOTES -> {
                for (long number = 1; ; number++) {
                    store.saveNote(note(number));
                    ChildProcess.report(number);
                }
            }
            case STOPS_IN_CHECKPOINT -> {
                CheckpointChecks.save(store, NOTE::writeTo);
                CheckpointChecks.save(store, target -> {
                    ExpectedSnapshot.state(UNFINISHED_BYTES, 1).writeTo(target);
                    ChildProcess.report(0);
                    ChildProcess.awaitKill(store);
                });
            }
            case STOPS_BEFORE_COMMIT -> {
                OutputStream output =
                        store.begin(ExpectedSnapshot.metadata(index + 1)).output();
                ExpectedSnapshot.state(UNFINISHED_BYTES, index).writeTo(output);
                output.close();
                ChildProcess.report(index);
                ChildProcess.awaitKill(store);
            }
            default -> {}
        }
        while (true) {
            Runnable close = commit(store, snapshotAt(++index));
            ChildProcess.report(index);
            if (mode == STOPS_AFTER_COMMIT) {
                ChildProcess.awaitKill(store);
            }
            close.run();
        }
    }

    /** Receives or takes {@code next}, and commits it. Returns the action that closes its writer. */
    private static Runnable commit(SnapshotStore store, ExpectedSnapshot next) throws IOException {
        if (next.snapshot().index() % 2 == 0) {
            SnapshotStore.Partial partial = store.receive(next.snapshot());
            ReceivingContract.append(partial, next.state(), 256 << 10);
            partial.commit();
            return partial::close;
        }
        SnapshotStore.Writer writer = store.begin(next.snapshot().metadata());
        try (OutputStream output = writer.output()) {
            next.state().writeTo(output);
        }
        writer.commit();
        return writer::close;
    }
}
