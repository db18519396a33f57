package io.raftkit.testkit.simulation.cluster;

import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.SnapshotMetadata;
import io.raftkit.model.Suffrage;
import io.raftkit.testkit.simulation.observation.DiskContents;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.oracle.CommittedLog;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Configures nodes for their start: which members they know, and how they join the cluster. */
public final class ClusterBootstrap {
    private final Collection<NodeId> first;
    private final CommittedLog committedLog;

    /** The addresses of machines that have moved. */
    private final Map<NodeId, Endpoint> moved = new TreeMap<>();

    /** Deliberately wrong lists of initial members, by the node that is started with the list. */
    private final Map<NodeId, List<Endpoint>> wrongLists = new TreeMap<>();

    private boolean hasRealAddresses;

    /** Creates a cluster of the nodes {@code first}; {@code committedLog} contains all later configurations. */
    ClusterBootstrap(Collection<NodeId> first, CommittedLog committedLog) {
        this.first = first;
        this.committedLog = committedLog;
    }

    /** The initial configuration, before the cluster has committed one. */
    public Configuration first() {
        List<Member> members = first.stream()
                .map(id -> Member.joining(endpoint(id), Suffrage.VOTER))
                .toList();
        return new Configuration(ClusterId.NONE, members);
    }

    /** From now on, each node is started with the actual addresses of all nodes, not those in the configuration. */
    public void useRealAddresses() {
        hasRealAddresses = true;
    }

    /** Whether nodes are started with the actual addresses of all nodes. */
    public boolean hasRealAddresses() {
        return hasRealAddresses;
    }

    /** Gives a node another address from its next start on. */
    public void move(NodeId id, String address) {
        moved.put(id, new Endpoint(id, address));
    }

    /**
     * Makes later starts of a node use this wrong list of members, until {@link #correctLists} is called or the cluster
     * commits a configuration.
     */
    public void startWith(NodeId id, List<Endpoint> wrong) {
        wrongLists.put(id, wrong);
    }

    /** Drops the wrong lists of {@link #startWith}; each node gets the right members at its next start. */
    public void correctLists() {
        wrongLists.clear();
    }

    /** Whether the cluster has committed a configuration, so that other nodes can join. */
    public boolean isBootstrapped() {
        return !committedLog.configurations().isEmpty();
    }

    /** Creates the builder for a node's next start, with its list of members or the nodes that it asks to join. */
    RaftNodeBuilder builder(SimulatedNode node) {
        List<Endpoint> wrong = wrongLists.get(node.id());
        if (wrong != null && !isBootstrapped()) {
            return RaftNode.builder().id(node.id()).members(wrong).autoInit();
        }
        SortedMap<NodeId, Endpoint> known = known(node);
        if (node.joinAs() == null) {
            return RaftNode.builder().id(node.id()).members(known.values()).autoInit();
        }
        Endpoint self = Objects.requireNonNull(known.remove(node.id()));
        Endpoint[] others = known.values().toArray(Endpoint[]::new);
        return RaftNode.builder().joinAs(node.joinAs(), self, others);
    }

    /**
     * Returns the node itself and the members from its own log and from the last committed configuration. Until a
     * configuration is committed, the initial members take the place of the committed one.
     */
    private SortedMap<NodeId, Endpoint> known(SimulatedNode node) {
        SortedMap<NodeId, Endpoint> known = new TreeMap<>();
        add(known, latest(node.view()));
        Map.Entry<Long, Configuration> committed = committedLog.configurations().lastEntry();
        if (committed == null) {
            first.forEach(id -> known.putIfAbsent(id, endpoint(id)));
        } else {
            add(known, committed.getValue());
        }
        known.putIfAbsent(node.id(), endpoint(node.id()));
        if (hasRealAddresses) {
            known.replaceAll((id, recorded) -> endpoint(id));
        }
        return known;
    }

    private static void add(Map<NodeId, Endpoint> known, @Nullable Configuration configuration) {
        if (configuration != null) {
            configuration.endpoints().forEach(endpoint -> known.putIfAbsent(endpoint.id(), endpoint));
        }
    }

    /** The last configuration on the disk of a node; null if there is none. */
    private static @Nullable Configuration latest(NodeView node) {
        Map.Entry<Long, Configuration> logged = node.durable().configurations().lastEntry();
        DiskContents.StoredSnapshot stored = node.disk().snapshots().peekLast();
        SnapshotMetadata snapshot = stored == null ? null : stored.snapshot().metadata();
        if (snapshot != null && (logged == null || logged.getKey() < snapshot.configurationIndex())) {
            return snapshot.configuration();
        }
        return logged == null ? null : logged.getValue();
    }

    /** The address at which a node runs: the one given to {@link #move}, or else {@code <id>:7000}. */
    public Endpoint endpoint(NodeId id) {
        return moved.getOrDefault(id, new Endpoint(id, id + ":7000"));
    }
}
