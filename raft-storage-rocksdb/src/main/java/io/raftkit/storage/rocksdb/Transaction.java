package io.raftkit.storage.rocksdb;

import io.raftkit.model.Bytes;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The changes of all column families from one commit to the next. One thread changes it; any may read it. */
final class Transaction {
    private final long number;
    private final Map<String, Changes> families = new ConcurrentHashMap<>();
    private long bytes;

    /** Later transactions have greater numbers. */
    Transaction(long number) {
        this.number = number;
    }

    /** Combines transactions that no longer change, given oldest first, into one with the number of the last. */
    static Transaction merge(List<Transaction> ended) {
        if (ended.size() == 1) {
            return ended.getFirst();
        }
        Transaction merged = new Transaction(ended.getLast().number);
        for (Transaction each : ended) {
            each.families.forEach((name, changes) -> changes.forEach((key, value) -> merged.change(name, key, value)));
        }
        return merged;
    }

    /** Puts a value, or deletes the key if {@code value} is null. */
    void change(String family, Bytes key, @Nullable Bytes value) {
        Changes changes = families.get(family);
        if (changes == null) {
            changes = new Changes();
            families.put(family, changes);
        }
        bytes += changes.add(key, value);
    }

    /** The changes so far, for reading only. */
    Transaction copy() {
        Transaction copy = new Transaction(number);
        families.forEach((name, changes) -> copy.families.put(name, changes.copy()));
        return copy;
    }

    long number() {
        return number;
    }

    /** The changes, by the name of their family. */
    Map<String, Changes> families() {
        return families;
    }

    /** About how many heap bytes the changes take, including changes that were overwritten since. */
    long bytes() {
        return bytes;
    }
}
