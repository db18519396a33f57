package io.raftkit.cli.backup;

import io.raftkit.model.EntryType;
import io.raftkit.model.GroupId;
import io.raftkit.model.LogEntry;
import io.raftkit.model.RecoveredLog;
import io.raftkit.runtime.startup.LogMark;
import io.raftkit.runtime.startup.StoreDescription;
import io.raftkit.server.setup.ServerDirectory;
import io.raftkit.storage.mapdb.LogInspection;
import io.raftkit.storage.mapdb.LogReport;
import io.raftkit.storage.mapdb.StoredBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * The entries of a log, read from its files without a lock and without changes. A first pass finds the entries that
 * were later truncated, and subsequent passes skip them.
 */
public final class StoredEntries {
    private final Path log;
    private final GroupId group;
    private final LogReport report;

    /**
     * Maps the sequence number of each truncating batch to the last index that it keeps. The values ascend with the
     * keys, because a truncation replaces earlier ones that keep at least as much.
     */
    private final NavigableMap<Long, Long> truncations = new TreeMap<>();

    private final NavigableMap<Long, LogEntry> configurations = new TreeMap<>();

    private long lastIndex;
    private long lastSequence;

    /** Makes the first pass over the log. Fails if the log is corrupt. */
    public StoredEntries(Path log, GroupId group) throws IOException {
        this.log = log;
        this.group = group;
        this.report = ServerDirectory.requireInUse(sound(LogInspection.forEachBatch(log, group, this::note)));
    }

    private static LogReport sound(LogReport report) throws IOException {
        if (!report.isSound()) {
            throw new IOException(report.damages().getFirst() + "; 'storage verify' lists all damage");
        }
        return report;
    }

    /** Whether a host has marked this group as one whose entries are not in the shared log. */
    public static boolean hasOwnLog(LogReport group) {
        return group.shape().hardState().term() == Long.MAX_VALUE;
    }

    private void note(StoredBatch batch) {
        long kept = batch.after().index();
        if (kept < lastIndex) {
            truncations.values().removeIf(earlier -> earlier >= kept);
            truncations.put(batch.sequence(), kept);
        }
        configurations.tailMap(kept, false).clear();
        for (LogEntry entry : batch.entries()) {
            if (entry.type() == EntryType.CONFIGURATION) {
                configurations.put(entry.index(), entry);
            }
        }
        lastIndex = kept + batch.entries().size();
        lastSequence = Math.max(lastSequence, batch.sequence());
    }

    /** The log as a node would recover it at startup. */
    public StoreDescription.Log describe() {
        LogReport.Shape shape = report.shape();
        return describe(
                log,
                report.owner(),
                new RecoveredLog(
                        report.owner().incarnation(),
                        null,
                        shape.hardState(),
                        shape.base(),
                        shape.termStarts(),
                        shape.last().index(),
                        0,
                        List.copyOf(configurations
                                .tailMap(shape.base().index(), false)
                                .values())));
    }

    /** Describes a log that was read already. Looking up a timestamp reads its files again. */
    public static StoreDescription.Log describe(Path log, LogReport.Owner owner, RecoveredLog stored) {
        return new StoreDescription.Log(owner.group(), owner.node(), LogMark.usable(stored, owner.node()), index -> {
            LongStream.Builder written = LongStream.builder();
            sound(LogInspection.forEachBatch(
                    log,
                    owner.group(),
                    batch -> batch.entries().stream()
                            .filter(entry -> entry.index() == index)
                            .forEach(entry -> written.add(entry.timestamp()))));
            return written.build().reduce((replaced, later) -> later);
        });
    }

    LogReport report() {
        return report;
    }

    /** Visits, in order, the entries that the log contained during the first pass. */
    void forEach(Consumer<LogEntry> visitor) throws IOException {
        long base = report.shape().base().index();
        sound(LogInspection.forEachBatch(log, group, batch -> {
            Map.Entry<Long, Long> next = truncations.higherEntry(batch.sequence());
            long kept = next == null ? lastIndex : next.getValue();
            for (LogEntry entry : batch.entries()) {
                if (batch.sequence() <= lastSequence && entry.index() > base && entry.index() <= kept) {
                    visitor.accept(entry);
                }
            }
        }));
    }
}
