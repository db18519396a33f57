package io.raftkit.storage.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.VirtualLoop;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.LogId;
import io.raftkit.spi.DiskListener;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import io.raftkit.spi.SharedLog;
import io.raftkit.storage.mapdb.segment.SegmentKind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Recovery tells a corrupt last write from a torn one, and reports it until the node has repaired its log. */
class DroppedWriteTest {
    private static final MapDbOptions OPTIONS = MapDbOptions.defaults().withSegmentBytes(1 << 15);
    private static final int SECTOR = 512;
    private static final int PAYLOAD = 3_000;
    private static final GroupId OTHER = GroupId.of("other");

    @TempDir(factory = MemoryDirectory.class)
    Path directory;

    private final VirtualLoop loop = new VirtualLoop();
    private final Map<GroupId, Runnable> reports = new HashMap<>();
    private boolean isShared;
    private boolean isAccepted;
    private Runnable close = () -> {};
    private long lastIndex;

    // The last write: its file, that file before the write, all files after it, and the offset of its payload.
    private Path segment = Path.of("");
    private Bytes before = Bytes.EMPTY;
    private Map<String, Bytes> after = Map.of();
    private int payloadAt;

    @AfterEach
    void close() {
        close.run();
        close = () -> {};
    }

    @ParameterizedTest
    @CsvSource({"false,ZEROED", "false,REUSED", "true,ZEROED", "true,REUSED"})
    void aFlippedBitIsReportedAndAnOmittedSectorIsNot(boolean shared, SegmentKind kind) {
        writeLast(shared, kind);
        long written = lastIndex;

        for (int at = payloadAt - 29; at < payloadAt + PAYLOAD; at += at < payloadAt ? 1 : 211) { // from the checksum
            flip(at);
            open();
            assertThat(lastIndex).isEqualTo(written - 1);
            assertThat(reports).as("a bit at %d", at - payloadAt).containsKey(GroupId.DEFAULT);
        }
        for (int at = payloadAt / SECTOR * SECTOR; at < payloadAt + PAYLOAD; at += SECTOR) {
            overwrite(at, before.slice(at, SECTOR).toByteArray());
            open();
            assertThat(lastIndex).isEqualTo(written - 1);
            assertThat(reports).as("the sector at %d", at - payloadAt).isEmpty();
        }
    }

    @Test
    void eachGroupIsToldAtEachStartUntilItIsRepaired() {
        writeLast(true, SegmentKind.ZEROED);
        flip(payloadAt);
        open();
        open();
        assertThat(reports).containsOnlyKeys(GroupId.DEFAULT, OTHER);

        repair(OTHER);
        assertThat(reports).containsOnlyKeys(GroupId.DEFAULT);

        repair(GroupId.DEFAULT);
        assertThat(reports).isEmpty();
        assertThat(directory.resolve("dropped-write")).doesNotExist();
    }

    @Test
    void theBytesAreKeptAndDeletingTheFileAcceptsTheLoss() throws IOException {
        writeLast(false, SegmentKind.ZEROED);
        flip(payloadAt);
        open();
        loop.pass(Duration.ofHours(1));
        assertThat(isAccepted).isFalse();

        Files.delete(directory.resolve("dropped-write"));
        loop.pass(Duration.ofSeconds(1));

        assertThat(isAccepted).isTrue();
        assertThat(Harness.files(directory))
                .filteredOn(file -> file.getFileName().toString().startsWith("corrupt-"))
                .singleElement()
                .satisfies(copy -> assertThat(Harness.bytes(copy).toUtf8()).contains("n".repeat(PAYLOAD - 1)));
    }

    /** Each write of a random length loses a random set of its sectors. {@code -Draftkit.count=N} makes N of them. */
    @ParameterizedTest
    @EnumSource(
            value = SegmentKind.class,
            names = {"ZEROED", "REUSED"})
    void aPowerFailureIsNotTakenForCorruption(SegmentKind kind) {
        SplittableRandom random = new SplittableRandom(1);
        writeLast(false, kind);
        for (int i = 0; i < Integer.getInteger("raftkit.count", 50); i++) {
            overwrite(0, before.toByteArray());
            LogStore log = open();
            byte[] old = Harness.bytes(segment).toByteArray();
            String text = "x".repeat(1 + random.nextInt(PAYLOAD));
            var durable = log.write(LogWrite.append(List.of(Harness.entry(1, lastIndex + 1, text))));
            loop.pass(Duration.ofMillis(1));
            Harness.done(durable);
            byte[] torn = Harness.bytes(segment).toByteArray();
            for (int at = 0; at < old.length; at += SECTOR) {
                if (random.nextInt(3) == 0) {
                    System.arraycopy(old, at, torn, at, SECTOR);
                }
            }
            overwrite(0, torn);

            open();

            assertThat(reports).as("power failure %d", i).isEmpty();
        }
    }

    private void repair(GroupId group) {
        Objects.requireNonNull(reports.get(group)).run();
        loop.pass(Duration.ofSeconds(1));
        open();
    }

    private void writeLast(boolean shared, SegmentKind kind) {
        isShared = shared;
        LogStore log = open();
        do {
            append(log, "o");
            log.compact(new LogId(1, lastIndex));
            loop.pass(Duration.ofSeconds(2));
            segment = Harness.files(directory).stream()
                    .filter(file -> file.toString().endsWith(".seg"))
                    .reduce((earlier, later) -> later)
                    .orElseThrow();
            assertThat(lastIndex).as("entries until a segment is %s", kind).isLessThan(200);
        } while (Harness.kind(segment) != kind);
        before = Harness.bytes(segment);
        append(log, "n");
        after = Harness.content(directory);
        payloadAt = new String(Harness.bytes(segment).toByteArray(), StandardCharsets.ISO_8859_1)
                .indexOf("n".repeat(PAYLOAD));
        assertThat(payloadAt).isPositive();
    }

    private void append(LogStore log, String letter) {
        var durable = log.write(LogWrite.append(List.of(Harness.entry(1, ++lastIndex, letter.repeat(PAYLOAD)))));
        loop.pass(Duration.ofMillis(1));
        Harness.done(durable);
    }

    private void flip(int at) {
        Bytes intact = Objects.requireNonNull(after.get(segment.getFileName().toString()));
        overwrite(at, (byte) (intact.at(at) ^ (1 << (at % Byte.SIZE))));
    }

    private void overwrite(int at, byte... bytes) {
        close();
        Harness.restore(directory, after);
        Harness.overwrite(segment, at, bytes);
    }

    private LogStore open() {
        close();
        reports.clear();
        LogStore log;
        if (isShared) {
            MapDbSharedLog shared = MapDbSharedLog.open(directory, OPTIONS);
            close = shared::close;
            shared.recover(new SharedLog.Context(
                    GroupId.DEFAULT, Harness.N1, loop, DiskListener.NONE, new SplittableRandom(1)));
            if (shared.replicas().isEmpty()) {
                List.of(GroupId.DEFAULT, OTHER).forEach(shared::create);
            }
            shared.open(OTHER).recover(context(OTHER));
            log = shared.open(GroupId.DEFAULT);
        } else {
            log = MapDbLogStore.open(directory, OPTIONS);
            close = log::close;
        }
        lastIndex = log.recover(context(GroupId.DEFAULT)).lastIndex();
        return log;
    }

    private LogStore.Context context(GroupId group) {
        return new LogStore.Context(group, Harness.N1, loop, new DiskListener() {
            @Override
            public void droppedCorruptWrite(Runnable repaired) {
                reports.put(group, repaired);
            }

            @Override
            public void lossAccepted() {
                isAccepted = true;
            }
        });
    }
}
