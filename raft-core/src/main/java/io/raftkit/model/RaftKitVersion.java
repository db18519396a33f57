package io.raftkit.model;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/** The version of this library. */
public final class RaftKitVersion {
    private static final String UNKNOWN = "unknown";
    private static final String CURRENT = read();

    private RaftKitVersion() {}

    /** The version, such as {@code 0.10.0}; {@code unknown} if RaftKit was repackaged without its resources. */
    public static String current() {
        return CURRENT;
    }

    /**
     * Reads the version from a resource, which survives shading. A shaded jar's manifest has the application's version.
     */
    private static String read() {
        try (InputStream file = RaftKitVersion.class.getResourceAsStream("version.txt")) {
            return file == null ? UNKNOWN : new String(file.readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException e) {
            return UNKNOWN;
        }
    }
}
