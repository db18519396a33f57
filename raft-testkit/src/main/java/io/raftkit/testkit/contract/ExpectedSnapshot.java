package io.raftkit.testkit.contract;

import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogId;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * A snapshot that a test has taken, with the state that the store must return for it.
 *
 * @param snapshot the description that the store returned
 * @param state the bytes that were written
 */
record ExpectedSnapshot(Snapshot snapshot, Bytes state) {
    private static final Guarantee CAN_BE_TAKEN =
            new Guarantee("a snapshot that was begun can be written and committed");
    private static final int REPEATED = 8;
    private static final Configuration CONFIGURATION =
            Configuration.bootstrap(List.of(new Member(NodeId.of("n1"), "host:7000", new Incarnation(new UUID(1, 2)))));

    /** The metadata of the test snapshot at {@code index}. */
    static SnapshotMetadata metadata(long index) {
        return new SnapshotMetadata(new LogId(3, index), 1, CONFIGURATION, 1_000_000 + index % 1000);
    }

    /** A state of {@code length} pseudo-random bytes, each repeated eight times so that a store can compress them. */
    static Bytes state(int length, long seed) {
        byte[] different = new byte[length / REPEATED + 1];
        new Random(seed * 31 + length).nextBytes(different);
        byte[] state = new byte[length];
        for (int i = 0; i < length; i++) {
            state[i] = different[i / REPEATED];
        }
        return Bytes.wrap(state);
    }

    /** Takes a snapshot at {@code index} with a state of {@code length} bytes. */
    static ExpectedSnapshot take(SnapshotStore store, long index, int length) {
        return take(store, metadata(index), state(length, index));
    }

    static ExpectedSnapshot take(SnapshotStore store, SnapshotMetadata metadata, Bytes state) {
        try (SnapshotStore.Writer writer = store.begin(metadata)) {
            try (OutputStream output = writer.output()) {
                state.writeTo(output);
            }
            return new ExpectedSnapshot(writer.commit(), state);
        } catch (IOException | RuntimeException e) {
            throw CAN_BE_TAKEN.violated("Taking the snapshot at " + metadata.lastIncluded() + " fails", e);
        }
    }

    /** The result of {@link #take(SnapshotStore, long, int)} with the same arguments, without taking it. */
    static ExpectedSnapshot expected(long index, int length) {
        return of(metadata(index), state(length, index));
    }

    /** A snapshot of {@code state}, with the length and checksum that a store computes. */
    static ExpectedSnapshot of(SnapshotMetadata metadata, Bytes state) {
        return new ExpectedSnapshot(new Snapshot(metadata, state.length(), crc32c(state)), state);
    }

    /** Checks that this is the store's latest snapshot, and readable. */
    void checkLatest(Guarantee guarantee, SnapshotStore store) throws IOException {
        Optional<Snapshot> latest = store.latest();
        guarantee.check(latest.equals(Optional.of(snapshot)), "Expected " + this + " as the latest, found " + latest);
        checkReadable(guarantee, store);
    }

    /** Checks that the store returns the state as it was written. */
    void checkReadable(Guarantee guarantee, SnapshotStore store) {
        try {
            checkReadableOrRefused(guarantee, store);
        } catch (IOException e) {
            throw guarantee.violated("Reading the snapshot at " + this + " fails", e);
        }
    }

    /**
     * Checks that the store returns the state as it was written, or throws before its end.
     *
     * @throws IOException if the store or its stream throws it
     */
    void checkReadableOrRefused(Guarantee guarantee, SnapshotStore store) throws IOException {
        try (InputStream source = store.open(snapshot)) {
            Bytes read = Bytes.wrap(source.readNBytes(state.length()));
            guarantee.check(read.length() == state.length(), "The snapshot at " + this + " ends after " + read);
            guarantee.check(
                    read.equals(state), "The snapshot at " + this + " is read back with other bytes than were written");
            guarantee.check(
                    source.read() < 0, "The snapshot at " + this + " is longer than the state that was written");
        } catch (RuntimeException e) {
            throw guarantee.violated(
                    "Reading the snapshot at " + this + " throws another exception than IOException", e);
        }
    }

    /** Checks that the store returns the state from {@code offset} on as it was written, or throws an IOException. */
    void checkRestReadableOrRefused(Guarantee guarantee, SnapshotStore store, int offset) {
        try (InputStream source = store.open(snapshot, offset)) {
            guarantee.check(
                    Bytes.wrap(source.readNBytes(state.length() - offset)).equals(state.slice(offset)),
                    "From offset " + offset + " on, the snapshot at " + this + " is read with other bytes");
        } catch (IOException refused) {
            // The store has detected the damage.
        }
    }

    /** Checks that {@code writer.commit()} throws. */
    static void checkCommitFails(Guarantee guarantee, SnapshotStore.Writer writer, String because) {
        try {
            writer.commit();
        } catch (IOException | RuntimeException expected) {
            return;
        }
        throw guarantee.violated(because + ", but commit() succeeds");
    }

    /** Checks that opening or reading the snapshot fails with an IOException, which a node expects. */
    static void checkUnavailable(Guarantee guarantee, SnapshotStore store, Snapshot snapshot, String because) {
        try (InputStream source = store.open(snapshot)) {
            source.readAllBytes();
        } catch (IOException expected) {
            return;
        } catch (RuntimeException e) {
            throw guarantee.violated(because + ", and reading it throws another exception than IOException", e);
        }
        throw guarantee.violated(because + ", but it can be read");
    }

    private static int crc32c(Bytes state) {
        CRC32C crc = new CRC32C();
        state.update(crc);
        return (int) crc.getValue();
    }

    @Override
    public String toString() {
        return snapshot.lastIncluded() + " of " + state;
    }
}
