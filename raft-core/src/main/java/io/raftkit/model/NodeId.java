package io.raftkit.model;

import org.jspecify.annotations.Nullable;

/**
 * The name of a server, unique in its cluster and independent of its address.
 *
 * @param value 1 to 64 letters, digits, dots, dashes or underscores
 */
public record NodeId(String value) implements Comparable<NodeId> {
    private static final int MAX_LENGTH = 64;

    public NodeId {
        if (!isValid(value)) {
            throw new IllegalArgumentException(
                    "a node id is 1 to 64 letters, digits, dots, dashes or underscores, not '" + value + "'");
        }
    }

    /** Validates a node id or group id. Avoids a regular expression, because this runs for every message. */
    static boolean isValid(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            boolean isLetterOrDigit = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
            if (!isLetterOrDigit && c != '.' && c != '-' && c != '_') {
                return false;
            }
        }
        return !text.isEmpty() && text.length() <= MAX_LENGTH;
    }

    /** The id with this value. */
    public static NodeId of(String value) {
        return new NodeId(value);
    }

    @Override
    public int compareTo(NodeId other) {
        return value.compareTo(other.value);
    }

    // Each message and request compares ids. The generated methods are several times slower until fully compiled.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NodeId id && value.equals(id.value);
    }

    @Override
    public int hashCode() {
        return value.hashCode();
    }

    @Override
    public String toString() {
        return value;
    }
}
