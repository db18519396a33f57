package io.raftkit.system.stores;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.raftkit.error.StorageException;
import io.raftkit.examples.filelog.FileLog;
import io.raftkit.examples.filelog.FileSnapshots;
import io.raftkit.fixtures.ManualLoop;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.EntryType;
import io.raftkit.model.GroupId;
import io.raftkit.model.HardState;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.recovery.Stores;
import io.raftkit.runtime.startup.MarkedLog;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.storage.mapdb.MapDbLogStore;
import io.raftkit.storage.mapdb.MapDbOptions;
import io.raftkit.storage.mapdb.files.DurableFileVolume;
import io.raftkit.testkit.files.CrashFileSystem;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mapdb.volume.Volume;
import org.mapdb.volume.VolumeFactory;

/** Moves between the default stores and those of the examples, which know nothing of moves. */
class StoreMoveTest {
    private static final NodeId N1 = NodeId.of("n1");
    private static final HardState VOTE = new HardState(7, NodeId.of("n2"));
    private static final LogId BASE = new LogId(1, 2);

    private CrashFileSystem disk = CrashFileSystem.create();

    /** All that a node finds at its start. */
    private record Content(Incarnation incarnation, HardState vote, List<Bytes> entries, List<Snapshot> snapshots) {}

    private final class Volumes extends VolumeFactory {
        @Override
        public Volume makeVolume(String file, boolean readOnly, long wait, int shift, long size, boolean isFixed) {
            return new DurableFileVolume(disk.getPath(file), readOnly);
        }

        @Override
        public boolean exists(@Nullable String file) {
            return file != null && Files.exists(disk.getPath(file));
        }

        @Override
        public boolean handlesReadonly() {
            return true;
        }
    }

    @Tag("full")
    @ParameterizedTest
    @CsvSource({"mapdb, own", "own, mapdb", "own, mapdb-new"})
    void powerFailureAtAnyChangeLeavesAtMostOneUsableLogAndARepetitionFinishes(String from, String to)
            throws Exception {
        Set<String> stages = new HashSet<>();
        for (int changes = 0; ; changes++) {
            disk = CrashFileSystem.create();
            fill("mapdb", changes % 2 == 0 ? BASE : LogId.ZERO);
            if (from.equals("own")) {
                move("mapdb", "own");
                append("own", new HardState(8, N1));
            }
            Content original = content(from);
            disk.powerOffAfter(changes);
            Throwable failure = catchThrowable(() -> move(from, to));
            if (!disk.isPoweredOff()) {
                assertThat(failure).isNull();
                break;
            }
            disk.crash(new SplittableRandom(changes));

            List<String> usable = new ArrayList<>();
            for (String name : List.of(from, to)) {
                if (startsAs(name, original)) {
                    usable.add(name);
                }
            }
            stages.add(String.join(" and ", usable));
            move(from, to);

            assertThat(content(to)).as("after change %d", changes).isEqualTo(original);
            assertThatThrownBy(() -> content(from)).hasMessageContaining("was moved to another store");
        }
        assertThat(stages).containsExactlyInAnyOrder(from, "", to);
    }

    private boolean startsAs(String name, Content original) throws IOException {
        try {
            Content found = content(name);
            if (!found.incarnation().equals(original.incarnation())) {
                assertThat(found.entries()).isEmpty();
                return false;
            }
            assertThat(found).isEqualTo(original);
            return true;
        } catch (StorageException barred) {
            assertThat(barred).hasMessageContaining("Stores.moveTo");
            return false;
        }
    }

    @Test
    void repetitionKeepsWhatTheNodeHasWrittenSince() throws Exception {
        fill("mapdb", BASE);
        move("mapdb", "own");
        append("own", new HardState(9, null));
        Content later = content("own");

        move("mapdb", "own");

        assertThat(content("own")).isEqualTo(later);
    }

    @Test
    void copyThatDiffersIsNeverReleased() throws Exception {
        fill("mapdb", BASE);
        Content original = content("mapdb");
        AtomicInteger opened = new AtomicInteger();
        Stores forgetful = stores("own").withLog(() -> log("own" + opened.getAndIncrement()));

        assertThatThrownBy(() -> stores("mapdb").moveTo(forgetful, GroupId.DEFAULT, N1))
                .hasMessageContaining("has not kept");
        assertThat(content("mapdb")).isEqualTo(original);

        move("mapdb", "own");
        assertThatThrownBy(() -> move("mapdb", "own0")).hasMessageContaining("another store than this target");
    }

    @Test
    void wrongStoresAreRefusedAndNotChanged() throws Exception {
        fill("mapdb", BASE);
        fill("own", BASE);
        List<Content> before = List.of(content("mapdb"), content("own"));

        assertThatThrownBy(() -> move("mapdb", "own")).hasMessageContaining("the target log has data");
        assertThatThrownBy(() -> move("empty", "mapdb")).hasMessageContaining("the source log is empty");
        assertThatThrownBy(() -> move("mapdb", "mapdb")).isInstanceOf(StorageException.class);
        assertThatThrownBy(() -> stores("mapdb").moveTo(stores("own").withLog(() -> log("new")), GroupId.DEFAULT, N1))
                .hasMessageContaining("snapshots of another log");
        assertThatThrownBy(
                        () -> stores("mapdb").moveTo(stores("new").withLog(MemoryLogStore::new), GroupId.DEFAULT, N1))
                .hasMessageContaining("not durable");

        assertThat(List.of(content("mapdb"), content("own"))).isEqualTo(before);
    }

    @Test
    void targetMayHaveTheBackupFromWhichTheClusterBeganButNoOther() throws Exception {
        fill("mapdb", BASE);
        // See RestoredMembers: the backup's fingerprint, here 1, stands for the incarnations and ends the cluster id.
        List<Member> restored = List.of(new Member(N1, "a", new Incarnation(new UUID(0, 1))));
        List<Member> ofOtherBackup = List.of(new Member(N1, "a", new Incarnation(new UUID(0, 2))));
        addSnapshot("own", BASE, new Configuration(ClusterId.NONE, restored));
        addSnapshot("other", BASE, new Configuration(ClusterId.NONE, ofOtherBackup));
        for (long index = 3; index <= 4; index++) {
            addSnapshot(
                    "mapdb",
                    new LogId(VOTE.term(), index),
                    new Configuration(new ClusterId(new UUID(0x8000, 1)), restored));
        }
        Content original = content("mapdb");

        assertThatThrownBy(() -> move("mapdb", "other")).hasMessageContaining("snapshots of another log");
        move("mapdb", "own");

        assertThat(content("own").snapshots()).startsWith(original.snapshots().get(0));
    }

    @Test
    void logAndSnapshotsMoveSeparately() throws Exception {
        fill("mapdb", BASE);
        Content original = content("mapdb");
        Stores first = stores("mapdb");
        Stores second = first.withLog(() -> log("own"));

        first.moveTo(second, GroupId.DEFAULT, N1);
        second.moveTo(second.withSnapshots(() -> snapshots("own")), GroupId.DEFAULT, N1);

        assertThat(content("own")).isEqualTo(original);
    }

    @Test
    void markOfAnOutvotedReplicaMovesOrPreventsTheMove() throws Exception {
        fill("mapdb", BASE);
        Bytes note = Bytes.utf8("outvoted in entries 1 to 2 by n2 n3\nit differs\n");
        try (SnapshotStore source = snapshots("mapdb")) {
            source.claim(GroupId.DEFAULT, N1);
            source.saveNote(note);
        }
        SnapshotStore target = MemorySnapshotStore.treatedAsDurable();
        SnapshotStore withoutNotes = (SnapshotStore) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {SnapshotStore.class},
                (proxy, method, arguments) ->
                        method.getName().equals("saveNote") ? null : method.invoke(target, arguments));

        assertThatThrownBy(() ->
                        stores("mapdb").moveTo(stores("own").withSnapshots(() -> withoutNotes), GroupId.DEFAULT, N1))
                .hasMessageContaining("was outvoted");
        stores("mapdb").moveTo(stores("own").withSnapshots(() -> target), GroupId.DEFAULT, N1);

        assertThat(target.note()).isEqualTo(note);
    }

    @Test
    void voteForALongIdStaysGiven() throws Exception {
        fill("mapdb", BASE);
        append("mapdb", new HardState(8, NodeId.of("n".repeat(64))));

        move("mapdb", "own");

        assertThat(content("own").vote()).isEqualTo(new HardState(8, NodeId.of("_rk-voted")));
    }

    @Test
    void releaseWithoutMarksFindsALostTermInABarredLogAndNoTraceAfterTheWayBack() throws Exception {
        fill("mapdb", BASE);
        move("mapdb", "own");
        try (LogStore log = log("mapdb")) {
            RecoveredLog barred = recover(log);
            assertThat(barred.hardState().term()).isLessThan(barred.last().term());
        }
        move("own", "mapdb");
        try (LogStore log = log("mapdb")) {
            assertThat(recover(log).hardState()).isEqualTo(VOTE);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"mapdb", "own"})
    void compactedLogIsEmptiedForANewIncarnation(String name) throws Exception {
        fill(name, BASE);
        Incarnation next = new Incarnation(UUID.randomUUID());
        try (LogStore log = new MarkedLog(log(name), found -> next)) {
            recover(log);
        }
        try (LogStore log = MarkedLog.of(log(name))) {
            assertThat(recover(log)).isEqualTo(new RecoveredLog.Scan(next, LogId.ZERO).finish());
        }
    }

    @Test
    void markedLogPassesOnEveryOptionalMethod() {
        assertThat(MarkedLog.class.getMethods()).noneMatch(Method::isDefault);
    }

    private void move(String from, String to) {
        stores(from).moveTo(stores(to), GroupId.DEFAULT, N1);
    }

    private Stores stores(String name) {
        return Stores.of(() -> log(name), () -> snapshots(name));
    }

    private LogStore log(String name) {
        Path directory = disk.directory(name + "-log");
        return name.startsWith("mapdb")
                ? MapDbLogStore.open(
                        directory,
                        MapDbOptions.defaults().withSegmentBytes(64 << 10).withVolumes(new Volumes()))
                : FileLog.open(directory);
    }

    private SnapshotStore snapshots(String name) {
        Path directory = disk.directory(name + "-snapshots");
        return name.startsWith("mapdb") ? FileSnapshotStore.open(directory) : new FileSnapshots(directory);
    }

    /** The loop never runs: closing the log makes the writes durable. */
    private static RecoveredLog recover(LogStore log) {
        return log.recover(new LogStore.Context(GroupId.DEFAULT, N1, new ManualLoop()));
    }

    private void fill(String name, LogId base) throws IOException {
        try (LogStore log = log(name)) {
            Configuration alone = Configuration.bootstrap(
                    List.of(new Member(N1, "a", recover(log).incarnation())));
            var _ = log.reset(base);
            addSnapshot(name, BASE, alone);
        }
        append(name, VOTE);
    }

    private void addSnapshot(String name, LogId last, Configuration configuration) throws IOException {
        try (SnapshotStore snapshots = snapshots(name)) {
            snapshots.claim(GroupId.DEFAULT, N1);
            try (SnapshotStore.Writer writer = snapshots.begin(new SnapshotMetadata(last, 1, configuration, 0))) {
                writer.output().write(42);
                writer.commit();
            }
        }
    }

    private void append(String name, HardState state) {
        try (LogStore log = MarkedLog.of(log(name))) {
            long last = recover(log).lastIndex();
            List<LogEntry> entries = LongStream.rangeClosed(last + 1, last + 3)
                    .mapToObj(
                            index -> LogEntry.of(new LogId(state.term(), index), EntryType.COMMAND, 0, Bytes.utf8("x")))
                    .toList();
            var _ = log.write(new LogWrite(state, LogWrite.NO_TRUNCATION, entries));
        }
    }

    private Content content(String name) throws IOException {
        try (LogStore log = MarkedLog.of(log(name));
                SnapshotStore snapshots = snapshots(name)) {
            RecoveredLog found = recover(log);
            snapshots.claim(GroupId.DEFAULT, N1);
            List<Bytes> entries = LongStream.range(found.base().index(), found.lastIndex())
                    .mapToObj(after -> log.read(after, after + 1, 1).get(0).record())
                    .toList();
            return new Content(found.incarnation(), found.hardState(), entries, snapshots.list());
        }
    }
}
