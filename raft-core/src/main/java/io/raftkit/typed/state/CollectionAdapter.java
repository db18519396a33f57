package io.raftkit.typed.state;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A list or a set, written as an array. */
record CollectionAdapter(boolean isSet, boolean isSequenced, TypeAdapter content) implements TypeAdapter {
    @Override
    public void write(Object value, JsonOutput out, ReaderSchema readerSchema) throws IOException {
        requireReadableDuplicates(value, readerSchema);
        ReaderSchema ofContent = readerSchema.content();
        out.open('[');
        for (Object element : inOrder((Collection<?>) value)) {
            out.next();
            content.writeNullable(element, out, ofContent);
        }
        out.close(']');
    }

    @Override
    public Object read(JsonInput in) throws IOException {
        List<@Nullable Object> elements = new ArrayList<>();
        for (boolean more = in.open('[', ']'); more; more = in.next(']')) {
            elements.add(content.readNullable(in));
        }
        Collection<?> result = of(elements);
        if (result.size() < elements.size()) {
            throw Mismatch.expected("distinct elements");
        }
        return result;
    }

    @Override
    public Object freeze(Object value, Nesting nesting) {
        if (value instanceof Frozen) {
            return value;
        }
        List<@Nullable Object> elements = new ArrayList<>(inOrder((Collection<?>) value));
        if (!content.isAlwaysFrozen()) {
            elements.replaceAll(element -> content.freezeNullable(element, nesting));
        }
        return of(elements);
    }

    private Collection<?> inOrder(Collection<?> elements) {
        return isSequenced ? elements : Frozen.inOrder(elements, content);
    }

    private Collection<?> of(List<?> elements) {
        return isSet ? new Frozen.OfSet(new LinkedHashSet<>(elements)) : new Frozen.OfList(elements);
    }

    @Override
    public Object absent() {
        return of(List.of());
    }

    @Override
    public List<TypeAdapter> parts() {
        return List.of(content);
    }

    static void requireReadableDuplicates(Object value, ReaderSchema readerSchema) throws Mismatch {
        if (!readerSchema.readsDuplicates()
                && value instanceof List<?> list
                && new HashSet<>(list).size() < list.size()) {
            throw Mismatch.notInForce("a list with duplicates");
        }
    }
}
