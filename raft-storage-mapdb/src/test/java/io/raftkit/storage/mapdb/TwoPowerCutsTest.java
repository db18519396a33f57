package io.raftkit.storage.mapdb;

import static io.raftkit.storage.mapdb.Harness.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.error.DamagedLogException;
import io.raftkit.error.StorageException;
import io.raftkit.fixtures.ManualLoop;
import io.raftkit.model.GroupId;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import io.raftkit.storage.mapdb.segment.SegmentKind;
import io.raftkit.testkit.files.CrashFileSystem;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Cuts the power at each change of a log that reuses segments, and again during the recovery or soon after it. */
@Tag("full")
@Tag("stores")
class TwoPowerCutsTest {
    private static final int FIRST_CUTS = 110;
    private static final int SECOND_CUTS = 26;

    private CrashFileSystem files = CrashFileSystem.create();
    private Path directory = files.directory("log");
    private final List<LogEntry> written = new ArrayList<>();
    private int acknowledged;
    private int recoveriesOfReused;

    @Test
    void acknowledgedEntriesSurviveAndNoOthersAppear() {
        for (int first = 20; first < FIRST_CUTS; first++) {
            for (int second = 0; second < SECOND_CUTS; second++) {
                SplittableRandom random = new SplittableRandom(first * 100L + second);
                files = (first + second) % 4 == 0 ? CrashFileSystem.likeWindows() : CrashFileSystem.create();
                directory = files.directory("log");
                written.clear();
                acknowledged = 0;
                for (int cut : new int[] {first, second, 12}) {
                    files.powerOffAfter(cut);
                    run(random, "cuts at " + first + " and " + second);
                    files.crash(random);
                    inspect();
                }
            }
        }
        assertThat(recoveriesOfReused).isGreaterThan(2000);
    }

    private void inspect() {
        LogReport report = LogInspection.of(directory);
        assertThat(report.damages()).isEmpty();
        Path active = report.segments().get(report.segments().size() - 1).file();
        recoveriesOfReused += Harness.kind(active) == SegmentKind.REUSED ? 1 : 0;
    }

    private void run(SplittableRandom random, String when) {
        ManualLoop loop = new ManualLoop();
        MapDbOptions options = MapDbOptions.defaults().withSegmentBytes(2048).withVolumes(new PathVolumes(directory));
        try (LogStore store = MapDbLogStore.open(directory, options)) {
            RecoveredLog log = store.recover(new LogStore.Context(GroupId.DEFAULT, Harness.N1, loop));
            assertThat(log.lastIndex()).as(when).isBetween((long) acknowledged, (long) written.size());
            acknowledged = (int) log.lastIndex();
            written.subList(acknowledged, written.size()).clear();
            assertThat(store.read(log.base().index(), Long.MAX_VALUE, Long.MAX_VALUE))
                    .as(when)
                    .isEqualTo(written.subList((int) log.base().index(), acknowledged));
            while (!files.isPoweredOff()) {
                // Few different entries: a write often repeats parts of the torn one before it.
                int index = written.size() + 1;
                written.add(entry(1, index, random.nextInt(2) + "x".repeat(300 + 400 * random.nextInt(2))));
                store.write(LogWrite.append(List.of(written.get(index - 1)))).thenRun(() -> acknowledged = index);
                loop.spend(random.nextInt(2) * 1_000_000_000L);
                loop.runAll();
                if (!files.isPoweredOff()) {
                    store.compact(new LogId(1, acknowledged));
                    loop.runAll();
                }
            }
        } catch (StorageException e) {
            assertThat(e).as(when).isNotInstanceOf(DamagedLogException.class);
            assertThat(files.isPoweredOff()).as(when + ": " + e).isTrue();
        }
    }
}
