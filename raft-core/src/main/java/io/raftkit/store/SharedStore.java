package io.raftkit.store;

import io.raftkit.error.StorageException;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Risk;
import io.raftkit.spi.BlockingLog;
import io.raftkit.spi.DeferredCallbacks;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.NoSpaceException;
import io.raftkit.spi.RiskSource;
import io.raftkit.spi.SharedLog;
import io.raftkit.spi.Verifier;
import io.raftkit.store.Uninterrupted.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Exposes the replicas of a {@link SharedDisk} as log stores, and implements everything in {@link SharedLog} except
 * recovery. One task on the disk loop commits a batch, then does a part of the disk's background work.
 *
 * <p>The disk lock, {@code lock}, is held while the disk changes, because replicas are created, removed and closed on
 * any thread. It is fair, so that these calls do not starve beside a busy disk loop. These calls hold the lock while
 * their I/O runs {@link Uninterrupted}. The monitor of {@code views} is taken after the disk lock, and is never held
 * during I/O.
 */
public final class SharedStore implements RiskSource {
    private final ReentrantLock lock = new ReentrantLock(true);
    private final DeferredCallbacks callbacks = new DeferredCallbacks();
    private final AtomicBoolean isDrainScheduled = new AtomicBoolean();
    private final Map<GroupId, SharedView> views = new LinkedHashMap<>();

    private final SharedDisk disk;
    private final SharedLog.Context host;
    private final SharedReports reports;
    private final LogStore.Context reporting;
    private final SharedCommit commits;
    private final DiskSpace space;
    private final Preallocation preallocation;
    private final Background background = new Background();
    private final Runnable drain = this::drain;
    private final SharedSync<Map.Entry<GroupId, Incarnation>> creations = new SharedSync<>(this::createAll);

    /** The group whose replica is being removed; guarded by {@code views}. */
    private @Nullable GroupId removing;

    private volatile boolean isClosed;
    private volatile @Nullable StorageException failure;

    /** Takes over a recovered disk. */
    public SharedStore(SharedDisk disk, SharedLog.Context host) {
        this.disk = disk;
        this.host = host;
        this.reports = new SharedReports(
                host, callbacks, Preallocation.usableBytes(disk).orElse(-1));
        this.reporting = new LogStore.Context(host.deployment(), host.self(), host.disk(), reports);
        this.commits = new SharedCommit(disk, reports, callbacks, host.disk());
        this.space = new DiskSpace(callbacks, this::retry);
        this.preallocation = new Preallocation(space);
        disk.reportTo(background);
        markLater();
    }

    private void markLater() {
        if (disk.needsMark()) {
            space.markLater(reporting);
        }
    }

    /**
     * Returns a replica's verifier. All replicas report corruption of the shared files, but only the replica that has
     * been open longest scans them.
     */
    Verifier verifierOf(SharedView view) {
        return new Verifier() {
            @Override
            public Pass begin() throws IOException {
                return (isFirst(view) ? disk.verifier() : NONE).begin();
            }

            @Override
            public Optional<String> damage() {
                return disk.verifier().damage();
            }

            @Override
            public List<Path> setAside() throws IOException {
                return (isFirst(view) ? disk.verifier() : NONE).setAside();
            }
        };
    }

    private boolean isFirst(SharedView view) {
        synchronized (views) {
            return !views.isEmpty() && views.values().iterator().next().equals(view);
        }
    }

    /** See {@link SharedLog#replicas}. */
    public Map<GroupId, Incarnation> replicas() {
        return disk.replicas();
    }

    /** See {@link SharedLog#create}. */
    public void create(GroupId group, Incarnation incarnation) {
        try {
            creations.perform(Map.entry(group, incarnation));
        } catch (IOException e) {
            throw new StorageException("the replica of group " + group + " cannot be created: " + e, e);
        }
    }

    private void createAll(List<Map.Entry<GroupId, Incarnation>> wanted) {
        change("created", wanted.getFirst().getKey(), () -> {
            Map<GroupId, Incarnation> created = new LinkedHashMap<>();
            for (Map.Entry<GroupId, Incarnation> each : wanted) {
                GroupId group = each.getKey();
                if (disk.replica(group) != null || created.put(group, each.getValue()) != null) {
                    throw new IllegalStateException("group " + group + " has a replica already");
                }
            }
            return () -> disk.create(created);
        });
    }

    /** See {@link SharedLog#remove}. */
    public void remove(GroupId group) {
        change("removed", group, () -> {
            synchronized (views) {
                closedReplica(group);
                removing = group;
            }
            return () -> {
                disk.remove(group);
                preallocation.retry();
            };
        });
    }

    /** See {@link SharedLog#open}. */
    public LogStore open(GroupId group) {
        synchronized (views) {
            checkUsable();
            SharedView view = new SharedView(this, group, closedReplica(group), callbacks);
            views.put(group, view);
            return view;
        }
    }

    private BlockingLog closedReplica(GroupId group) {
        BlockingLog replica = disk.replica(group);
        if (replica == null || group.equals(removing)) {
            throw new IllegalStateException("group " + group + " has no replica");
        }
        if (views.containsKey(group)) {
            throw new IllegalStateException("the replica of group " + group + " is open");
        }
        return replica;
    }

    private void checkUsable() {
        StorageException failed = failure;
        if (failed != null) {
            throw new StorageException(String.valueOf(failed.getMessage()), failed);
        }
        if (isClosed) {
            throw new StorageException("the shared log is closed");
        }
    }

    /**
     * Changes the disk synchronously. {@code checked} validates the request under the lock, and returns the step to
     * run.
     */
    private void change(String verb, GroupId group, Supplier<Step> checked) {
        lock.lock();
        try {
            checkUsable();
            Step step = checked.get();
            try {
                Uninterrupted.perform(step);
                markLater();
            } catch (NoSpaceException e) {
                throw new StorageException(
                        "the replica of group " + group + " cannot be " + verb + ": the log cannot grow ("
                                + e.getMessage() + "). If its disk is full, free space on it, and try again",
                        e);
            } catch (IOException | RuntimeException | Error e) {
                throw fail(e);
            }
        } finally {
            synchronized (views) {
                removing = null;
            }
            lock.unlock();
            callbacks.run();
        }
        scheduleDrain();
    }

    /** Subscribes a recovered replica to reports about the disk. Throws if the store has failed or is closed. */
    void recovered(SharedView view) {
        checkUsable();
        disk.reportDroppedWrite(view.group, view.listener());
        reports.opened(view);
        if (reports.add(view)) {
            host.disk().execute(callbacks::run);
        }
    }

    /** Queues a replica for the next batches if it has work. Does not wait for the disk. */
    void offer(SharedView view) {
        if (commits.offer(view)) {
            scheduleDrain();
        }
    }

    private void scheduleDrain() {
        boolean isDue = (commits.hasWork() || preallocation.isDue()) && !isClosed && failure == null;
        if (isDue && !isDrainScheduled.get() && isDrainScheduled.compareAndSet(false, true)) {
            try {
                host.disk().execute(drain);
            } catch (RuntimeException e) { // the loop is closed
                onDisk(() -> {
                    throw e;
                });
            }
        }
    }

    private void drain() {
        try {
            onDisk(() -> mayFreeSpace(commits.commitNext()));
            onDisk(() -> {
                if (!preallocation.hasFailed()) {
                    preallocation.advance(background, reporting);
                }
            });
        } finally {
            isDrainScheduled.set(false);
            scheduleDrain();
        }
    }

    private void mayFreeSpace(boolean hasDropped) {
        if (hasDropped) {
            preallocation.retry();
        }
    }

    private void onDisk(Step step) {
        lock.lock();
        try {
            if (!isClosed && failure == null) {
                step.run();
                markLater();
            }
        } catch (IOException | RuntimeException | Error e) {
            var _ = fail(e);
        } finally {
            lock.unlock();
        }
        callbacks.run();
    }

    /** Writes the {@link IdleMark} if it is due, and retries writes and preallocation. Runs on the disk loop. */
    private void retry() {
        onDisk(() -> {
            if (!commits.hasWork()) {
                disk.mark();
            }
            preallocation.retry();
            commits.stopWaitingForSpace();
        });
        scheduleDrain();
    }

    /** Fails the queued and later writes of all replicas. The caller holds {@code lock}. */
    private StorageException fail(Throwable cause) {
        StorageException reason = new StorageException(
                "the shared log failed and takes no more writes: " + DiskSpace.explain(cause)
                        + ". Repair the disk or free space on it, then start the host again",
                cause);
        if (failure == null) {
            callbacks.add(() -> host.listener().failed(reason));
        }
        failure = reason;
        for (SharedView view : openViews()) {
            view.queue.failWith(reason, view.batch.writes());
            view.batch.clear();
        }
        commits.clear();
        return reason;
    }

    private List<SharedView> openViews() {
        synchronized (views) {
            return List.copyOf(views.values());
        }
    }

    /** See {@link LogStore#close}. */
    void close(SharedView view) {
        boolean acceptedWrites = view.queue.acceptsWrites();
        onDisk(() -> {
            if (view.queue.beginClose()) {
                Step rest = () -> mayFreeSpace(commits.commitRest(List.of(view)));
                if (view.queue.isEmpty()) {
                    rest.run(); // needs no protection from interrupts: at most a compaction, which changes no file
                } else {
                    Uninterrupted.perform(rest);
                }
            }
        });
        view.queue.beginClose();
        reports.remove(view);
        synchronized (views) {
            views.remove(view.group, view);
        }
        if (acceptedWrites && view.queue.hasFailed()) {
            throw view.queue.reason();
        }
    }

    @Override
    public List<Risk> risks() {
        return RiskSource.of(disk);
    }

    /**
     * Closes all replicas and the disk, without the disk loop.
     *
     * @throws StorageException if a queued write could not be made durable
     */
    public void close() {
        StorageException lost = null;
        lock.lock();
        try {
            if (!isClosed) {
                isClosed = true;
                lost = closeAll();
            }
        } finally {
            lock.unlock();
        }
        callbacks.run();
        if (lost != null) {
            throw lost;
        }
    }

    /**
     * Commits the queued writes and closes the disk. Returns the failure of either step; null if there was none, or if
     * the store had failed before.
     */
    private @Nullable StorageException closeAll() {
        boolean wasSound = failure == null;
        List<SharedView> open = openViews();
        open.forEach(view -> view.queue.beginClose());
        try {
            Uninterrupted.perform(() -> {
                try {
                    if (wasSound) {
                        commits.commitRest(open);
                    }
                } finally {
                    disk.close();
                }
            });
        } catch (IOException | RuntimeException | Error e) {
            StorageException reason = fail(e);
            return wasSound ? reason : null;
        }
        return open.stream()
                .filter(view -> wasSound && view.queue.hasFailed())
                .map(view -> view.queue.reason())
                .findFirst()
                .orElse(null);
    }

    /**
     * The disk's background work between batches. It continues while replicas wait for space, because it may free
     * space.
     */
    private final class Background implements LogSpace, SharedDisk.Events {
        @Override
        public boolean preallocate() throws IOException {
            try {
                if (disk.preallocate()) {
                    return true;
                }
            } catch (IOException | RuntimeException e) {
                if (!disk.hasFailed()) {
                    checkShortage();
                    throw e;
                }
                var _ = fail(e);
                return true;
            }
            checkShortage();
            return false;
        }

        private void checkShortage() throws NoSpaceException {
            NoSpaceException missing = commits.shortage();
            if (missing != null) {
                throw missing;
            }
        }

        @Override
        public boolean runsShort() {
            return disk.runsShort();
        }

        @Override
        public OptionalLong usableBytes() throws IOException {
            return disk.usableBytes();
        }

        @Override
        public void spaceFreed() {
            commits.stopWaitingForSpace();
        }

        @Override
        public void shouldCompact(GroupId group) {
            synchronized (views) {
                SharedView view = views.get(group);
                if (view != null && view.queue.acceptsWrites()) {
                    callbacks.add(view.listener()::holdsOldEntries);
                }
            }
        }
    }
}
