package io.raftkit.typed.state;

import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Tests a record's constructor with sample values. Restoring a snapshot passes the stored values to the constructor, so
 * it must not alter them. The test is skipped if the constructor rejects the samples.
 */
final class ConstructorCheck {
    private ConstructorCheck() {}

    static void run(RecordAdapter adapter) {
        @Nullable Object[] stored;
        @Nullable Object[] restored;
        try {
            stored = adapter.values(exampleOf(adapter, 3));
            restored = adapter.values(adapter.create(stored));
        } catch (IllegalArgumentException | AssertionError e) {
            if (e.getCause() instanceof UnsupportedOperationException) {
                throw TypeAdapters.refusal(
                        adapter.type().getSimpleName(), "modifies a collection in its constructor. Use a copy");
            }
            return;
        }
        for (int i = 0; i < stored.length; i++) {
            adapter.findDefault(i, stored);
            String place = adapter.labels().get(i).description();
            if (!Objects.equals(stored[i], restored[i])) {
                throw TypeAdapters.refusal(
                        place, "is changed by each call of the constructor. Compute it in a factory method");
            }
            if (isMutable(stored[i])) {
                throw TypeAdapters.refusal(
                        place, "becomes a mutable copy in the constructor. Remove that: setState copies it");
            }
        }
    }

    /** Detects a mutable JDK collection by its public class. The JDK's unmodifiable collections are not public. */
    private static boolean isMutable(@Nullable Object value) {
        return (value instanceof Collection || value instanceof Map)
                && value.getClass().getName().startsWith("java.util.")
                && Modifier.isPublic(value.getClass().getModifiers());
    }

    private static Object exampleOf(RecordAdapter adapter, int levels) {
        return adapter.create(
                adapter.parts().stream().map(part -> example(part, levels)).toArray());
    }

    private static @Nullable Object example(TypeAdapter adapter, int levels) {
        if (adapter instanceof SimpleAdapter simple) {
            return simple.create(simple.example().equals("0") ? "2" : simple.example());
        }
        if (adapter instanceof EnumAdapter choice && !choice.constants().isEmpty()) {
            return choice.constants().getFirst();
        }
        if (adapter instanceof SealedAdapter) {
            return example(adapter.parts().getFirst(), levels);
        }
        return adapter instanceof RecordAdapter record && levels > 0 ? exampleOf(record, levels - 1) : adapter.absent();
    }
}
