package io.raftkit.storage.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.error.DamagedLogException;
import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.model.EntryType;
import io.raftkit.model.GroupId;
import io.raftkit.model.HardState;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import io.raftkit.testkit.files.CrashFileSystem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random changes of several replicas, compared with lists. The power fails again and again, also during recovery, and
 * in a third of the seeds the disk fills. More seeds: {@code -Draftkit.seeds=5000}.
 */
class SharedModelTest {
    private static final int GROUPS = 5;

    /** A replica as it is after one write. */
    private record Version(HardState hardState, LogId base, List<LogEntry> entries) {
        static final Version EMPTY = new Version(HardState.INITIAL, LogId.ZERO, List.of());

        long last() {
            return base.index() + entries.size();
        }

        LogId idAt(long index) {
            return index == base.index()
                    ? base
                    : entries.get((int) (index - base.index() - 1)).id();
        }

        List<LogEntry> between(long after, long upTo) {
            return entries.subList((int) (after - base.index()), (int) (upTo - base.index()));
        }
    }

    /** The versions that a crash may leave: the acknowledged one, and those after it. */
    private static final class Model {
        final List<Version> versions = new ArrayList<>(List.of(Version.EMPTY));
        int acknowledged;
        long compacted;
        long mostCompacted;
        boolean isInDoubt = true;

        @Nullable
        Incarnation incarnation;

        SharedHarness.@Nullable View view;

        Version current() {
            return versions.get(versions.size() - 1);
        }

        CompletionStage<Void> expect(Version version, CompletionStage<Void> durable) {
            int number = versions.size();
            versions.add(version);
            return durable.thenRun(() -> acknowledged = number);
        }
    }

    private final Map<GroupId, Model> models = new TreeMap<>();
    private SharedHarness disk = new SharedHarness(1024);
    private SplittableRandom random = new SplittableRandom();
    private long freedSegments;
    private boolean fills;
    private long limit;
    private int fullDisks;

    @Test
    void replicasAreWhatListsWouldHold() {
        play(0, 3);
    }

    @Test
    @Tag("full")
    @Tag("stores")
    void replicasAreWhatListsWouldHoldWithManySeeds() {
        play(Integer.getInteger("raftkit.from", 3), Integer.getInteger("raftkit.seeds", 60));
    }

    private void play(int from, int seeds) {
        for (int seed = from; seed < from + seeds; seed++) {
            random = new SplittableRandom(seed);
            disk = new SharedHarness(
                    seed % 4 == 0 ? CrashFileSystem.likeWindows() : CrashFileSystem.create(), 1024 << (seed % 5));
            disk.options = disk.options.withReuseSegments(seed % 7 != 0);
            fills = seed % 3 == 2;
            models.clear();
            try {
                for (int life = 0; life < 8; life++) {
                    live(life % 2 == 0 ? random.nextInt(1200) : random.nextInt(25));
                }
                disk.start();
                compare();
                disk.log().close();
                assertThat(disk.files.openFiles()).isZero();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
            freedSegments += disk.oldest() - 1;
            fullDisks += disk.news.complaints();
        }
        assertThat(freedSegments).isGreaterThan(5L * seeds);
        assertThat(seeds < 3 || fullDisks > 0).as("a disk was full").isTrue();
    }

    private void live(int changes) {
        disk.files.powerOffAfter(changes);
        limit = Long.MAX_VALUE;
        try {
            disk.start();
            compare();
            for (int step = 0; step < 2000 && !disk.files.isPoweredOff(); step++) {
                if (fills && random.nextInt(40) == 0) {
                    limit = disk.files.used() + random.nextInt(2 * disk.segmentBytes);
                }
                step();
                disk.files.limit(limit);
                for (int tasks = random.nextInt(3); tasks > 0; tasks--) {
                    disk.loop.spend(random.nextInt(2) * 60_000_000L);
                    disk.loop.runNext();
                }
            }
        } catch (StorageException e) {
            if (e instanceof DamagedLogException || !disk.files.isPoweredOff()) {
                throw e;
            }
        }
        disk.stop();
        disk.files.limit(Long.MAX_VALUE);
        if (random.nextInt(5) == 0) {
            disk.files.kill();
        } else {
            disk.files.crash(random);
        }
    }

    private void compare() {
        Map<GroupId, Incarnation> found = disk.log().replicas();
        models.entrySet().removeIf(model -> model.getValue().isInDoubt && !found.containsKey(model.getKey()));
        assertThat(found.keySet()).isEqualTo(models.keySet());
        models.forEach((group, model) -> {
            assertThat(model.incarnation).isIn(null, found.get(group));
            model.incarnation = found.get(group);
            model.isInDoubt = false;
            open(group, model);
        });
    }

    private void open(GroupId group, Model model) {
        SharedHarness.View view = disk.open(group);
        RecoveredLog log = view.recovered();
        Version found = new Version(log.hardState(), log.base(), view.readAll());
        assertThat(model.versions.subList(model.acknowledged, model.versions.size()))
                .as("%s has %s", group, log)
                .anyMatch(version -> isCompactionOf(found, version, model.mostCompacted));
        RecoveredLog.Scan expected = new RecoveredLog.Scan(Objects.requireNonNull(model.incarnation), log.base());
        expected.hardState(found.hardState());
        found.entries().forEach(expected::append);
        assertThat(log).isEqualTo(expected.finish());
        model.versions.clear();
        model.versions.add(found);
        model.acknowledged = 0;
        model.compacted = log.base().index();
        model.mostCompacted = model.compacted;
        model.view = view;
    }

    private static boolean isCompactionOf(Version found, Version whole, long compacted) {
        long base = found.base().index();
        return found.hardState().equals(whole.hardState())
                && found.last() == whole.last()
                && base >= whole.base().index()
                && base <= Math.max(compacted, whole.base().index())
                && found.base().equals(whole.idAt(base))
                && found.entries().equals(whole.between(base, whole.last()));
    }

    private void step() {
        // The last groups are nearly idle.
        GroupId group = GroupId.of("g" + random.nextInt(1 + random.nextInt(1 + random.nextInt(GROUPS + 1))));
        Model model = models.get(group);
        if (model == null) {
            disk.files.limit(Long.MAX_VALUE);
            Model created = new Model();
            models.put(group, created);
            created.incarnation = disk.log().create(group);
            created.isInDoubt = false;
            open(group, created);
            return;
        }
        LogStore store = Objects.requireNonNull(model.view).store();
        int choice = random.nextInt(100);
        if (choice < 65) {
            write(model, store, choice < 10);
        } else if (choice < 80) {
            read(model, store);
        } else if (choice < 94) {
            Version now = model.current();
            model.compacted = random.nextLong(model.compacted, now.last() + 1);
            model.mostCompacted = Math.max(model.mostCompacted, model.compacted);
            store.compact(now.idAt(model.compacted));
        } else if (choice < 96) {
            Version now = model.current();
            LogId base = new LogId(now.idAt(now.last()).term() + 1, 1 + random.nextLong(now.last() + 10));
            var _ = model.expect(new Version(now.hardState(), base, List.of()), store.reset(base));
            model.compacted = base.index();
        } else if (choice < 99) {
            disk.files.limit(Long.MAX_VALUE);
            store.close();
            Version whole = model.current();
            open(group, model);
            model.versions.set(0, whole); // a crash may still undo the compaction
        } else {
            disk.files.limit(Long.MAX_VALUE);
            store.close();
            model.isInDoubt = true;
            disk.log().remove(group);
            models.remove(group);
        }
    }

    private void write(Model model, LogStore store, boolean isNewTerm) {
        Version now = model.current();
        long kept = isNewTerm ? random.nextLong(model.compacted, now.last() + 1) : now.last();
        long term = Math.max(1, now.idAt(now.last()).term()) + (isNewTerm ? 1 : 0);
        HardState hardState = isNewTerm ? new HardState(term, random.nextBoolean() ? Harness.N1 : null) : null;
        List<LogEntry> added = new ArrayList<>();
        for (int count = random.nextInt(5); count > 0; count--) {
            byte[] payload = new byte[random.nextInt(random.nextInt(60) == 0 ? 6000 : 120)];
            random.nextBytes(payload);
            EntryType type = random.nextInt(15) == 0 ? EntryType.CONFIGURATION : EntryType.COMMAND;
            LogId id = new LogId(term, kept + added.size() + 1);
            added.add(LogEntry.of(id, type, random.nextInt(1000), Bytes.wrap(payload)));
        }
        List<LogEntry> all = new ArrayList<>(now.between(now.base().index(), kept));
        if (fills && hardState != null) { // the first parts of a write are durable while its entries wait for space
            model.versions.add(new Version(hardState, now.base(), now.entries()));
            model.versions.add(new Version(hardState, now.base(), List.copyOf(all)));
        }
        all.addAll(added);
        var _ = model.expect(
                new Version(hardState == null ? now.hardState() : hardState, now.base(), all),
                store.write(new LogWrite(hardState, kept, added)));
    }

    private void read(Model model, LogStore store) {
        Version now = model.current();
        long after = random.nextLong(model.compacted, now.last() + 1);
        long upTo = random.nextLong(after, now.last() + 1);
        long maxBytes = random.nextBoolean() ? Long.MAX_VALUE : random.nextInt(2000);
        List<LogEntry> expected = new ArrayList<>(now.between(after, upTo));
        while (expected.size() > 1 && LogEntry.sizeBytes(expected) > maxBytes) {
            expected.remove(expected.size() - 1);
        }
        assertThat(store.read(after, upTo, maxBytes)).isEqualTo(expected);
    }
}
