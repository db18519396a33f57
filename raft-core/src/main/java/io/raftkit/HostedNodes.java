package io.raftkit;

import io.raftkit.error.InvalidRequestException;
import io.raftkit.host.Replica;
import io.raftkit.host.Replicas;
import io.raftkit.host.wire.SharedTransport;
import io.raftkit.model.Configuration;
import io.raftkit.model.GroupId;
import io.raftkit.model.Levels;
import io.raftkit.phrases.Log;
import io.raftkit.spi.DiskListener;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Tracks the {@link RaftNode} of each running group and the failures of a host, and notifies the host's listeners. */
final class HostedNodes implements Replicas.Observer, SharedTransport.Listener, DiskListener {
    private static final Log LOG = Log.of(HostedNodes.class);

    private final Map<GroupId, RaftNode> nodes = new ConcurrentHashMap<>();
    private final List<HostListener> listeners = new CopyOnWriteArrayList<>();
    private final Map<GroupId, Throwable> startFailures = new ConcurrentHashMap<>();
    private final Set<GroupId> storedAtStart = ConcurrentHashMap.newKeySet();
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private volatile boolean isDiskFull;

    private final Runnable afterSync;
    private final LongConsumer onUsable;

    HostedNodes(Runnable afterSync, LongConsumer onUsable) {
        this.afterSync = afterSync;
        this.onUsable = onUsable;
    }

    @Override
    public void usable(long bytes) {
        onUsable.accept(bytes);
    }

    @Override
    public void synced(long nanos) {
        afterSync.run();
    }

    Optional<RaftNode> node(GroupId group) {
        return Optional.ofNullable(nodes.get(group));
    }

    Map<GroupId, RaftNode> all() {
        return Collections.unmodifiableMap(new TreeMap<>(nodes));
    }

    synchronized void add(HostListener listener) {
        listeners.add(listener);
        all().forEach((group, node) -> call(() -> listener.started(group, node)));
    }

    synchronized void remove(HostListener listener) {
        listeners.remove(listener);
    }

    @Override
    public synchronized void started(Replica replica) {
        GroupId group = replica.group();
        RaftNode node = new RaftNode(replica.node());
        startFailures.remove(group);
        nodes.put(group, node);
        listeners.forEach(listener -> call(() -> listener.started(group, node)));
    }

    @Override
    public synchronized void closed(Replica replica) {
        GroupId group = replica.group();
        RaftNode node = nodes.remove(group);
        if (node != null) {
            listeners.forEach(listener -> call(() -> listener.closed(group, node)));
        }
    }

    @Override
    public void removed(GroupId group) {
        startFailures.remove(group);
        storedAtStart.remove(group);
    }

    void found(Set<GroupId> stored) {
        storedAtStart.addAll(stored);
    }

    /** See {@link RaftHost#incompatible}. */
    Set<GroupId> incompatible() {
        Set<GroupId> groups = new TreeSet<>(
                storedAtStart.stream().filter(this::isIncompatible).toList());
        nodes.forEach((group, node) -> {
            if (node.stopsRollout()) {
                groups.add(group);
            }
        });
        return Collections.unmodifiableSet(groups);
    }

    private boolean isIncompatible(GroupId group) {
        RaftNode node = nodes.get(group);
        if (node == null) {
            return startFailures.get(group) instanceof InvalidRequestException; // thrown by the schema check
        }
        Configuration configuration = node.status().configuration();
        Levels supported = new Levels(Levels.NEWEST, node.supportedLevels().application());
        return !supported.covers(configuration.levels()) && configuration.isVoter(node.id());
    }

    void notStarted(GroupId group, Throwable cause) {
        startFailures.put(group, cause);
    }

    Optional<Throwable> startFailure(GroupId group) {
        return Optional.ofNullable(startFailures.get(group));
    }

    /** Records and reports the host's first failure. Takes no lock, because the transport and the disk call it. */
    @Override
    public void failed(Throwable cause) {
        if (failure.compareAndSet(null, cause)) {
            listeners.forEach(listener -> call(() -> listener.failed(cause)));
        }
    }

    @Override
    public void full() {
        isDiskFull = true;
    }

    @Override
    public void hasRoom() {
        isDiskFull = false;
    }

    boolean isDiskFull() {
        return isDiskFull;
    }

    Optional<Throwable> failure() {
        return Optional.ofNullable(failure.get());
    }

    private static void call(Runnable listener) {
        try {
            listener.run();
        } catch (RuntimeException e) {
            LOG.warn("a HostListener threw an exception, which is ignored", e);
        }
    }
}
