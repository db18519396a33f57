package io.raftkit.examples.kv;

import io.raftkit.model.Bytes;
import io.raftkit.snapshot.PersistentMap;
import io.raftkit.spi.StateMachine;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of the key-value store, on the heap: a sorted map that {@link Commands} change and {@link Queries}
 * read.
 *
 * <p>{@link #capture} only copies a reference, because {@link PersistentMap} is immutable. The snapshot is written
 * while later commands are applied.
 */
public final class KeyValueStore implements StateMachine {
    private HeapPairs pairs = new HeapPairs(PersistentMap.empty());
    private State state = new State(pairs);

    /** An empty store. */
    public KeyValueStore() {}

    private static final class HeapPairs implements Pairs {
        private PersistentMap<String, Bytes> map;

        HeapPairs(PersistentMap<String, Bytes> map) {
            this.map = map;
        }

        @Override
        public @Nullable Bytes get(String key) {
            return map.get(key);
        }

        @Override
        public void put(String key, Bytes value) {
            map = map.with(key, value);
        }

        @Override
        public boolean remove(String key) {
            int before = map.size();
            map = map.without(key);
            return map.size() < before;
        }

        @Override
        public int size() {
            return map.size();
        }

        @Override
        public Iterator<Map.Entry<String, Bytes>> from(String first) {
            return map.from(first).iterator();
        }
    }

    @Override
    public Bytes apply(ApplyContext context, Bytes command) {
        return Interpreter.apply(context, command, state);
    }

    @Override
    public Bytes comparedPart(Bytes command, Bytes result) {
        return Commands.withoutReason(result);
    }

    @Override
    public Bytes query(Bytes query) {
        return Interpreter.query(query, state);
    }

    @Override
    public Capture capture() {
        state.save();
        Pairs captured = new HeapPairs(pairs.map);
        return target -> Interpreter.write(captured, target);
    }

    @Override
    public void restore(InputStream source) throws IOException {
        // Drop the old state first, so that the heap need not hold both.
        pairs = new HeapPairs(PersistentMap.empty());
        state = new State(pairs);
        PairFormat.read(new DataInputStream(new BufferedInputStream(source)), pairs::put);
        state = new State(pairs); // reads the restored time and counters
    }
}
