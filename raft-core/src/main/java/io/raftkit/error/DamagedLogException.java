package io.raftkit.error;

import java.util.List;

/**
 * Durable parts of a log can no longer be read. The log is left unchanged. Its server must neither vote nor acknowledge
 * entries based on the rest.
 */
public final class DamagedLogException extends StorageException {
    private static final long serialVersionUID = 1;

    private final transient List<Range> unreadable;

    /**
     * Creates the exception.
     *
     * @param message what is corrupt and how to repair it
     * @param unreadable the lost entries, as far as they can be determined; ascending
     */
    public DamagedLogException(String message, List<Range> unreadable) {
        super(message);
        this.unreadable = List.copyOf(unreadable);
    }

    /** Consecutive entries. */
    public record Range(long first, long last) {
        public Range {
            if (first < 1 || last < first) {
                throw new IllegalArgumentException("a range cannot begin at " + first + " and end at " + last);
            }
        }

        /** For instance {@code 7} or {@code 7 to 12}. */
        @Override
        public String toString() {
            return first == last ? String.valueOf(first) : first + " to " + last;
        }
    }

    /** The entries that cannot be read, ascending. Empty if only metadata, such as a term or a vote, was lost. */
    public List<Range> unreadable() {
        return unreadable;
    }
}
