package io.raftkit.testkit.simulation;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Suffrage;
import io.raftkit.testkit.simulation.cluster.ClusterSettings;
import io.raftkit.testkit.simulation.cluster.FaultSchedule;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import io.raftkit.testkit.simulation.cluster.SimulatedNode;
import io.raftkit.testkit.simulation.cluster.SystemUnderTest;
import io.raftkit.testkit.simulation.observation.AppliedCommand;
import io.raftkit.testkit.simulation.observation.ClientRequest;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.ObservedStateMachine;
import io.raftkit.testkit.simulation.observation.Observer;
import io.raftkit.testkit.simulation.observation.ReadLevel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A cluster in virtual time for hand-written scenarios. Virtual time passes only in methods that say so; the simulation
 * checks every property after every event.
 *
 * <pre>{@code
 * Cluster cluster = Simulation.cluster(3, 1);
 * cluster.propose("a");
 * cluster.crash(cluster.leader());
 * cluster.propose("b");
 * cluster.restartAll();
 * cluster.untilAllAgree();
 * }</pre>
 */
public final class Cluster {
    private static final int MAX_TIMEOUTS = 100;

    private final SimulatedCluster cluster;
    private final List<String> commands = new ArrayList<>();

    /** Creates a cluster and starts its nodes. */
    Cluster(long seed, ClusterSettings settings) {
        cluster = new SimulatedCluster(
                seed,
                settings,
                SystemUnderTest.standard(),
                FaultSchedule.everything(),
                "run the same test again",
                new SplittableRandom(seed));
        cluster.observers().add(new Observer() {
            @Override
            public void applied(NodeView node, AppliedCommand applied) {
                if (applied.position() > commands.size()) {
                    commands.add(ObservedStateMachine.content(applied.command()).toUtf8());
                }
            }
        });
        cluster.start();
    }

    /** Returns all nodes, including those that are down. */
    public List<NodeId> nodes() {
        return cluster.nodes().stream().map(SimulatedNode::id).toList();
    }

    /** Returns all nodes except {@code node}. */
    public List<NodeId> others(NodeId node) {
        return nodes().stream().filter(each -> !each.equals(node)).toList();
    }

    /** Lets {@code duration} of virtual time pass. */
    public void runFor(Duration duration) {
        cluster.run(cluster.time().now() + duration.toNanos(), () -> false);
    }

    /**
     * Lets virtual time pass until {@code condition} is true.
     *
     * @param what describes the condition in the error message
     * @throws AssertionError if the condition is still false after 100 election timeouts
     */
    public void runUntil(String what, BooleanSupplier condition) {
        if (!cluster.run(
                cluster.time().now() + MAX_TIMEOUTS * cluster.settings().electionTimeout(), condition)) {
            throw cluster.failure("Scenario", "waited " + MAX_TIMEOUTS + " election timeouts for " + what, null);
        }
    }

    /** Returns the virtual time since the start of the cluster. */
    public Duration now() {
        return Duration.ofNanos(cluster.time().now());
    }

    /**
     * Lets virtual time pass until a majority of all nodes follows one leader, and returns that leader.
     *
     * @throws AssertionError if no leader has a majority within 100 election timeouts
     */
    public NodeId leader() {
        runUntil("a leader with a majority of followers", () -> track() != null);
        return Objects.requireNonNull(track());
    }

    /** Lets virtual time pass until all nodes are up and have applied all committed entries. */
    public void untilAllAgree() {
        untilAgree(nodes());
    }

    /** Lets virtual time pass until these nodes are up and have applied all committed entries. */
    public void untilAgree(Collection<NodeId> nodes) {
        runUntil(
                "an equal state on " + nodes,
                () -> nodes.stream()
                        .allMatch(id -> cluster.node(id)
                                .status()
                                .filter(status -> status.lastApplied()
                                        == cluster.oracles().committedLog().lastIndex())
                                .isPresent()));
    }

    /**
     * Returns the status of a node.
     *
     * @throws IllegalStateException if the node is down
     */
    public NodeStatus status(NodeId node) {
        return cluster.node(node).status().orElseThrow(() -> new IllegalStateException(node + " is down"));
    }

    /** Returns all committed commands in log order. */
    public List<String> committed() {
        return List.copyOf(commands);
    }

    /**
     * Proposes a command to the leader; lets virtual time pass until the leader has committed and applied it.
     *
     * @return the result of the state machine
     */
    public Bytes propose(String command) {
        return answered("the answer to " + command, proposeAt(leader(), command));
    }

    /** Proposes a command to a node, which must be up, without letting time pass. */
    public CompletableFuture<Bytes> proposeAt(NodeId node, String command) {
        CompletableFuture<Bytes> answer = new CompletableFuture<>();
        cluster.propose(cluster.node(node), Bytes.utf8(command), request -> settle(request, answer));
        return answer;
    }

    /**
     * Reads the last committed command linearizably from a node, which must be up; lets virtual time pass until the
     * answer.
     */
    public String readAt(NodeId node) {
        return answered("the answer to a read at " + node, queryAt(node, Consistency.LINEARIZABLE))
                .toUtf8();
    }

    /** Reads the last committed command from a node, which must be up, without letting time pass. */
    public CompletableFuture<Bytes> queryAt(NodeId node, Consistency consistency) {
        CompletableFuture<Bytes> answer = new CompletableFuture<>();
        cluster.query(cluster.node(node), Bytes.EMPTY, ReadLevel.of(consistency), request -> settle(request, answer));
        return answer;
    }

    /** Changes the configuration through the leader; lets virtual time pass until the change is committed. */
    public void changeMembership(UnaryOperator<Configuration> change) {
        NodeStatus status = status(leader());
        RaftNode raft = cluster.node(status.id()).raft().orElseThrow();
        CompletableFuture<Long> changed = raft.administration()
                .changeMembership(change.apply(status.configuration()), status.configurationIndex());
        runUntil("the membership change", changed::isDone);
        changed.join();
    }

    private Bytes answered(String what, CompletableFuture<Bytes> answer) {
        runUntil(what, answer::isDone);
        return answer.join();
    }

    private static void settle(ClientRequest request, CompletableFuture<Bytes> answer) {
        Throwable failure = request.failure();
        if (failure == null) {
            answer.complete(request.result());
        } else {
            answer.completeExceptionally(failure);
        }
    }

    /** Crashes nodes; a random part of their unsynced writes is lost. */
    public void crash(NodeId... nodes) {
        for (NodeId node : nodes) {
            cluster.crash(node);
        }
    }

    /** Stops nodes gracefully. */
    public void stop(NodeId... nodes) {
        for (NodeId node : nodes) {
            cluster.node(node).stop();
        }
    }

    /** Starts those of these nodes that are down. */
    public void restart(NodeId... nodes) {
        for (NodeId node : nodes) {
            cluster.node(node).start();
        }
    }

    /** Starts all nodes that are down. */
    public void restartAll() {
        cluster.nodes().forEach(SimulatedNode::start);
    }

    /** Deletes the disk of a node; a node that is up crashes first. */
    public void wipe(NodeId node) {
        cluster.wipe(node);
    }

    /**
     * Makes a node the only member of a new cluster, as an administrator does after the loss of a majority. The node
     * must be down, and must have all committed entries: the simulation checks that none is lost.
     */
    void recover(NodeId node) {
        cluster.node(node).recover();
    }

    /** Starts a node with an empty disk that asks the members of the latest configuration to add it. */
    void join(NodeId node) {
        cluster.node(node).joinAs(Suffrage.LEARNER);
        restart(node);
    }

    /** Pauses a node, like a long garbage collection or the migration of a virtual machine. */
    public void pause(NodeId node, Duration duration) {
        cluster.node(node).pause(cluster.time().now() + duration.toNanos());
    }

    /** Suspends the machine of a node, like a closed laptop: a pause during which its monotonic clock stops. */
    public void suspend(NodeId node, Duration duration) {
        cluster.node(node).suspend(cluster.time().now() + duration.toNanos());
    }

    /** Cuts all links between these nodes and the others in both directions. */
    public void isolate(NodeId... nodes) {
        for (NodeId node : nodes) {
            for (NodeId other : nodes()) {
                if (!List.of(nodes).contains(other)) {
                    cut(node, other);
                    cut(other, node);
                }
            }
        }
    }

    /** Cuts the link from one node to another; the opposite direction keeps working. */
    public void cut(NodeId from, NodeId to) {
        cluster.network().cut(from, to);
        cluster.note("link cut: " + from + " -/> " + to);
    }

    /** Restores all links. */
    public void heal() {
        cluster.restoreLinks();
        cluster.note("all links work again");
    }

    /** Returns how often a follower installed a snapshot from another node. */
    public long snapshotsInstalled() {
        return cluster.counters().snapshotsInstalled;
    }

    private @Nullable NodeId track() {
        List<NodeStatus> statuses =
                cluster.nodes().stream().flatMap(node -> node.status().stream()).toList();
        for (NodeStatus leader : statuses) {
            long followers = statuses.stream()
                    .filter(each -> each.term() == leader.term() && leader.id().equals(each.leader()))
                    .count();
            if (leader.isLeader() && followers > cluster.nodes().size() / 2) {
                return leader.id();
            }
        }
        return null;
    }
}
