package io.raftkit.server.settings;

import io.raftkit.server.setup.BadInputException;
import java.util.Map;

/** The settings that no longer exist. Each fails the start, because its user relies on behaviour that is gone. */
final class RemovedSettings {
    /** What to do, for each setting. */
    private static final Map<String, String> REMEDIES = Map.of(
            "openAdmin", "remove it, and give administrators a token in the server's admin token file",
            "separateTokens", "remove it. Tokens in code and in files then count at all ports, and for joining",
            "hashInTokens", "replace each token that begins with #, and remove the setting",
            "newestVersion", "remove it. Nodes agree on the version of their protocol by themselves");

    private static final String SHOW_ROUTE_FAILURES = "io.raftkit.showRouteFailures";

    private RemovedSettings() {}

    /**
     * Throws {@link IllegalArgumentException} if {@code name} is a removed setting, in any spelling.
     *
     * @param written the flag, property or variable that the user has given
     */
    static void refuse(String name, String written) {
        REMEDIES.forEach((setting, remedy) -> {
            if (TextSources.key(setting).equals(TextSources.key(name))) {
                throw new IllegalArgumentException(written + ": this setting no longer exists: " + remedy);
            }
        });
    }

    /** Throws {@link BadInputException} if a removed system property is set. */
    static void refuseSystemProperties() {
        if (System.getProperty(SHOW_ROUTE_FAILURES) != null) {
            throw new BadInputException("the system property " + SHOW_ROUTE_FAILURES + " no longer exists: remove it,"
                    + " and find a route's exception in the server's log, by the failure id in the response");
        }
    }
}
