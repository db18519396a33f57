package io.raftkit.typed.state;

import java.util.List;

/**
 * The names of a field, a subtype or an enum constant in JSON.
 *
 * @param aliases its earlier names
 * @param since the application version that introduced it, or 0
 * @param description for errors, such as "the field Account.note"
 */
record Label(String name, List<String> aliases, int since, String description) {
    /** The position of the label with this name or alias, or -1. */
    static int indexOf(List<Label> labels, String name) {
        for (int i = 0; i < labels.size(); i++) {
            if (labels.get(i).name.equals(name) || labels.get(i).aliases.contains(name)) {
                return i;
            }
        }
        return -1;
    }
}
