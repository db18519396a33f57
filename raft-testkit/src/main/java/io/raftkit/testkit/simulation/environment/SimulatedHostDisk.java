package io.raftkit.testkit.simulation.environment;

import io.raftkit.error.StorageException;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.spi.DiskListener;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SharedLog;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A disk whose shared log is in memory. Each replica is a {@link SimulatedLogStore}, so writes of different replicas
 * become durable, and survive a crash, independently of each other: {@link SharedLog} promises no order among them.
 */
public final class SimulatedHostDisk implements HostDisk {
    private final Map<GroupId, Incarnation> replicas = new TreeMap<>();
    private final RandomGenerator random;
    private final Incarnation incarnation;
    private final MachineFaults faults;

    /** Creates an empty disk. */
    public SimulatedHostDisk(MachineFaults faults, RandomGenerator random) {
        this.faults = faults;
        this.random = random;
        this.incarnation = newIncarnation();
    }

    private Incarnation newIncarnation() {
        return new Incarnation(new UUID(random.nextLong(), random.nextLong()));
    }

    @Override
    public CrashableSharedLog open(Function<GroupId, StoreContext> contexts) {
        return new Log(contexts);
    }

    /** Always empty: this disk has no files that could exceed a limit. */
    @Override
    public Optional<String> excess() {
        return Optional.empty();
    }

    private final class Log implements CrashableSharedLog {
        private final Function<GroupId, StoreContext> contexts;
        private final Map<GroupId, SimulatedLogStore> opened = new TreeMap<>();
        private @Nullable EventLoop disk;
        private DiskListener listener = DiskListener.NONE;
        private @Nullable StorageException failure;
        private boolean isPowerFailing;

        Log(Function<GroupId, StoreContext> contexts) {
            this.contexts = contexts;
        }

        @Override
        public Incarnation recover(Context context) {
            if (faults.corruption() == MachineFaults.Corruption.LOG) {
                throw MachineFaults.storageFailure("a record in the middle of the log is corrupt");
            }
            listener = context.listener();
            disk = context.disk();
            return incarnation;
        }

        @Override
        public Map<GroupId, Incarnation> replicas() {
            return new TreeMap<>(replicas);
        }

        @Override
        public Incarnation create(GroupId group) {
            require(!replicas.containsKey(group), group, "already has a replica");
            if (faults.isFull()) {
                throw MachineFaults.storageFailure("no space left on device");
            }
            Incarnation created = newIncarnation();
            change(() -> replicas.put(group, created));
            return created;
        }

        @Override
        public LogStore open(GroupId group) {
            requireWorking();
            requireClosedReplica(group);
            SimulatedLogStore store = new SimulatedLogStore(contexts.apply(group));
            store.share(Objects.requireNonNull(disk, "open() was called before recover()"), this::fail);
            opened.put(group, store);
            return store;
        }

        @Override
        public void remove(GroupId group) {
            requireClosedReplica(group);
            change(() -> replicas.remove(group));
        }

        private void change(Runnable change) {
            requireWorking();
            boolean fails = isPowerFailing || faults.consumeSyncFailure();
            if (!fails || random.nextBoolean()) {
                change.run();
            }
            if (fails) {
                fail(MachineFaults.storageFailure(isPowerFailing ? "the power has failed" : "the sync failed"));
            }
            requireWorking();
        }

        private void requireWorking() {
            if (failure != null) {
                throw new StorageException("the shared log has failed", failure);
            }
        }

        /** Fails the shared log and the stores of all opened replicas, because they share their syncs. */
        private void fail(StorageException cause) {
            if (failure == null) {
                failure = cause;
                opened.values().forEach(store -> store.fail(cause));
                listener.failed(cause);
            }
        }

        @Override
        public boolean hasFailed() {
            return failure != null;
        }

        private void requireClosedReplica(GroupId group) {
            SimulatedLogStore store = opened.get(group);
            require(replicas.containsKey(group), group, "has no replica");
            require(store == null || store.isDetached(), group, "has an open replica");
        }

        private void require(boolean condition, GroupId group, String otherwise) {
            if (!condition) {
                throw new IllegalStateException("group " + group + " " + otherwise);
            }
        }

        @Override
        public void flushSoon() {
            opened.values().forEach(SimulatedLogStore::flushSoon);
        }

        @Override
        public void powerOffSoon() {
            isPowerFailing = true;
        }

        @Override
        public void crash() {
            opened.values().forEach(SimulatedLogStore::crash);
        }

        @Override
        public void close() {
            opened.values().forEach(SimulatedLogStore::close);
        }
    }
}
