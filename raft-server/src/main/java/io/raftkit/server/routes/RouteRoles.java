package io.raftkit.server.routes;

import io.raftkit.client.access.Role;
import io.raftkit.server.http.HttpRequest;
import java.util.Optional;
import java.util.Set;

/** The access {@link Role} that each HTTP request needs. */
public final class RouteRoles {
    private static final String PAGE = "/ui";
    private static final String HOSTS = PAGE + "/hosts";
    private static final Set<String> DOCUMENTS = Set.of("/status", "/metrics");

    private RouteRoles() {}

    /** The role that the request needs; empty for the web page {@code /ui}, which has no data and asks for a token. */
    static Optional<Role> needed(HttpRequest request, boolean isHost) {
        String path = request.rawPath();
        boolean isAdministration = isHost ? GroupPath.isAdministration(path) : ServerRoutes.isAdministration(path);
        if (!request.method().equals("GET")) {
            return Optional.of(isAdministration ? Role.ADMINISTER : Role.WRITE);
        }
        if (path.equals(PAGE) || (isHost && GroupPath.isPage(path))) {
            return Optional.empty();
        }
        // These paths never reach the application.
        boolean isOfServer = isAdministration || (isHost ? describesHost(path) : describesNode(path));
        return Optional.of(isOfServer ? Role.MONITOR : Role.READ);
    }

    private static boolean describesHost(String path) {
        return DOCUMENTS.contains(path)
                || path.equals(GroupPath.GROUPS)
                || path.equals(HOSTS)
                || path.startsWith(HOSTS + "/")
                || GroupPath.of(path)
                        .map(GroupPath::rest)
                        .filter(rest -> describesNode(rest) || rest.startsWith(Health.PATHS))
                        .isPresent();
    }

    private static boolean describesNode(String path) {
        return DOCUMENTS.contains(path) || isOfLivePage(path);
    }

    /** Whether the path is {@code /ui} or below it. A path with an equals sign is the application's. */
    public static boolean isOfLivePage(String path) {
        return path.indexOf('=') < 0 && (path.equals(PAGE) || path.startsWith(PAGE + "/"));
    }
}
