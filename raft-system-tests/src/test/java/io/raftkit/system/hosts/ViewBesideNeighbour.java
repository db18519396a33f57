package io.raftkit.system.hosts;

import io.raftkit.consensus.Message;
import io.raftkit.host.wire.SharedTransport;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.Transport;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * One group's view of a {@link SharedTransport} as a transport of its own. Another group has the same members, and
 * sends a message before and after each of this one's. {@code TransportContract} notices if one of those reaches the
 * wrong group.
 */
final class ViewBesideNeighbour implements Transport {
    private static final GroupId NEIGHBOUR = GroupId.of("neighbour");
    private static final ClusterId CLUSTER = new ClusterId(new UUID(9, 9));
    private static final Envelope NOISE =
            new Envelope(NEIGHBOUR, CLUSTER, new Message.AppendEntries(9, 9, LogId.ZERO, List.of(), 0));

    private final SharedTransport shared;
    private final Transport view;
    private final Transport neighbour;
    private final boolean hasLoop;

    /** {@code spare} is the raft loop if the transport has none; the contract then checks no loop. */
    ViewBesideNeighbour(Transport transport, EventLoop spare) {
        Optional<EventLoop> loop = transport.openLoop("host-raft");
        hasLoop = loop.isPresent();
        shared = new SharedTransport(transport, loop.orElse(spare));
        view = shared.view(GroupId.DEFAULT);
        neighbour = shared.view(NEIGHBOUR);
    }

    @Override
    public Optional<EventLoop> openLoop(String name) {
        return hasLoop ? view.openLoop(name) : Optional.empty();
    }

    @Override
    public void start(Local local, Receiver receiver) {
        shared.start(new Local(GroupId.of("deployment"), local.self(), local.incarnation()));
        neighbour.start(new Local(NEIGHBOUR, local.self(), local.incarnation()), (from, envelope) -> {
            if (!envelope.equals(NOISE)) {
                receiver.failed(new AssertionError("the neighbour has received a message of " + envelope.group()));
            }
        });
        view.start(local, receiver);
    }

    @Override
    public void reconfigure(ClusterId cluster, List<Endpoint> members, List<Endpoint> others) {
        view.reconfigure(cluster, members, others);
        neighbour.reconfigure(CLUSTER, members, others);
    }

    @Override
    public void hint(List<Endpoint> servers) {
        view.hint(servers);
    }

    @Override
    public boolean isReachable(String address) {
        return view.isReachable(address);
    }

    @Override
    public void send(NodeId to, Envelope envelope) {
        neighbour.send(to, NOISE);
        view.send(to, envelope);
        neighbour.send(to, NOISE);
    }

    @Override
    public int maxPayloadBytes() {
        return view.maxPayloadBytes();
    }

    @Override
    public Optional<Link> link(NodeId peer) {
        return view.link(peer);
    }

    @Override
    public void close() {
        view.close();
        neighbour.close();
        shared.close();
    }
}
