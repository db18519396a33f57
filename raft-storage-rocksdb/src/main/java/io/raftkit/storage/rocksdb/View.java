package io.raftkit.storage.rocksdb;

import io.raftkit.model.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A readable view of a state: in-memory transactions layered over a database. It is harmless if the database already
 * contains some of the transactions.
 *
 * @param transactions newest first
 * @param version of the database; null for the latest
 */
record View(List<Transaction> transactions, Database database, Database.@Nullable Version version) {
    private static final int MAX_PAGE_BYTES = 1 << 20;

    /** After skipping this many leading deletions, a scan records their key range in {@link Gaps}. */
    private static final int GAP_DELETIONS = 16;

    /** Consecutive entries, and the key range that remains to be read; {@code rest} is null if the scan is complete. */
    record Page(
            List<Map.Entry<Bytes, Bytes>> entries, @Nullable Span rest) {}

    /** The value of a key; null if there is none. */
    @Nullable
    Bytes get(String family, byte[] key) {
        for (Transaction transaction : transactions) {
            Changes changes = transaction.families().get(family);
            Changes.Change change = changes == null ? null : changes.get(key);
            if (change != null) {
                return change.value();
            }
        }
        return database.get(family, key, version);
    }

    /** The first entries of a span: {@code limit} of them, or fewer if the span ends or they reach 1 MiB. */
    Page page(String family, Span span, int limit) {
        Changes open = version == null ? transactions.getFirst().families().get(family) : null;
        if (open == null) {
            return read(family, span, limit, end -> {});
        }
        long puts = open.puts();
        return read(family, open.afterGap(span), limit, end -> open.foundGap(span.before(end), puts));
    }

    /** Reads a page. If the span starts with many deletions, passes the end of that empty range to {@code gapEnd}. */
    private Page read(String family, Span span, int limit, Consumer<byte[]> gapEnd) {
        if (span.isEmpty()) {
            return new Page(List.of(), null);
        }
        return database.scan(family, span, version, stored -> {
            List<Cursor> cursors = new ArrayList<>();
            for (Transaction transaction : transactions) {
                Changes changes = transaction.families().get(family);
                if (changes != null) {
                    cursors.add(last -> changes.first(last == null ? span : span.after(last)));
                }
            }
            cursors.add(stored);
            return merge(cursors, span, limit, gapEnd);
        });
    }

    /** Iterates over changes in the key order of a {@link Span}. */
    interface Cursor {
        /**
         * The next change; null at the end. {@code last} is the key of the previous result, or null on the first call.
         */
        Changes.@Nullable Change next(byte @Nullable [] last);
    }

    /** Merges the cursors into a page. For equal keys, the first (newest) cursor wins. */
    private static Page merge(List<Cursor> cursors, Span span, int limit, Consumer<byte[]> gapEnd) {
        Changes.@Nullable Change[] heads = new Changes.Change[cursors.size()];
        for (int i = 0; i < heads.length; i++) {
            heads[i] = cursors.get(i).next(null);
        }
        List<Map.Entry<Bytes, Bytes>> entries = new ArrayList<>();
        long bytes = 0;
        int deletions = 0;
        for (Changes.Change next = first(heads, span); next != null; next = first(heads, span)) {
            Bytes value = next.value();
            if (value != null) {
                entries.add(Map.entry(Bytes.wrap(next.key()), value));
                bytes += (long) next.key().length + value.length();
                if (entries.size() == limit || bytes >= MAX_PAGE_BYTES) {
                    return new Page(entries, span.after(next.key()));
                }
            } else if (entries.isEmpty() && ++deletions % GAP_DELETIONS == 0) {
                gapEnd.accept(next.key());
            }
            for (int i = 0; i < heads.length; i++) {
                Changes.Change head = heads[i];
                if (head != null && Arrays.equals(head.key(), next.key())) {
                    heads[i] = cursors.get(i).next(head.key());
                }
            }
        }
        return new Page(entries, null);
    }

    private static Changes.@Nullable Change first(Changes.@Nullable Change[] heads, Span span) {
        Changes.Change first = null;
        for (Changes.Change head : heads) {
            if (head != null && (first == null || span.compare(head.key(), first.key()) < 0)) {
                first = head;
            }
        }
        return first;
    }
}
