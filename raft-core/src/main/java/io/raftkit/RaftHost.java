package io.raftkit;

import io.raftkit.deployment.LocalHost;
import io.raftkit.deployment.Step;
import io.raftkit.host.ClientPorts;
import io.raftkit.host.FirstMembers;
import io.raftkit.host.GroupNames;
import io.raftkit.host.GroupPlan;
import io.raftkit.host.HostPorts;
import io.raftkit.host.HostRisks;
import io.raftkit.host.HostSettings;
import io.raftkit.host.LogBound;
import io.raftkit.host.MissingReplicas;
import io.raftkit.host.Replica;
import io.raftkit.host.Replicas;
import io.raftkit.host.StoredClusters;
import io.raftkit.host.placement.Placement;
import io.raftkit.model.ClusterId;
import io.raftkit.model.DrainProgress;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftKitVersion;
import io.raftkit.model.Risk;
import io.raftkit.phrases.Causes;
import io.raftkit.phrases.Log;
import io.raftkit.runtime.Entrance;
import io.raftkit.spi.RiskSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs many Raft groups in one process, on one port, one log and a few threads. Each group is an ordinary {@link
 * RaftNode}.
 *
 * <pre>{@code
 * RaftHost host = RaftHost.builder()
 *         .id(NodeId.of("n1")).address("host1:7000")
 *         .directory(directory)
 *         .transport(NettyTransport.tls(TlsOptions.pem(certificate, key, trust)))
 *         .start();
 * RaftNode orders = host.group("orders-7")
 *         .members("n1=host1:7000", "n2=host2:7000", "n3=host3:7000")
 *         .stateMachine(new Orders())
 *         .start();
 * }</pre>
 *
 * <p>The data of a group on one host is a <i>replica</i>. Closing a node keeps its replica; only {@link #remove} and
 * {@link #move} delete it. All methods may be called from any thread.
 */
public final class RaftHost implements AutoCloseable {
    private static final Log LOG = Log.of(RaftHost.class);

    static {
        LocalHost.findWith(host -> ((RaftHost) host).steps);
        Entrance.findWith(RaftHost.class, host -> host.entrance);
    }

    private final HostSettings settings;
    private final @Nullable Consumer<GroupBuilder> setup;
    private final HostedNodes nodes;
    private final Replicas replicas;
    private final Placement placement;
    private final ClientPorts clientPorts;
    private final MissingReplicas missing;
    private final StoredClusters clusters;
    private final HostSteps steps;
    private final Entrance entrance;
    private final List<RiskSource> riskSources = new CopyOnWriteArrayList<>();

    RaftHost(HostSettings settings, HostPorts ports, @Nullable Consumer<GroupBuilder> setup) {
        LOG.info("{} starts with RaftKit {}", settings, RaftKitVersion.current());
        this.settings = settings;
        this.setup = setup;
        this.replicas = new Replicas(settings, ports);
        this.entrance = new Entrance(
                ports.transport(),
                () -> replicas.running().stream().map(Replica::node).toList());
        LogBound logBound = new LogBound(settings, ports.log(), replicas);
        this.nodes = new HostedNodes(logBound::check, logBound::measured);
        this.placement = new Placement(settings, replicas, this::arriving, ports.directory(), nodes::isDiskFull);
        replicas.observe(nodes);
        replicas.shared().transport().listen(nodes);
        replicas.observe(logBound);
        riskSources.add(logBound);
        this.clientPorts = new ClientPorts(settings.id(), replicas.shared().transport());
        replicas.shared().transport().listen(clientPorts);
        this.missing = new MissingReplicas(settings, replicas);
        replicas.observe(missing);
        this.clusters = new StoredClusters(settings, ports, replicas.shared());
        replicas.observe(clusters);
        replicas.shared().transport().listen(missing);
        riskSources.addAll(List.of(replicas.shared(), missing, placement));
        Optional.ofNullable(ports.directory()).ifPresent(riskSources::add);
        this.steps = new HostSteps(this, replicas, placement, new RecoverySteps(settings, replicas, this::arriving));
    }

    /** Creates a builder without settings. */
    public static RaftHostBuilder builder() {
        return new RaftHostBuilder();
    }

    RaftHost start() {
        try {
            replicas.open(nodes);
            nodes.found(replicas.stored());
            if (setup != null) {
                Set<GroupId> stored = replicas.shared().watch().whileStarting(this::startStored);
                LOG.info(
                        "{} has started {} of {} stored groups",
                        settings,
                        replicas.running().size(),
                        stored.size());
            }
            placement.start();
        } catch (RuntimeException | Error e) {
            try {
                close();
            } catch (RuntimeException alsoFailed) {
                e.addSuppressed(alsoFailed);
            }
            Causes.blameInterrupt(settings, e);
            throw e;
        }
        return this;
    }

    /** Starts the stored groups, and returns them. If one group fails to start, the others still start. */
    private Set<GroupId> startStored() {
        Set<GroupId> stored = replicas.stored();
        for (GroupId group : stored) {
            try {
                GroupBuilder builder = group(group);
                if (builder.hasStateMachine()) {
                    replicas.resume(builder.plan());
                }
            } catch (RuntimeException e) {
                nodes.notStarted(group, e);
                LOG.warn("{} keeps the replica of group {}, but has not started it: {}", settings, group, e.toString());
                LOG.debug("{} has not started group {}", settings, group, e);
            }
            if (replicas.running(group).isEmpty()) {
                clusters.read(group);
            }
        }
        return stored;
    }

    private GroupPlan arriving(GroupId group) {
        GroupBuilder builder = group(group);
        if (!builder.hasStateMachine()) {
            throw new IllegalStateException("its application sets up no state machine in RaftHostBuilder.groups(..)");
        }
        return builder.plan();
    }

    ClusterId storedCluster(GroupId group) {
        return clusters.of(group);
    }

    RaftNode start(GroupPlan plan) {
        FirstMembers first = plan.members();
        if (first != null && !replicas.isStored(plan.group())) {
            placement.names().requireFree(plan.group(), first);
        }
        return nodeOf(replicas.start(plan));
    }

    RaftNode startNew(GroupPlan plan) {
        return nodeOf(replicas.createWaiting(plan, () -> {}));
    }

    private RaftNode nodeOf(Replica replica) {
        return nodes.node(replica.group()).orElseGet(() -> new RaftNode(replica.node())); // if already closed
    }

    /** The id of this host, and of each of its nodes. */
    public NodeId id() {
        return settings.id();
    }

    /** The id of this host, and the address on which it listens. */
    public Endpoint endpoint() {
        return settings.self();
    }

    String zone() {
        return settings.zone();
    }

    /**
     * Returns a builder for a new group, or for a {@linkplain #stored stored} group that is not running. The
     * {@link RaftHostBuilder#groups} callback has already been applied to the builder.
     *
     * @throws IllegalArgumentException if the name is not a valid {@link GroupId}, or not a portable file name
     */
    public GroupBuilder group(String name) {
        return group(GroupId.of(name));
    }

    /** Like {@link #group(String)}. */
    public GroupBuilder group(GroupId group) {
        GroupNames.check(group);
        GroupBuilder builder = new GroupBuilder(this, settings, group);
        if (setup != null) {
            builder.setUpBy(setup);
        }
        return builder;
    }

    /** The node of a group, from its start until it is closed. */
    public Optional<RaftNode> node(GroupId group) {
        return nodes.node(group);
    }

    /** A copy of all nodes that are started and not closed, including failed ones, sorted by group. */
    public Map<GroupId, RaftNode> nodes() {
        return nodes.all();
    }

    /** A sorted copy of the groups that have a replica on this host, whether they run or not. */
    public Set<GroupId> stored() {
        return replicas.stored();
    }

    /**
     * The groups whose leaders count this host as a member, although it has no replica of them, as after the loss of
     * its disk. Each such group tolerates one failure fewer until this host {@linkplain GroupBuilder#join joins} it
     * again. A group appears here within ten election timeouts, and only while it has a leader.
     */
    public Set<GroupId> missing() {
        return missing.groups();
    }

    /**
     * Returns the risks of the shared components, and a summary of the groups' risks: one entry per kind, which lists
     * the first affected groups. For all risks of one group, see {@link RaftNode#risks}. Does not wake idle groups.
     */
    public List<Risk> risks() {
        Map<GroupId, List<Risk>> ofGroups = new HashMap<>();
        nodes().forEach((group, node) -> ofGroups.put(group, node.risks()));
        return HostRisks.summary(
                riskSources.stream()
                        .flatMap(each -> RiskSource.of(each).stream())
                        .distinct()
                        .toList(),
                ofGroups);
    }

    /** Includes the risks of an external component, such as a client port, in {@link #risks}. */
    public void addRiskSource(RiskSource source) {
        riskSources.add(source);
    }

    /** Undoes {@link #addRiskSource}. */
    public void removeRiskSource(RiskSource source) {
        riskSources.remove(source);
    }

    /**
     * The groups that this release cannot run: a later application version is active in a group in which this host
     * votes, or the check of the group's command and state types (its schema) failed at startup. Fail your readiness
     * probe unless this is empty, so that a rollback stops before those groups lose their majority. Replicas that were
     * created since the host's start do not count: a mistaken move or restore must not take a host out of service.
     *
     * <p>Also the groups in which this release has a new application version, and members without that version have
     * {@linkplain RaftNode#isOutvoted outvoted} its replica, so that a rollout stops here. A rollback ends that, and so
     * does the repair or removal of the replica.
     */
    public Set<GroupId> incompatible() {
        return nodes.incompatible();
    }

    /** Why a stored group did not start with the host; empty once it has started. */
    public Optional<Throwable> startFailure(GroupId group) {
        return nodes.startFailure(group);
    }

    /** The failure of the shared log or the transport, which stops all groups: close the host, and start it again. */
    public Optional<Throwable> failure() {
        return nodes.failure();
    }

    /** Whether {@link #stored} contains this group. */
    public boolean isStored(GroupId group) {
        return replicas.isStored(group);
    }

    /** The other servers that are members of at least one running group. */
    public Set<NodeId> peers() {
        return replicas.shared().transport().peers();
    }

    /**
     * Tells the other hosts where this one serves the clients of all its groups. A {@code ClientPort} calls this.
     *
     * @throws IllegalArgumentException if the address is not 1 to 512 printable characters
     */
    public void advertiseClientPort(String address) {
        clientPorts.advertise(address);
    }

    /**
     * The client addresses {@linkplain #advertiseClientPort advertised} by this host and by the peers it has had since
     * it started.
     */
    public List<Endpoint> clientPorts() {
        return clientPorts.all();
    }

    /** Adds a listener for nodes that start or are closed. Calls {@code started} immediately for each running node. */
    public void addListener(HostListener listener) {
        nodes.add(listener);
    }

    /** Removes a listener. */
    public void removeListener(HostListener listener) {
        nodes.remove(listener);
    }

    /**
     * Closes the node of a group, and deletes its replica permanently, with the snapshots and the state in the host's
     * directory. The members of the group do not change: to delete the group, remove its replica on each host.
     *
     * @throws IllegalArgumentException if the group has no replica on this host
     */
    public void remove(GroupId group) {
        replicas.remove(group);
    }

    /**
     * Moves this host's replica of a group to another host, whose application must {@linkplain RaftHostBuilder#groups
     * set up} the group. The target catches up, then takes this host's place among the members, and this host removes
     * its replica. The leader's host coordinates the move, so it works even if this host's disk is full. Cancelling the
     * future does not stop the move. The target may be {@linkplain #isDrained drained}.
     *
     * <p>The future fails with {@code InvalidRequestException} if the group does not run here, or the target refuses or
     * is a member already; {@code UnreachableException} if the target does not respond for ten election timeouts;
     * {@code OutcomeUnknownException} if the group makes no progress; and {@code NodeStoppedException}. The leader then
     * completes the move or undoes it. Call this again to continue, also after a restart. This host keeps its replica
     * until a member confirms the removal, and fails with {@code OutcomeUnknownException} if none does.
     *
     * <p>The move also succeeds if this host dies, provided that the other members form a majority. A target refuses a
     * group that uses a later version than the target runs. After a failed move, the target deletes its replica. If all
     * members have moved elsewhere before that, run {@code raftkit host clean} for the target.
     *
     * <p>The target becomes a voter only once it keeps up with the leader. The move continues while the target's lag
     * shrinks. If the group writes so fast that the lag reaches no new minimum for 30 election timeouts, reduce the
     * load and repeat the move.
     *
     * @throws IllegalArgumentException if the target is this host
     */
    public CompletableFuture<Void> move(GroupId group, Endpoint target) {
        return placement.move(group, target);
    }

    /**
     * {@linkplain #move Moves} all replicas of this host, a few at a time, each to one of the targets that is not a
     * member of the replica's group, or is an observer there. A target that refuses, such as a drained one, is skipped.
     * From now on, this host is {@linkplain #isDrained drained}. If the future is cancelled, no further move begins.
     *
     * <p>A move that fails does not stop the others. If replicas are left, the future fails with
     * {@code OutcomeUnknownException}, which names them. Call this again to continue, also after a restart.
     *
     * @param targets other hosts; this one is ignored
     * @param progress called after each move, one call at a time
     * @throws IllegalArgumentException if there is no target
     */
    public CompletableFuture<Void> drain(Collection<Endpoint> targets, Consumer<DrainProgress> progress) {
        return placement.drain(targets, progress);
    }

    /**
     * Whether a drain has begun since the last {@link #undrain}; a host with a directory remembers that after a
     * restart. A drained host receives no leadership transfers, and no replicas from drains or other automatic
     * placement. A group can still be created, joined or {@linkplain #move moved} here explicitly, which {@link #risks}
     * reports.
     */
    public boolean isDrained() {
        return placement.isDrained();
    }

    /**
     * Clears the {@linkplain #isDrained drained} mark, so that this host takes replicas and leaderships again, and ends
     * a running drain. Completes when the change is durable.
     */
    public CompletableFuture<Void> undrain() {
        return placement.run(new Step.MarkDrained(false));
    }

    /**
     * Closes all nodes in parallel, like {@link RaftNode#close}, and then the transport, the event loops and the log.
     * All replicas are kept.
     */
    @Override
    public void close() {
        placement.close();
        replicas.close();
    }
}
