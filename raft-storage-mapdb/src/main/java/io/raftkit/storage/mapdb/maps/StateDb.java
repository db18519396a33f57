package io.raftkit.storage.mapdb.maps;

import java.util.Arrays;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.mapdb.BTreeMap;
import org.mapdb.DB;
import org.mapdb.HTreeMap;
import org.mapdb.Serializer;
import org.mapdb.serializer.GroupSerializer;

/**
 * A {@link DB} that adds caches and workarounds for MapDB's bugs to each map or sorted set that is opened. Maps from
 * {@link StateMaps} are constructed with their {@link CorrectedSerializers}; collections that the application opens
 * itself get them afterwards.
 */
public final class StateDb extends DB {
    final StateStore stateStore;

    /** @param cachedNodes how many inner nodes of sorted maps, and directories of hash maps, to keep on the heap */
    public StateDb(StateStore store, boolean exists, int cachedNodes) {
        super(new NodeCache(store, cachedNodes), exists, true, StateDb.class.getClassLoader(), 0);
        this.stateStore = store;
        DirectoryCache directories = new DirectoryCache(store, cachedNodes, store::preallocateAdjacent);
        Internals.onOpen(this, collection -> {
            BTreeMap<Object, Object> map = Internals.sortedMap(collection);
            if (map != null) {
                prepare(map, store);
                store.register(collection, map);
            } else if (collection instanceof HTreeMap<?, ?> hashed) {
                prepare(hashed);
                directories.attachTo(hashed);
            }
        });
    }

    /** Whether this thread is creating or opening a collection, or otherwise changes the catalog. */
    public boolean isChangingCatalog() {
        ReentrantReadWriteLock lock = getLock();
        return lock != null && lock.isWriteLockedByCurrentThread();
    }

    private static void prepare(BTreeMap<Object, Object> map, StateStore store) {
        GroupSerializer<Object> keys = map.getKeySerializer();
        GroupSerializer<Object> values = map.getValueSerializer();
        GroupSerializer<Object> usedKeys = map.getHasValues()
                ? CorrectedSerializers.ofSortedKeys(keys)
                : CorrectedSerializers.ofSortedElements(keys);
        GroupSerializer<Object> usedValues =
                map.getHasValues() ? CorrectedSerializers.ofSortedValues(values, store) : values;
        if (!usedKeys.equals(keys) || !usedValues.equals(values)) {
            Internals.setSerializers(map, usedKeys, usedValues);
        }
    }

    private static void prepare(HTreeMap<?, ?> map) {
        Arrays.setAll(Internals.locks(map), segment -> new UpgradableLock());
        Serializer<?> keys = CorrectedSerializers.ofObjects(map.getKeySerializer());
        if (!keys.equals(map.getKeySerializer())) {
            Internals.setFinal(map, "keySerializer", keys);
        }
        Serializer<?> values = CorrectedSerializers.ofHashedValues(map.getValueSerializer());
        if (!values.equals(map.getValueSerializer())) {
            Internals.setFinal(map, "valueSerializer", values);
        }
    }
}
