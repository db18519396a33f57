package io.raftkit.cli.cluster;

import io.raftkit.model.NodeId;
import io.raftkit.transport.netty.tls.HttpsTrust;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.NoRouteToHostException;
import java.net.Proxy;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * Opens HTTP or HTTPS connections. The scheme of {@code --server} is used for all servers. Connections are direct,
 * because the JVM's web proxy must not get tokens or data.
 *
 * <p>{@code HttpClient} is not used: it takes longer to start than most commands take to run, its thread delays the
 * exit of the JVM by 0.3 s, and it has no timeout for reading a body.
 */
final class HttpLink {
    private static final Pattern SERVER =
            Pattern.compile("(?is)(?:(?<id>[^=]+)=)?(?<scheme>https?)://(?<address>.*?)/?");

    /** The path of a live page. Any other path stays, because it may be the prefix of a reverse proxy. */
    private static final Pattern PAGE = Pattern.compile("(/groups/[^/]+)?/ui/?([?#].*)?$");

    private static final Pattern UNDERSCORE_IN_HOST = Pattern.compile("[A-Za-z0-9.-]*_[\\w.-]*(:|/|$)");

    private static final int MAX_PORT = 65535;
    private static final int HTTPS_PORT = 443;

    private final String first;
    private final boolean isSecure;
    private final boolean isNetworkTrusted;
    private final @Nullable HttpsTrust trust;
    private final @Nullable SSLSocketFactory sockets;

    /**
     * Reads the options.
     *
     * @param server {@code host:port}, {@code https://host:port} or {@code id=https://host:port}, or a page's URL
     * @param authorities a PEM file of trusted certificate authorities; null for those of the JDK
     * @param isNetworkTrusted whether a token may go to another machine without TLS
     */
    HttpLink(String server, @Nullable Path authorities, boolean isNetworkTrusted) throws IOException {
        this.isNetworkTrusted = isNetworkTrusted;
        Matcher url = SERVER.matcher(server);
        boolean isUrl = url.matches();
        first = PAGE.matcher(isUrl ? url.group("address") : server).replaceFirst("");
        isSecure = isUrl && url.group("scheme").equalsIgnoreCase("https");
        if (authorities != null && !isSecure) {
            throw new IOException("--tls-trust needs --server https://" + first + ", or --client");
        }
        trust = authorities == null ? null : HttpsTrust.of(authorities);
        sockets = trust == null ? null : trust.context().getSocketFactory();
        if (isUrl && url.group("id") != null) {
            try {
                expect(NodeId.of(url.group("id")), first);
            } catch (IllegalArgumentException e) {
                throw new IOException("--server " + server + ": " + e.getMessage(), e);
            }
        }
    }

    /** The address that {@code --server} names. */
    String first() {
        return first;
    }

    /**
     * With {@code --tls-trust}, makes HTTPS check the certificate at this address against the node's id instead of the
     * machine's name.
     */
    void expect(NodeId node, String server) throws IOException {
        if (trust != null) {
            URI uri = uri(server, "");
            trust.expect(uri.getHost(), uri.getPort() < 0 ? HTTPS_PORT : uri.getPort(), node);
        }
    }

    URI uri(String server, String path) throws IOException {
        try {
            URI uri = URI.create(
                    (isSecure ? "https://" : "http://") + (server.startsWith(":") ? "localhost" : "") + server + path);
            if (uri.getHost() != null && uri.getPort() <= MAX_PORT && !server.contains("://")) {
                return uri;
            }
        } catch (IllegalArgumentException e) {
            // Reported below, like any other malformed address.
        }
        if (UNDERSCORE_IN_HOST.matcher(server).lookingAt()) {
            throw new IOException("--server " + server + ": Java's HTTP client refuses a host name with an underscore."
                    + " Give the host an alias without one, or name its client port with --client");
        }
        throw new IOException("--server " + server + ": expected host:port, or https://host:port");
    }

    /**
     * Checks that a token may be sent to this address.
     *
     * @throws UnknownHostException if its host name is unknown
     */
    void requirePrivate(URI uri) throws IOException {
        if (isSecure || isNetworkTrusted) {
            return;
        }
        if (!InetAddress.getByName(uri.getHost()).isLoopbackAddress()) {
            throw new IOException("the token is not sent to " + uri.getAuthority() + " without TLS, because that is"
                    + " not a loopback address: use --server https://HOST:PORT, or --plain-text if every host of the"
                    + " network is trusted");
        }
    }

    /** Prepares a connection for one request. The limit applies to connecting, and to each read. */
    HttpURLConnection open(URI uri, Duration limit) throws IOException {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(uri.toASCIIString()).toURL().openConnection(Proxy.NO_PROXY);
        if (sockets != null && connection instanceof HttpsURLConnection secure) {
            secure.setSSLSocketFactory(sockets);
        }
        connection.setInstanceFollowRedirects(false);
        connection.setConnectTimeout((int) limit.toMillis());
        connection.setReadTimeout((int) limit.toMillis());
        return connection;
    }

    /** Explains why a server has sent no answer. The cause is a {@link ConnectException} if it was not reached. */
    IOException failure(String server, IOException cause) {
        if (cause instanceof SocketTimeoutException) {
            return new IOException("the request to " + server + " has timed out", cause);
        }
        if (cause instanceof ConnectException
                || cause instanceof NoRouteToHostException
                || cause instanceof UnknownHostException) {
            return new IOException(
                    "no server answers at " + server
                            + ": name another one with --server, or client ports with --client",
                    new ConnectException(cause instanceof UnknownHostException ? "unknown host" : cause.getMessage()));
        }
        for (Throwable each = cause; each != null; each = each.getCause()) {
            if (each instanceof CertificateException) {
                String remedy = trust == null
                        ? "name its authority with --tls-trust"
                        : each.getCause() != null
                                ? "check its dates, and that --tls-trust has its authority"
                                : "name the node that it is for, with --server ID=https://" + server;
                return new IOException("the certificate of " + server + " is refused: " + remedy, cause);
            }
        }
        return new IOException(
                server + (isSecure ? " sent no HTTPS answer: it lacks --https," : " sent no HTTP answer: it")
                        + " has stopped, or this is not its HTTP port. Name a client port with --client",
                cause);
    }
}
