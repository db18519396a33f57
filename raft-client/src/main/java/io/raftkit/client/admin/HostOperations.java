package io.raftkit.client.admin;

import static java.util.concurrent.CompletableFuture.failedFuture;

import io.raftkit.HostListener;
import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.deployment.HostContext;
import io.raftkit.deployment.HostFacts;
import io.raftkit.deployment.LocalHost;
import io.raftkit.deployment.Step;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.RaftException;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeGauges;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftKitVersion;
import io.raftkit.phrases.Causes;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Changes the replicas of one host. The host's HTTP and client ports share this object, so each port sees the work that
 * another has begun. No operation blocks, and each can be repeated. A refusal is thrown or fails the future, with a
 * {@link FailureCode}.
 */
public final class HostOperations {
    /**
     * The operations of each host, kept while the host has a port. The map is static because {@code ClientPort.open}
     * gets only the host.
     */
    private static final Map<RaftHost, HostOperations> OPEN = new HashMap<>();

    /** A move of a replica to the host {@code target}, which is in progress or has failed. */
    public record Move(NodeId target, CompletableFuture<Void> result) {}

    /** The parts of a {@link HostContext} that only the host's server knows. */
    public record ServerFacts(BooleanSupplier hasLostMostGroups, boolean neverBootstraps) {}

    private static final int POLL_MILLIS = 50;

    /** Limits the wait for bootstrap: longer than the default bootstrap delay, and shorter than client timeouts. */
    private static final int MAX_POLLS = 60;

    private final RaftHost host;
    private final Workers workers;
    private final Restores restores;
    private final Map<GroupId, Move> moves = new ConcurrentHashMap<>();

    /** Forgets a failed move when the group's node closes, so that the failure is not reported for the next node. */
    private final HostListener forgetting = new HostListener() {
        @Override
        public void closed(GroupId group, RaftNode node) {
            moves.computeIfPresent(group, (name, move) -> move.result().isDone() ? null : move);
        }
    };

    /** One function per open client port. Given a token, it returns access to the other hosts through that port. */
    private final List<Function<String, OtherHosts>> clientPorts = new CopyOnWriteArrayList<>();

    private final List<Endpoint> listed;
    private final @Nullable ServerFacts server;
    private final Runnable onChange;
    private volatile @Nullable CompletableFuture<Void> drain;

    /** Guarded by this object. */
    private List<NodeId> drainTargets = List.of();

    private HostOperations(
            RaftHost host,
            List<Endpoint> listed,
            @Nullable Path uploads,
            @Nullable ServerFacts server,
            Runnable onChange) {
        this.host = host;
        this.listed = listed;
        this.workers = new Workers(host.id());
        this.restores = new Restores(host, workers, uploads);
        this.server = server;
        this.onChange = onChange;
        host.addListener(forgetting);
    }

    /**
     * Creates the operations for a server's host. Call this before opening any port, and {@link #stop} at shutdown.
     *
     * @param listed the other hosts that the server's settings list
     * @param uploads the directory for backups that arrive; null for a server in memory
     * @param onChange called when a replica was removed or has moved
     */
    public static HostOperations ofServer(
            RaftHost host, List<Endpoint> listed, @Nullable Path uploads, ServerFacts server, Runnable onChange) {
        if (uploads != null) {
            Restores.clear(uploads);
        }
        HostOperations operations = new HostOperations(host, listed, uploads, server, onChange);
        synchronized (OPEN) {
            OPEN.put(host, operations);
        }
        return operations;
    }

    /** Registers a client port, and returns its host's operations. The port must call {@link #portClosed} later. */
    public static HostOperations portOpens(RaftHost host, Function<String, OtherHosts> port) {
        synchronized (OPEN) {
            HostOperations operations = OPEN.computeIfAbsent(
                    host,
                    key -> new HostOperations(
                            host, List.of(), Path.of(System.getProperty("java.io.tmpdir")), null, () -> {}));
            operations.clientPorts.add(port);
            return operations;
        }
    }

    public void portClosed(Function<String, OtherHosts> port) {
        synchronized (OPEN) {
            if (clientPorts.remove(port) && clientPorts.isEmpty() && server == null) {
                close();
            }
        }
    }

    /** Refuses further changes, and waits up to a minute for those that are running on the {@link Workers}. */
    public void stop() {
        close();
        workers.awaitEnd();
    }

    private void close() {
        synchronized (OPEN) {
            OPEN.remove(host, this);
        }
        host.removeListener(forgetting);
        workers.close();
        restores.close();
    }

    /**
     * Access to the other hosts through their client ports; {@link OtherHosts#NONE} if this host has no client port.
     */
    public OtherHosts atClientPorts(String token) {
        return clientPorts.stream().findFirst().map(port -> port.apply(token)).orElse(OtherHosts.NONE);
    }

    /** This host's {@link HostFacts}, including the ids of all other hosts that it or its ports know. */
    public HostFacts facts() {
        Set<NodeId> others = new TreeSet<>(host.peers());
        others.addAll(atClientPorts("").known());
        Stream.concat(listed.stream(), host.clientPorts().stream()).forEach(each -> others.add(each.id()));
        others.remove(host.id());
        return LocalHost.of(host)
                .facts()
                .with(new HostContext(
                        RaftKitVersion.current(),
                        host.risks(),
                        List.copyOf(host.missing()),
                        List.copyOf(others),
                        unconnected(),
                        host.failure().isPresent()
                                || !host.incompatible().isEmpty()
                                || (server != null && server.hasLostMostGroups().getAsBoolean()),
                        server != null && server.neverBootstraps()));
    }

    private List<NodeId> unconnected() {
        Set<NodeId> peers = new TreeSet<>(host.peers());
        host.stored().stream()
                .takeWhile(group -> !peers.isEmpty())
                .flatMap(group -> host.node(group).stream())
                .flatMap(node -> node.gauges().peers().stream())
                .filter(NodeGauges.Peer::isConnected)
                .forEach(peer -> peers.remove(peer.id()));
        return List.copyOf(peers);
    }

    /** The unconnected members of groups that have begun. The hosts of a new group may still be connecting. */
    private List<NodeId> down() {
        return unconnected().stream()
                .filter(peer -> host.stored().stream()
                        .flatMap(group -> host.node(group).stream())
                        .anyMatch(node -> node.status().configuration().concerns(peer)))
                .toList();
    }

    /** Runs a step of a job. */
    public CompletableFuture<Void> run(Step step) {
        if (step instanceof Step.Create create) {
            return workers.run(
                    create.group(), () -> LocalHost.of(host).run(step).join());
        }
        return LocalHost.of(host).run(step).whenComplete((done, failure) -> onChange.run());
    }

    public Restores restores() {
        return restores;
    }

    /** Creates and starts a replica. Also succeeds if the replica already runs with these members. */
    public CompletableFuture<Void> create(GroupId group, List<Endpoint> members, OtherHosts others) {
        List<NodeId> ids = GroupRules.ids(members);
        List<NodeId> strangers = host.isStored(group) ? List.of() : GroupRules.except(others.known(), ids);
        CompletableFuture<?> check = GroupRules.find(group, strangers, others).thenAccept(found -> {
            GroupRules.requireFreeName(group, ids, found);
            if (!host.isStored(group)) {
                GroupRules.requireNoneDown(group, GroupRules.except(down(), ids));
            }
        });
        return workers.run(group, check, () -> {
                    RaftNode node = host.node(group)
                            .orElseGet(() -> host.group(group).members(members).start());
                    List<NodeId> present = members(group);
                    if (!present.isEmpty() && !present.equals(ids)) {
                        throw GroupRules.otherMembers(group, present);
                    }
                    NodeHealth health = node.health();
                    if (!health.isLive()) {
                        throw FailureCode.GROUP_EXISTS.failure("group " + group + " exists, but " + health.reason());
                    }
                })
                .thenCompose(started -> awaitBeginning(group, members));
    }

    /**
     * Checks the requested members against a replica that may not have bootstrapped yet. Such a replica keeps the
     * members and addresses from the request that created it, so a request with different ones must not report success.
     */
    private CompletableFuture<Void> awaitBeginning(GroupId group, List<Endpoint> members) {
        List<Endpoint> first = LocalHost.of(host).firstMembers(group);
        if (Set.copyOf(first).equals(Set.copyOf(members))) {
            return awaitMembers(group, members.size() == 1 ? MAX_POLLS : 0);
        }
        List<NodeId> ids = GroupRules.ids(members);
        boolean mayBeSame = first.isEmpty() || GroupRules.ids(first).equals(ids);
        return awaitMembers(group, mayBeSame ? MAX_POLLS : 0).thenRun(() -> {
            if (!members(group).equals(ids)) {
                throw GroupRules.notBegun(group, first);
            }
        });
    }

    /**
     * Polls until the group has bootstrapped, so that the caller's next request can use it. Even a single-member group
     * delays its bootstrap, in case a former cluster contacts it. Completes normally after the last poll in any case.
     */
    private CompletableFuture<Void> awaitMembers(GroupId group, int polls) {
        boolean isWaiting = host.node(group)
                .filter(node -> node.status().configuration().members().isEmpty())
                .isPresent();
        if (polls == 0 || !isWaiting) {
            return CompletableFuture.allOf();
        }
        return new CompletableFuture<Integer>()
                .completeOnTimeout(polls - 1, POLL_MILLIS, TimeUnit.MILLISECONDS)
                .thenCompose(left -> awaitMembers(group, left));
    }

    /** Creates and starts a replica that asks the known members to add it, unless a replica is already running. */
    public CompletableFuture<Void> join(GroupId group, List<Endpoint> known, OtherHosts others) {
        List<NodeId> ids = GroupRules.ids(known);
        List<NodeId> asked = GroupRules.except(ids, List.of(host.id()));
        if (asked.isEmpty()) {
            throw FailureCode.INVALID.failure("host " + host.id() + " cannot join itself: name a member of the group");
        }
        CompletableFuture<?> check = GroupRules.find(group, host.isStored(group) ? List.of() : asked, others)
                .thenAccept(found -> GroupRules.requireJoinable(group, found));
        return workers.run(group, check, () -> {
            if (host.node(group).isEmpty()) {
                host.group(group).join(known.toArray(Endpoint[]::new)).start();
            }
        });
    }

    /** Starts a stored replica that is not running, or restarts one that has failed. */
    public CompletableFuture<Void> start(GroupId group) {
        return workers.run(group, () -> {
            requireStored(group);
            host.node(group).filter(node -> !node.health().isLive()).ifPresent(RaftNode::close);
            if (host.node(group).isEmpty()) {
                host.group(group).start();
            }
        });
    }

    /** Deletes the local replica, without changing the group's membership. */
    public CompletableFuture<Void> remove(GroupId group) {
        return workers.run(group, () -> {
            requireStored(group);
            host.remove(group);
            onChange.run();
        });
    }

    /** Moves a replica. If the same move is already in progress, waits for it. */
    public synchronized CompletableFuture<Void> move(GroupId group, Endpoint target) {
        Move running = moves.get(group);
        if (running != null && !running.result().isDone()) {
            if (!running.target().equals(target.id())) {
                throw FailureCode.CONFLICT.failure("group " + group + " is moving to " + running.target());
            }
            return running.result().copy();
        }
        if (host.node(group).isEmpty()) {
            throw absent(host, group);
        }
        Move move = new Move(target.id(), placed(host.move(group, target)));
        moves.put(group, move);
        var _ = move.result().thenRun(() -> moves.remove(group, move));
        return move.result().copy();
    }

    /** Moves all replicas away. Joins a drain in progress, provided that its targets are all among {@code targets}. */
    public synchronized CompletableFuture<Void> drain(Collection<Endpoint> targets) {
        CompletableFuture<Void> running = drain;
        List<NodeId> ids = targets.stream().map(Endpoint::id).toList();
        if (running == null || running.isDone()) {
            running = placed(host.drain(targets, progress -> onChange.run()));
            drain = running;
            drainTargets = ids;
        } else if (!ids.containsAll(drainTargets)) {
            throw FailureCode.CONFLICT.failure(host.id() + " is being drained already, to " + drainTargets);
        }
        return running.copy();
    }

    /** Reports an invalid move or drain as a conflict: at this stage, the cause is the membership or the target. */
    private CompletableFuture<Void> placed(CompletableFuture<Void> change) {
        return change.whenComplete((done, failure) -> onChange.run())
                .exceptionallyCompose(failure -> failedFuture(
                        Causes.of(failure) instanceof InvalidRequestException
                                ? FailureCode.CONFLICT.failure(FailureCode.reason(failure))
                                : failure));
    }

    public Optional<Move> lastMove(GroupId group) {
        return Optional.ofNullable(moves.get(group));
    }

    public Optional<CompletableFuture<Void>> lastDrain() {
        return Optional.ofNullable(drain);
    }

    /** The sorted members that a replica knows; empty if the replica is stopped or has not bootstrapped. */
    public List<NodeId> members(GroupId group) {
        requireStored(group);
        return host.node(group).stream()
                .flatMap(node -> node.status().configuration().endpoints().stream())
                .map(Endpoint::id)
                .sorted()
                .toList();
    }

    private void requireStored(GroupId group) {
        if (!host.isStored(group)) {
            throw noGroup(host.id(), group);
        }
    }

    /** The failure for a request to a group that this host does not have, or that is not running. */
    public static RaftException absent(RaftHost host, GroupId group) {
        if (!host.isStored(group)) {
            return noGroup(host.id(), group);
        }
        String cause = host.startFailure(group)
                .map(failure -> ": it could not be started: " + FailureCode.reason(failure))
                .orElse("");
        return FailureCode.NOT_RUNNING.failure("group " + group + " does not run on host " + host.id() + cause
                + "; start it with POST /groups/" + group + "/start, or 'raftkit group start'");
    }

    public static RaftException noGroup(NodeId host, GroupId group) {
        return FailureCode.NO_GROUP.failure(
                "host " + host + " has no group " + group + ": see GET /groups, or 'raftkit group list'");
    }
}
