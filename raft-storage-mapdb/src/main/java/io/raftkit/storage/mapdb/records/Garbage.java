package io.raftkit.storage.mapdb.records;

import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.mapdb.CC;

/**
 * The records that nothing refers to, and that later commits will delete. Deleting moves as many pages as it frees, and
 * each goes through the journal: deleting everything in one commit would need as much free disk space as it reclaims.
 *
 * <p>The garbage ids are stored in a stack of records. Each holds the id of the stack record below it, and then a list
 * of garbage ids. The top is a record that MapDB reserves and does not use.
 */
public final class Garbage {
    private static final long TOP = CC.RECID_MAX_RESERVED - 1;
    private static final int IDS_PER_RECORD = 1_000;

    private final Records records;

    public Garbage(Records records) {
        this.records = records;
    }

    public boolean isEmpty() {
        return records.get(TOP) == null;
    }

    /** Deletes the given records, then older garbage, while {@code mayDelete} allows. Saves the rest for later. */
    public void collect(long[] ids, BooleanSupplier mayDelete, LongConsumer delete) {
        long[] next = ids;
        while (true) {
            int left = next.length;
            while (left > 0 && mayDelete.getAsBoolean()) {
                delete.accept(next[--left]);
            }
            for (int from = 0; from < left; from += IDS_PER_RECORD) {
                push(Arrays.copyOfRange(next, from, Math.min(left, from + IDS_PER_RECORD)));
            }
            if (left > 0 || isEmpty()) {
                return;
            }
            next = pop();
        }
    }

    private void push(long[] ids) {
        byte[] top = records.get(TOP);
        long below = top == null ? 0 : records.allocate();
        if (top != null) {
            records.put(below, top);
        }
        ByteBuffer record = ByteBuffer.allocate((1 + ids.length) * Long.BYTES);
        record.asLongBuffer().put(below).put(ids);
        records.put(TOP, record.array());
    }

    private long[] pop() {
        LongBuffer top = read(TOP);
        long below = top.get();
        records.put(TOP, below == 0 ? null : records.get(below));
        if (below != 0) {
            records.delete(below);
        }
        long[] ids = new long[top.remaining()];
        top.get(ids);
        return ids;
    }

    private LongBuffer read(long id) {
        return ByteBuffer.wrap(Objects.requireNonNull(records.get(id))).asLongBuffer();
    }

    /** A predicate that is true for the ids of garbage records, and of the records that list those ids. */
    LongPredicate members() {
        LongStream.Builder ids = LongStream.builder();
        for (long id = isEmpty() ? 0 : TOP; id != 0; ) {
            ids.add(id);
            LongBuffer record = read(id);
            id = record.get();
            while (record.hasRemaining()) {
                ids.add(record.get());
            }
        }
        long[] sorted = ids.build().sorted().toArray();
        return id -> Arrays.binarySearch(sorted, id) >= 0;
    }
}
