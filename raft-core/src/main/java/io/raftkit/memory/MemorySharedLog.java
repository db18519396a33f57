package io.raftkit.memory;

import io.raftkit.error.StorageException;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.LogWrite;
import io.raftkit.spi.SharedLog;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The logs of a host in memory, for tests and first steps.
 *
 * <p>You can restart a host on the same instance: after {@link #close}, {@link #recover} finds all replicas. When the
 * process ends, they are lost.
 */
public final class MemorySharedLog implements SharedLog {
    private record Replica(Incarnation incarnation, MemoryLogStore log) {}

    private final Map<GroupId, Replica> replicas = new HashMap<>();
    private final Map<GroupId, View> views = new HashMap<>();
    private Incarnation incarnation = Incarnation.UNKNOWN;

    /** The host that has opened this log last. */
    private @Nullable Context owner;

    private boolean isOpen;

    /** Creates a log without replicas. */
    public MemorySharedLog() {}

    /**
     * The snapshots of a group whose host has this log and is given no snapshot stores. They last as long as the
     * replica.
     *
     * @throws IllegalStateException if the group has no replica
     */
    public synchronized MemorySnapshotStore snapshots(GroupId group) {
        return replica(group).log().snapshots();
    }

    @Override
    public synchronized Incarnation recover(Context context) {
        if (isOpen) {
            throw new StorageException(context.self() + " cannot open a log in memory that is already open: close it");
        }
        if (owner == null) {
            incarnation = newIncarnation(context.random());
        } else if (!owner.deployment().equals(context.deployment())
                || !owner.self().equals(context.self())) {
            throw new StorageException("this log belongs to host " + owner.self() + " of deployment "
                    + owner.deployment() + ", not to " + context.self() + " of deployment " + context.deployment());
        }
        owner = context;
        isOpen = true;
        return incarnation;
    }

    @Override
    public synchronized Map<GroupId, Incarnation> replicas() {
        Map<GroupId, Incarnation> all = new TreeMap<>();
        replicas.forEach((group, replica) -> all.put(group, replica.incarnation()));
        return Collections.unmodifiableMap(all);
    }

    @Override
    public synchronized Incarnation create(GroupId group) {
        Context host = host();
        if (replicas.containsKey(group)) {
            throw new IllegalStateException("group " + group + " already has a replica in this log");
        }
        Incarnation created = newIncarnation(host.random());
        replicas.put(group, new Replica(created, MemoryLogStore.of(created)));
        return created;
    }

    @Override
    public synchronized LogStore open(GroupId group) {
        View view = new View(group, closedReplica(group).log(), host());
        views.put(group, view);
        return view;
    }

    @Override
    public synchronized void remove(GroupId group) {
        host();
        closedReplica(group);
        replicas.remove(group);
    }

    @Override
    public boolean isDurable() {
        return false;
    }

    /** Closes the log and keeps its replicas for the next {@link #recover}. */
    @Override
    public synchronized void close() {
        List.copyOf(views.values()).forEach(View::close);
        isOpen = false;
    }

    private Context host() {
        if (!isOpen || owner == null) {
            throw closed();
        }
        return owner;
    }

    private Replica replica(GroupId group) {
        Replica replica = replicas.get(group);
        if (replica == null) {
            throw new IllegalStateException("group " + group + " has no replica in this log");
        }
        return replica;
    }

    private Replica closedReplica(GroupId group) {
        if (views.containsKey(group)) {
            throw new IllegalStateException("the replica of group " + group + " is open: close it first");
        }
        return replica(group);
    }

    private static Incarnation newIncarnation(RandomGenerator random) {
        return new Incarnation(new UUID(random.nextLong(), random.nextLong()));
    }

    private static StorageException closed() {
        return new StorageException("the log in memory is closed");
    }

    /** A handle to an open replica. A closed handle cannot affect the replica after it is reopened. */
    private final class View implements LogStore {
        private final GroupId group;
        private final MemoryLogStore log;
        private final SharedLog.Context host;
        private volatile boolean isClosed;

        View(GroupId group, MemoryLogStore log, SharedLog.Context host) {
            this.group = group;
            this.log = log;
            this.host = host;
        }

        @Override
        public RecoveredLog recover(LogStore.Context context) {
            return opened().recover(
                            new LogStore.Context(context.group(), context.self(), host.disk(), context.listener()));
        }

        @Override
        public CompletionStage<Void> write(LogWrite write) {
            return isClosed ? CompletableFuture.failedFuture(closed()) : log.write(write);
        }

        @Override
        public CompletionStage<Void> reset(LogId lastIncluded) {
            return isClosed ? CompletableFuture.failedFuture(closed()) : log.reset(lastIncluded);
        }

        @Override
        public List<LogEntry> read(long after, long upTo, long maxBytes) {
            return opened().read(after, upTo, maxBytes);
        }

        @Override
        public void compact(LogId upTo) {
            opened().compact(upTo);
        }

        @Override
        public boolean isDurable() {
            return false;
        }

        @Override
        public void close() {
            synchronized (MemorySharedLog.this) {
                if (views.remove(group, this)) {
                    isClosed = true;
                    log.close();
                }
            }
        }

        private MemoryLogStore opened() {
            if (isClosed) {
                throw closed();
            }
            return log;
        }
    }
}
