package io.raftkit.storage.mapdb;

import io.raftkit.error.DamagedLogException;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Risk;
import io.raftkit.phrases.Log;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.RiskSource;
import io.raftkit.spi.SharedLog;
import io.raftkit.storage.mapdb.files.Ownership;
import io.raftkit.storage.mapdb.files.StoreDirectory;
import io.raftkit.storage.mapdb.shared.SharedSegmentLog;
import io.raftkit.store.SharedStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The durable logs of all groups of a host, in one sequence of segment files. One write and one sync make the queued
 * writes of all groups durable.
 *
 * <p>Segments, recovery and the treatment of a full disk are those of a {@link MapDbLogStore}. A failed sync stops all
 * groups, and corruption counts as the loss of all replicas on this host. Entries of idle groups are copied out of old
 * segments, so that the files stay under twice the live bytes plus three segments. The format is described in
 * {@code docs/internals/FORMATS.md}.
 *
 * <pre>{@code
 * RaftHost host = RaftHost.builder().log(MapDbSharedLog.open(Path.of("/var/lib/app/n1/log"))) ...
 * }</pre>
 */
public final class MapDbSharedLog implements SharedLog, RiskSource {
    private static final Log LOG = Log.of(MapDbSharedLog.class);

    private final StoreDirectory directory;
    private final MapDbOptions options;
    private volatile @Nullable Running running;

    private record Running(SharedStore store, SharedSegmentLog segments, Supplier<Incarnation> incarnations) {}

    private MapDbSharedLog(StoreDirectory directory, MapDbOptions options) {
        this.directory = directory;
        this.options = options;
    }

    /**
     * A log in {@code directory}, which is created when the host starts if it does not exist.
     *
     * @throws io.raftkit.error.StorageException if the path exists and is not a directory
     */
    public static MapDbSharedLog open(Path directory) {
        return open(directory, MapDbOptions.defaults());
    }

    /** Like {@link #open(Path)}, with options. The segment size may differ from that of the existing segments. */
    public static MapDbSharedLog open(Path directory, MapDbOptions options) {
        StoreDirectory store = new StoreDirectory(directory);
        store.check();
        return new MapDbSharedLog(store, options);
    }

    @Override
    public synchronized Incarnation recover(Context context) {
        if (running != null) {
            throw new IllegalStateException("the log in " + directory + " has already been recovered");
        }
        Ownership.Claim claim = SharedSegmentLog.claim(context, () -> draw(context.random()));
        Ownership ownership = Ownership.take(directory, claim);
        SharedSegmentLog segments;
        SharedStore store;
        try {
            segments = openOrSetAside(ownership, claim);
            store = new SharedStore(segments, context);
        } catch (IOException | RuntimeException e) {
            throw ownership.abandon(e, options.segmentBytes());
        }
        running = new Running(store, segments, claim.incarnations());
        LOG.info(
                "host {}: opened the shared log in {}: {} replicas",
                context.self(),
                directory,
                store.replicas().size());
        return ownership.identity().incarnation();
    }

    private synchronized Incarnation draw(RandomGenerator random) {
        return new Incarnation(new UUID(random.nextLong(), random.nextLong()));
    }

    private SharedSegmentLog openOrSetAside(Ownership ownership, Ownership.Claim claim) throws IOException {
        try {
            return SharedSegmentLog.open(ownership, options, claim.clock()::nanoTime);
        } catch (DamagedLogException e) {
            if (options.onDamage() != MapDbOptions.OnDamage.SET_ASIDE) {
                throw e;
            }
            LOG.error(
                    "host {}: {}. As configured, the log is moved to {}, and the host starts without replicas",
                    claim.self(),
                    e.getMessage(),
                    directory.aside(ownership.identity().incarnation()));
            ownership.setAside(claim);
            return SharedSegmentLog.open(ownership, options, claim.clock()::nanoTime);
        }
    }

    @Override
    public Map<GroupId, Incarnation> replicas() {
        return running().store().replicas();
    }

    @Override
    public Incarnation create(GroupId group) {
        Incarnation incarnation = running().incarnations().get();
        running().store().create(group, incarnation);
        return incarnation;
    }

    @Override
    public LogStore open(GroupId group) {
        return running().store().open(group);
    }

    @Override
    public void remove(GroupId group) {
        running().store().remove(group);
    }

    @Override
    public long entryBytes() {
        return running().segments().entryBytes();
    }

    @Override
    public long entryBytes(GroupId group) {
        return running().segments().entryBytes(group);
    }

    private Running running() {
        Running now = running;
        if (now == null) {
            throw new IllegalStateException("the log in " + directory + " must be recovered first");
        }
        return now;
    }

    @Override
    public List<Risk> risks() {
        Running now = running;
        return now == null ? List.of() : now.store().risks();
    }

    /**
     * {@inheritDoc}
     *
     * @throws io.raftkit.error.StorageException if a queued write could not be made durable
     */
    @Override
    public void close() {
        Running now = running;
        if (now != null) {
            now.store().close();
        }
    }
}
