package io.raftkit.system.swarm;

import io.raftkit.RaftNode;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.GroupId;
import io.raftkit.model.Levels;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.testkit.simulation.cluster.SimulationFailure;
import io.raftkit.testkit.simulation.observation.ClientRequest;
import io.raftkit.testkit.simulation.observation.DiskContents;
import io.raftkit.testkit.simulation.observation.Observers;
import io.raftkit.testkit.simulation.observation.Violation;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** One Raft group of a {@link World}. */
public interface Group {
    GroupId id();

    /** The highest index that any node knows to be committed. */
    long commitIndex();

    /** All committed configurations by log index. */
    NavigableMap<Long, Configuration> configurations();

    /** The last committed configuration; empty before the first election. */
    Optional<Configuration> configuration();

    /** Whether no change of its members is under way. */
    boolean isSettled();

    /** The machines that have a disk for this group, whether they are members or not. */
    List<NodeId> servers();

    /** The disk of one of the {@link #servers}. */
    DiskContents disk(NodeId server);

    /** The node on a machine; empty if that is down. */
    Optional<RaftNode> node(NodeId server);

    Observers observers();

    /** Sends a command to a running node. The oracles check its outcome. */
    void propose(NodeId server, Bytes command, Consumer<ClientRequest> whenDone);

    /** Sends a command through a session on a running node. The oracles check its outcome. */
    void propose(
            NodeId server,
            Bytes command,
            Function<Bytes, CompletableFuture<Bytes>> session,
            Consumer<ClientRequest> whenDone);

    /** Sends a linearizable query to a running node. The oracles check its answer. */
    void query(NodeId server, Consumer<ClientRequest> whenDone);

    /** Gives a server empty stores, and returns true, unless the other members cannot do without its log. */
    boolean empty(NodeId server);

    /** Creates the report of a violated property. */
    SimulationFailure failure(String property, String finding);

    /** The committed members. */
    default List<Member> members() {
        return configuration().map(Configuration::members).orElse(List.of());
    }

    /** The committed feature level and application version. */
    default Levels levels() {
        return configuration().map(Configuration::levels).orElse(new Levels(0, 0));
    }

    /** The running node that leads the latest term, as far as it knows. */
    default Optional<RaftNode> leader() {
        return servers().stream()
                .flatMap(server -> node(server).stream())
                .filter(node -> node.status().isLeader())
                .max(Comparator.comparingLong(node -> node.status().term()));
    }

    /** Fails the run after the present task, unless the property holds. Callbacks of futures cannot throw. */
    default void expect(boolean holds, String property, Supplier<String> finding) {
        if (!holds) {
            observers().report(new Violation(property, finding.get()));
        }
    }
}
