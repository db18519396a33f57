package io.raftkit.client.call;

import io.raftkit.client.protocol.MemberPorts;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.transport.netty.HostPort;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The addresses that a client knows independently of any group: the listed (configured) servers, and the peers that
 * hosts advertise. Also decides which advertised addresses this client can use. Modified only on the event loop.
 */
public final class AddressBook {
    private final List<Endpoint> listed;
    private final Balancer balancer;

    /** The first advertised address of each listed server that the client seems to reach through a proxy or NAT. */
    private final Map<NodeId, Endpoint> aliased = new HashMap<>();

    /** Peer addresses, by reporting host. Kept apart because a host may report a stale address of a former peer. */
    private final Map<Endpoint, Map<NodeId, Endpoint>> named = new HashMap<>();

    /** For each reporting host, the peers that it has listed without a client address, because it knows none yet. */
    private final Map<Endpoint, List<NodeId>> awaited = new HashMap<>();

    /** For each connected host, the hosts in its latest report. */
    private final Map<Endpoint, List<NodeId>> reported = new HashMap<>();

    private volatile List<Endpoint> learned = List.of();
    private final CompletableFuture<Void> firstHost = new CompletableFuture<>();

    AddressBook(List<Endpoint> listed, Balancer balancer) {
        this.balancer = balancer;
        this.listed = listed.stream().distinct().toList();
    }

    Balancer balancer() {
        return balancer;
    }

    List<Endpoint> listed() {
        return listed;
    }

    /**
     * The discovered addresses: peers that hosts have reported, and servers found behind a load balancer. Thread-safe.
     */
    List<Endpoint> learned() {
        return balancer.exists()
                ? Stream.concat(balancer.found().stream(), learned.stream())
                        .distinct()
                        .toList()
                : learned;
    }

    /** Whether a server has turned out to be a host of groups. From any thread. */
    public boolean hasHosts() {
        return firstHost.isDone();
    }

    /** Completes when {@link #hasHosts} becomes true. */
    public CompletableFuture<Void> firstHost() {
        return firstHost;
    }

    /** Whether unknown hosts may be behind the load balancer, because no host has reported any peers yet. */
    boolean mayLackHosts() {
        return balancer.exists()
                && hasHosts()
                && named.entrySet().stream()
                        .allMatch(host -> host.getValue().keySet().stream()
                                .allMatch(host.getKey().id()::equals));
    }

    /** The hosts that are known to exist, but whose client address is not known yet. */
    public List<NodeId> withoutAddress() {
        return awaited.values().stream()
                .flatMap(List::stream)
                .filter(id -> Stream.concat(listed.stream(), learned.stream())
                        .noneMatch(each -> each.id().equals(id)))
                .distinct()
                .toList();
    }

    /** Records the peers that a host reports; the parameters are those of {@link #unlisted}. */
    void learnHosts(MemberPorts peers, Endpoint source, boolean isOnThisHost) {
        Map<NodeId, Endpoint> known = named.computeIfAbsent(source, host -> new HashMap<>());
        unlisted(peers, source, isOnThisHost).forEach(peer -> known.put(peer.id(), peer));
        List<NodeId> silent = new ArrayList<>(peers.members());
        peers.addresses().forEach(peer -> silent.remove(peer.id()));
        awaited.put(source, silent);
        reported.put(source, peers.members());
        learned = named.values().stream()
                .flatMap(each -> each.values().stream())
                .distinct()
                .sorted(Comparator.comparing(Endpoint::toString))
                .toList();
        firstHost.complete(null);
    }

    /** Called when the connection to a host has ended. Stops waiting for the peer addresses that this host lacked. */
    void lost(Endpoint host) {
        awaited.remove(host);
        reported.remove(host);
    }

    /**
     * Whether a host was learned from another host, is not connected, and is in no current report, so that a new client
     * would not know it. Its address is kept and dialled: a live host also drops out of the reports when the hosts that
     * share no group with it restart.
     */
    boolean isForgotten(NodeId host) {
        return !reported.isEmpty()
                && listed.stream().noneMatch(each -> each.id().equals(host))
                && named.entrySet().stream()
                        .anyMatch(each -> !each.getKey().id().equals(host)
                                && each.getValue().containsKey(host))
                && reported.entrySet().stream()
                        .noneMatch(each -> each.getKey().id().equals(host)
                                || each.getValue().contains(host));
    }

    /**
     * The advertised addresses that this client can dial, and that it was not configured with. With a load balancer,
     * returns every member at the balancer's address instead.
     *
     * @param source the server that has sent the directory, as the client has dialled it
     * @param isOnThisHost whether that server is on the client's machine, so that its loopback addresses are usable
     */
    List<Endpoint> unlisted(MemberPorts directory, Endpoint source, boolean isOnThisHost) {
        if (balancer.exists()) {
            directory.addresses().stream()
                    .filter(address -> isOnThisHost || !isLoopback(address))
                    .forEach(balancer::announced);
            return directory.members().stream().map(balancer::endpoint).toList();
        }
        boolean isTranslated = directory.addresses().stream().noneMatch(each -> isSame(each, source));
        return directory.addresses().stream()
                .filter(address -> listed.stream().noneMatch(each -> isSame(each, address))
                        && !isAlias(address, isTranslated)
                        && (isOnThisHost || !isLoopback(address)))
                .toList();
    }

    /**
     * Whether to ignore an advertised address because the client reaches that server through a proxy or NAT. If the
     * server later advertises a different address, the client uses that one.
     */
    private boolean isAlias(Endpoint address, boolean isTranslated) {
        if (isTranslated && listed.stream().anyMatch(each -> each.id().equals(address.id()))) {
            aliased.putIfAbsent(address.id(), address);
        }
        return address.equals(aliased.get(address.id()));
    }

    static boolean isSame(Endpoint one, Endpoint other) {
        try {
            return one.id().equals(other.id())
                    && HostPort.parse(one.address())
                            .toSocketAddress()
                            .equals(HostPort.parse(other.address()).toSocketAddress());
        } catch (IllegalArgumentException e) {
            return one.equals(other);
        }
    }

    private static boolean isLoopback(Endpoint server) {
        try {
            HostPort address = HostPort.parse(server.address());
            InetAddress literal = address.toSocketAddress().getAddress();
            return literal == null ? address.host().equals("localhost") : literal.isLoopbackAddress();
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
