package io.raftkit.storage.mapdb;

import io.raftkit.model.Bytes;
import io.raftkit.spi.StateRows;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.mapdb.Atomic;
import org.mapdb.DB;
import org.mapdb.DataOutput2;
import org.mapdb.MapExtra;
import org.mapdb.Serializer;

/**
 * Lists the contents of MapDB's collections as {@link StateRows}. An empty collection or a counter at 0 yields no rows,
 * so it compares equal to one that does not exist.
 */
final class CollectionRows {
    private static final Set<Object> INITIAL = Set.of("0", "false", "null");

    private CollectionRows() {}

    static boolean list(DB db, BiConsumer<Bytes, Bytes> rows) {
        for (String name : db.getAllNames()) {
            if (!name.startsWith("raftkit.")) {
                list(name, db.get(name), rows);
            }
        }
        return true;
    }

    private static void list(String name, Object collection, BiConsumer<Bytes, Bytes> rows) {
        if (collection instanceof MapExtra<?, ?> map) {
            listMap(name, map, rows);
        } else if (collection instanceof Iterable<?> elements) {
            elements.forEach(element -> rows.accept(Bytes.utf8(name + "/" + plain(element)), Bytes.EMPTY));
        } else {
            String value = collection instanceof Atomic.Var<?> variable ? plain(variable.get()) : "" + collection;
            if (!INITIAL.contains(value)) {
                rows.accept(Bytes.utf8(name + "/" + value), Bytes.EMPTY);
            }
        }
    }

    private static <K, V> void listMap(String name, MapExtra<K, V> map, BiConsumer<Bytes, Bytes> rows) {
        map.forEach((key, value) ->
                rows.accept(bytes(name, map.getKeySerializer(), key), bytes("", map.getValueSerializer(), value)));
    }

    /**
     * The text of a string, a number or null. Other objects give "", because their text may differ between processes.
     */
    private static String plain(@Nullable Object value) {
        return value == null || value instanceof String || value instanceof Number ? String.valueOf(value) : "";
    }

    private static <T> Bytes bytes(String prefix, Serializer<T> serializer, T value) {
        try {
            DataOutput2 output = new DataOutput2();
            output.writeUTF(prefix);
            serializer.serialize(output, value);
            return Bytes.wrap(output.copyBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
