package io.raftkit.typed.state;

import java.io.IOException;
import java.io.OutputStream;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Fails where writing a state would, but skips the objects that the previous state has at the same place. */
final class ChangeCheck {
    private final JsonOutput discarded = new JsonOutput(OutputStream.nullOutputStream(), 64);

    /** For {@code initial}, see {@link RecordAdapter}. */
    @SuppressWarnings("ReferenceEquality") // equals would visit the whole state
    void check(
            TypeAdapter form,
            @Nullable Object value,
            @Nullable Object previous,
            @Nullable Object initial,
            ReaderSchema audience)
            throws IOException {
        if (value == null || previous == null) {
            RecordAdapter.write(form, value, initial, discarded, audience);
        } else if (value != previous) {
            discarded.nesting().descend(() -> {
                compare(form, value, previous, initial, audience);
                return value;
            });
        }
    }

    private void compare(
            TypeAdapter form, Object value, Object previous, @Nullable Object initial, ReaderSchema audience)
            throws IOException {
        if (form instanceof RecordAdapter record) {
            record.forKnownFields(
                    value,
                    initial,
                    audience,
                    (i, name) -> check(
                            record.parts().get(i),
                            record.get(value, i),
                            record.get(previous, i),
                            record.get(initial, i),
                            audience.member(name)));
        } else if (form instanceof MapAdapter map) {
            for (MapKind.Changed entry : map.kind().changes(value, previous)) {
                check(map.key(), entry.key(), null, null, audience.keys());
                check(map.content(), entry.value(), entry.previous(), null, audience.content());
            }
        } else if (form instanceof CollectionAdapter collection) {
            CollectionAdapter.requireReadableDuplicates(value, audience);
            List<?> added = without(value, previous);
            Iterator<?> replaced = without(previous, value).iterator();
            for (Object element : added) {
                check(
                        collection.content(),
                        element,
                        replaced.hasNext() ? replaced.next() : null,
                        null,
                        audience.content());
            }
        } else if (form instanceof OptionalAdapter optional) {
            check(optional.content(), OptionalAdapter.unwrap(value), OptionalAdapter.unwrap(previous), null, audience);
        } else if (form instanceof SealedAdapter union && union.indexOf(value) == union.indexOf(previous)) {
            int index = union.indexOf(value);
            String name = audience.require(union.labels().get(index));
            check(union.parts().get(index), value, previous, null, audience.member(name));
        } else {
            form.write(value, discarded, audience);
        }
    }

    private static List<?> without(Object collection, Object other) {
        Set<Object> shared = Collections.newSetFromMap(new IdentityHashMap<>());
        shared.addAll((Collection<?>) other);
        return ((Collection<?>) collection)
                .stream().filter(each -> !shared.contains(each)).toList();
    }
}
