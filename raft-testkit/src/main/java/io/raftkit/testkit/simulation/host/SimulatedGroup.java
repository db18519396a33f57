package io.raftkit.testkit.simulation.host;

import io.raftkit.consensus.Message;
import io.raftkit.model.Configuration;
import io.raftkit.model.GroupId;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.testkit.history.Verdict;
import io.raftkit.testkit.simulation.cluster.ClientCalls;
import io.raftkit.testkit.simulation.environment.VirtualTime;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observers;
import io.raftkit.testkit.simulation.observation.PrefixHashes;
import io.raftkit.testkit.simulation.observation.Trace;
import io.raftkit.testkit.simulation.observation.Violation;
import io.raftkit.testkit.simulation.oracle.Oracles;
import io.raftkit.testkit.simulation.oracle.Reporter;
import io.raftkit.testkit.simulation.run.ClientHistory;
import io.raftkit.testkit.simulation.run.HistoryExpectation;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One group from its creation to its deletion, with its own property checkers. A later group with the same id is a
 * separate instance.
 */
public final class SimulatedGroup {
    private final GroupId id;
    private final Deployment deployment;
    private final Trace trace;
    private final Observers observers = new Observers();
    private final PrefixHashes hashes = new PrefixHashes();
    private final Oracles oracles;
    private final ClientCalls calls;
    private final @Nullable ClientHistory history;
    private final SortedMap<NodeId, SimulatedReplica> replicas = new TreeMap<>();
    private long lastMessageAt;

    SimulatedGroup(GroupId id, Deployment deployment) {
        VirtualTime time = deployment.time();
        this.id = id;
        this.deployment = deployment;
        this.trace = new Trace(time::now);
        this.oracles = new Oracles(
                hashes,
                time::events,
                time::now,
                deployment.settings().config(),
                host -> deployment.host(host).backlog() / deployment.plan().groups(),
                host -> node(host).map(this::reporter));
        this.calls = new ClientCalls(observers, trace, deployment.counters());
        HistoryExpectation expectation = deployment.underTest().expectation();
        this.history = expectation == null ? null : new ClientHistory(expectation.vocabulary(), time);
        observers.add(trace);
        oracles.all().forEach(observers::add);
        if (history != null) {
            observers.add(history);
        }
    }

    private Reporter reporter(ReplicaNode node) {
        boolean hasNamesake = deployment.allGroups().stream().anyMatch(other -> other != this && other.id.equals(id));
        return new Reporter(
                node.raft(), node.host().faults().wasCorrupted(), hasNamesake, deployment.extension()::checks);
    }

    GroupId id() {
        return id;
    }

    Trace trace() {
        return trace;
    }

    Observers observers() {
        return observers;
    }

    PrefixHashes hashes() {
        return hashes;
    }

    Oracles oracles() {
        return oracles;
    }

    ClientCalls calls() {
        return calls;
    }

    /** Whether this group was deleted, that is, replaced by a new group with the same id. */
    boolean isDeleted() {
        return deployment.group(id) != this;
    }

    /** The replicas that exist, by host; {@link StoredReplicas} keeps this up to date. */
    SortedMap<NodeId, SimulatedReplica> replicas() {
        return replicas;
    }

    /** The running node on a host. */
    Optional<ReplicaNode> node(NodeId host) {
        return Optional.ofNullable(replicas.get(host)).flatMap(SimulatedReplica::node);
    }

    /** The running nodes. */
    List<ReplicaNode> nodes() {
        return replicas.values().stream()
                .flatMap(replica -> replica.node().stream())
                .toList();
    }

    /** Of the running nodes that consider themselves leader, the one with the highest term. */
    Optional<ReplicaNode> leader() {
        return nodes().stream()
                .filter(node -> node.status().isLeader())
                .max(Comparator.comparingLong(node -> node.status().term()));
    }

    /** The last committed configuration; empty before the first election. */
    Optional<Configuration> configuration() {
        return Optional.ofNullable(oracles.committedLog().configurations().lastEntry())
                .map(Map.Entry::getValue);
    }

    /** Whether the member's host has the replica that the configuration names. */
    boolean hasReplicaOf(Member member) {
        SimulatedReplica replica = replicas.get(member.id());
        return replica != null && member.isOf(replica.incarnation());
    }

    /** Whether any committed configuration has named the incarnation of this replica. */
    boolean wasMember(SimulatedReplica replica) {
        return oracles.committedLog().configurations().values().stream()
                .flatMap(each -> each.members().stream())
                .anyMatch(member -> member.incarnation().equals(replica.incarnation()));
    }

    /**
     * Whether the members are exactly the replicas, all are voters, and all use the last committed configuration, which
     * is not joint.
     */
    boolean isSettled() {
        Configuration committed = configuration().orElse(null);
        return committed != null
                && !committed.isJoint()
                && committed.members().size() == replicas.size()
                && committed.members().stream().allMatch(member -> member.isVoter() && hasReplicaOf(member))
                && replicas.values().stream().allMatch(replica -> replica.knows(committed));
    }

    /** A node has sent a message. */
    void sent(NodeView node, NodeId to, Message message) {
        lastMessageAt = deployment.time().now();
        observers.sent(node, to, message);
    }

    /** A host has told another one that it no longer runs its replica. */
    void goneSent(NodeId to) {
        oracles.goneSent(to);
    }

    /**
     * Tells the {@link Oracles} that a host-level message from {@code host} has arrived. A violation that this reveals
     * is reported with the trace of this group.
     */
    void hostWasHeard(NodeId host) {
        try {
            oracles.hostWasHeard(host);
        } catch (Violation found) {
            observers.report(found);
        }
    }

    /** Whether the nodes have sent nothing for an election timeout, in which they would send several heartbeats. */
    boolean isQuiet() {
        return deployment.time().now() - lastMessageAt > deployment.timeout();
    }

    /** Checks the history of the clients against the user's model, if there is one. */
    void checkHistory() {
        HistoryExpectation expectation = deployment.underTest().expectation();
        if (history != null && expectation != null && expectation.model() != null) {
            Verdict verdict = history.check(expectation.model());
            if (!verdict.isLinearizable()) {
                throw deployment.failure(this, "Linearizability of Answers", verdict.toString(), null);
            }
        }
    }

    /** A line for each replica. */
    String describe() {
        StringBuilder text = new StringBuilder();
        replicas.forEach((host, replica) -> text.append(String.format(
                "  %s: %s%n",
                host,
                replica.node()
                        .map(node -> node.status() + "; " + node.raft().health().reason())
                        .orElse("not running"))));
        return text.toString();
    }
}
