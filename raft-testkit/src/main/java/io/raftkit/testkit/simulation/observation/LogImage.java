package io.raftkit.testkit.simulation.observation;

import io.raftkit.model.Configuration;
import io.raftkit.model.EntryType;
import io.raftkit.model.HardState;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.spi.LogWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The content of a log, either as its node reads it or as a crash would leave it.
 *
 * <p>Each entry has a prefix hash, which covers the entry and all entries before it. Equal prefix hashes at an index
 * mean equal logs up to that index.
 */
public final class LogImage {
    private final List<LogEntry> entries = new ArrayList<>();
    private final List<Long> hashes = new ArrayList<>();
    private final NavigableMap<Long, Configuration> configurations = new TreeMap<>();
    private HardState hardState = HardState.INITIAL;
    private LogId base = LogId.ZERO;
    private long baseHash;

    /** Term and vote. */
    public HardState hardState() {
        return hardState;
    }

    public void hardState(HardState value) {
        hardState = value;
    }

    /** The id of the entry before the first one in the log. */
    public LogId base() {
        return base;
    }

    /** The id of the last entry, or {@link #base()} if the log is empty. */
    public LogId last() {
        return entries.isEmpty() ? base : entries.getLast().id();
    }

    /** Whether {@link #idAt} and {@link #hashAt} know this index: it is that of an entry or of {@link #base()}. */
    public boolean reaches(long index) {
        return index >= base.index() && index <= last().index();
    }

    /** The hash of all entries up to {@code index}, for which {@link #reaches} must be true. */
    public long hashAt(long index) {
        return index == base.index() ? baseHash : hashes.get(offset(index));
    }

    /** The entry at {@code index}, which must be after {@link #base()}. */
    public LogEntry entry(long index) {
        return entries.get(offset(index));
    }

    /** The id of the entry at {@code index}, for which {@link #reaches} must be true. */
    public LogId idAt(long index) {
        return index == base.index() ? base : entry(index).id();
    }

    /** The configurations in the entries after {@link #base()}, by log index. */
    public NavigableMap<Long, Configuration> configurations() {
        return configurations;
    }

    /**
     * Whether this entry is in the log, is its {@link #base()}, or has a lower index than that. In the last case the
     * term is not checked: only committed entries are compacted.
     */
    boolean covers(LogId id) {
        return id.index() < base.index()
                || (reaches(id.index()) && idAt(id.index()).equals(id));
    }

    /**
     * Applies a write with only its first {@code entryCount} entries; term, vote and truncation come before the
     * entries.
     */
    public void apply(LogWrite write, int entryCount) {
        if (write.hardState() != null) {
            hardState = write.hardState();
        }
        if (write.truncateAfter() < last().index()) {
            truncateAfter(write.truncateAfter());
        }
        for (LogEntry entry : write.entries().subList(0, entryCount)) {
            append(entry);
        }
    }

    private void truncateAfter(long index) {
        if (index < base.index()) {
            throw new IllegalStateException("cannot truncate after " + index + ": the log starts after " + base);
        }
        configurations.tailMap(index, false).clear();
        int from = offset(index + 1);
        entries.subList(from, entries.size()).clear();
        hashes.subList(from, hashes.size()).clear();
    }

    private void append(LogEntry entry) {
        if (entry.index() != last().index() + 1 || entry.term() < last().term()) {
            throw new IllegalStateException(entry.id() + " cannot follow " + last());
        }
        hashes.add(Hashing.of(Hashing.of(hashAt(last().index()), entry.checksum()), entry.term()));
        entries.add(entry);
        if (entry.type() == EntryType.CONFIGURATION) {
            configurations.put(entry.index(), Configuration.decode(entry.payload()));
        }
    }

    /** Deletes all entries; the log then starts after {@code lastIncluded}, whose prefix hash is {@code hash}. */
    public void reset(LogId lastIncluded, long hash) {
        entries.clear();
        hashes.clear();
        configurations.clear();
        base = lastIncluded;
        baseHash = hash;
    }

    /** Deletes the entries up to {@code index} if the log contains that index. */
    public void compact(long index) {
        if (index <= base.index() || index > last().index()) {
            return;
        }
        int count = offset(index) + 1;
        baseHash = hashAt(index);
        base = idAt(index);
        configurations.headMap(index, true).clear();
        entries.subList(0, count).clear();
        hashes.subList(0, count).clear();
    }

    /**
     * Returns the entries in {@code (after, upTo]} that fit into {@code maxBytes}; the first one may exceed that.
     * Returns none if the entry after {@code after} was compacted.
     */
    public List<LogEntry> read(long after, long upTo, long maxBytes) {
        List<LogEntry> found = new ArrayList<>();
        long bytes = 0;
        for (long index = after + 1; index <= Math.min(upTo, last().index()) && after >= base.index(); index++) {
            LogEntry entry = entry(index);
            bytes += entry.sizeBytes();
            if (!found.isEmpty() && bytes > maxBytes) {
                break;
            }
            found.add(entry);
        }
        return found;
    }

    /** Copies the log. */
    public LogImage copy() {
        LogImage copy = new LogImage();
        copy.copyFrom(this);
        return copy;
    }

    /** Replaces the content by a copy of {@code other}. */
    public void copyFrom(LogImage other) {
        reset(other.base, other.baseHash);
        entries.addAll(other.entries);
        hashes.addAll(other.hashes);
        configurations.putAll(other.configurations);
        hardState = other.hardState;
    }

    /** Describes this log like a log store does when it opens. */
    public RecoveredLog recovered(Incarnation incarnation) {
        RecoveredLog.Scan scan = new RecoveredLog.Scan(incarnation, base);
        scan.hardState(hardState);
        entries.forEach(scan::append);
        return scan.finish();
    }

    private int offset(long index) {
        return Math.toIntExact(index - base.index() - 1);
    }
}
