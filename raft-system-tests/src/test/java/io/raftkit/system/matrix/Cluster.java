package io.raftkit.system.matrix;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.NodeOptions;
import io.raftkit.RaftNode;
import io.raftkit.error.NotLeaderException;
import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.error.ProposalLostException;
import io.raftkit.error.RaftException;
import io.raftkit.error.ReadTimeoutException;
import io.raftkit.fixtures.Eventually;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemorySharedLog;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.Snapshot;
import io.raftkit.recovery.Survivor;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.NodeListener;
import io.raftkit.spi.SharedLog;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.StateMachine;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The running nodes of one cell. Every wait ends as soon as one of them has failed.
 *
 * <p>{@code TestCluster} does not fit here: it builds the nodes itself, and its members are fixed.
 */
final class Cluster implements AutoCloseable {
    /** A snapshot is taken, or a state on disk committed, after so many entries. */
    static final int SNAPSHOT_ENTRIES = 8;

    static final RaftConfig CONFIG = RaftConfig.builder()
            .electionTimeout(Duration.ofMillis(400))
            .heartbeatInterval(Duration.ofMillis(80))
            .snapshotEntries(SNAPSHOT_ENTRIES)
            .trailingEntries(4)
            .trailingBytes(512)
            .build();

    private static final long ANSWER_LIMIT_SECONDS = 180;

    private record Running(RaftNode node, Runnable close, State.Opened state) {}

    private final Map<Host, Running> running = new LinkedHashMap<>();
    private final Queue<NodeId> installedSnapshots = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<Void> failed = new CompletableFuture<>();
    private final Map<NodeId, Long> readyTerms = new ConcurrentHashMap<>();
    private final Cell cell;

    Cluster(Cell cell) {
        this.cell = cell;
    }

    Cell cell() {
        return cell;
    }

    /** Builds and starts a node with this version of the application. */
    RaftNode start(Host host, Launch launch, int version) {
        return start(host, launch, version, cell.snapshots());
    }

    /** Starts a node whose snapshot store may differ from that of the cell. */
    RaftNode start(Host host, Launch launch, int version, Snapshots snapshots) {
        State.Opened state = cell.state().open(cell, host);
        Runnable close = () -> {};
        try {
            RaftNode node;
            StateMachine machine = cell.sharing().combine(state.machine(), cell.commands(), version);
            if (cell.wiring() == Wiring.ON_HOST) {
                HostedNode hosted = new HostedNode(cell.with(snapshots), host);
                close = hosted::close;
                node = hosted.start(launch, machine, version, listener(host));
            } else {
                NodeOptions complete = launch.options()
                        .with(each ->
                                each.config(CONFIG).applicationVersion(version).listener(listener(host)));
                node = cell.wiring()
                        .build(cell.with(snapshots), host, machine, complete)
                        .start();
                close = node::close;
            }
            running.put(host, new Running(node, close, state));
            return node;
        } catch (RuntimeException e) {
            close.run();
            state.close();
            throw e;
        }
    }

    private NodeListener listener(Host host) {
        readyTerms.remove(host.endpoint.id());
        return new NodeListener() {
            @Override
            public void leaderReady(long term) {
                readyTerms.put(host.endpoint.id(), term);
            }

            @Override
            public void snapshotInstalled(Snapshot snapshot) {
                installedSnapshots.add(host.endpoint.id());
            }

            @Override
            public void failed(Throwable cause) {
                failed.completeExceptionally(new AssertionError(host.endpoint.id() + " has failed: " + cause, cause));
            }
        };
    }

    /** Closes a node. If its log is durable, its process ends too; otherwise that would be the end of its data. */
    void stop(Host host) {
        Running stopped = Objects.requireNonNull(running.remove(host));
        try {
            stopped.close().run();
        } finally {
            stopped.state().close();
        }
        if (cell.log().isDurable) {
            host.endProcess();
        }
    }

    void stopAll() {
        List.copyOf(running.keySet()).forEach(this::stop);
    }

    /** Makes a stopped member the only member of a new cluster. */
    void recover(Host host) {
        if (cell.wiring() == Wiring.ON_HOST && cell.log().isShared()) {
            SharedLog shared = cell.log().shared(host);
            HostedNode.withLog(
                    shared,
                    host,
                    log -> recover(
                            host,
                            log,
                            shared instanceof MemorySharedLog memory
                                    ? memory.snapshots(GroupId.DEFAULT)
                                    : new MemorySnapshotStore()));
        } else {
            LogStore log = cell.log().create(host);
            recover(host, log, log instanceof MemoryLogStore memory ? memory.snapshots() : new MemorySnapshotStore());
        }
    }

    private void recover(Host host, LogStore log, SnapshotStore byDefault) {
        NodeId id = host.endpoint.id();
        SnapshotStore snapshots = cell.snapshots().create(host).orElse(byDefault);
        try (State.Opened state = cell.state().open(cell, host);
                Survivor survivor = state.machine() instanceof DurableStateMachine durable
                        ? Survivor.open(GroupId.DEFAULT, id, log, snapshots, durable)
                        : Survivor.open(GroupId.DEFAULT, id, log, snapshots)) {
            survivor.beginNewCluster(host.endpoint.address());
        }
    }

    /** The running nodes, in the order of their starts. */
    List<RaftNode> nodes() {
        return running.values().stream().map(Running::node).toList();
    }

    RaftNode node(Host host) {
        return Objects.requireNonNull(running.get(host)).node();
    }

    /** How often a node has restored a snapshot. */
    int installedSnapshots() {
        return installedSnapshots.size();
    }

    boolean hasInstalledSnapshot(NodeId id) {
        return installedSnapshots.contains(id);
    }

    void await(String what, BooleanSupplier condition) {
        Eventually.holds(what, () -> {
            requireNoFailure();
            return condition.getAsBoolean();
        });
    }

    /** Waits until all running nodes are voters that know a leader. */
    void awaitVoters() {
        await(
                "all nodes to vote and know a leader",
                () -> nodes().stream()
                        .allMatch(node -> node.health().isReady()
                                && nodes().stream()
                                        .allMatch(other ->
                                                node.status().configuration().isVoter(other.id()))));
        await(
                "the event of a ready leader",
                () -> nodes().stream()
                        .map(RaftNode::status)
                        .anyMatch(status ->
                                status.isLeader() && readyTerms.getOrDefault(status.id(), 0L) == status.term()));
    }

    /** Waits for an answer. A {@link RaftException} is thrown as it is. */
    <T> T get(CompletableFuture<T> answer) {
        CompletableFuture.anyOf(answer, failed)
                .exceptionally(failure -> false)
                .completeOnTimeout(false, ANSWER_LIMIT_SECONDS, TimeUnit.SECONDS)
                .join();
        requireNoFailure();
        assertThat(answer).as("an answer within %d s", ANSWER_LIMIT_SECONDS).isDone();
        try {
            return answer.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RaftException cause ? cause : e;
        }
    }

    /**
     * Sends a request that may be repeated, and repeats it after the failures that a change of the leader causes: on a
     * busy machine, the short timeouts depose leaders at any time.
     */
    <T> T ask(Supplier<CompletableFuture<T>> request) {
        return Eventually.returns("a leader that answers", () -> {
            try {
                return Optional.of(get(request.get()));
            } catch (NotLeaderException | ProposalLostException | OutcomeUnknownException | ReadTimeoutException e) {
                return Optional.empty();
            }
        });
    }

    void requireNoFailure() {
        try {
            failed.getNow(null);
        } catch (CompletionException e) {
            throw new AssertionError(e.getMessage(), e.getCause());
        }
    }

    @Override
    public void close() {
        stopAll();
    }

    /** One line for each running node. */
    @Override
    public String toString() {
        return nodes().stream()
                .map(node -> node.status() + " " + node.health().reason())
                .collect(Collectors.joining("\n"));
    }
}
