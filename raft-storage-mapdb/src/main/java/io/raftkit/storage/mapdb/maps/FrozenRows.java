package io.raftkit.storage.mapdb.maps;

import static io.raftkit.storage.mapdb.maps.CorrectedSerializers.ofHashedValues;
import static io.raftkit.storage.mapdb.maps.CorrectedSerializers.ofObjects;
import static io.raftkit.storage.mapdb.maps.CorrectedSerializers.ofSortedElements;
import static io.raftkit.storage.mapdb.maps.CorrectedSerializers.ofSortedKeys;
import static io.raftkit.storage.mapdb.maps.CorrectedSerializers.ofSortedValues;
import static io.raftkit.storage.mapdb.maps.StateMaps.ELEMENTS;
import static io.raftkit.storage.mapdb.maps.StateMaps.KEYS;
import static io.raftkit.storage.mapdb.maps.StateMaps.VALUES;

import io.raftkit.model.Bytes;
import io.raftkit.spi.StateRows;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.mapdb.Serializer;
import org.mapdb.serializer.GroupSerializer;

/**
 * The rows of a frozen state. Its collections are opened with their stored serializers, so it does not matter which of
 * them this process has used. An application's own serializer is never called, because it may not be safe to run beside
 * {@code apply}: such a state cannot be listed.
 *
 * <p>A query may create a collection on one member only, so an empty one has no rows, nor has an unset variable.
 */
public final class FrozenRows implements StateRows.Frozen {
    private interface Rows {
        void forEach(BiConsumer<Object, Object> action);
    }

    private final StateDb db;

    /** Closes {@code db} when this is closed. */
    public FrozenRows(StateDb db) {
        this.db = db;
    }

    @Override
    public boolean list(BiConsumer<Bytes, Bytes> rows) throws IOException {
        StoredSerializers stored = new StoredSerializers(db);
        List<Map.Entry<String, Rows>> collections = new ArrayList<>();
        for (String name : db.getAllNames()) {
            if (!name.startsWith("raftkit.")) {
                collections.add(Map.entry(name.length() + " " + name, open(name, stored)));
            }
        }
        for (Map.Entry<String, Rows> each : collections) {
            each.getValue().forEach((key, value) -> rows.accept(bytes(each.getKey(), key), bytes("", value)));
        }
        return true;
    }

    private Rows open(String name, StoredSerializers stored) throws IOException {
        String type = db.nameCatalogLoad().getOrDefault(name + "#type", "");
        return switch (type) {
            case "TreeMap" ->
                db.treeMap(
                                name,
                                ofSortedKeys((GroupSerializer<Object>) plain(name, KEYS, stored)),
                                ofSortedValues((GroupSerializer<Object>) plain(name, VALUES, stored), db.stateStore))
                        .open()::forEach;
            case "HashMap" ->
                db.hashMap(name, ofObjects(plain(name, KEYS, stored)), ofHashedValues(plain(name, VALUES, stored)))
                        .open()::forEach;
            case "TreeSet" ->
                ofSet(db.treeSet(name, ofSortedElements((GroupSerializer<Object>) plain(name, ELEMENTS, stored)))
                        .open());
            case "HashSet" ->
                ofSet(db.hashSet(name, ofObjects(plain(name, ELEMENTS, stored))).open());
            case "AtomicVar" -> {
                Serializer<Object> values = plain(name, ELEMENTS, stored);
                yield ofValue(
                        db.getStore().get(db.atomicVar(name, values).open().getRecid(), ofObjects(values)));
            }
            case "AtomicString" -> ofValue(db.atomicString(name).open().get());
            case "AtomicLong", "AtomicInteger", "AtomicBoolean" -> {
                String value = db.<Object>get(name).toString();
                yield ofValue(value.equals("0") || value.equals("false") ? null : value);
            }
            default -> throw new IOException("the collection " + name + " has the type " + type);
        };
    }

    @SuppressWarnings("unchecked") // the collection holds what its serializer reads
    private static Serializer<Object> plain(String name, String role, StoredSerializers stored) throws IOException {
        return (Serializer<Object>) stored.plain(name, role)
                .orElseThrow(() -> new IOException("the " + role + " of the collection " + name
                        + " is not known to be one of MapDB's own for numbers, text or bytes"));
    }

    private static Rows ofSet(Set<Object> elements) {
        return action -> elements.forEach(element -> action.accept(element, ""));
    }

    private static Rows ofValue(@Nullable Object value) {
        return ofSet(value == null ? Set.of() : Set.of(value));
    }

    private static Bytes bytes(String prefix, Object value) {
        byte[] head =
                Bytes.utf8(value instanceof byte[] ? prefix : prefix + value).toByteArray();
        byte[] tail = value instanceof byte[] array ? array : new byte[0];
        return Bytes.wrap(ByteBuffer.allocate(head.length + tail.length)
                .put(head)
                .put(tail)
                .array());
    }

    @Override
    public void close() {
        db.close();
    }
}
