package io.raftkit.examples.kv;

import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.storage.mapdb.MapDbState;
import io.raftkit.storage.mapdb.MapDbStateMachine;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.mapdb.BTreeMap;
import org.mapdb.DB;
import org.mapdb.Serializer;

/**
 * The state machine of the key-value store, on disk. It uses the snapshot format of {@link KeyValueStore}, so a cluster
 * may mix both.
 */
public final class DiskKeyValueStore extends MapDbStateMachine {
    private static final String MAP = "state";

    /** The name of the MapDB map of the old format, which stores values without a {@link Pair#version}. */
    private static final String FORMER_MAP = "pairs";

    private State contents;

    /** Opens the store in a directory, which is created if necessary. */
    public DiskKeyValueStore(Path directory) {
        this(MapDbState.open(directory));
    }

    DiskKeyValueStore(MapDbState state) {
        super(state);
        this.contents = new State(DiskPairs.of(state().db()));
        if (state().db().exists(FORMER_MAP)) {
            convert(state().map(FORMER_MAP, Serializer.STRING, Serializer.BYTE_ARRAY));
        }
    }

    /**
     * Moves the key-value pairs from {@link #FORMER_MAP} to {@link #MAP}, in several commits if there are many. A
     * restart after a crash continues the migration.
     */
    private void convert(Map<String, byte[]> former) {
        former.forEach((key, value) -> {
            contents.put(key, Bytes.wrap(value), 0);
            former.remove(key);
            if (isCommitDue()) {
                finish(commit(position()));
            }
        });
    }

    private static void finish(Commit commit) {
        try {
            commit.finish();
        } catch (IOException e) {
            throw new StorageException("the pairs cannot be converted: " + e.getMessage(), e);
        }
    }

    private record DiskPairs(BTreeMap<String, byte[]> map) implements Pairs {
        static DiskPairs of(DB db) {
            return new DiskPairs(db.treeMap(MAP, Serializer.STRING, Serializer.BYTE_ARRAY)
                    .counterEnable()
                    .createOrOpen());
        }

        @Override
        public @Nullable Bytes get(String key) {
            byte[] value = map.get(key);
            return value == null ? null : Bytes.wrap(value);
        }

        @Override
        public void put(String key, Bytes value) {
            map.put(key, value.toByteArray());
        }

        @Override
        public boolean remove(String key) {
            return map.remove(key) != null;
        }

        @Override
        public int size() {
            return map.size();
        }

        @Override
        public Iterator<Map.Entry<String, Bytes>> from(String first) {
            Iterator<Map.Entry<String, byte[]>> entries = map.entryIterator(first, true, null, false);
            return new Iterator<>() {
                @Override
                public boolean hasNext() {
                    return entries.hasNext();
                }

                @Override
                public Map.Entry<String, Bytes> next() {
                    Map.Entry<String, byte[]> entry = entries.next();
                    return Map.entry(entry.getKey(), Bytes.wrap(entry.getValue()));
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
        return super.commit(position);
    }

    @Override
    public Capture capture() {
        DB frozen = state().freeze();
        return new Capture() {
            @Override
            public void writeTo(OutputStream target) throws IOException {
                Interpreter.write(DiskPairs.of(frozen), target);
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
        DiskPairs restored = DiskPairs.of(state().db());
        PairFormat.read(new DataInputStream(new BufferedInputStream(source)), restored::put);
        contents = new State(restored);
    }
}
