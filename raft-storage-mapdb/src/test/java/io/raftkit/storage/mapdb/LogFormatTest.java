package io.raftkit.storage.mapdb;

import static io.raftkit.storage.mapdb.Harness.entries;
import static io.raftkit.storage.mapdb.Harness.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.error.StorageException;
import io.raftkit.fixtures.ManualLoop;
import io.raftkit.model.GroupId;
import io.raftkit.model.HardState;
import io.raftkit.model.LogId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import io.raftkit.storage.mapdb.segment.SegmentKind;
import io.raftkit.testkit.files.CrashFileSystem;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** New segments have format 2, also in a log of format 1. Their files are reused if the options say so. */
class LogFormatTest {
    private static final MapDbOptions OPTIONS = MapDbOptions.defaults().withSegmentBytes(1024);

    private final CrashFileSystem files = CrashFileSystem.create();
    private final Path directory = files.directory("log");
    private final ManualLoop loop = new ManualLoop();
    private long last;

    private LogStore open(MapDbOptions options) {
        LogStore store = MapDbLogStore.open(directory, options.withVolumes(new PathVolumes(directory)));
        RecoveredLog log = store.recover(new LogStore.Context(GroupId.DEFAULT, Harness.N1, loop));
        assertThat(store.read(log.base().index(), Long.MAX_VALUE, Long.MAX_VALUE))
                .isEqualTo(entries(1, log.base().index() + 1, last));
        return store;
    }

    private void append(LogStore store, int count) {
        for (int i = 0; i < count; i++) {
            store.write(LogWrite.append(List.of(entry(1, ++last))));
            loop.runAll();
        }
    }

    private void compact(LogStore store) {
        store.compact(new LogId(1, last));
        loop.runAll();
    }

    private List<SegmentKind> run(MapDbOptions options) {
        try (LogStore store = open(options)) {
            append(store, 20);
            compact(store);
            append(store, 20);
        }
        return kinds(directory);
    }

    private static List<SegmentKind> kinds(Path log) {
        return Harness.files(log).stream()
                .filter(file -> file.toString().endsWith(".seg"))
                .map(Harness::kind)
                .toList();
    }

    private String identity() {
        return Harness.bytes(directory.resolve("identity")).toUtf8();
    }

    private long spares() {
        return Harness.files(directory).stream()
                .filter(file -> file.toString().contains("spare-"))
                .count();
    }

    @Test
    void aLogWithoutReuseHasFormat2() {
        assertThat(run(OPTIONS.withReuseSegments(false))).containsOnly(SegmentKind.ZEROED);
        assertThat(identity()).startsWith("format=2\n");
    }

    @ParameterizedTest
    @EnumSource(names = {"OPEN_LOG", "CLOSED_LOG"})
    void anOldLogFillsItsLastSegmentAndContinuesInFormat2(OldFormats old) {
        old.copyTo(directory);
        last = 10;
        try (LogStore store = open(OPTIONS)) {
            append(store, 1);
        }
        assertThat(kinds(directory)).hasSize(3).containsOnly(SegmentKind.ORIGINAL);
        assertThat(identity()).startsWith("format=1\n");

        assertThat(run(OPTIONS)).contains(SegmentKind.REUSED).doesNotContain(SegmentKind.ORIGINAL);
        assertThat(identity()).startsWith("format=2\n");
        open(OPTIONS).close();
    }

    @Test
    void anOldLogWaitsForSpaceToRaiseItsFormat() {
        OldFormats.OPEN_LOG.copyTo(directory);
        last = 10;
        try (LogStore store = open(OPTIONS)) {
            files.limit(files.used());
            append(store, 10);
            assertThat(kinds(directory)).containsOnly(SegmentKind.ORIGINAL);
            assertThat(identity()).startsWith("format=1\n");

            files.limit(Long.MAX_VALUE);
            loop.passTime();
            assertThat(identity()).startsWith("format=2\n");
        }
        open(OPTIONS).close();
    }

    @ParameterizedTest
    @CsvSource({"OPEN_LOG, true", "OPEN_LOG, false", "CLOSED_LOG, true"})
    void anOldLogSurvivesAPowerCutAtEachChange(OldFormats old, boolean reuses) {
        SplittableRandom random = new SplittableRandom(1);
        boolean hasCrashed = true;
        for (int change = 0; hasCrashed; change++) {
            CrashFileSystem disk = CrashFileSystem.create();
            Path own = old.copyTo(disk.directory("log"));
            MapDbOptions options = OPTIONS.withReuseSegments(reuses).withVolumes(new PathVolumes(own));
            disk.crashKeepingEverything();
            disk.powerOffAfter(change);
            long acknowledged = continueOldLog(disk, own, options);
            hasCrashed = disk.isPoweredOff();
            disk.crash(random);
            disk.powerOffAfter(Long.MAX_VALUE / 2);

            String when = "a power cut after change " + change;
            if (Harness.bytes(own.resolve("identity")).toUtf8().startsWith("format=1\n")) {
                assertThat(kinds(own)).as(when).containsOnly(SegmentKind.ORIGINAL);
            }
            assertThat(LogInspection.of(own).damages()).as(when).isEmpty();
            try (LogStore store = MapDbLogStore.open(own, options)) {
                RecoveredLog log = store.recover(new LogStore.Context(GroupId.DEFAULT, Harness.N1, new ManualLoop()));
                assertThat(log.hardState()).as(when).isEqualTo(new HardState(1, Harness.N1));
                assertThat(log.lastIndex()).as(when).isBetween(acknowledged, acknowledged + 1);
                assertThat(log.base().index()).as(when).isLessThanOrEqualTo(acknowledged - 2);
                assertThat(store.read(log.base().index(), Long.MAX_VALUE, Long.MAX_VALUE))
                        .as(when)
                        .isEqualTo(entries(1, log.base().index() + 1, log.lastIndex()));
            }
        }
    }

    /** Appends and compacts until the power fails or no old segment is left. Returns the last acknowledged index. */
    private static long continueOldLog(CrashFileSystem disk, Path log, MapDbOptions options) {
        AtomicLong acknowledged = new AtomicLong(10);
        ManualLoop own = new ManualLoop();
        try (LogStore store = MapDbLogStore.open(log, options)) {
            store.recover(new LogStore.Context(GroupId.DEFAULT, Harness.N1, own));
            for (long index = 11; index <= 25 && !disk.isPoweredOff(); index++) {
                store.compact(new LogId(1, index - 3));
                store.write(LogWrite.append(List.of(entry(1, index)))).thenRun(acknowledged::incrementAndGet);
                own.runAll();
            }
        } catch (StorageException e) {
            assertThat(disk.isPoweredOff()).as("the power is off after %s", e).isTrue();
        }
        return acknowledged.get();
    }

    @Test
    void sparesTakeAtMostHalfAsMuchAsIsFree() {
        try (LogStore store = open(OPTIONS)) {
            for (int round = 0; round < 2; round++) {
                append(store, 150);
                compact(store);
            }
            assertThat(spares()).isGreaterThan(12);
            files.limit(files.used() + 24 * 1024);
            loop.spend(1_000_000_000);
            append(store, 1);
            assertThat(spares()).isEqualTo(12);
        }
    }

    @Test
    void sparesAreGivenUpWhenSpaceIsShort() {
        try (LogStore store = open(OPTIONS)) {
            append(store, 40);
            compact(store);
            assertThat(spares()).isGreaterThan(2);
            files.limit(files.used() + 2048);
            loop.spend(1_000_000_000);
            append(store, 1);
            assertThat(spares()).isZero();
            append(store, 20);
            compact(store);
            assertThat(spares()).isZero();
        }
    }
}
