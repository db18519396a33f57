package io.raftkit;

import io.raftkit.host.FirstMembers;
import io.raftkit.host.GroupPlan;
import io.raftkit.host.HostSettings;
import io.raftkit.host.ReplicaPorts;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.Suffrage;
import io.raftkit.recovery.Restore;
import io.raftkit.runtime.Entrance;
import io.raftkit.runtime.NodeRuntime;
import io.raftkit.runtime.startup.NodePorts;
import io.raftkit.spi.Admission;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.NodeListener;
import io.raftkit.spi.SnapshotPolicy;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.SnapshotStream;
import io.raftkit.spi.StateMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sets up one group of a {@link RaftHost}. Required: a state machine, and for a new replica, {@link #members} or
 * {@link #join}. Settings that are not described here are those of {@link RaftNodeBuilder}.
 *
 * <p>There is no {@code nonBlocking()} setting, because groups share an event loop: one state machine that blocked that
 * loop would stop all groups.
 */
public final class GroupBuilder {
    private final RaftHost host;
    private final HostSettings settings;
    private final GroupId group;
    final RaftNodeBuilder node;
    private @Nullable FirstMembers members;
    private Admission admission = NodePorts.NO_ADMISSION_CHOSEN;
    private GroupPlan.@Nullable Source<StateMachine> stateMachine;
    private GroupPlan.@Nullable Source<LogStore> log;
    private GroupPlan.@Nullable Source<SnapshotStore> snapshots;
    private @Nullable Runnable onRemoval;

    /** Whether the stores come from the host's {@code groups(..)} callback, which can create new instances of them. */
    private boolean hasStoresOfSetup;

    private boolean isOfSetup;
    private @Nullable Boolean localCheckpoint;

    GroupBuilder(RaftHost host, HostSettings settings, GroupId group) {
        this.host = host;
        this.settings = settings;
        this.group = group;
        this.node = RaftNode.builder()
                .id(settings.id())
                .group(group)
                .config(settings.config())
                .random(settings.newRandom());
    }

    /** The name of the group. */
    public GroupId id() {
        return group;
    }

    /** The initial members of a new group, this host included, as {@code id=address}. */
    public GroupBuilder members(String... endpoints) {
        return members(Stream.of(endpoints).map(Endpoint::parse).toList());
    }

    /** The initial members of a new group, including this host. Not needed to restart an existing replica. */
    public GroupBuilder members(Collection<Endpoint> endpoints) {
        members = new FirstMembers(List.copyOf(endpoints), null);
        return this;
    }

    /** Adds this host to a group that runs on the known hosts, like {@link RaftNodeBuilder#join}. */
    public GroupBuilder join(Endpoint... known) {
        return joinAs(Suffrage.LEARNER, known);
    }

    /** Adds this host like {@link #join}, as a learner or as an observer, which never becomes a voter. */
    public GroupBuilder joinAs(Suffrage suffrage, Endpoint... known) {
        Stream<Endpoint> others = Stream.of(known).filter(each -> !each.id().equals(settings.id()));
        members = new FirstMembers(
                Stream.concat(Stream.of(settings.self()), others).toList(), suffrage);
        return this;
    }

    /** The application, which applies commands and answers queries. */
    public GroupBuilder stateMachine(StateMachine value) {
        stateMachine = new GroupPlan.Given<>(value);
        return this;
    }

    /**
     * Opens the state machine in a directory of its own, which the host deletes with the replica. {@code opener}
     * must create the directory if it does not exist. If the state machine is {@link AutoCloseable}, the host closes it
     * after the node.
     */
    public GroupBuilder stateMachine(Function<Path, ? extends StateMachine> opener) {
        stateMachine = new GroupPlan.InDirectory<>(opener);
        return this;
    }

    /**
     * Gives the group a separate log instead of the host's shared log, for example the log of a former standalone node.
     * Set the log at every start. The node closes the log, but removing the replica does not delete it: see
     * {@link #onRemoval}. If data is left over, a later replica that joins or moves here clears the log, whereas
     * creating a new group on that log fails.
     */
    public GroupBuilder log(LogStore value) {
        log = new GroupPlan.Given<>(value);
        hasStoresOfSetup = false;
        return this;
    }

    /** Opens the group's own log in a directory that the host creates, and deletes with the replica. */
    public GroupBuilder log(Function<Path, ? extends LogStore> opener) {
        log = new GroupPlan.InDirectory<>(opener);
        hasStoresOfSetup = false;
        return this;
    }

    /**
     * Sets a callback that deletes the data of the group's stores outside the host's directory, such as database
     * tables. Runs when the replica has been removed or has moved away, after its stores are closed and before the
     * group can be created again. The callback is not repeated after an exception or a crash.
     */
    public GroupBuilder onRemoval(Runnable deletion) {
        onRemoval = deletion;
        return this;
    }

    /**
     * Gives the group its own snapshot store instead of the host's. The node closes the store, but removing the replica
     * does not delete its data: see {@link #onRemoval}.
     */
    public GroupBuilder snapshots(SnapshotStore value) {
        snapshots = new GroupPlan.Given<>(value);
        hasStoresOfSetup = false;
        return this;
    }

    /**
     * Opens the snapshot store in a directory of its own, which the host deletes with the replica: for example, {@code
     * FileSnapshotStore.open(directory, 1, compression).ofReplica()}.
     */
    public GroupBuilder snapshots(Function<Path, ? extends SnapshotStore> opener) {
        snapshots = new GroupPlan.InDirectory<>(opener);
        hasStoresOfSetup = false;
        return this;
    }

    /** Limits and timeouts; default those of the host. */
    public GroupBuilder config(RaftConfig value) {
        node.config(value);
        return this;
    }

    /** See {@link RaftNodeBuilder#listener}. */
    public GroupBuilder listener(NodeListener value) {
        node.listener(value);
        return this;
    }

    /** See {@link RaftNodeBuilder#addListener}. */
    public GroupBuilder addListener(NodeListener value) {
        node.addListener(value);
        return this;
    }

    /** See {@link RaftNodeBuilder#admission}. */
    public GroupBuilder admission(Admission value) {
        admission = value;
        return this;
    }

    /** See {@link RaftNodeBuilder#snapshotPolicy}. */
    public GroupBuilder snapshotPolicy(SnapshotPolicy value) {
        node.snapshotPolicy(value);
        return this;
    }

    /** See {@link RaftNodeBuilder#neverBootstrap}. */
    public GroupBuilder neverBootstrap() {
        node.neverBootstrap();
        return this;
    }

    /** See {@link RaftNodeBuilder#keepVoters}. */
    public GroupBuilder keepVoters(int value) {
        node.keepVoters(value);
        return this;
    }

    /** See {@link RaftNodeBuilder#replaceAfter}. */
    public GroupBuilder replaceAfter(Duration value) {
        node.replaceAfter(value);
        return this;
    }

    /** See {@link RaftNodeBuilder#removeAfter}. */
    public GroupBuilder removeAfter(Duration value) {
        node.removeAfter(value);
        return this;
    }

    /** See {@link RaftNodeBuilder#linger}. */
    public GroupBuilder linger(Duration value) {
        node.linger(value);
        return this;
    }

    /**
     * See {@link RaftNodeBuilder#holdVersion}. If the host's other groups are holding back the same version, a new
     * group starts with their active version, and also waits for confirmation.
     */
    public GroupBuilder holdVersion(boolean value) {
        node.holdVersion(value);
        return this;
    }

    /** See {@link RaftNodeBuilder#acceptResultsBefore}. */
    public GroupBuilder acceptResultsBefore(Instant value) {
        node.acceptResultsBefore(value);
        return this;
    }

    /**
     * See {@link RaftNodeBuilder#checkpointTimeout}. When the host closes, the timeouts of all groups run concurrently.
     */
    public GroupBuilder checkpointTimeout(Duration value) {
        node.checkpointTimeout(value);
        return this;
    }

    /**
     * Whether a clean stop saves the state, unencrypted, in the host's directory if the group's snapshot store is not a
     * {@link io.raftkit.spi.CheckpointStore}. Until this is set, such a group saves no checkpoint, and reports a
     * {@code SETUP} risk.
     */
    public GroupBuilder localCheckpoint(boolean value) {
        localCheckpoint = value;
        return this;
    }

    /** See {@link RaftNodeBuilder#outvoteReplicas}. */
    public GroupBuilder outvoteReplicas(boolean value) {
        node.outvoteReplicas(value);
        return this;
    }

    /** See {@link RaftNodeBuilder#newestFeatures}. */
    public GroupBuilder newestFeatures(int value) {
        node.newestFeatures(value);
        return this;
    }

    /** See {@link RaftNodeBuilder#applicationVersion}. */
    public GroupBuilder applicationVersion(int value) {
        node.applicationVersion(value);
        return this;
    }

    /**
     * Starts the node of this group, and first creates its replica if the host has none. Before it creates a group, a
     * server asks the other hosts in its list, and waits up to two election timeouts for a silent one. So do not create
     * groups in the callback of a future.
     *
     * @throws IllegalStateException if the group runs already, a required setting is missing, or another host in a
     *     server's list has a group of this name
     * @throws IllegalArgumentException if the host is not among the members, or a member is named twice
     * @throws io.raftkit.error.StorageException if the stores of the group are corrupt, or belong to another node
     */
    public RaftNode start() {
        return host.start(plan());
    }

    /**
     * Creates the replica from a backup, and starts its node as the only member of a new group, as {@link Restore}
     * describes. Other hosts {@link #join} it. If this fails, the host has no replica of the group.
     *
     * <p>If the group name is unchanged, the restored group supersedes the original group: clients that reach both use
     * the restored group. To test a backup, restore it under another group name or in another deployment.
     *
     * @param progress called repeatedly with the number of bytes written so far
     * @throws IllegalStateException if the host has a replica of the group, or a store instance was set outside the
     *     host's {@code groups(..)} callback
     * @throws IOException if the backup is corrupt, or the snapshot cannot be written
     */
    public RaftNode restore(SnapshotStream backup, LongConsumer progress) throws IOException {
        try {
            return host.startNew(plan().filledBy(new GroupPlan.Filling(storesToFill(), (emptyLog, emptySnapshots) -> {
                try {
                    Restore.as(group, settings.self()).into(emptyLog, emptySnapshots, backup, progress);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            })));
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private GroupPlan storesToFill() {
        if (!plan().hasGivenStores()) {
            return plan();
        }
        if (!hasStoresOfSetup) {
            throw new IllegalStateException("group " + group + " does not use the log and the snapshots of " + settings
                    + ": fill its own stores with Restore, then start it");
        }
        GroupBuilder again = host.group(group);
        again.stateMachine = stateMachine;
        return again.plan();
    }

    void setUpBy(Consumer<GroupBuilder> setup) {
        setup.accept(this);
        hasStoresOfSetup = true;
        isOfSetup = hasStateMachine();
    }

    boolean hasStateMachine() {
        return stateMachine != null;
    }

    GroupPlan plan() {
        if (stateMachine == null) {
            throw new IllegalStateException("group " + group + " needs stateMachine(..): set it before start()");
        }
        Entrance.of(host).check(admission);
        return new GroupPlan(
                group,
                members,
                stateMachine,
                log,
                snapshots,
                this::assemble,
                null,
                onRemoval,
                isOfSetup,
                localCheckpoint);
    }

    private NodeRuntime assemble(FirstMembers first, ReplicaPorts ports) {
        node.beginning(first.members(), first.joinAs());
        if (ports.snapshots() != null) {
            node.snapshots(ports.snapshots());
        }
        return node.stateMachine(ports.stateMachine())
                .admission(admission)
                .log(ports.log())
                .transport(ports.transport())
                .loops(ports.loops())
                .runtime(ports.hosting());
    }
}
