package io.raftkit.server.setup;

import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.transport.netty.HostPort;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The addresses of a server.
 *
 * @param endpoint its id, and its address for other nodes
 * @param http for HTTP clients; null if it has none
 * @param clients its client port; null if it has none
 */
public record ClusterNode(
        Endpoint endpoint,
        @Nullable HostPort http,
        @Nullable HostPort clients) {
    private static final Pattern NUMBER = Pattern.compile("[1-9][0-9]{0,8}");

    /** Whether JSON shows this id as a number. */
    public static boolean isNumber(String id) {
        return NUMBER.matcher(id).matches();
    }

    /** The id as a JSON value: an integer if it is a {@linkplain #isNumber number}, otherwise a string. */
    public static Object json(NodeId id) {
        return isNumber(id.value()) ? Integer.valueOf(id.value()) : id.value();
    }

    public NodeId id() {
        return endpoint.id();
    }

    /** The address for other nodes, if they use TCP. */
    public HostPort address() {
        return Addresses.parse(endpoint.address());
    }

    /**
     * The HTTP address for other servers; empty if HTTP is off, has port 0, or is on loopback although the Raft address
     * is not.
     */
    public Optional<HostPort> httpForOthers() {
        return forOthers(http);
    }

    /** Like {@link #httpForOthers}, for the client port. */
    public Optional<Endpoint> clientsForOthers() {
        return forOthers(clients).map(port -> new Endpoint(id(), port.toString()));
    }

    private Optional<HostPort> forOthers(@Nullable HostPort port) {
        if (port == null || port.port() == 0) {
            return Optional.empty();
        }
        if (Addresses.isEveryAddress(port)) {
            return Optional.of(new HostPort(address().host(), port.port()));
        }
        return Addresses.isLoopback(port) && !Addresses.isLoopback(address()) ? Optional.empty() : Optional.of(port);
    }
}
