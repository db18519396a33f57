package io.raftkit.system.swarm;

import io.raftkit.RaftNode;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.RaftConfig;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import io.raftkit.testkit.simulation.cluster.SimulatedNode;
import io.raftkit.testkit.simulation.cluster.SimulationFailure;
import io.raftkit.testkit.simulation.environment.Machines;
import io.raftkit.testkit.simulation.observation.ClientRequest;
import io.raftkit.testkit.simulation.observation.DiskContents;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observer;
import io.raftkit.testkit.simulation.observation.Observers;
import io.raftkit.testkit.simulation.run.SimulationRun;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A cluster of standalone nodes, which is its own only group. */
public final class ClusterWorld implements World, Group, Observer {
    final SimulatedCluster cluster;
    private long commitIndex;
    private @Nullable NodeStatus ofLastConfiguration;

    public ClusterWorld(SimulatedCluster cluster) {
        this.cluster = cluster;
        cluster.observers().add(this);
    }

    /** A cluster that a {@link Disaster} has begun has no oracle of the committed log. */
    @Override
    public void changed(NodeView node, NodeStatus before, NodeStatus after) {
        if (after.commitIndex() >= commitIndex && after.isLeader()) {
            commitIndex = after.commitIndex();
            if (after.configurationIndex() <= commitIndex) {
                ofLastConfiguration = after;
            }
        }
    }

    @Override
    public Machines machines() {
        return cluster;
    }

    @Override
    public RaftConfig config() {
        return cluster.settings().config();
    }

    @Override
    public List<Group> groups() {
        return List.of(this);
    }

    @Override
    public Group groupOn(NodeId machine, GroupId name) {
        return this;
    }

    @Override
    public void stop(NodeId machine) {
        cluster.node(machine).stop();
    }

    @Override
    public void start(NodeId machine) {
        cluster.node(machine).start();
    }

    @Override
    public boolean run(long nanos, BooleanSupplier condition) {
        long until = cluster.time().now() + nanos;
        while (!condition.getAsBoolean()) {
            if (cluster.time().now() >= until) {
                return false;
            }
            cluster.run(cluster.time().now() + cluster.timeout() / 4, () -> SimulationRun.requireProgress(cluster));
        }
        return true;
    }

    @Override
    public void note(String what) {
        cluster.note(what);
    }

    @Override
    public GroupId id() {
        return GroupId.DEFAULT;
    }

    @Override
    public long commitIndex() {
        return Math.max(commitIndex, cluster.oracles().committedLog().lastIndex());
    }

    @Override
    public NavigableMap<Long, Configuration> configurations() {
        return cluster.oracles().committedLog().configurations();
    }

    @Override
    public Optional<Configuration> configuration() {
        return Optional.ofNullable(
                        cluster.oracles().committedLog().configurations().lastEntry())
                .map(Map.Entry::getValue)
                .or(() -> Optional.ofNullable(ofLastConfiguration).map(NodeStatus::configuration));
    }

    @Override
    public boolean isSettled() {
        return cluster.adminRequests().pending() == 0
                && configuration().filter(Configuration::isJoint).isEmpty();
    }

    @Override
    public List<NodeId> servers() {
        return cluster.nodes().stream().map(SimulatedNode::id).toList();
    }

    @Override
    public DiskContents disk(NodeId server) {
        return cluster.node(server).view().disk();
    }

    @Override
    public Optional<RaftNode> node(NodeId server) {
        return cluster.node(server).raft();
    }

    @Override
    public Observers observers() {
        return cluster.observers();
    }

    @Override
    public void propose(NodeId server, Bytes command, Consumer<ClientRequest> whenDone) {
        cluster.propose(cluster.node(server), command, whenDone);
    }

    @Override
    public void propose(
            NodeId server,
            Bytes command,
            Function<Bytes, CompletableFuture<Bytes>> session,
            Consumer<ClientRequest> whenDone) {
        cluster.propose(cluster.node(server), server, command, session, whenDone);
    }

    @Override
    public void query(NodeId server, Consumer<ClientRequest> whenDone) {
        cluster.query(cluster.node(server), Bytes.EMPTY, whenDone);
    }

    @Override
    public boolean empty(NodeId server) {
        boolean isOutdated = configuration()
                .filter(committed -> committed.concerns(server))
                .filter(committed -> !committed.isOf(server, disk(server).incarnation()))
                .isPresent();
        if (!isOutdated && !cluster.faultBudget().canLoseDisk(server)) {
            return false;
        }
        cluster.wipe(server);
        start(server);
        return true;
    }

    @Override
    public SimulationFailure failure(String property, String finding) {
        return cluster.failure(property, finding, null);
    }
}
