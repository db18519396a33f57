package io.raftkit.examples.kv;

import io.raftkit.model.Bytes;
import io.raftkit.storage.rocksdb.ColumnFamily;
import io.raftkit.storage.rocksdb.FrozenState;
import io.raftkit.storage.rocksdb.RocksDbState;
import io.raftkit.storage.rocksdb.RocksDbStateMachine;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of the key-value store, in RocksDB. It uses the snapshot format of {@link KeyValueStore} instead of
 * RocksDB's files, so a cluster may mix all stores.
 */
public final class RocksKeyValueStore extends RocksDbStateMachine {
    private RocksPairs pairs = new RocksPairs(state()::family);
    private State contents = new State(pairs);

    /** Opens the store in a directory, which is created if necessary. */
    public RocksKeyValueStore(Path directory) {
        super(RocksDbState.open(directory));
    }

    private static final class RocksPairs implements Pairs {
        private static final Bytes SIZE = Bytes.utf8("size");

        private final ColumnFamily entries;
        private final ColumnFamily counters;

        /** The number of keys. It is counted here, because RocksDB provides only an estimate. */
        private int size;

        RocksPairs(Function<String, ColumnFamily> families) {
            entries = families.apply("entries");
            counters = families.apply("counters");
            size = counters.get(SIZE).map(saved -> saved.intAt(0)).orElse(0);
        }

        void saveSize() {
            counters.put(
                    SIZE,
                    Bytes.wrap(ByteBuffer.allocate(Integer.BYTES).putInt(size).array()));
        }

        /**
         * Encodes a key as UTF-16, so that RocksDB sorts keys like {@link String#compareTo}, as the other stores do.
         * UTF-8 bytes would sort differently.
         */
        private static Bytes encode(String key) {
            ByteBuffer bytes = ByteBuffer.allocate(key.length() * Character.BYTES);
            bytes.asCharBuffer().put(key);
            return Bytes.wrap(bytes.array());
        }

        @Override
        public @Nullable Bytes get(String key) {
            return entries.get(encode(key)).orElse(null);
        }

        @Override
        public void put(String key, Bytes value) {
            size += get(key) == null ? 1 : 0;
            entries.put(encode(key), value);
        }

        /** Adds a key that is known to be new, without reading. */
        void add(String key, Bytes value) {
            size++;
            entries.put(encode(key), value);
        }

        @Override
        public boolean remove(String key) {
            boolean exists = get(key) != null;
            if (exists) {
                size--;
                entries.delete(encode(key));
            }
            return exists;
        }

        @Override
        public int size() {
            return size;
        }

        @Override
        public Iterator<Map.Entry<String, Bytes>> from(String first) {
            Iterator<Map.Entry<Bytes, Bytes>> rest = entries.from(encode(first)).iterator();
            return new Iterator<>() {
                @Override
                public boolean hasNext() {
                    return rest.hasNext();
                }

                @Override
                public Map.Entry<String, Bytes> next() {
                    Map.Entry<Bytes, Bytes> entry = rest.next();
                    return Map.entry(
                            entry.getKey().asByteBuffer().asCharBuffer().toString(), entry.getValue());
                }
            };
        }
    }

    @Override
    public Bytes apply(ApplyContext context, Bytes command) {
        return Interpreter.apply(context, command, contents);
    }

    @Override
    public Bytes comparedPart(Bytes command, Bytes result) {
        return Commands.withoutReason(result);
    }

    @Override
    public Bytes query(Bytes query) {
        return Interpreter.query(query, contents);
    }

    @Override
    public Commit commit(Bytes position) {
        contents.save();
        pairs.saveSize();
        return super.commit(position);
    }

    @Override
    public Capture capture() {
        FrozenState frozen = state().freeze();
        return new Capture() {
            @Override
            public void writeTo(OutputStream target) throws IOException {
                Interpreter.write(new RocksPairs(frozen::family), target);
            }

            @Override
            public void close() {
                frozen.close();
            }
        };
    }

    @Override
    public void restore(InputStream source) throws IOException {
        state().clear();
        pairs = new RocksPairs(state()::family);
        PairFormat.read(new DataInputStream(new BufferedInputStream(source)), pairs::add);
        contents = new State(pairs);
    }
}
