package io.raftkit.typed.state;

import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Tries the constructor of a record with example values. A restore calls it with the stored values, so it must leave
 * those as they are. A constructor that refuses the examples cannot be judged.
 */
final class ConstructorCheck {
    private ConstructorCheck() {}

    static void run(RecordAdapter form) {
        @Nullable Object[] stored;
        @Nullable Object[] restored;
        try {
            stored = form.values(exampleOf(form, 3));
            restored = form.values(form.create(stored));
        } catch (IllegalArgumentException | AssertionError e) {
            if (e.getCause() instanceof UnsupportedOperationException) {
                throw TypeAdapters.refusal(
                        form.type().getSimpleName(), "modifies a collection in its constructor. Use a copy");
            }
            return;
        }
        for (int i = 0; i < stored.length; i++) {
            form.findDefault(i, stored);
            String place = form.labels().get(i).description();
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

    /** The unmodifiable collections of the JDK have no public classes. */
    private static boolean isMutable(@Nullable Object value) {
        return (value instanceof Collection || value instanceof Map)
                && value.getClass().getName().startsWith("java.util.")
                && Modifier.isPublic(value.getClass().getModifiers());
    }

    private static Object exampleOf(RecordAdapter form, int levels) {
        return form.create(
                form.parts().stream().map(part -> example(part, levels)).toArray());
    }

    private static @Nullable Object example(TypeAdapter form, int levels) {
        if (form instanceof SimpleAdapter simple) {
            return simple.parser().apply(simple.example().equals("0") ? "2" : simple.example());
        }
        if (form instanceof EnumAdapter choice && !choice.constants().isEmpty()) {
            return choice.constants().get(0);
        }
        if (form instanceof SealedAdapter) {
            return example(form.parts().get(0), levels);
        }
        return form instanceof RecordAdapter record && levels > 0 ? exampleOf(record, levels - 1) : form.absent();
    }
}
