package io.raftkit.storage.mapdb.maps;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.util.Comparator;
import java.util.Objects;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.mapdb.BTreeMap;
import org.mapdb.BTreeMapJava.KeySet;
import org.mapdb.BTreeMapJava.Node;
import org.mapdb.BTreeMapJava.NodeSerializer;
import org.mapdb.DB;
import org.mapdb.HTreeMap;
import org.mapdb.Serializer;
import org.mapdb.serializer.GroupSerializer;
import org.mapdb.serializer.SerializerCompressionDeflateWrapper;

/** All access to the parts of MapDB that are not public. */
@SuppressWarnings("unchecked") // MapDB's fields have raw types
final class Internals {
    private static final VarHandle FLAGS = ofNode("flags", byte.class);
    private static final VarHandle LINK = ofNode("link", long.class);
    private static final VarHandle KEYS = ofNode("keys", Object.class);
    private static final VarHandle VALUES = ofNode("values", Object.class);
    private static final Field KEY_SERIALIZER = field(NodeSerializer.class, "keySerializer");
    private static final Field VALUE_SERIALIZER = field(NodeSerializer.class, "valueSerializer");
    private static final Field NODE_SERIALIZER = field(BTreeMap.class, "nodeSerializer");
    private static final Field MAP_OF_SET = field(KeySet.class, "m");
    private static final Constructor<Node> NEW_NODE =
            constructor(Node.class, int.class, long.class, Object.class, Object.class);
    private static final Constructor<NodeSerializer> NEW_SERIALIZER =
            constructor(NodeSerializer.class, GroupSerializer.class, Comparator.class, GroupSerializer.class);

    private interface Reflection<T> {
        T run() throws ReflectiveOperationException;
    }

    private Internals() {}

    private static <T> T call(Reflection<T> reflection) {
        try {
            return reflection.run();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "a state on disk needs MapDB 3.1, but the MapDB version in use has different internals: " + e, e);
        }
    }

    private static <T extends AccessibleObject> T accessible(T member) {
        member.setAccessible(true);
        return member;
    }

    private static Field field(Class<?> type, String name) {
        return call(() -> accessible(type.getDeclaredField(name)));
    }

    private static VarHandle ofNode(String name, Class<?> type) {
        return call(() -> MethodHandles.privateLookupIn(Node.class, MethodHandles.lookup())
                .findVarHandle(Node.class, name, type));
    }

    private static <T> Constructor<T> constructor(Class<T> type, Class<?>... parameters) {
        return call(() -> accessible(type.getDeclaredConstructor(parameters)));
    }

    static TreeNode open(Node node) {
        return new TreeNode((byte) FLAGS.get(node), (long) LINK.get(node), KEYS.get(node), VALUES.get(node));
    }

    static Node close(TreeNode node) {
        return call(() -> NEW_NODE.newInstance(node.flags(), node.link(), node.keys(), node.values()));
    }

    static NodeSerializer nodeSerializer(BTreeMap<?, ?> map) {
        return call(() -> (NodeSerializer) NODE_SERIALIZER.get(map));
    }

    static GroupSerializer<Object> values(NodeSerializer nodes) {
        return call(() -> (GroupSerializer<Object>) VALUE_SERIALIZER.get(nodes));
    }

    static GroupSerializer<Object> keys(NodeSerializer nodes) {
        return call(() -> (GroupSerializer<Object>) KEY_SERIALIZER.get(nodes));
    }

    static NodeSerializer nodeSerializer(GroupSerializer<?> keys, GroupSerializer<?> values) {
        return call(() -> NEW_SERIALIZER.newInstance(keys, keys, values));
    }

    /** The serializer inside one of MapDB's wrappers for compression. */
    static <T> GroupSerializer<T> wrappedBy(GroupSerializer<T> wrapper) {
        return (GroupSerializer<T>) get(wrapper, "serializer");
    }

    /** Reads a field that {@code type} declares. */
    static Object get(Class<?> type, Object owner, String name) {
        return call(() -> field(type, name).get(owner));
    }

    static byte[] dictionary(SerializerCompressionDeflateWrapper<?> wrapper) {
        return (byte[]) get(wrapper, "dictionary");
    }

    /** The map's internal array (not a copy), with a lock for each segment. */
    static ReadWriteLock[] locks(HTreeMap<?, ?> map) {
        return (ReadWriteLock[]) get(map, "locks");
    }

    /**
     * The map's internal array, with the trie of each segment. Read by reflection, because the getter's return type
     * belongs to a module that this module does not require.
     */
    static Object[] tries(HTreeMap<?, ?> map) {
        return (Object[]) get(map, "indexTrees");
    }

    private static Object get(Object owner, String name) {
        return get(owner.getClass(), owner, name);
    }

    /** Passes each collection that is opened to a listener: MapDB puts all of them into a cache by name. */
    static void onOpen(DB db, Consumer<Object> listener) {
        Field names = field(DB.class, "namesInstanciated");
        Class<?> type = names.getType(); // Guava's Cache type; this module does not require Guava
        Object cache = call(() -> names.get(db));
        Object watched = Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, args) -> {
            if (method.getName().equals("put")) {
                listener.accept(args[1]);
            }
            return method.invoke(cache, args);
        });
        call(() -> {
            names.set(db, watched);
            return db;
        });
    }

    /** The sorted map behind a collection; null if it has none. */
    static @Nullable BTreeMap<Object, Object> sortedMap(Object collection) {
        Object map = collection instanceof KeySet ? call(() -> MAP_OF_SET.get(collection)) : collection;
        return map instanceof BTreeMap ? (BTreeMap<Object, Object>) map : null;
    }

    /** Replaces the serializers of a map that was not used yet. */
    static void setSerializers(BTreeMap<?, ?> map, GroupSerializer<?> keys, GroupSerializer<?> values) {
        GroupSerializer<?> inNodes = map.getValueInline() ? values : Serializer.RECID;
        setFinal(map, "nodeSerializer", nodeSerializer(keys, inNodes));
        setFinal(map, "valueNodeSerializer", inNodes);
        setFinal(map, "valueSerializer", values);
        setFinal(map, "keySerializer", keys);
        setFinal(map, "comparator", keys);
    }

    /**
     * Overwrites a final field. Needed only for collections that the application opens through the {@link DB}. MapDB's
     * makers are final, and pass the application's serializers straight to the constructor.
     */
    static void setFinal(Object owner, String name, Object value) {
        try {
            field(owner.getClass(), name).set(owner, value);
        } catch (IllegalAccessException e) {
            String module =
                    Objects.requireNonNullElse(Internals.class.getModule().getName(), "ALL-UNNAMED");
            throw new IllegalStateException(
                    "a collection from MapDbState.db() or freeze() needs a change of MapDB's final field " + name
                            + ", which this JVM refuses. Start it with --enable-final-field-mutation=" + module
                            + ", or open the collection with MapDbState.map or hashMap",
                    e);
        }
    }
}
