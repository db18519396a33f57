package io.raftkit.testkit.contract;

import io.raftkit.model.Bytes;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** A snapshot beyond the usual limits of a row, a packet or a part of an upload: 1, 5, 8 and 16 MiB. */
final class LargeSnapshot {
    static final int MIB = 17;

    private static final int LENGTH = (MIB << 20) + 1;
    private static final Guarantee WHOLE =
            new Guarantee("a snapshot of " + MIB + " MiB is read back exactly as it was written");

    private final ClaimingContract test;
    private final ExpectedSnapshot expected = ExpectedSnapshot.expected(1L << 32, LENGTH);

    LargeSnapshot(ClaimingContract test) {
        this.test = test;
    }

    /** Writes through a reused buffer, as most state machines do, and then 11 MiB in one call. */
    void checkWriting() {
        try (SnapshotStore.Writer writer = test.opened.begin(expected.snapshot().metadata())) {
            try (OutputStream output = writer.output()) {
                InputStream start = expected.state().slice(0, 6 << 20).asInputStream();
                byte[] buffer = new byte[100_003];
                for (int count = start.read(buffer); count > 0; count = start.read(buffer)) {
                    output.write(buffer, 0, count);
                }
                expected.state().slice(6 << 20).writeTo(output);
            }
            writer.commit();
        } catch (IOException | RuntimeException e) {
            throw WHOLE.violated("Writing it fails", e);
        }
        checkReading(5 << 20, LENGTH - 70_000);
    }

    /** Receives the large snapshot. The transfer is interrupted once, by closing and reopening the store. */
    void checkReceiving() {
        int piece = 256 << 10;
        try {
            try (SnapshotStore.Partial partial = test.opened.receive(expected.snapshot())) {
                ReceivingContract.append(partial, expected.state().slice(0, (5 << 20) + piece), piece);
            }
            test.reopen();
            try (SnapshotStore.Partial partial = test.opened.receive(expected.snapshot())) {
                ReceivingContract.append(partial, expected.state(), piece);
                partial.commit();
            }
        } catch (IOException | RuntimeException e) {
            throw WHOLE.violated("Receiving it fails", e);
        }
        checkReading();
    }

    private void checkReading(int... offsets) {
        try {
            test.reopen();
            expected.checkLatest(WHOLE, test.opened);
            for (int offset : offsets) {
                try (InputStream source = test.opened.open(expected.snapshot(), offset)) {
                    Bytes found = Bytes.wrap(source.readNBytes(70_000));
                    WHOLE.checkEqual("From offset " + offset, expected.state().slice(offset, 70_000), found);
                }
            }
        } catch (IOException | RuntimeException e) {
            throw WHOLE.violated("Reading it fails", e);
        }
    }
}
