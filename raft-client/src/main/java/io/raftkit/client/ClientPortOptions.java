package io.raftkit.client;

import io.raftkit.model.Endpoint;
import io.raftkit.transport.netty.HostPort;
import io.raftkit.transport.netty.TlsOptions;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The access rules of a {@link ClientPort}. Immutable: each method returns a changed copy.
 *
 * <p>Without tokens, every client that can connect may read and write. With neither {@link #tls} nor
 * {@link #plainText}, the port listens on loopback only, and those clients may also administer the cluster.
 *
 * <p>Tokens do not protect the port for other nodes, and a member can read and change everything. So a port with tokens
 * opens only if its node, or each group of its host, has an {@link io.raftkit.spi.Admission}, or if the transport uses
 * TLS and the clients have {@linkplain TlsOptions#clientTrust their own authority}. A group without an admission that
 * starts later fails to start.
 */
public final class ClientPortOptions {
    /** No TLS, no tokens, up to 1,000 clients. */
    public static final ClientPortOptions DEFAULTS = new ClientPortOptions(null, false, null, 1000, null, List.of());

    private final @Nullable TlsOptions tls;
    private final boolean isPlainTextAllowed;
    private final @Nullable Supplier<AcceptedTokens> tokens;
    private final int maxConnections;
    private final @Nullable HostPort advertised;
    private final List<Endpoint> hosts;

    private ClientPortOptions(
            @Nullable TlsOptions tls,
            boolean isPlainTextAllowed,
            @Nullable Supplier<AcceptedTokens> tokens,
            int maxConnections,
            @Nullable HostPort advertised,
            List<Endpoint> hosts) {
        this.tls = tls;
        this.isPlainTextAllowed = isPlainTextAllowed;
        this.tokens = tokens;
        this.maxConnections = maxConnections;
        this.advertised = advertised;
        this.hosts = hosts;
    }

    /**
     * Uses TLS. Only clients with a certificate of a trusted authority can connect; which names it contains does not
     * matter. The certificate of this server must contain its node id, as for the transport.
     */
    public ClientPortOptions tls(TlsOptions options) {
        return new ClientPortOptions(options, false, tokens, maxConnections, advertised, hosts);
    }

    /** Turns TLS off, and allows connections from other machines. Use this only on a trusted network. */
    public ClientPortOptions plainText() {
        return new ClientPortOptions(null, true, tokens, maxConnections, advertised, hosts);
    }

    /**
     * Requires tokens: one to read, one to read and write. No client may administer the cluster.
     *
     * @throws IllegalArgumentException if a token has fewer than 16 characters, or both are the same
     */
    public ClientPortOptions tokens(String toRead, String toWrite) {
        AcceptedTokens fixed = new AcceptedTokens(Set.of(toRead), Set.of(toWrite), Set.of());
        return tokens(() -> fixed);
    }

    /**
     * Requires tokens: one to read, one to read and write, and one that also allows membership changes, leadership
     * transfers and snapshots.
     *
     * @throws IllegalArgumentException if a token has fewer than 16 characters, or two are the same
     */
    public ClientPortOptions tokens(String toRead, String toWrite, String toAdminister) {
        AcceptedTokens fixed = new AcceptedTokens(Set.of(toRead), Set.of(toWrite), Set.of(toAdminister));
        return tokens(() -> fixed);
    }

    /**
     * Requires tokens that can change while the port is open. A client whose token is no longer accepted is
     * disconnected within a second, and reconnects with its current token.
     *
     * @param accepted is called for each new connection and once a second, one call at a time, on a thread of the port,
     *     which it must not block. If it throws, the previous tokens stay valid; if the first call throws,
     *     {@link ClientPort#open} fails.
     */
    public ClientPortOptions tokens(Supplier<AcceptedTokens> accepted) {
        return new ClientPortOptions(
                tls, isPlainTextAllowed, Objects.requireNonNull(accepted), maxConnections, advertised, hosts);
    }

    /**
     * Sets the address that clients learn from the cluster, for instance that of a NAT gateway. By default, it is the
     * address at which the port listens; a wildcard is replaced by the host in this member's address.
     *
     * @throws IllegalArgumentException if it is not {@code host:port}, or has a wildcard or port 0
     */
    public ClientPortOptions advertise(String address) {
        HostPort parsed = HostPort.parse(address);
        if (!parsed.isReachable()) {
            throw new IllegalArgumentException("clients cannot connect to " + address
                    + ": advertise a host and a port that they reach, for instance host1:7100");
        }
        return new ClientPortOptions(tls, isPlainTextAllowed, tokens, maxConnections, parsed, hosts);
    }

    /**
     * Lists the client ports of other hosts, so that clients can look for groups there. Applies only to the port of a
     * {@code RaftHost}. Without this list, a host knows only the hosts with which it has shared a group since it
     * started.
     */
    public ClientPortOptions hosts(List<Endpoint> others) {
        return new ClientPortOptions(tls, isPlainTextAllowed, tokens, maxConnections, advertised, List.copyOf(others));
    }

    /**
     * Limits the number of concurrent client connections.
     *
     * @param most at least 1
     */
    public ClientPortOptions maxConnections(int most) {
        if (most < 1) {
            throw new IllegalArgumentException("maxConnections must be at least 1, not " + most);
        }
        return new ClientPortOptions(tls, isPlainTextAllowed, tokens, most, advertised, hosts);
    }

    @Nullable
    TlsOptions tls() {
        return tls;
    }

    boolean isPlainTextAllowed() {
        return isPlainTextAllowed;
    }

    List<Endpoint> hosts() {
        return hosts;
    }

    int maxConnections() {
        return maxConnections;
    }

    /** The tokens that were set, for a server that protects its other ports with them too. */
    public Optional<Supplier<AcceptedTokens>> acceptedTokens() {
        return Optional.ofNullable(tokens);
    }

    @Nullable
    HostPort advertised() {
        return advertised;
    }

    /** Omits the tokens. */
    @Override
    public String toString() {
        return (tls == null ? "plain text" : tls.toString()) + (tokens == null ? ", without tokens" : ", tokens");
    }
}
