package io.raftkit.cli.backup;

import io.raftkit.model.Configuration;
import io.raftkit.model.EntryType;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.server.setup.BadInputException;
import io.raftkit.session.SessionRequest;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Divides the entries of a log into those that {@code recover --until} keeps, and those that it discards. */
final class RewindPoint {
    private final long maxIndex;
    private final long maxMillis;
    private @Nullable LogEntry lastKept;
    private @Nullable LogEntry firstLost;
    private @Nullable Configuration configuration;
    private long lostRequests;
    private long lastTimestamp;

    /** Takes the value of {@code --until}. */
    RewindPoint(String until) {
        try {
            boolean isIndex = until.matches("[0-9]{1,18}");
            maxIndex = isIndex ? Long.parseLong(until) : Long.MAX_VALUE;
            maxMillis = isIndex
                    ? Long.MAX_VALUE
                    : OffsetDateTime.parse(until).toInstant().toEpochMilli();
        } catch (DateTimeException | ArithmeticException e) {
            throw new BadInputException(
                    "--until " + until + ": name the index of the last entry to keep, or a time"
                            + " with its zone, such as 2026-03-01T09:30:00Z",
                    e);
        }
    }

    boolean keeps(long index, long timestamp) {
        return index <= maxIndex && timestamp <= maxMillis;
    }

    /** Classifies the next entry as kept or discarded. Timestamps never decrease, so the kept entries are a prefix. */
    void add(LogEntry entry) {
        lastTimestamp = entry.timestamp();
        if (entry.type() == EntryType.CONFIGURATION) {
            configuration = Configuration.decode(entry.payload());
        }
        if (keeps(entry.index(), entry.timestamp())) {
            lastKept = entry;
        } else {
            firstLost = firstLost == null ? entry : firstLost;
            lostRequests += entry.type() == EntryType.COMMAND
                            || (entry.type() == EntryType.SESSION && !SessionRequest.isOfMember(entry.payload()))
                    ? 1
                    : 0;
        }
    }

    Optional<LogEntry> lastKept() {
        return Optional.ofNullable(lastKept);
    }

    Optional<LogEntry> firstLost() {
        return Optional.ofNullable(firstLost);
    }

    /** The latest configuration among all added entries, including the discarded ones. */
    Optional<Configuration> configuration() {
        return Optional.ofNullable(configuration);
    }

    /** The number of discarded commands and session requests. */
    long lostRequests() {
        return lostRequests;
    }

    long lastTimestamp() {
        return lastTimestamp;
    }

    /** Describes an entry for the user. Entries before the first command have no timestamp. */
    static String describe(LogId entry, long timestamp) {
        return "entry " + entry + (timestamp == 0 ? "" : " of " + Instant.ofEpochMilli(timestamp));
    }
}
