package io.raftkit.storage.mapdb;

import java.util.concurrent.ConcurrentNavigableMap;

/** A sorted map of a {@link MapDbState}. {@link MapDbState#map} describes its behaviour. */
public interface SortedStateMap<K, V> extends ConcurrentNavigableMap<K, V> {
    /**
     * A view of the entries whose keys begin with {@code prefix}.
     *
     * @throws UnsupportedOperationException if the key serializer lacks {@code nextValue}. {@code Serializer.STRING},
     *     {@code SerializerArrayTuple} and the serializers of arrays such as {@code BYTE_ARRAY} work
     */
    default ConcurrentNavigableMap<K, V> prefixSubMap(K prefix) {
        return prefixSubMap(prefix, true);
    }

    /** Like {@link #prefixSubMap(Object)}, but has the key {@code prefix} itself only if {@code inclusive} is true. */
    ConcurrentNavigableMap<K, V> prefixSubMap(K prefix, boolean inclusive);
}
