package io.raftkit.storage.mapdb;

import static io.raftkit.storage.mapdb.Harness.entries;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.error.DamagedLogException;
import io.raftkit.model.Bytes;
import io.raftkit.model.HardState;
import io.raftkit.storage.mapdb.format.BatchFormat;
import io.raftkit.storage.mapdb.segment.Stamp;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Damage to the last two batches at once. The first of them was durable before the second was written. So this is no
 * torn write, as long as any part of the second batch can be recognised.
 */
@Tag("full")
@Tag("stores")
class LostEndTest {
    private static final int SECTOR = 512;

    @TempDir
    Path directory;

    private Harness log;
    private Path segment = Path.of("");
    private int start;
    private int middle;
    private int end;
    private Bytes intact = Bytes.EMPTY;

    @BeforeEach
    void writeThreeBatches() {
        log = new Harness(directory, 1 << 14);
        segment = log.segments().get(0);
        batch(1, 3);
        start = Harness.tail(segment);
        batch(4, 12);
        middle = Harness.tail(segment);
        batch(13, 40);
        end = Harness.tail(segment);
        log.kill();
        intact = Harness.bytes(segment);
    }

    @AfterEach
    void close() {
        log.close();
    }

    private void batch(long from, long to) {
        log.write(new HardState(from, null), Long.MAX_VALUE, entries(1, from, to));
        log.loop.runAll();
    }

    private void flip(int at) {
        Harness.overwrite(segment, at, (byte) (Harness.bytes(segment).at(at) ^ 0x10));
    }

    private void repair() {
        Harness.overwrite(segment, 0, intact.toByteArray());
    }

    private void assertDamaged(String what) {
        assertThat(LogInspection.of(directory).isSound()).as(what).isFalse();
        assertThatThrownBy(log::restart)
                .as(what)
                .isInstanceOf(DamagedLogException.class)
                .hasMessageStartingWith(segment + " is damaged at byte " + start);
    }

    private void assertCut(int entries, String what) {
        assertThat(LogInspection.of(directory).isSound()).as(what).isTrue();
        log.restart();
        assertThat(log.readAll()).as(what).isEqualTo(entries(1, 1, entries));
        log.kill();
    }

    @Test
    void aFlippedBitInEachOfTheLastTwoBatchesIsDamage() {
        Random random = new Random(3);
        for (int i = 0; i < 300; i++) {
            int first = start + random.nextInt(middle - start);
            int second = middle + random.nextInt(end - middle);
            flip(first);
            flip(second);
            assertDamaged("flipped " + first + " and " + second);
            repair();
        }
    }

    @Test
    void theReportNamesExactlyTheLostEntries() {
        flip(middle - Stamp.BYTES - 1);
        flip(end - Stamp.BYTES - 1);
        assertThatThrownBy(log::restart).hasMessageContaining("Unreadable entries: 12");
    }

    @Test
    void zerosInBothBatchesAreDamageIfOneEndOfTheSecondIsIntact() {
        for (int from = start; from < middle; from += 7) {
            for (int to = middle + 1; to <= end - Stamp.BYTES; to += 61) {
                Harness.overwrite(segment, from, new byte[to - from]);
                assertDamaged("zeros from " + from + " to " + to);
                repair();
            }
        }
    }

    @Test
    void anyLostSectorsAreDamageUnlessAllAreLost() {
        int sectors = (end - 1) / SECTOR - start / SECTOR + 1;
        int damaged = 0;
        for (int lost = 1; lost < 1 << sectors; lost++) {
            for (int sector = 0; sector < sectors; sector++) {
                if ((lost >> sector & 1) != 0) {
                    int from = Math.max(start, (start / SECTOR + sector) * SECTOR);
                    int to = Math.min(end, (start / SECTOR + sector + 1) * SECTOR);
                    Harness.overwrite(segment, from, new byte[to - from]);
                }
            }
            boolean isFirstIntact = Harness.bytes(segment).slice(0, middle).equals(intact.slice(0, middle));
            Bytes second = Harness.bytes(segment).slice(middle, end - middle);
            boolean isSecondGone = second.equals(Bytes.wrap(new byte[end - middle]));
            if (isFirstIntact) {
                assertCut(12, "without sectors " + Integer.toBinaryString(lost));
            } else if (isSecondGone) {
                assertCut(3, "without sectors " + Integer.toBinaryString(lost));
            } else if (hasAnEnd()) {
                assertDamaged("without sectors " + Integer.toBinaryString(lost));
                damaged++;
            }
            repair();
        }
        assertThat(damaged).isGreaterThan(10);
    }

    /** Whether the header of either batch, or the end of the second one, is intact. */
    private boolean hasAnEnd() {
        Bytes now = Harness.bytes(segment);
        return isSame(now, start, BatchFormat.MIN_BYTES - Stamp.BYTES)
                || isSame(now, middle, BatchFormat.MIN_BYTES - Stamp.BYTES)
                || isSame(now, end - Stamp.BYTES, Stamp.BYTES);
    }

    private boolean isSame(Bytes now, int from, int length) {
        return now.slice(from, length).equals(intact.slice(from, length));
    }

    /** A crash during the write of the damaged batch would leave the same bytes. */
    @Test
    void withoutAnyPartOfTheLastBatchADamagedBatchIsATornWrite() {
        byte[] gone = new byte[end - middle];
        for (int at = start; at < middle; at++) {
            Harness.overwrite(segment, middle, gone);
            flip(at);
            assertCut(3, "flipped " + at);
            repair();
        }
    }

    @Test
    void theLastBatchAloneMayBeTornAnywhere() {
        for (int from = middle; from < end; from += 13) {
            Harness.overwrite(segment, from, new byte[end - from]);
            assertCut(12, "torn at " + from);
            repair();
        }
    }
}
