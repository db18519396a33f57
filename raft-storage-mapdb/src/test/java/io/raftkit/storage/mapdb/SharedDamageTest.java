package io.raftkit.storage.mapdb;

import static io.raftkit.storage.mapdb.SharedHarness.BUSY;
import static io.raftkit.storage.mapdb.SharedHarness.IDLE;
import static io.raftkit.storage.mapdb.SharedHarness.entries;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.error.DamagedLogException;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.storage.mapdb.SharedHarness.View;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Damage to a shared log, as recovery and an inspection see it. */
class SharedDamageTest {
    private final SharedHarness disk = new SharedHarness(1024);

    private void writeAndClose() {
        View idle = disk.start().create(IDLE);
        View busy = disk.create(BUSY);
        var _ = idle.append(entries(1, 4, 100));
        var _ = busy.append(entries(1, 5, 100));
        disk.loop.runAll();
        disk.appendDurably(busy, 6, 8);
        disk.log().close();
        assertThat(disk.segments()).hasSizeGreaterThan(2);
    }

    @Test
    @Tag("full")
    @Tag("stores")
    void aFlippedBitIsReportedOrHarmless() {
        writeAndClose();
        Map<String, Bytes> intact = Harness.content(disk.directory);
        int refused = 0;
        for (Path file : disk.segments()) {
            for (int at = 0; at < Harness.bytes(file).length(); at++) {
                Harness.change(disk.directory, intact);
                disk.files.flip(file, 8L * at + at % 8);
                Map<String, Bytes> damaged = Harness.content(disk.directory);
                boolean isSound = LogInspection.of(disk.directory).isSound();
                try {
                    disk.start();
                    assertThat(disk.open(IDLE).readAll()).isEqualTo(entries(1, 4, 100));
                    assertThat(disk.open(BUSY).readAll()).isEqualTo(entries(1, 8, 100));
                    assertThat(isSound).isTrue();
                    disk.log().close();
                } catch (DamagedLogException e) {
                    assertThat(Harness.content(disk.directory)).isEqualTo(damaged);
                    assertThat(isSound).isFalse();
                    refused++;
                }
            }
        }
        assertThat(refused).isGreaterThan(2000);
    }

    @Test
    void theLossOfAnySegmentIsReported() throws IOException {
        writeAndClose();
        Map<String, Bytes> intact = Harness.content(disk.directory);
        for (Path file : disk.segments()) {
            Files.delete(file);
            assertThatThrownBy(disk::start)
                    .isInstanceOf(DamagedLogException.class)
                    .hasMessageStartingWith(file + " is missing");
            Harness.change(disk.directory, intact);
        }
        assertThat(disk.files.openFiles()).isZero();
    }

    @Test
    void aDamagedLogCanBeSetAsideWithAllItsReplicas() {
        writeAndClose();
        Incarnation before = LogInspection.owner(disk.directory).incarnation();
        Path file = disk.segments().get(0);
        disk.files.flip(file, 8 * 300);
        assertThat(LogInspection.of(disk.directory).damages())
                .containsExactly(new LogReport.Damage(file, 256, "batch 1 cannot be read, but later ones can"));
        disk.options = disk.options.onDamage(MapDbOptions.OnDamage.SET_ASIDE);
        assertThat(disk.start().log().replicas()).isEmpty();
        assertThat(LogInspection.owner(disk.directory).incarnation()).isNotEqualTo(before);
        assertThat(Files.exists(disk.directory.resolve("damaged-" + before))).isTrue();
    }

    @Test
    void anInspectionShowsEachReplica() {
        writeAndClose();
        Map<GroupId, LogReport> groups = LogInspection.groups(disk.directory);
        assertThat(groups).containsOnlyKeys(IDLE, BUSY);
        List<LogEntry> found = new ArrayList<>();
        LogReport busy = LogInspection.forEachBatch(disk.directory, BUSY, batch -> {
            assertThat(Harness.bytes(batch.file()).longAt((int) batch.offset() + 16))
                    .isEqualTo(batch.sequence());
            found.addAll(batch.entries());
        });
        assertThat(found).isEqualTo(entries(1, 8, 100));
        assertThat(busy).isEqualTo(groups.get(BUSY));
        assertThat(busy.shape().last()).isEqualTo(new LogId(1, 8));
        assertThatThrownBy(() -> LogInspection.forEachBatch(disk.directory, batch -> {}))
                .hasMessage("/log holds the shared log of host n1: name one of its groups");
        assertThatThrownBy(() -> LogInspection.forEachBatch(disk.directory, GroupId.of("other"), batch -> {}))
                .hasMessage("the log in /log has no replica of group other");
        assertThat(disk.files.openFiles()).isZero();
    }
}
