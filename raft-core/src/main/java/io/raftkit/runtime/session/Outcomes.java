package io.raftkit.runtime.session;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Whether numbered commands were applied or skipped. Neighbours with the same outcome form one run, so only gaps and
 * changes take room.
 *
 * <pre>
 *   forgotten up to 3     4..90 applied     91 skipped     (92 absent)     93..5000 applied
 * </pre>
 */
final class Outcomes {
    /** Like {@link #RUN_BYTES}, fixed by {@code Levels.REVISED_RULES}: all replicas must use the same limit. */
    static final int MAX_RUNS = 16_384;

    private static final long RUN_BYTES = 96;

    enum Outcome {
        APPLIED,
        SKIPPED,
        /** Nothing was recorded for the number. */
        ABSENT,
        /** The record was evicted, so the outcome is unknown. */
        FORGOTTEN
    }

    private record Run(long last, boolean isApplied) {}

    /** The runs of consecutive commands with the same outcome, by their first number. */
    private final NavigableMap<Long, Run> runs = new TreeMap<>();

    private long forgotten;

    long bytes() {
        return runs.size() * RUN_BYTES;
    }

    Outcome of(long number) {
        if (number <= forgotten) {
            return Outcome.FORGOTTEN;
        }
        Map.Entry<Long, Run> run = runs.floorEntry(number);
        if (run == null || run.getValue().last < number) {
            return Outcome.ABSENT;
        }
        return run.getValue().isApplied ? Outcome.APPLIED : Outcome.SKIPPED;
    }

    /** Records the outcome of a number that is absent. */
    void add(long number, boolean isApplied) {
        Map.Entry<Long, Run> before = runs.floorEntry(number);
        boolean continues = before != null && before.getValue().equals(new Run(number - 1, isApplied));
        Run after = runs.get(number + 1);
        long last = number;
        if (after != null && after.isApplied == isApplied) {
            runs.remove(number + 1);
            last = after.last;
        }
        runs.put(continues ? before.getKey() : number, new Run(last, isApplied));
        if (runs.size() > MAX_RUNS) {
            forgetOldest();
        }
    }

    /** Forgets the first run, and the absent numbers before it. */
    void forgetOldest() {
        forgotten = runs.pollFirstEntry().getValue().last;
    }

    /** Marks all outcomes up to this number as forgotten. Allowed only while there are no runs. */
    void forgetUpTo(long number) {
        forgotten = number;
    }

    void writeTo(DataOutputStream target) throws IOException {
        target.writeLong(forgotten);
        target.writeInt(runs.size());
        for (Map.Entry<Long, Run> run : runs.entrySet()) {
            target.writeLong(run.getKey());
            target.writeLong(run.getValue().last);
            target.writeBoolean(run.getValue().isApplied);
        }
    }

    void readFrom(DataInputStream source) throws IOException {
        forgotten = source.readLong();
        for (int left = SessionTable.count(source, MAX_RUNS); left > 0; left--) {
            runs.put(source.readLong(), new Run(source.readLong(), source.readBoolean()));
        }
    }
}
