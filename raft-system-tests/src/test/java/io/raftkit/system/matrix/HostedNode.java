package io.raftkit.system.matrix;

import io.raftkit.GroupBuilder;
import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.fixtures.Echo;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.runtime.ThreadEventLoops;
import io.raftkit.spi.DiskListener;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.NodeListener;
import io.raftkit.spi.NodeObserver;
import io.raftkit.spi.SharedLog;
import io.raftkit.spi.StateMachine;
import java.security.SecureRandom;
import java.util.List;
import java.util.function.Consumer;

/** The node of a cell as a group of a {@link RaftHost}, on the shared log. Another group writes to that log too. */
final class HostedNode implements AutoCloseable {
    private final RaftHost raft;
    private final Cell cell;
    private final Host host;

    HostedNode(Cell cell, Host host) {
        this.cell = cell;
        this.host = host;
        this.raft = RaftHost.builder()
                .id(host.endpoint.id())
                .address(host.endpoint.address())
                .log(cell.log().shared(host))
                .transport(cell.network().create(host))
                .config(Cluster.CONFIG)
                .start();
    }

    /** The neighbour writes whenever the node does. */
    RaftNode start(Launch launch, StateMachine machine, int version, NodeListener listener) {
        RaftNode neighbour = raft.group("neighbour")
                .members(List.of(host.endpoint))
                .stateMachine(new Echo())
                .start();
        GroupBuilder group = raft.group(GroupId.DEFAULT)
                .stateMachine(machine)
                .applicationVersion(version)
                .listener(listener);
        List<Endpoint> members = launch.options().members();
        if (launch.joins()) {
            group.join(members.toArray(Endpoint[]::new));
        } else {
            group.members(members);
        }
        if (!cell.log().isShared()) {
            group.log(cell.log().create(host));
        }
        cell.snapshots().create(host).ifPresent(group::snapshots);
        RaftNode node = group.start();
        node.observe(new NodeObserver() {
            @Override
            public void appended(int entries, long bytes) {
                var _ = neighbour.propose(Bytes.utf8("beside " + entries + " entries"));
            }
        });
        return node;
    }

    /** Passes the log of the stopped node to {@code work}. */
    static void withLog(SharedLog shared, Host host, Consumer<LogStore> work) {
        try (ThreadEventLoops loops = new ThreadEventLoops();
                shared) {
            shared.recover(new SharedLog.Context(
                    GroupId.DEFAULT, host.endpoint.id(), loops.open("disk"), DiskListener.NONE, new SecureRandom()));
            work.accept(shared.open(GroupId.DEFAULT));
        }
    }

    @Override
    public void close() {
        raft.close();
    }
}
