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

    /** For {@code initial}, see {@link RecordForm}. */
    @SuppressWarnings("ReferenceEquality") // equals would visit the whole state
    void check(
            Form form, @Nullable Object value, @Nullable Object previous, @Nullable Object initial, Audience audience)
            throws IOException {
        if (value == null || previous == null) {
            RecordForm.write(form, value, initial, discarded, audience);
        } else if (value != previous) {
            discarded.nesting().descend(() -> {
                compare(form, value, previous, initial, audience);
                return value;
            });
        }
    }

    private void compare(Form form, Object value, Object previous, @Nullable Object initial, Audience audience)
            throws IOException {
        if (form instanceof RecordForm record) {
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
        } else if (form instanceof MapForm map) {
            for (MapKind.Changed entry : map.kind().changes(value, previous)) {
                check(map.key(), entry.key(), null, null, audience.keys());
                check(map.content(), entry.value(), entry.previous(), null, audience.content());
            }
        } else if (form instanceof CollectionForm collection) {
            CollectionForm.requireReadableDuplicates(value, audience);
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
        } else if (form instanceof OptionalForm optional) {
            check(optional.content(), OptionalForm.unwrap(value), OptionalForm.unwrap(previous), null, audience);
        } else if (form instanceof SealedForm union && union.indexOf(value) == union.indexOf(previous)) {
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
