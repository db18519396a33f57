package io.raftkit.server.routes;

import io.raftkit.model.GroupId;
import java.util.Optional;
import java.util.Set;

/**
 * A path below {@code /groups/} on a host. Authorization and routing both parse it with this class, so that they agree.
 *
 * @param name the group's name as it was sent, which may be invalid
 * @param rest the path after the name, with its leading slash; empty for the group itself
 */
public record GroupPath(String name, String rest) {
    public static final String GROUPS = "/groups";
    public static final String DRAIN = "/drain";
    public static final String START = "/start";
    public static final String MOVE = "/move";
    public static final String RESTORE = "/restore";

    private static final Set<String> OF_HOST = Set.of("", START, MOVE, RESTORE);

    /** Empty for a path that is not below {@code /groups/}. */
    public static Optional<GroupPath> of(String path) {
        if (!path.startsWith(GROUPS + "/")) {
            return Optional.empty();
        }
        int start = GROUPS.length() + 1;
        int slash = path.indexOf('/', start);
        int end = slash < 0 ? path.length() : slash;
        return Optional.of(new GroupPath(path.substring(start, end), path.substring(end)));
    }

    /** The path of a group. */
    public static String to(GroupId group) {
        return GROUPS + "/" + group;
    }

    /** Whether requests that change something at this path of a host need the administrators' token. */
    static boolean isAdministration(String path) {
        return path.equals(DRAIN)
                || path.equals(GROUPS)
                || of(path).filter(each -> OF_HOST.contains(each.rest) || ServerRoutes.isAdministration(each.rest))
                        .isPresent();
    }

    /** Whether the path is {@code /groups/NAME/ui}, the web page that shows a group. */
    static boolean isPage(String path) {
        return of(path).filter(each -> each.rest.equals("/ui")).isPresent();
    }
}
