package io.raftkit.testkit.contract;

import io.raftkit.model.Bytes;
import io.raftkit.model.Snapshot;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The part of {@link SnapshotStoreContract} about receiving snapshots from other servers, and about reading them to
 * send them.
 */
abstract class ReceivingContract extends ClaimingContract {
    private static final Guarantee RECEIVED =
            new Guarantee("a received snapshot that was committed can be used like one that was taken locally");
    private static final Guarantee NOT_YET =
            new Guarantee("a snapshot that is being received is not visible before it is committed");
    private static final Guarantee GOES_ON =
            new Guarantee("receiving continues where it stopped when the same snapshot is announced again");
    private static final Guarantee BEGINS =
            new Guarantee("receiving starts at byte 0 when another snapshot is announced");
    private static final Guarantee AS_ANNOUNCED = new Guarantee(
            "commit() fails and discards the received bytes if their length or checksum is not the announced one");
    private static final Guarantee ANNOUNCED =
            new Guarantee("announced() returns the snapshot that was given to receive()");
    private static final Guarantee ONE_PART =
            new Guarantee("receive() deletes the received part of any other snapshot");
    private static final Guarantee SIDE_BY_SIDE =
            new Guarantee("a snapshot can be taken while another one is received");
    private static final Guarantee FROM_ANYWHERE = new Guarantee("a state can be read from any offset");
    private static final Guarantee LISTED =
            new Guarantee("list() returns readable snapshots, the one with the highest index first");

    /** Long enough for several chunks. */
    private static final int LENGTH = 300_000;

    /**
     * Whether the store, when it is opened again, continues to receive a snapshot where it stopped. Unless
     * overridden, true if the store implements {@link SnapshotStore#receive}.
     */
    protected boolean resumes() {
        return overrides(opened, "receive", Snapshot.class);
    }

    @Test
    public final void aSnapshotIsReceivedPieceByPiece() throws IOException {
        ExpectedSnapshot.take(opened, 10, 100);
        for (int length : new int[] {0, 1, 65_536, LENGTH}) {
            ExpectedSnapshot sent = ExpectedSnapshot.expected(20 + length, length);
            Snapshot committed;
            try (SnapshotStore.Partial partial = opened.receive(sent.snapshot())) {
                ANNOUNCED.check(
                        partial.announced().equals(sent.snapshot()),
                        "Expected " + sent.snapshot() + ", found " + partial.announced());
                append(partial, sent.state(), 70_000);
                RECEIVED.check(
                        partial.received() == length,
                        "Appended " + length + " bytes, but received() returns " + partial.received());
                committed = partial.commit();
            }
            RECEIVED.check(committed.equals(sent.snapshot()), "Expected " + sent.snapshot() + ", found " + committed);
            isLatest(RECEIVED, sent);
            reopen();
            isLatest(RECEIVED, sent);
        }
        new LargeSnapshot(this).checkReceiving();
    }

    /** Appends the bytes that are still missing, in pieces. */
    static void append(SnapshotStore.Partial partial, Bytes state, int piece) throws IOException {
        while (partial.received() < state.length()) {
            int from = (int) partial.received();
            partial.append(state.slice(from, Math.min(piece, state.length() - from)));
        }
    }

    private void isLatest(Guarantee guarantee, ExpectedSnapshot expected) throws IOException {
        expected.checkLatest(guarantee, opened);
    }

    @Test
    public final void whatIsReceivedIsNoSnapshotYet() throws IOException {
        ExpectedSnapshot before = ExpectedSnapshot.take(opened, 10, 100);
        ExpectedSnapshot sent = ExpectedSnapshot.expected(20, LENGTH);
        try (SnapshotStore.Partial partial = opened.receive(sent.snapshot())) {
            append(partial, sent.state(), LENGTH);
            isLatest(NOT_YET, before);
        }
        isLatest(NOT_YET, before);
        ExpectedSnapshot.checkUnavailable(NOT_YET, opened, sent.snapshot(), "The snapshot was never committed");
        reopen();
        isLatest(NOT_YET, before);
    }

    @Test
    public final void whatWasReceivedIsGoneOnWith() throws IOException {
        ExpectedSnapshot sent = ExpectedSnapshot.expected(20, LENGTH);
        GOES_ON.check(
                opened.incomplete().isEmpty(), "Nothing was received, but incomplete() returns " + opened.incomplete());
        try (SnapshotStore.Partial partial = opened.receive(sent.snapshot())) {
            partial.append(sent.state().slice(0, 200_000));
        }
        reopen();
        if (resumes()) {
            GOES_ON.check(
                    opened.incomplete().filter(sent.snapshot()::equals).isPresent(),
                    "Expected " + sent + " to be incomplete, found " + opened.incomplete());
        } else {
            gapsOfAdapter.add("resuming a transfer: receive() starts again from zero");
        }
        try (SnapshotStore.Partial partial = opened.receive(sent.snapshot())) {
            long received = partial.received();
            GOES_ON.check(
                    received <= 200_000 && (received > 0) == resumes(),
                    "After appending 200000 bytes and opening the store again, received() returns " + received);
            append(partial, sent.state(), 70_000);
            partial.commit();
        }
        isLatest(GOES_ON, sent);
        GOES_ON.check(
                opened.incomplete().isEmpty(),
                "The snapshot was committed, but incomplete() returns " + opened.incomplete());
    }

    @Test
    public final void anotherAnnouncementBeginsAnew() throws IOException {
        ExpectedSnapshot one = ExpectedSnapshot.expected(20, LENGTH);
        Bytes state = ExpectedSnapshot.state(LENGTH, 21);
        ExpectedSnapshot other = ExpectedSnapshot.of(ExpectedSnapshot.metadata(20), state);
        for (ExpectedSnapshot each : List.of(one, other)) {
            try (SnapshotStore.Partial partial = opened.receive(each.snapshot())) {
                BEGINS.check(
                        partial.received() == 0,
                        "received() returns " + partial.received() + ", which are bytes of another snapshot");
                partial.append(each.state().slice(0, 200_000));
            }
        }
        reopen();
        try (SnapshotStore.Partial partial = opened.receive(other.snapshot())) {
            append(partial, state, LENGTH);
            partial.commit();
        }
        isLatest(BEGINS, other);
    }

    @Test
    void onlyTheLastAnnouncedSnapshotIsKeptInPart() throws IOException {
        for (int index : new int[] {30, 20, 30}) {
            ExpectedSnapshot sent = ExpectedSnapshot.expected(index, LENGTH);
            try (SnapshotStore.Partial partial = opened.receive(sent.snapshot())) {
                ONE_PART.check(
                        partial.received() == 0,
                        "received() returns " + partial.received() + " although another snapshot was received since");
                partial.append(sent.state().slice(0, 200_000));
            }
            ONE_PART.check(
                    opened.incomplete().stream().allMatch(sent.snapshot()::equals),
                    "After a part of " + sent + " was received, incomplete() returns " + opened.incomplete());
        }
    }

    @Test
    void uncommittedSnapshotsAreNotListed() throws IOException {
        ExpectedSnapshot before = ExpectedSnapshot.take(opened, 30, 100);
        ExpectedSnapshot sent = ExpectedSnapshot.expected(20, LENGTH);
        try (SnapshotStore.Writer writer = opened.begin(ExpectedSnapshot.metadata(10));
                SnapshotStore.Partial partial = opened.receive(sent.snapshot())) {
            sent.state().writeTo(writer.output());
            append(partial, sent.state(), LENGTH);
            LISTED.check(
                    opened.list().equals(List.of(before.snapshot())),
                    "Only " + before + " is committed, but list() returns " + opened.list());
        }
    }

    @Test
    public final void whatIsNotAsAnnouncedIsNotCommitted() throws IOException {
        ExpectedSnapshot before = ExpectedSnapshot.take(opened, 10, 100);
        ExpectedSnapshot sent = ExpectedSnapshot.expected(20, LENGTH);
        byte[] wrong = sent.state().toByteArray();
        wrong[LENGTH / 2]++;
        for (Bytes each : List.of(Bytes.wrap(wrong), sent.state().slice(0, LENGTH - 1))) {
            try (SnapshotStore.Partial partial = opened.receive(sent.snapshot())) {
                partial.append(each.slice((int) partial.received()));
                partial.commit();
            } catch (IOException expected) {
                isLatest(AS_ANNOUNCED, before);
                reopen();
                isLatest(AS_ANNOUNCED, before);
                continue;
            }
            throw AS_ANNOUNCED.violated(
                    "commit() succeeds with " + each.length() + " bytes that do not match the announced checksum");
        }
        try (SnapshotStore.Partial partial = opened.receive(sent.snapshot())) {
            AS_ANNOUNCED.check(
                    partial.received() == 0, "received() returns " + partial.received() + " after commit() failed");
            append(partial, sent.state(), LENGTH);
            partial.commit();
        }
        isLatest(AS_ANNOUNCED, sent);
    }

    @Test
    public final void receivingGoesOnBesideTaking() throws IOException {
        ExpectedSnapshot sent = ExpectedSnapshot.expected(20, LENGTH);
        try (SnapshotStore.Partial partial = opened.receive(sent.snapshot())) {
            partial.append(sent.state().slice(0, 100_000));
            ExpectedSnapshot own = ExpectedSnapshot.take(opened, 10, 100_000);
            isLatest(SIDE_BY_SIDE, own);
            append(partial, sent.state(), 70_000);
            partial.commit();
        }
        isLatest(SIDE_BY_SIDE, sent);
    }

    @Test
    public final void aStateIsReadFromAnyPlaceOn() throws IOException {
        ExpectedSnapshot taken = ExpectedSnapshot.take(opened, 10, LENGTH);
        for (int from : new int[] {0, 1, 65_535, 65_536, 65_537, 200_000, LENGTH - 1, LENGTH}) {
            try (InputStream source = opened.open(taken.snapshot(), from)) {
                Bytes rest = Bytes.wrap(source.readAllBytes());
                FROM_ANYWHERE.check(
                        rest.equals(taken.state().slice(from)),
                        "The bytes from offset " + from + " on differ from those that were written");
            }
        }
    }

    @Test
    public final void whatIsListedCanBeRead() throws IOException {
        LISTED.check(opened.list().isEmpty(), "No snapshot was taken, but list() returns " + opened.list());
        for (int index = 10; index <= 40; index += 10) {
            ExpectedSnapshot.take(opened, index, index);
            List<Snapshot> list = opened.list();
            LISTED.check(
                    list.getFirst().equals(opened.latest().orElseThrow()),
                    "Expected " + opened.latest() + " as the first, found " + list.getFirst());
            for (int i = 0; i < list.size(); i++) {
                LISTED.check(
                        i == 0 || list.get(i).index() < list.get(i - 1).index(),
                        "Expected descending indexes, found " + list);
                int length = (int) list.get(i).index();
                ExpectedSnapshot.expected(length, length).checkReadable(LISTED, opened);
            }
        }
    }
}
