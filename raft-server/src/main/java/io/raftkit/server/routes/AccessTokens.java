package io.raftkit.server.routes;

import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.server.http.HttpRequest;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.setup.Addresses;
import io.raftkit.server.setup.BadInputException;
import io.raftkit.server.setup.TokenFile;
import io.raftkit.transport.netty.HostPort;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes HTTP requests by bearer tokens (RFC 6750): one for administrators and one for clients.
 *
 * <p>Requests that change members or the leader, or take a snapshot or a backup, need the administrators' token. It is
 * valid for all other requests, too. Only a server on loopback without any token allows them to all clients. A request
 * that needs no token must not come from a web page of another site.
 */
public final class AccessTokens {
    private static final String SCHEME = "bearer ";

    private final @Nullable TokenFile admin;
    private final @Nullable TokenFile client;

    /** The address at which the server listens. */
    private final HostPort http;

    private final boolean isOnLoopback;

    /** Whether requests without a token may come from any web page and use any host name for the server. */
    private final boolean isOpen;

    private final UnaryOperator<String> wording;

    /** Whether the server hosts groups. Otherwise, the paths of groups are the application's. */
    private final boolean isHost;

    /** Whether a clients' token leaves administration on loopback open, as in 0.1.0. */
    private final boolean isAdminOpen;

    /**
     * The rules of one server.
     *
     * @param admin null to allow administration without a token if the server listens on loopback, and to refuse it
     *     otherwise
     * @param client null to allow other requests without a token
     * @param wording adapts advice that names flags
     */
    public AccessTokens(
            @Nullable TokenFile admin,
            @Nullable TokenFile client,
            HostPort http,
            boolean isOpen,
            UnaryOperator<String> wording) {
        this(new Tokens(admin, client, false), http, isOpen, wording, false);
    }

    private record Tokens(
            @Nullable TokenFile admin, @Nullable TokenFile client, boolean isAdminOpen) {}

    private AccessTokens(Tokens tokens, HostPort http, boolean isOpen, UnaryOperator<String> wording, boolean isHost) {
        this.isHost = isHost;
        this.admin = tokens.admin();
        this.client = tokens.client();
        this.isAdminOpen = tokens.isAdminOpen();
        this.http = http;
        this.isOnLoopback = Addresses.isLoopback(http);
        this.isOpen = isOpen;
        this.wording = wording;
    }

    /** These rules for the routes of a host. */
    public AccessTokens ofHost() {
        return new AccessTokens(new Tokens(admin, client, false), http, isOpen, wording, true);
    }

    /** These rules for a node with {@code --open-admin}. Backups stay closed, because they contain all data. */
    public AccessTokens withOpenAdministration() {
        return new AccessTokens(new Tokens(admin, client, true), http, isOpen, wording, isHost);
    }

    /**
     * Checks that clients on other hosts need a token.
     *
     * @throws BadInputException if they do not
     */
    public void requireAllowed(NodeId self) {
        if (client == null && !isOpen && !isOnLoopback) {
            throw new BadInputException("node " + self + " would serve clients at " + http
                    + " without a token: give it --client-token-file, or --open-http if every host of the network is"
                    + " trusted");
        }
    }

    /** The refusal of a request; empty if the request is allowed. */
    public Optional<HttpResponse> refusal(HttpRequest request) {
        String path = request.rawPath();
        boolean isPage = path.equals("/ui") || (isHost && GroupPath.isPage(path));
        if (isPage && request.method().equals("GET")) {
            return Optional.empty(); // the page contains no data, and prompts for a token
        }
        boolean isAdminPath = isHost ? GroupPath.isAdministration(path) : ServerRoutes.isAdministration(path);
        boolean isAdministration = isAdminPath && !request.method().equals("GET");
        boolean canBeOpened = isOnLoopback && !isHost && !path.equals(BackupRoute.PATH);
        // Behind a proxy on this host, every request seems to come from this host.
        boolean needsOwnToken = (client != null || !isOnLoopback) && !(canBeOpened && isAdminOpen);
        if (isAdministration && admin == null && needsOwnToken) {
            return forbidden("this server allows no changes of " + (isHost ? "groups, " : "")
                    + "members or leader, and no snapshots,"
                    + " without a token of their own: start it with --admin-token-file"
                    + (canBeOpened ? ", or with --open-admin to trust every process and proxy on its machine" : ""));
        }
        TokenFile needed = isAdministration ? admin : client;
        if (needed == null) {
            return isOpen ? Optional.empty() : ofWebPage(request);
        }
        String presented = presented(request);
        // Both comparisons always run, and take constant time, so that the time of an answer reveals nothing.
        boolean isAdmin = matches(admin, presented);
        boolean isClient = matches(client, presented);
        if (isAdmin || (isClient && !isAdministration)) {
            return Optional.empty();
        }
        return isClient
                ? forbidden("this is the clients' token: this request needs the administrators' token")
                : Optional.of(unauthorized());
    }

    private Optional<HttpResponse> ofWebPage(HttpRequest request) {
        return WebPages.crossSite(request)
                .or(() -> isOnLoopback ? WebPages.foreignName(request, http.host()) : Optional.empty())
                .flatMap(reason -> forbidden(reason + ": protect the server by --client-token-file and"
                        + " --admin-token-file, or start it with --open-http"));
    }

    private Optional<HttpResponse> forbidden(String line) {
        return Optional.of(HttpResponse.problem(HttpResponse.FORBIDDEN, wording.apply(line)));
    }

    private static @Nullable String presented(HttpRequest request) {
        String header = request.header("Authorization");
        return header != null && header.regionMatches(true, 0, SCHEME, 0, SCHEME.length())
                ? header.substring(SCHEME.length()).strip()
                : null;
    }

    private static boolean matches(@Nullable TokenFile expected, @Nullable String presented) {
        return expected != null && presented != null && expected.contains(presented);
    }

    private static HttpResponse unauthorized() {
        return new HttpResponse(
                HttpResponse.UNAUTHORIZED,
                Map.of("Content-Type", "text/plain; charset=utf-8", "WWW-Authenticate", "Bearer"),
                Bytes.utf8("this request needs a token: send the header 'Authorization: Bearer TOKEN'\n"));
    }
}
