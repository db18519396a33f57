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

/** Checks that a state could be written to a snapshot. Skips objects that are unchanged from the previous state. */
final class ChangeCheck {
    private final JsonOutput discarded = new JsonOutput(OutputStream.nullOutputStream(), 64);

    /**
     * Checks that the parts of {@code value} that differ from {@code previous} can be written for {@code readerSchema}.
     * {@code initial} is the value at the same position in the initial state; see {@link RecordAdapter}.
     */
    @SuppressWarnings("ReferenceEquality") // equals would visit the whole state
    void check(
            TypeAdapter adapter,
            @Nullable Object value,
            @Nullable Object previous,
            @Nullable Object initial,
            ReaderSchema readerSchema)
            throws IOException {
        if (value == null || previous == null) {
            RecordAdapter.write(adapter, value, initial, discarded, readerSchema);
        } else if (value != previous) {
            discarded.nesting().descend(() -> {
                compare(adapter, value, previous, initial, readerSchema);
                return value;
            });
        }
    }

    private void compare(
            TypeAdapter adapter, Object value, Object previous, @Nullable Object initial, ReaderSchema readerSchema)
            throws IOException {
        switch (adapter) {
            case RecordAdapter record ->
                record.forKnownFields(
                        value,
                        initial,
                        readerSchema,
                        (i, name) -> check(
                                record.parts().get(i),
                                record.get(value, i),
                                record.get(previous, i),
                                record.get(initial, i),
                                readerSchema.member(name)));
            case MapAdapter map -> {
                for (MapKind.Changed entry : map.kind().changes(value, previous)) {
                    check(map.key(), entry.key(), null, null, readerSchema.keys());
                    check(map.content(), entry.value(), entry.previous(), null, readerSchema.content());
                }
            }
            case CollectionAdapter collection -> {
                CollectionAdapter.requireReadableDuplicates(value, readerSchema);
                List<?> added = without(value, previous);
                Iterator<?> replaced = without(previous, value).iterator();
                for (Object element : added) {
                    check(
                            collection.content(),
                            element,
                            replaced.hasNext() ? replaced.next() : null,
                            null,
                            readerSchema.content());
                }
            }
            case OptionalAdapter optional ->
                check(
                        optional.content(),
                        OptionalAdapter.unwrap(value),
                        OptionalAdapter.unwrap(previous),
                        null,
                        readerSchema);
            case SealedAdapter union
            when union.indexOf(value) == union.indexOf(previous) -> {
                int index = union.indexOf(value);
                String name = readerSchema.require(union.labels().get(index));
                check(union.parts().get(index), value, previous, null, readerSchema.member(name));
            }
            case SealedAdapter _, TextAdapter _ -> adapter.write(value, discarded, readerSchema);
        }
    }

    private static List<?> without(Object collection, Object other) {
        Set<Object> shared = Collections.newSetFromMap(new IdentityHashMap<>());
        shared.addAll((Collection<?>) other);
        return ((Collection<?>) collection)
                .stream().filter(each -> !shared.contains(each)).toList();
    }
}
