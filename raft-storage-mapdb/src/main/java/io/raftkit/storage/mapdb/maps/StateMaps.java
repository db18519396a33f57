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
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.mapdb.Atomic;
import org.mapdb.BTreeMap;
import org.mapdb.DB;
import org.mapdb.HTreeMap;
import org.mapdb.Serializer;
import org.mapdb.serializer.GroupSerializer;

/**
 * Opens the maps of one {@link DB}, with {@link HashedKeys} and {@link CorrectedSerializers} where they need them.
 *
 * <p>Each commit stores how the keys of each hash map are hashed (the map's placement), with a checksum of the commit's
 * position. The checksum does not match if the last commit was by a release that did not update that record. The maps
 * are then examined again.
 */
public final class StateMaps {
    private static final Log LOG = Log.of(StateMaps.class);
    private static final String PLACEMENTS = "raftkit.placements";

    /** The number of keys to spot-check when opening a hash map whose {@link ByBytes} mode is recorded. */
    private static final int SAMPLE = 64;

    private static final List<Serializer<?>> OF_BYTES =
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
    private final Map<String, SortedStateMap<?, ?>> sortedMaps = new HashMap<>();
    private final Map<String, ConcurrentMap<?, ?>> hashMaps = new HashMap<>();
    private final Map<String, HashedKeys<?>> hashedKeys = new HashMap<>();
    private final Map<String, ByBytes> placements = new TreeMap<>();
    private Atomic.@Nullable String stored;

    /**
     * Reads the stored {@link ByBytes} mode of each hash map, if the modes were stored with {@code position}, the
     * position of the last commit of {@code db}.
     */
    public StateMaps(DB db, Bytes position) {
        this.db = db;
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

    /** Stores the {@link ByBytes} mode of each hash map with a checksum of {@code position}, for the next commit. */
    public synchronized void store(Bytes position) {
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

    /** The sorted map with this name, which is created if necessary. */
    @SuppressWarnings("unchecked") // the application passes the same serializers each time
    public synchronized <K, V> SortedStateMap<K, V> sorted(
            String name, GroupSerializer<K> keys, GroupSerializer<V> values, StateStore store) {
        SortedStateMap<K, V> map = (SortedStateMap<K, V>) sortedMaps.get(name);
        if (map == null || db.isClosed()) {
            if (ONLY_FOR_KEYS.contains(values) && !db.exists(name)) {
                throw new IllegalArgumentException("the values of the sorted map " + name + " have a delta serializer,"
                        + " which works only for keys: use the one without DELTA in its name");
            }
            GroupSerializer<K> usedKeys = CorrectedSerializers.ofSortedKeys(keys);
            if (!usedKeys.equals(keys)
                    && keys.equals(db.nameCatalogGetClass(db.nameCatalogLoad(), name + "#keySerializer"))) {
                forgetSerializer(name + "#keySerializer");
            }
            GroupSerializer<V> usedValues = CorrectedSerializers.ofSortedValues(values, store);
            if (!usedValues.equals(values)) {
                forgetSerializer(name + "#valueSerializer");
            }
            BTreeMap<K, V> tree = db.treeMap(name, usedKeys, usedValues).createOrOpen();
            map = new SortedView<>(Objects.requireNonNull(store.treeOf(Internals.nodeSerializer(tree))), values);
            sortedMaps.put(name, map);
        }
        return map;
    }

    /**
     * The hash map with this name, which is created if necessary.
     *
     * @param keepingDeleted see {@link StateStore#keepingDeleted}
     */
    @SuppressWarnings("unchecked") // the application passes the same serializers each time
    public synchronized <K, V> ConcurrentMap<K, V> hashed(
            String name, Serializer<K> keys, Serializer<V> values, Consumer<Runnable> keepingDeleted) {
        ConcurrentMap<K, V> view = (ConcurrentMap<K, V>) hashMaps.get(name);
        if (view == null || db.isClosed()) {
            if (WITHOUT_SIZE.contains(keys) && !db.exists(name)) {
                throw new IllegalArgumentException("the keys of the hash map " + name + " would be stored without their"
                        + " size, and could not be read: use the serializer without NOSIZE in its name");
            }
            HTreeMap<K, V> map;
            if (CorrectedSerializers.isPlain(keys) || OF_BYTES.contains(keys)) {
                map = openHashed(name, keys, CorrectedSerializers.ofObjects(keys), values);
            } else {
                HashedKeys<K> hashed = (HashedKeys<K>) hashedKeys.computeIfAbsent(name, any -> new HashedKeys<>(keys));
                boolean isNew = !db.exists(name);
                map = openHashed(name, keys, hashed, values);
                // The serializer differs if the application has already opened this map directly through the DB.
                if (map.getKeySerializer().equals(hashed)) {
                    place(name, map, hashed, isNew);
                }
            }
            view = new HashView<>(map, values, keepingDeleted);
            hashMaps.put(name, view);
        }
        return view;
    }

    private <K, V> HTreeMap<K, V> openHashed(
            String name, Serializer<K> keys, Serializer<K> usedKeys, Serializer<V> values) {
        if (!usedKeys.equals(keys)) {
            forgetSerializer(name + "#keySerializer");
        }
        Serializer<V> usedValues = CorrectedSerializers.ofHashedValues(values);
        if (!usedValues.equals(values)) {
            forgetSerializer(name + "#valueSerializer");
        }
        return db.hashMap(name, usedKeys, usedValues).createOrOpen();
    }

    /** Removes a serializer from MapDB's catalog. MapDB would otherwise prefer it to the corrected serializer. */
    private void forgetSerializer(String entry) {
        SortedMap<String, String> catalog = db.nameCatalogLoad();
        if (catalog.remove(entry) != null) {
            db.nameCatalogSave(catalog);
        }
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
