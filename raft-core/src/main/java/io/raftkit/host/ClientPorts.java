package io.raftkit.host;

import io.raftkit.consensus.HostMessage;
import io.raftkit.host.wire.SharedTransport;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The addresses at which hosts serve clients. Each host periodically sends its client address to its peers, once for
 * all groups. Former peers are remembered, so that a drained host can still send its clients to the others.
 * Thread-safe.
 */
public final class ClientPorts implements SharedTransport.Listener {
    private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Beyond this number, former peers are forgotten. */
    private static final int MAX_HOSTS = 1000;

    private final NodeId self;
    private final SharedTransport transport;
    private final Map<NodeId, Endpoint> known = new ConcurrentHashMap<>();

    /** The hosts that were sent the current address since their connection was last lost. */
    private final Set<NodeId> told = ConcurrentHashMap.newKeySet();

    public ClientPorts(NodeId self, SharedTransport transport) {
        this.self = self;
        this.transport = transport;
    }

    /** Sets the address at which this host serves clients, and announces it to the peers. */
    public void advertise(String address) {
        boolean isFirst = known.put(self, new Endpoint(self, address)) == null;
        told.clear();
        transport.raft().execute(isFirst ? this::repeat : this::tellPeers);
    }

    /** The known client addresses of hosts, including this host's own, sorted by host id. */
    public List<Endpoint> all() {
        return known.values().stream()
                .sorted(Comparator.comparing(Endpoint::id))
                .toList();
    }

    private void repeat() {
        tellPeers();
        transport.raft().schedule(REPEAT_NANOS, this::repeat);
    }

    private void tellPeers() {
        transport.peers().forEach(this::tell);
    }

    private void tell(NodeId peer) {
        Endpoint own = known.get(self);
        if (own != null) {
            told.add(peer); // first, because the peer may answer before send returns
            if (!transport.send(peer, new HostMessage.ClientPort(own.address()))) {
                told.remove(peer);
            }
        }
    }

    /**
     * Records a peer's client address. Sends this host's own at once to a peer that is new or may lack it, because
     * moving a small replica can finish before the next periodic announcement.
     */
    @Override
    public void received(NodeId from, HostMessage message) {
        boolean isNew = false;
        if (message instanceof HostMessage.ClientPort port) {
            if (known.size() >= MAX_HOSTS) {
                known.keySet()
                        .removeIf(id -> !id.equals(self) && !transport.peers().contains(id));
            }
            Endpoint named = new Endpoint(from, port.address());
            isNew = !named.equals(known.put(from, named));
        }
        if (isNew || !told.contains(from)) {
            tell(from);
        }
    }

    @Override
    public void disconnected(NodeId peer) {
        told.remove(peer);
    }
}
