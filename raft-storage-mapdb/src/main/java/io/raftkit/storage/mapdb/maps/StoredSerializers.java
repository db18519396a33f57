package io.raftkit.storage.mapdb.maps;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.mapdb.DB;
import org.mapdb.Serializer;

/**
 * Records the serializers of each collection, and refuses others. MapDB's catalog does not suffice: it has only
 * MapDB's constants, without those that {@link StateMaps} corrects, and accepts no other entries. Not thread-safe.
 */
final class StoredSerializers {
    private static final String VARIABLE = "raftkit.serializers";

    /** Stored on disk: do not reword it. An application may rename its classes, so they are not told apart. */
    private static final String CUSTOM = "a custom serializer";

    private final DB db;

    /** The description of each serializer, by the URL-encoded name of its collection, "#" and its role. */
    private final Map<String, String> recorded = new TreeMap<>();

    /** New records wait for the next commit, so that opening an existing collection changes no page. */
    private boolean isChanged;

    StoredSerializers(DB db) {
        this.db = db;
        if (db.exists(VARIABLE)) {
            db.atomicString(VARIABLE)
                    .open()
                    .get()
                    .lines()
                    .map(line -> line.split(" ", 2))
                    .forEach(line -> recorded.put(line[0], line[1]));
        }
    }

    /**
     * Opens a collection, unless it was stored with other serializers. One without a record adopts those given.
     *
     * @param serializers by the names of MapDB's entries, such as {@code keySerializer}
     */
    <T> T open(String name, Map<String, Serializer<?>> serializers, Supplier<T> opener) {
        Map<String, String> added = new HashMap<>();
        new TreeMap<>(serializers).forEach((role, serializer) -> {
            String key = keyOf(name, role);
            String given = describe(serializer);
            String stored = recorded.get(key);
            if (stored == null) {
                Serializer<?> constant = db.nameCatalogGetClass(db.nameCatalogLoad(), name + "#" + role);
                stored = constant == null ? given : describe(constant);
                added.put(key, stored);
            }
            if (!stored.equals(given)) {
                throw new IllegalArgumentException("the " + role + " of the collection " + name + " is " + stored
                        + " in the stored state, but " + given + " was passed, which may misread it. Pass the stored"
                        + " one; to change it, copy the data to a collection with another name in a command");
            }
        });
        T collection = opener.get();
        recorded.putAll(added);
        isChanged |= !added.isEmpty();
        return collection;
    }

    private static String keyOf(String name, String role) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8) + "#" + role;
    }

    /** The stored serializer, if it is one of MapDB's constants for numbers, text and bytes. */
    Optional<Serializer<?>> plain(String name, String role) {
        Serializer<?> constant = db.nameCatalogGetClass(db.nameCatalogLoad(), name + "#" + role);
        String stored = recorded.getOrDefault(keyOf(name, role), constant == null ? CUSTOM : describe(constant));
        return Stream.concat(CorrectedSerializers.OF_PLAIN_VALUES.stream(), StateMaps.OF_BYTES.stream())
                .filter(each -> !stored.equals(CUSTOM) && stored.equals(describe(each)))
                .findFirst();
    }

    private static String describe(Serializer<?> serializer) {
        if (!serializer.getClass().getPackageName().equals("org.mapdb.serializer")) {
            return CUSTOM;
        }
        String parts = CorrectedSerializers.partsOf(serializer).stream()
                .map(StoredSerializers::describe)
                .collect(Collectors.joining(", "));
        return serializer.getClass().getSimpleName() + (parts.isEmpty() ? "" : "(" + parts + ")");
    }

    /** Adds the new records to the next commit. */
    void save() {
        if (isChanged) {
            StringBuilder text = new StringBuilder();
            recorded.forEach((entry, serializer) -> text.append(entry + " " + serializer + "\n"));
            db.atomicString(VARIABLE).createOrOpen().set(text.toString());
            isChanged = false;
        }
    }
}
