package io.raftkit.examples.kv;

import io.raftkit.model.Bytes;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The sorted map that holds the {@link State} of a key-value store. */
interface Pairs extends Iterable<Map.Entry<String, Bytes>> {
    @Nullable
    Bytes get(String key);

    /** Sets the value of a key. May keep the value's backing array without copying it. */
    void put(String key, Bytes value);

    /** Removes a key, and returns whether it existed. */
    boolean remove(String key);

    int size();

    /** The entries from a key on, without visiting those before it. */
    Iterator<Map.Entry<String, Bytes>> from(String first);

    @Override
    default Iterator<Map.Entry<String, Bytes>> iterator() {
        return from("");
    }
}
