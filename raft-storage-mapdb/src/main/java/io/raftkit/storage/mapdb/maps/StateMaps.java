package io.raftkit.storage.mapdb.maps;

import io.raftkit.model.Bytes;
import io.raftkit.phrases.Log;
import io.raftkit.storage.mapdb.SortedStateMap;
import io.raftkit.storage.mapdb.maps.HashedKeys.ByBytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.mapdb.Atomic;
import org.mapdb.BTreeMap;
import org.mapdb.DB;
import org.mapdb.HTreeMap;
import org.mapdb.Serializer;
import org.mapdb.serializer.GroupSerializer;

/**
 * Opens the collections of one {@link DB}, with {@link HashedKeys} and {@link CorrectedSerializers} where needed.
 *
 * <p>Each commit stores how the keys of each hash map are hashed (the map's placement), with a checksum of the commit's
 * position. The checksum does not match if the last commit was by a release that did not update that record. The maps
 * are then examined again.
 */
public final class StateMaps {
    private static final Log LOG = Log.of(StateMaps.class);
    private static final String PLACEMENTS = "raftkit.placements";

    // The names of a collection's entries in MapDB's catalog.
    static final String KEYS = "keySerializer";
    static final String VALUES = "valueSerializer";
    static final String ELEMENTS = "serializer";

    /** The number of keys to spot-check when opening a hash map whose {@link ByBytes} mode is recorded. */
    private static final int SAMPLE = 64;

    static final List<Serializer<?>> OF_BYTES =
            List.of(Serializer.BYTE_ARRAY, Serializer.BYTE_ARRAY_DELTA, Serializer.BYTE_ARRAY_DELTA2);

    /** Serializers that fail on an empty leaf, and so cannot be used for values. */
    private static final List<Serializer<?>> ONLY_FOR_KEYS = List.of(
            Serializer.STRING_DELTA,
            Serializer.STRING_DELTA2,
            Serializer.BYTE_ARRAY_DELTA,
            Serializer.BYTE_ARRAY_DELTA2,
            Serializer.LONG_DELTA,
            Serializer.INTEGER_DELTA);

    private static final List<Serializer<?>> WITHOUT_SIZE =
            List.of(Serializer.STRING_NOSIZE, Serializer.BYTE_ARRAY_NOSIZE);

    private final DB db;

    // Guarded by this object.
    private final StoredSerializers serializers;
    private final Map<String, SortedStateMap<?, ?>> sortedMaps = new HashMap<>();
    private final Map<String, ConcurrentMap<?, ?>> hashMaps = new HashMap<>();
    private final Map<String, NavigableSet<?>> sortedSets = new HashMap<>();
    private final Map<String, Set<?>> hashSets = new HashMap<>();
    private final Map<String, Atomic.Var<?>> variables = new HashMap<>();
    private final Map<String, HashedKeys<?>> hashedKeys = new HashMap<>();
    private final Map<String, ByBytes> placements = new TreeMap<>();
    private Atomic.@Nullable String stored;

    /**
     * Reads the stored {@link ByBytes} mode of each hash map, if the modes were stored with {@code position}, the
     * position of the last commit of {@code db}.
     */
    public StateMaps(DB db, Bytes position) {
        this.db = db;
        this.serializers = new StoredSerializers(db);
        if (db.exists(PLACEMENTS)) {
            stored = db.atomicString(PLACEMENTS).open();
            List<String> lines =
                    Objects.requireNonNullElse(stored.get(), "").lines().toList();
            if (!lines.isEmpty() && lines.getFirst().equals(checksum(position))) {
                for (String line : lines.subList(1, lines.size())) {
                    int space = line.indexOf(' ');
                    placements.put(line.substring(space + 1), ByBytes.valueOf(line.substring(0, space)));
                }
            }
        }
    }

    private static String checksum(Bytes position) {
        CRC32C checksum = new CRC32C();
        checksum.update(position.toByteArray());
        return Long.toHexString(checksum.getValue());
    }

    /** Stores new serializers, and each hash map's {@link ByBytes} mode with a checksum of {@code position}. */
    public synchronized void store(Bytes position) {
        serializers.save();
        if (placements.isEmpty()) {
            return;
        }
        if (stored == null) {
            stored = db.atomicString(PLACEMENTS).create();
        }
        StringBuilder text = new StringBuilder(checksum(position));
        placements.forEach((name, placement) ->
                text.append('\n').append(placement).append(' ').append(name));
        stored.set(text.toString());
    }

    /** Returns a collection that is open already, or else checks its serializers and opens it. */
    @SuppressWarnings("unchecked") // the application passes the same serializers each time
    private <C, T extends C> T cached(
            Map<String, C> open, String name, Supplier<Map<String, Serializer<?>>> given, Supplier<T> opener) {
        T collection = (T) open.get(name);
        if (collection == null || db.isClosed()) {
            collection = serializers.open(name, given.get(), opener);
            open.put(name, collection);
        }
        return collection;
    }

    /** The sorted map with this name, which is created if necessary. */
    public synchronized <K, V> SortedStateMap<K, V> sorted(
            String name, GroupSerializer<K> keys, GroupSerializer<V> values, StateStore store) {
        return cached(sortedMaps, name, () -> Map.of(KEYS, keys, VALUES, values), () -> {
            if (ONLY_FOR_KEYS.contains(values) && !db.exists(name)) {
                throw new IllegalArgumentException("the values of the sorted map " + name + " have a delta serializer,"
                        + " which works only for keys: use the one without DELTA in its name");
            }
            GroupSerializer<K> usedKeys = replace(name, KEYS, keys, CorrectedSerializers.ofSortedKeys(keys));
            GroupSerializer<V> usedValues =
                    replace(name, VALUES, values, CorrectedSerializers.ofSortedValues(values, store));
            return new SortedView<>(
                    treeOf(db.treeMap(name, usedKeys, usedValues).createOrOpen(), store), values);
        });
    }

    /** The sorted set with this name, which is created if necessary. */
    public synchronized <E> NavigableSet<E> sortedSet(String name, GroupSerializer<E> elements, StateStore store) {
        return cached(sortedSets, name, () -> Map.of(ELEMENTS, elements), () -> {
            GroupSerializer<E> used =
                    replace(name, ELEMENTS, elements, CorrectedSerializers.ofSortedElements(elements));
            SortedTree tree = treeOf(db.treeSet(name, used).createOrOpen(), store);
            return new SortedView<E, Boolean>(tree, MapView.NO_VALUES).keySet();
        });
    }

    private static SortedTree treeOf(Object collection, StateStore store) {
        BTreeMap<?, ?> map = Objects.requireNonNull(Internals.sortedMap(collection));
        return Objects.requireNonNull(store.treeOf(Internals.nodeSerializer(map)));
    }

    /**
     * The hash map with this name, which is created if necessary.
     *
     * @param keepingDeleted see {@link StateStore#keepingDeleted}
     */
    public synchronized <K, V> ConcurrentMap<K, V> hashed(
            String name, Serializer<K> keys, Serializer<V> values, Consumer<Runnable> keepingDeleted) {
        return cached(hashMaps, name, () -> Map.of(KEYS, keys, VALUES, values), () -> {
            Serializer<V> usedValues = replace(name, VALUES, values, CorrectedSerializers.ofHashedValues(values));
            HTreeMap<K, V> map = openHashed(
                    name, KEYS, keys, used -> db.hashMap(name, used, usedValues).createOrOpen());
            return new HashView<>(map, values, keepingDeleted);
        });
    }

    /** The hash set with this name, which is created if necessary. */
    @SuppressWarnings("unchecked") // each key of a set's map reads as true
    public synchronized <E> Set<E> hashedSet(String name, Serializer<E> elements, Consumer<Runnable> keepingDeleted) {
        return cached(hashSets, name, () -> Map.of(ELEMENTS, elements), () -> {
            HTreeMap<E, ?> map = openHashed(
                    name,
                    ELEMENTS,
                    elements,
                    used -> db.hashSet(name, used).createOrOpen().getMap());
            return new HashView<>((HTreeMap<E, Boolean>) map, MapView.NO_VALUES, keepingDeleted).keySet();
        });
    }

    @SuppressWarnings("unchecked") // the application passes the same serializers each time
    private <K, M extends HTreeMap<K, ?>> M openHashed(
            String name, String role, Serializer<K> keys, Function<Serializer<K>, M> opener) {
        boolean isNew = !db.exists(name);
        if (WITHOUT_SIZE.contains(keys) && isNew) {
            throw new IllegalArgumentException("the keys of the hash map or set " + name + " would be stored without"
                    + " their size, and could not be read: use the serializer without NOSIZE in its name");
        }
        if (CorrectedSerializers.isPlain(keys) || OF_BYTES.contains(keys)) {
            return opener.apply(replace(name, role, keys, CorrectedSerializers.ofObjects(keys)));
        }
        HashedKeys<K> hashed = (HashedKeys<K>) hashedKeys.computeIfAbsent(name, any -> new HashedKeys<>(keys));
        M map = opener.apply(replace(name, role, keys, hashed));
        // The serializer differs if the application has already opened this map directly through the DB.
        if (map.getKeySerializer().equals(hashed)) {
            // Each placement is stored as one line.
            place(name.replaceAll("[\r\n]", " "), (HTreeMap<K, ?>) map, hashed, isNew);
        }
        return map;
    }

    /** The variable with this name, which is created if necessary. */
    public synchronized <V> Atomic.Var<V> variable(String name, Serializer<V> values) {
        return cached(variables, name, () -> Map.of(ELEMENTS, values), () -> {
            long id = db.atomicVar(name, values).createOrOpen().getRecid();
            return new Atomic.Var<>(db.getStore(), id, CorrectedSerializers.ofObjects(values));
        });
    }

    /** Returns {@code used}, and removes another serializer from MapDB's catalog, because MapDB would prefer it. */
    private <S extends Serializer<?>> S replace(String name, String role, Serializer<?> given, S used) {
        if (!used.equals(given)) {
            SortedMap<String, String> catalog = db.nameCatalogLoad();
            if (catalog.remove(name + "#" + role) != null) {
                db.nameCatalogSave(catalog);
            }
        }
        return used;
    }

    /** Chooses how a map's keys are hashed, and rehashes the map if a lookup misses one of its stored keys. */
    private <K, V> void place(String name, HTreeMap<K, V> map, HashedKeys<K> keys, boolean isNew) {
        ByBytes known = placements.get(name);
        keys.place(known == null ? ByBytes.NONE : known);
        boolean hasUnstable = false;
        Iterator<K> each = map.keySet().iterator();
        for (long count = 0; each.hasNext() && (known == null || count < SAMPLE); count++) {
            K key = each.next();
            if (!map.containsKey(key)) {
                placeAllByBytes(name, map, keys);
                return;
            }
            hasUnstable = hasUnstable || keys.isUnstable(key);
        }
        // Keys that look unstable but were all found may have a hashCode() that uses the names of their enums. Such a
        // map works, so it stays as it is, and is examined each time. The same goes for an empty map without a stored
        // placement, because it may get such keys later.
        if (known == null && !hasUnstable && (isNew || !map.isEmpty())) {
            keys.place(ByBytes.UNSTABLE);
            placements.put(name, ByBytes.UNSTABLE);
        }
    }

    private <K, V> void placeAllByBytes(String name, HTreeMap<K, V> map, HashedKeys<K> keys) {
        List<Map.Entry<K, V>> entries = new ArrayList<>();
        map.forEach((key, value) -> entries.add(Map.entry(key, value)));
        entries.replaceAll(entry -> Map.entry(entry.getKey(), map.getOrDefault(entry.getKey(), entry.getValue())));
        map.clear();
        keys.place(ByBytes.ALL);
        long duplicates = 0;
        for (Map.Entry<K, V> entry : entries) {
            duplicates += map.put(entry.getKey(), entry.getValue()) == null ? 0 : 1;
        }
        placements.put(name, ByBytes.ALL);
        LOG.warn(
                "the keys of the hash map {} have a different hashCode() than in the process that stored them. Its {}"
                        + " entries are now hashed by their bytes; {} duplicates were dropped. If commands have missed"
                        + " keys before, this server differs from the others: give it empty directories",
                name,
                entries.size() - duplicates,
                duplicates);
    }
}
