package io.raftkit.testkit.simulation.environment;

import io.raftkit.error.StorageException;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SharedLog;
import io.raftkit.testkit.files.CrashFileSystem;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** A disk with the files of a shared log under test. A {@link CheckedLogStore} checks each of its replicas. */
public final class UserHostDisk implements HostDisk {
    private static final int MAX_CHANGES_IN_CRASH = 12;

    /**
     * The overhead per entry that counts as live data when the size of the files is checked. {@link #REPLICA_BYTES} is
     * the same per replica.
     */
    private static final int RECORD_BYTES = 64;

    private static final int REPLICA_BYTES = 256;

    /**
     * The shared log under test.
     *
     * @param opener opens it in a directory
     * @param spareBytes the allowed overhead: its files may take twice the size of the live data, plus this many bytes
     */
    public record Store(Function<Path, SharedLog> opener, long spareBytes) {}

    private final CrashFileSystem files = CrashFileSystem.create();
    private final Map<Incarnation, ExpectedLog> contents = new HashMap<>();
    private final Store store;
    private final Supplier<DiskConditions> conditions;
    private final MachineFaults faults;
    private final RandomGenerator random;
    private @Nullable Log latest;

    /** Creates an empty disk with these conditions and faults. */
    public UserHostDisk(
            Store store, Supplier<DiskConditions> conditions, MachineFaults faults, RandomGenerator random) {
        this.store = store;
        this.conditions = conditions;
        this.faults = faults;
        this.random = random;
    }

    @Override
    public CrashableSharedLog open(Function<GroupId, StoreContext> contexts) {
        latest = new Log(store.opener().apply(files.directory("log")), contexts);
        return latest;
    }

    @Override
    public Optional<String> excess() {
        long live = Objects.requireNonNull(latest).opened.values().stream()
                .mapToLong(replica -> REPLICA_BYTES + replica.liveBytes(RECORD_BYTES))
                .sum();
        return files.used() <= 2 * live + store.spareBytes()
                ? Optional.empty()
                : Optional.of("its log has " + files.used() + " bytes, more than twice the " + live + " live ones plus "
                        + store.spareBytes());
    }

    private final class Log implements CrashableSharedLog {
        private final SharedLog log;
        private final Function<GroupId, StoreContext> contexts;

        /** The log store that was opened last for each replica. */
        private final Map<GroupId, CheckedLogStore> opened = new TreeMap<>();

        private final long failedSyncsBefore = files.failedSyncs();
        private @Nullable SlowDiskLoop disk;

        Log(SharedLog log, Function<GroupId, StoreContext> contexts) {
            this.log = log;
            this.contexts = contexts;
        }

        @Override
        public Incarnation recover(Context context) {
            SlowDiskLoop loop = new SlowDiskLoop(
                    context.disk(),
                    () -> conditions.get().latency(random),
                    faults::remainingHang,
                    task -> faults.runOn(files, task));
            disk = loop;
            return withFaults(() -> log.recover(
                    new Context(context.deployment(), context.self(), loop, context.listener(), context.random())));
        }

        private Incarnation withFaults(Supplier<Incarnation> call) {
            AtomicReference<Incarnation> result = new AtomicReference<>();
            faults.runOn(files, () -> result.set(call.get()));
            return Objects.requireNonNull(result.get());
        }

        @Override
        public boolean hasFailed() {
            return files.failedSyncs() > failedSyncsBefore
                    || opened.values().stream().anyMatch(CheckedLogStore::hasFailed);
        }

        @Override
        public Map<GroupId, Incarnation> replicas() {
            return log.replicas();
        }

        @Override
        public Incarnation create(GroupId group) {
            return withFaults(() -> log.create(group));
        }

        @Override
        public LogStore open(GroupId group) {
            LogStore replica = log.open(group);
            StoreContext context = contexts.apply(group);
            ExpectedLog expected =
                    contents.computeIfAbsent(context.view().disk().incarnation(), created -> new ExpectedLog());
            CheckedLogStore checked = new CheckedLogStore(replica, expected, context, opened.containsKey(group));
            opened.put(group, checked);
            return checked;
        }

        @Override
        public void remove(GroupId group) {
            faults.runOn(files, () -> log.remove(group));
            opened.remove(group);
        }

        @Override
        public boolean isDurable() {
            return log.isDurable();
        }

        @Override
        public long entryBytes() {
            return log.entryBytes();
        }

        @Override
        public long entryBytes(GroupId group) {
            return log.entryBytes(group);
        }

        @Override
        public void flushSoon() {
            if (disk != null) {
                disk.flushSoon();
            }
        }

        @Override
        public void powerOffSoon() {
            files.powerOffAfter(random.nextInt(MAX_CHANGES_IN_CRASH / 2));
        }

        /** Cuts the power; in two of three crashes, during or right after the log's next waiting disk task. */
        @Override
        public void crash() {
            List<CheckedLogStore> running =
                    opened.values().stream().filter(each -> !each.isDetached()).toList();
            running.forEach(CheckedLogStore::detach);
            if (disk != null && random.nextInt(3) > 0) {
                files.powerOffAfter(random.nextInt(MAX_CHANGES_IN_CRASH));
                disk.runNext();
            }
            files.powerOff();
            try {
                log.close();
            } catch (StorageException expected) {
                // Closing may fail without power. It only serves to release the resources that the log holds in this
                // JVM.
            }
            files.crash(random);
            running.forEach(CheckedLogStore::recordPossible);
        }

        @Override
        public void close() {
            log.close();
        }
    }
}
