package io.raftkit.testkit.simulation.observation;

import io.raftkit.model.LogId;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The prefix hash (the hash of the log up to the entry) of every entry that any node ever wrote. By Log Matching each
 * entry has exactly one.
 */
public final class PrefixHashes {
    /** A restored or recovered cluster skips at least so many indexes. */
    public static final long MIN_GAP = 1_000_000_000_000L;

    private final Map<LogId, Long> hashes = new HashMap<>();

    /** The entry that a gap of indexes may follow; null if there is none, or the end of the gap is known. */
    private @Nullable LogId beforeGap;

    private @Nullable LogId endOfGap;

    /** Lets one log start far beyond this known entry, in the same term and with the same prefix hash. */
    public void allowGapAfter(LogId last) {
        beforeGap = last;
    }

    /**
     * Records the prefix hash of an entry, unless one is known already.
     *
     * @return the known hash if it differs from {@code hash}; otherwise null
     */
    @Nullable
    public Long conflicting(LogId id, long hash) {
        Long known = hashes.putIfAbsent(id, hash);
        return known == null || known == hash ? null : known;
    }

    /** Adds the missing hashes of a log that a disaster recovery has written, from {@link LogImage#base()} on. */
    public void addAll(LogImage log) {
        for (long index = log.base().index(); index <= log.last().index(); index++) {
            hashes.putIfAbsent(log.idAt(index), log.hashAt(index));
        }
    }

    /** Removes an entry that no log contains any more. */
    public void forget(LogId id) {
        hashes.remove(id);
    }

    /**
     * Returns the prefix hash of an entry.
     *
     * @throws Violation if no node ever wrote the entry
     */
    public long at(LogId id) {
        if (id.equals(LogId.ZERO)) {
            return 0;
        }
        if (beforeGap != null && id.term() == beforeGap.term() && id.index() - beforeGap.index() >= MIN_GAP) {
            hashes.put(id, hashes.get(beforeGap));
            beforeGap = null;
            endOfGap = id;
        } else if (endOfGap != null && id.term() == endOfGap.term() + 1 && id.index() - endOfGap.index() > MIN_GAP) {
            // Several restored members skip again, after the first entry of their cluster.
            Long ofFirst = hashes.get(new LogId(id.term(), endOfGap.index() + 1));
            if (ofFirst != null) {
                hashes.put(id, ofFirst);
                endOfGap = null;
            }
        }
        Long known = hashes.get(id);
        if (known == null) {
            throw new Violation("Log Matching", "a log starts after entry " + id + ", which no node ever wrote");
        }
        return known;
    }
}
