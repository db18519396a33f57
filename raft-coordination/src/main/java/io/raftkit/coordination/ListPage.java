package io.raftkit.coordination;

import io.raftkit.model.Bytes;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * A part of the list of holders and waiters that fits into one message.
 *
 * @param next the lock with which the next page begins; empty if the list ends here
 * @param seen how many holders and waiters of that lock have been listed so far
 */
record ListPage(List<LockUse> uses, String next, int seen) {
    /** The soft page limit. The page ends after the current lock, so that each lock's entries are consistent. */
    private static final int ENOUGH_CHARS = 32 << 10;

    /** The hard page limit. If a lock's holders and waiters exceed it, they continue on the next page. */
    private static final int MAX_CHARS = 128 << 10;

    private static final int FIXED_BYTES = 40;

    /** A cursor into one table: the holders and waiters of its next lock, and an iterator over the later locks. */
    private record Head(List<LockUse> uses, Iterator<List<LockUse>> rest) {
        String lock() {
            return uses.getFirst().lock();
        }
    }

    /**
     * The page that {@link Messages#queryUses} asks for.
     *
     * @param tables each iterates over its locks in name order, and gives the holders and waiters of each lock
     */
    static ListPage first(List<Iterator<List<LockUse>>> tables, String prefix, String from, int seen) {
        PriorityQueue<Head> heads = new PriorityQueue<>(Comparator.comparing(Head::lock));
        tables.forEach(table -> advance(table, prefix, heads));
        List<LockUse> uses = new ArrayList<>();
        int size = 0;
        while (!heads.isEmpty() && size < ENOUGH_CHARS) {
            Head next = heads.remove();
            int skipped = next.lock().equals(from) ? Math.max(0, Math.min(seen, next.uses.size())) : 0;
            for (int i = skipped; i < next.uses.size(); i++) {
                LockUse use = next.uses.get(i);
                if (size >= MAX_CHARS) {
                    return new ListPage(uses, next.lock(), i);
                }
                uses.add(use);
                size += FIXED_BYTES
                        + use.lock().length()
                        + use.process().length()
                        + use.label().length();
            }
            advance(next.rest, prefix, heads);
        }
        return new ListPage(uses, heads.isEmpty() ? "" : heads.element().lock(), 0);
    }

    private static void advance(Iterator<List<LockUse>> table, String prefix, PriorityQueue<Head> heads) {
        if (table.hasNext()) {
            Head next = new Head(table.next(), table);
            if (next.lock().startsWith(prefix)) {
                heads.add(next);
            }
        }
    }

    Bytes encode() {
        return Messages.write(target -> {
            target.writeUTF(next);
            target.writeInt(seen);
            for (LockUse use : uses) {
                target.writeUTF(use.lock());
                target.writeUTF(use.state().name());
                target.writeLong(use.token());
                target.writeLong(use.since() == null ? 0 : use.since().toEpochMilli());
                target.writeUTF(use.process());
                target.writeUTF(use.label());
                target.writeLong(use.session());
            }
        });
    }

    static ListPage decode(Bytes encoded) {
        try (DataInputStream source = Messages.read(encoded)) {
            String next = source.readUTF();
            int seen = source.readInt();
            List<LockUse> uses = new ArrayList<>();
            while (source.available() > 0) {
                String lock = source.readUTF();
                LockUse.State state = LockUse.State.valueOf(source.readUTF());
                long token = source.readLong();
                long millis = source.readLong();
                Instant since = millis == 0 ? null : Instant.ofEpochMilli(millis);
                uses.add(new LockUse(lock, state, token, since, source.readUTF(), source.readUTF(), source.readLong()));
            }
            return new ListPage(uses, next, seen);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
