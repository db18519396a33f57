package io.raftkit.testkit.contract;

import io.raftkit.model.Bytes;
import io.raftkit.model.LogEntry;
import java.util.List;

/** Compares log entries and names the field that differs, which {@link LogEntry#toString} may not show. */
final class EntryComparison {
    private EntryComparison() {}

    /** Fails with {@code what} and the first difference, unless the lists are equal. */
    static void checkEqual(String what, List<LogEntry> expected, List<LogEntry> found) {
        if (!expected.equals(found)) {
            throw new AssertionError(what + ": " + difference(expected, found));
        }
    }

    /** The first difference between two lists that are not equal. */
    static String difference(List<LogEntry> expected, List<LogEntry> found) {
        for (int i = 0; i < Math.min(expected.size(), found.size()); i++) {
            if (!expected.get(i).equals(found.get(i))) {
                return difference(expected.get(i), found.get(i));
            }
        }
        return "expected " + range(expected) + ", found " + range(found);
    }

    /** For example {@code entry 5@2 has the wrong type: expected SESSION, found COMMAND}. */
    static String difference(LogEntry expected, LogEntry found) {
        if (expected.index() != found.index()) {
            return wrong(expected, "index", expected.index(), found.index());
        }
        if (expected.term() != found.term()) {
            return wrong(expected, "term", expected.term(), found.term());
        }
        if (expected.type() != found.type()) {
            return wrong(expected, "type", expected.type(), found.type());
        }
        if (expected.timestamp() != found.timestamp()) {
            return wrong(expected, "timestamp", expected.timestamp(), found.timestamp());
        }
        Bytes written = expected.payload();
        Bytes read = found.payload();
        if (written.length() != read.length()) {
            return wrong(expected, "payload length", written.length(), read.length());
        }
        int at = written.asByteBuffer().mismatch(read.asByteBuffer());
        return wrong(expected, "payload at byte " + at, written.at(at), read.at(at));
    }

    private static String wrong(LogEntry entry, String field, Object expected, Object found) {
        return "entry " + entry.id() + " has the wrong " + field + ": expected " + expected + ", found " + found;
    }

    private static String range(List<LogEntry> entries) {
        return entries.isEmpty()
                ? "no entries"
                : "entries " + entries.get(0).id() + " to " + entries.getLast().id();
    }
}
