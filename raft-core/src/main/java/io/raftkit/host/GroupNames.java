package io.raftkit.host;

import io.raftkit.model.GroupId;
import java.util.regex.Pattern;

/** Validates group names. A host uses them as file names, so they must be valid on every operating system. */
public final class GroupNames {
    private static final Pattern DEVICE = Pattern.compile("(?i)(CON|PRN|AUX|NUL|COM[0-9]|LPT[0-9])(\\..*)?");

    private GroupNames() {}

    /** Throws {@link IllegalArgumentException} if the name is not a portable file name. */
    public static void check(GroupId group) {
        if (group.value().endsWith(".")) {
            throw refused(group, "it ends with a dot");
        }
        if (DEVICE.matcher(group.value()).matches()) {
            throw refused(group, "Windows reserves it for a device");
        }
    }

    private static IllegalArgumentException refused(GroupId group, String why) {
        return new IllegalArgumentException(
                "the name of a group must be a file name, and '" + group + "' is not valid: " + why);
    }
}
