package io.raftkit.host;

import io.raftkit.error.StorageException;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Suffrage;
import io.raftkit.phrases.Log;
import io.raftkit.runtime.Closing;
import io.raftkit.runtime.NodeRuntime;
import io.raftkit.spi.DiskListener;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.LogStore;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * The replicas of a host: creates, starts, closes and removes them. Thread-safe; operations on different groups can run
 * concurrently.
 */
public final class Replicas implements AutoCloseable {
    private static final Log LOG = Log.of(Replicas.class);
    private static final Duration MAX_CLOSING_TIME = Duration.ofMinutes(5);

    /**
     * Receives life cycle events of replicas, on the thread that causes them. Starts and closes are reported one at a
     * time.
     */
    public interface Observer {
        default void started(Replica replica) {}

        default void closed(Replica replica) {}

        /** Called before the group can be created again. */
        default void removed(GroupId group) {}
    }

    private final HostSettings settings;
    private final HostPorts ports;
    private final SharedPorts shared;
    private final CustomStores customStores;
    private final EventLoop closer;
    private final List<Observer> observers = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    /** The running replicas. Each update and its notification of observers happen under this map's lock. */
    private final Map<GroupId, Replica> running = new ConcurrentSkipListMap<>();

    // Guarded by this object, which is not held while the disk or the application is called.
    private final Map<GroupId, Incarnation> stored = new HashMap<>();

    /** The groups that are being started or removed, each with a future that completes when the operation ends. */
    private final Map<GroupId, CompletableFuture<Void>> busy = new HashMap<>();

    private int beingCreated;
    private boolean isClosing;

    public Replicas(HostSettings settings, HostPorts ports) {
        this.settings = settings;
        this.ports = ports;
        this.shared = new SharedPorts(settings, ports);
        this.customStores = new CustomStores(settings, ports.directory());
        this.closer = shared.ownLoops().open(settings.id() + "-closing");
    }

    public void observe(Observer observer) {
        observers.add(observer);
    }

    /** Recovers the shared log and listens for connections; starts no group. */
    public void open(DiskListener listener) {
        HostDirectory directory = ports.directory();
        if (directory != null) {
            directory.checkOwner(settings);
        }
        Incarnation incarnation = shared.recover(listener);
        if (directory != null) {
            directory.checkLog(incarnation, ports.log());
            directory.adopt(settings, incarnation, ports.log().replicas());
            undoInterruptedCreations(directory);
        }
        Map<GroupId, Incarnation> found = ports.log().replicas();
        synchronized (this) {
            stored.putAll(found);
        }
        shared.listen(incarnation);
    }

    /**
     * Removes empty replicas whose initial members were never stored. Such a replica would wait forever, and the
     * application would not create it again because it appears to exist. Removal is safe: the replica has never voted
     * or acknowledged an entry.
     */
    private void undoInterruptedCreations(HostDirectory directory) {
        new TreeMap<>(ports.log().replicas()).forEach((group, incarnation) -> {
            try {
                if (!directory.hasFirstMembers(group, incarnation) && isEmpty(group)) {
                    LOG.info("{} removes its empty replica of group {}: its creation was interrupted", settings, group);
                    ports.log().remove(group);
                    directory.delete(group, incarnation);
                }
            } catch (StorageException e) {
                LOG.warn(
                        "{} cannot undo a creation of group {} that may have been interrupted. It checks the replica"
                                + " again at its next start",
                        settings,
                        group,
                        e);
            }
        });
    }

    private boolean isEmpty(GroupId group) {
        try (LogStore log = ports.log().open(group)) {
            return log.recover(new LogStore.Context(group, settings.id(), shared.disk()))
                    .isEmpty();
        }
    }

    public SharedPorts shared() {
        return shared;
    }

    /** A sorted copy of the groups that have a replica. */
    public synchronized Set<GroupId> stored() {
        return Collections.unmodifiableSet(new TreeSet<>(stored.keySet()));
    }

    public synchronized boolean isStored(GroupId group) {
        return stored.containsKey(group);
    }

    /** How many more replicas {@code HostLimits.maxGroups} allows. */
    public synchronized int room() {
        return Math.max(0, settings.limits().maxGroups() - stored.size() - beingCreated);
    }

    public Optional<Replica> running(GroupId group) {
        return Optional.ofNullable(running.get(group));
    }

    /** A view of the replicas whose nodes are started and not closed, sorted by group. */
    public Collection<Replica> running() {
        return Collections.unmodifiableCollection(running.values());
    }

    /** Starts a group on request, and creates its replica if it has none. */
    public Replica start(GroupPlan plan) {
        return start(plan, true, () -> {});
    }

    /** Starts a stored group while the host starts. */
    public Replica resume(GroupPlan plan) {
        return start(plan, false, () -> requireStored(plan.group()));
    }

    /**
     * Creates and starts an empty replica that waits until a leader contacts it.
     *
     * @param check runs while no one else can create or remove the replica; throws to prevent it
     */
    public Replica createWaiting(GroupPlan plan, Runnable check) {
        return start(plan.with(FirstMembers.waiting(settings.self())), true, () -> {
            check.run();
            if (isStored(plan.group())) {
                throw new IllegalStateException(settings + " has a replica of group " + plan.group() + " already");
            }
        });
    }

    private Replica start(GroupPlan plan, boolean isRequested, Runnable check) {
        GroupId group = plan.group();
        if (plan.needsDirectory() && ports.directory() == null) {
            throw new IllegalStateException(
                    "group " + group + " needs a directory, but " + settings + " has none: set directory(..)");
        }
        claim(group);
        try {
            check.run();
            running(group).ifPresent(this::refuseSecondStart);
            Optional<Incarnation> existing = incarnation(group);
            return existing.isPresent()
                    ? shared.watch().whileStarting(() -> run(plan, existing.get(), isRequested, false))
                    : createAndRun(plan);
        } finally {
            release(group);
        }
    }

    private void refuseSecondStart(Replica replica) {
        String state = replica.node().monitor().failure().isPresent()
                ? " has failed on " + settings + ": close its node before you start it again"
                : " already runs on " + settings + ": get its node by node(..)";
        throw new IllegalStateException("group " + replica.group() + state);
    }

    /** Creates and starts a replica. Removes it if the start fails, which is safe because it has not voted yet. */
    private Replica createAndRun(GroupPlan plan) {
        GroupId group = plan.group();
        checkFirstMembers(plan);
        Incarnation created = create(group);
        try {
            return run(plan, created, true, true);
        } catch (RuntimeException | Error e) {
            try {
                customStores.forget(group);
                delete(group, created);
            } catch (RuntimeException alsoFailed) {
                LOG.warn("{} could not remove group {} after its first start failed", settings, group, alsoFailed);
            }
            throw e;
        }
    }

    private void checkFirstMembers(GroupPlan plan) {
        FirstMembers first = plan.members();
        if (first == null) {
            throw new IllegalStateException(settings + " has no replica of group " + plan.group()
                    + ": set members(..) or join(..) to create one");
        }
        if (first.members().stream().noneMatch(member -> member.id().equals(settings.id()))) {
            throw new IllegalArgumentException(
                    settings + " is not among the members " + first.members() + " of group " + plan.group());
        }
        if (first.members().stream().map(Endpoint::id).distinct().count()
                < first.members().size()) {
            throw new IllegalArgumentException(
                    "a member of group " + plan.group() + " is named twice among " + first.members());
        }
        if (first.joinAs() == Suffrage.VOTER) {
            throw new IllegalArgumentException(
                    settings + " can join group " + plan.group() + " as a learner or an observer, not as a voter");
        }
    }

    private Incarnation create(GroupId group) {
        synchronized (this) {
            int most = settings.limits().maxGroups();
            if (stored.size() + beingCreated >= most) {
                throw new IllegalStateException(
                        settings + " cannot create group " + group + ": it has reached its limit of " + most
                                + " groups. Remove one, or raise maxGroups of HostLimits");
            }
            beingCreated++;
        }
        Incarnation created = null;
        try {
            created = ports.log().create(group);
            return created;
        } finally {
            synchronized (this) {
                beingCreated--;
                if (created != null) {
                    stored.put(group, created);
                }
            }
        }
    }

    private Replica run(GroupPlan plan, Incarnation incarnation, boolean isRequested, boolean isNew) {
        GroupId group = plan.group();
        customStores.planned(plan);
        ReplicaOpener opener = new ReplicaOpener(settings, ports, shared, customStores, plan, incarnation);
        FirstMembers first = opener.prepare(isRequested);
        NodeRuntime node = opener.start(first, isNew, () -> closed(group));
        Replica replica = new Replica(group, node, first, plan.filledBy(null));
        synchronized (running) {
            running.put(group, replica);
            observers.forEach(observer -> observer.started(replica));
        }
        return replica;
    }

    private void closed(GroupId group) {
        synchronized (running) {
            Replica replica = running.remove(group);
            if (replica != null) {
                observers.forEach(observer -> observer.closed(replica));
            }
        }
    }

    /** Closes the node of a group, and removes its replica permanently. */
    public void remove(GroupId group) {
        remove(group, () -> {}, () -> {});
    }

    /**
     * Closes a replica's node and removes the replica. Throws if the node was closed before, because the group may have
     * been created again since.
     *
     * @param veto runs before and after the node is closed; throws to keep the replica
     */
    public void remove(Replica replica, Runnable veto) {
        remove(replica.group(), veto, () -> requireRunning(replica));
    }

    /** Closes the node, runs {@code work} on its stores, and then removes the replica unless {@code work} throws. */
    public void removeAfter(Replica replica, Consumer<ClosedReplica> work) {
        remove(replica.group(), () -> {}, () -> work.accept(closeNode(replica)));
    }

    /** Closes the node, and runs {@code work} on its stores. */
    public void whileClosed(Replica replica, Consumer<ClosedReplica> work) {
        claim(replica.group());
        try {
            work.accept(closeNode(replica));
        } finally {
            release(replica.group());
        }
    }

    private ClosedReplica closeNode(Replica replica) {
        requireRunning(replica);
        replica.node().close();
        ReplicaOpener opener = new ReplicaOpener(
                settings, ports, shared, customStores, replica.plan(), requireStored(replica.group()));
        return new ClosedReplica(settings, ports, opener, replica);
    }

    private void requireRunning(Replica replica) {
        if (!replica.equals(running.get(replica.group()))) {
            throw new IllegalStateException("the node of group " + replica.group() + " was closed on " + settings);
        }
    }

    private void remove(GroupId group, Runnable veto, Runnable check) {
        claim(group);
        try {
            check.run();
            veto.run();
            Incarnation incarnation = requireStored(group);
            try {
                running(group).ifPresent(replica -> replica.node().close());
            } catch (RuntimeException e) {
                LOG.warn("{} removes group {}, whose node has not closed cleanly", settings, group, e);
            }
            veto.run();
            customStores.beginRemoval(group, incarnation);
            delete(group, incarnation);
            customStores.endRemoval(group);
            LOG.info("{} has removed its replica of group {}", settings, group);
        } finally {
            release(group);
        }
    }

    /** Removes the log before the other files: a crash must not leave a log without its snapshots or state. */
    private void delete(GroupId group, Incarnation incarnation) {
        ports.log().remove(group);
        observers.forEach(observer -> observer.removed(group));
        synchronized (this) {
            stored.remove(group);
        }
        if (ports.directory() != null) {
            ports.directory().delete(group, incarnation);
        }
    }

    public synchronized Optional<Incarnation> incarnation(GroupId group) {
        return Optional.ofNullable(stored.get(group));
    }

    private Incarnation requireStored(GroupId group) {
        return incarnation(group)
                .orElseThrow(() -> new IllegalArgumentException(settings + " has no replica of group " + group));
    }

    private synchronized void claim(GroupId group) {
        if (isClosing) {
            throw new IllegalStateException(settings + " is closed");
        }
        if (busy.putIfAbsent(group, new CompletableFuture<>()) != null) {
            throw new IllegalStateException("group " + group + " is being started or removed on " + settings);
        }
    }

    private void release(GroupId group) {
        CompletableFuture<Void> end;
        synchronized (this) {
            end = busy.remove(group);
        }
        if (end != null) {
            end.complete(null);
        }
    }

    /**
     * Waits for running starts and removals, closes the nodes, and then closes the shared resources. Further calls wait
     * for the first.
     */
    @Override
    public void close() {
        CompletableFuture<?>[] unfinished;
        boolean isFirst;
        synchronized (this) {
            isFirst = !isClosing;
            isClosing = true;
            unfinished = busy.values().toArray(CompletableFuture<?>[]::new);
        }
        if (!isFirst) {
            shared.ownLoops().await(closed, MAX_CLOSING_TIME);
            return;
        }
        try {
            Closing closing = new Closing();
            closing.run(() -> shared.ownLoops().await(CompletableFuture.allOf(unfinished), MAX_CLOSING_TIME));
            closing.run(() -> ParallelClosing.close(
                    running.values().stream().map(Replica::node).toList(),
                    shared.ownLoops(),
                    closer,
                    settings.config().electionTimeout()));
            closing.run(shared::close);
            closing.finish();
        } finally {
            closed.complete(null);
        }
    }
}
