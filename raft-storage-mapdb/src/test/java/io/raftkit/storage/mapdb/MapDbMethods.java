package io.raftkit.storage.mapdb;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import kotlin.jvm.functions.Function1;
import org.jspecify.annotations.Nullable;
import org.mapdb.BTreeMap;

/** The meaning, for a {@link TreeMap}, of the methods that only MapDB's maps have. */
final class MapDbMethods {
    /** These show settings or the inside of a map, close it, or let entries expire, which a state must not do. */
    static final Set<String> WITHOUT_MEANING = Set.of("""
            getKeySerializer getValueSerializer getRootRecidRecid getStore getStores getValueInline getMaxNodeSize
            getCounterRecid getCounterRecids getHasValues getConcShift getDirShift getLevels getIndexTrees
            getValueLoader isThreadSafe lock unlock close printStructure descendingLeafIterator
            calculateCollisionSize getExpireCreateTTL getExpireUpdateTTL getExpireGetTTL getExpireMaxSize
            getExpireStoreSize getExpireCreateQueues getExpireUpdateQueues getExpireGetQueues getExpireExecutor
            getExpireExecutorPeriod getExpireCompactThreshold isForegroundEviction
            """.strip().split("\\s+", -1));

    private MapDbMethods() {}

    @SuppressWarnings("unchecked") // as the method declares
    static @Nullable Object call(Method method, NavigableMap<Object, Object> map, Object[] arguments) {
        String name = method.getName();
        switch (name) {
            case "verify",
                    "checkThreadSafe",
                    "unlockAllCurrentThread",
                    "assertCurrentThreadUnlocked",
                    "expireEvict" -> {}
            case "clear2", "clearWithoutNotification", "clearWithExpire" -> map.clear();
            case "forEachKey" -> map.keySet().forEach(((Function1<Object, ?>) arguments[0])::invoke);
            case "forEachValue" -> map.values().forEach(((Function1<Object, ?>) arguments[0])::invoke);
            case "putIfAbsentBoolean" -> { // a sorted map answers the opposite
                return (map.putIfAbsent(arguments[0], arguments[1]) == null)
                        != (method.getDeclaringClass() == BTreeMap.class);
            }
            default -> {
                return read(name, map, arguments);
            }
        }
        return null;
    }

    private static @Nullable Object read(String name, NavigableMap<Object, Object> map, Object[] arguments) {
        NavigableMap<Object, Object> range = arguments.length == 4
                ? map.subMap(arguments[0], (boolean) arguments[1], arguments[2], (boolean) arguments[3])
                : map;
        range = name.startsWith("descending") ? range.descendingMap() : range;
        return switch (name) {
            case "getSize", "sizeLong" -> map.size();
            case "isClosed" -> false;
            case "getComparator" -> map.comparator();
            case "getEntries" -> map.entrySet();
            case "getKeys" -> map.keySet();
            case "getValues" -> map.values();
            case "entryIterator", "descendingEntryIterator" -> range.entrySet().iterator();
            case "keyIterator", "descendingKeyIterator" -> range.keySet().iterator();
            case "valueIterator", "descendingValueIterator" -> range.values().iterator();
            case "firstKey2" -> map.isEmpty() ? null : map.firstKey();
            case "lastKey2" -> map.isEmpty() ? null : map.lastKey();
            case "findHigher" ->
                map.tailMap(arguments[0], (boolean) arguments[1]).firstEntry();
            case "findLower" ->
                map.headMap(arguments[0], (boolean) arguments[1]).lastEntry();
            case "findHigherKey" -> (boolean) arguments[1] ? map.ceilingKey(arguments[0]) : map.higherKey(arguments[0]);
            case "findLowerKey" -> (boolean) arguments[1] ? map.floorKey(arguments[0]) : map.lowerKey(arguments[0]);
            case "prefixSubMap" -> {
                var part = new TreeMap<>(map.tailMap(arguments[0], arguments.length == 1 || (boolean) arguments[1]));
                part.keySet().removeIf(key -> !startsWith(key, arguments[0]));
                yield part;
            }
            default -> throw new AssertionError("the method " + name + " is not compared");
        };
    }

    private static boolean startsWith(Object key, Object prefix) {
        if (key instanceof String text) {
            return text.startsWith((String) prefix);
        }
        Object[] first = Sample.elements(prefix);
        return Arrays.equals(first, Arrays.copyOf(Sample.elements(key), first.length));
    }
}
