package io.raftkit.typed.state;

import io.raftkit.typed.json.StateRules;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Encodes a record as a JSON object.
 *
 * <p>Several methods take {@code initial}: the record at the same position in the initial state, or null if the path to
 * it is not made of records only. A field that is missing from a snapshot gets its value from {@code initial}, because
 * a member that replays the whole log would have that value too.
 */
final class RecordAdapter implements TypeAdapter {
    private final Constructor<?> constructor;
    private final List<Field> fields;
    private final List<Label> labels;
    private final Set<String> removed;
    private final List<TypeAdapter> parts;

    /** The fields for which the constructor replaces null by a default. Set by {@link ConstructorCheck}. */
    private final BitSet defaulted = new BitSet();

    private @Nullable Boolean isAlwaysFrozen; // cached without a lock: racing threads compute the same value

    /** The caller fills {@code parts} afterwards, since a record may contain itself. */
    RecordAdapter(
            Constructor<?> constructor,
            List<Field> fields,
            List<Label> labels,
            Set<String> removed,
            List<TypeAdapter> parts) {
        this.constructor = constructor;
        this.fields = fields;
        this.labels = labels;
        this.removed = removed;
        this.parts = parts;
    }

    Class<?> type() {
        return constructor.getDeclaringClass();
    }

    List<Label> labels() {
        return labels;
    }

    /**
     * Records in {@link #defaulted} whether the constructor replaces null in a field by a default, unless the field has
     * a simple type. {@code example} holds valid arguments.
     */
    void findDefault(int field, @Nullable Object[] example) {
        @Nullable Object[] values = example.clone();
        values[field] = null;
        try {
            defaulted.set(
                    field,
                    get(construct(values, SimpleAdapter.class::isInstance), field) != null
                            && !(parts.get(field) instanceof SimpleAdapter));
        } catch (IllegalArgumentException | AssertionError e) {
            defaulted.clear(field);
        }
    }

    Set<String> removed() {
        return removed;
    }

    @Override
    public List<TypeAdapter> parts() {
        return parts;
    }

    @Override
    public boolean isAlwaysFrozen() {
        Boolean known = isAlwaysFrozen;
        if (known == null) {
            known = reachable().stream()
                    .allMatch(each -> each instanceof TextAdapter
                            || each instanceof RecordAdapter
                            || each instanceof SealedAdapter);
            isAlwaysFrozen = known;
        }
        return known;
    }

    @Override
    public Object freeze(Object record, Nesting nesting) {
        return freeze(record, null, nesting);
    }

    /** Makes a record immutable. Skips fields that are shared with {@code previous}, which is already frozen. */
    Object freeze(Object record, @Nullable Object previous, Nesting nesting) {
        return isAlwaysFrozen() ? record : nesting.descend(() -> freezeFields(record, previous, nesting));
    }

    @SuppressWarnings("ReferenceEquality") // equals cannot tell a frozen copy from its original
    private Object freezeFields(Object record, @Nullable Object previous, Nesting nesting) {
        @Nullable Object[] values = values(record);
        boolean isChanged = false;
        for (int i = 0; i < values.length; i++) {
            Object value = values[i];
            if (value == null) {
                isChanged |= parts.get(i).absent() != null;
            } else if (value != get(previous, i)) {
                values[i] = parts.get(i) instanceof RecordAdapter inner
                        ? inner.freeze(value, get(previous, i), nesting)
                        : parts.get(i).freeze(value, nesting);
                isChanged |= values[i] != value;
            }
        }
        return isChanged ? create(values) : record;
    }

    @Override
    public void write(Object record, JsonOutput out, ReaderSchema readerSchema) throws IOException {
        write(this, record, null, out, readerSchema);
    }

    /** Writes a value of any type. {@code initial} is used only for records. */
    static void write(
            TypeAdapter adapter,
            @Nullable Object value,
            @Nullable Object initial,
            JsonOutput out,
            ReaderSchema readerSchema)
            throws IOException {
        if (value != null && adapter instanceof RecordAdapter record) {
            out.open('{');
            record.writeRest(value, initial, out, readerSchema);
        } else {
            adapter.writeNullable(value, out, readerSchema);
        }
    }

    /** Writes the fields, and closes the object. */
    void writeRest(Object record, @Nullable Object initial, JsonOutput out, ReaderSchema readerSchema)
            throws IOException {
        out.nesting().descend(() -> {
            forKnownFields(record, initial, readerSchema, (i, name) -> {
                out.name(name);
                write(parts.get(i), get(record, i), get(initial, i), out, readerSchema.member(name));
            });
            return record;
        });
        out.close('}');
    }

    interface FieldVisitor {
        void visit(int index, String name) throws IOException;
    }

    /** Visits the fields that {@code readerSchema} knows, and fails if omitting the others would lose a value. */
    void forKnownFields(Object record, @Nullable Object initial, ReaderSchema readerSchema, FieldVisitor visitor)
            throws IOException {
        boolean isComplete = true;
        for (int i = 0; i < labels.size(); i++) {
            String name = readerSchema.nameOf(labels.get(i));
            if (name == null) {
                isComplete = false;
                continue;
            }
            try {
                visitor.visit(i, name);
            } catch (Mismatch e) {
                throw e.in(labels.get(i));
            }
        }
        if (!isComplete) {
            requireNoLoss(record, initial, readerSchema);
        }
    }

    /** Checks that a restore would give the omitted fields their current values, including constructor defaults. */
    private void requireNoLoss(Object record, @Nullable Object initial, ReaderSchema readerSchema) throws Mismatch {
        int[] omitted = IntStream.range(0, labels.size())
                .filter(i -> readerSchema.nameOf(labels.get(i)) == null)
                .toArray();
        @Nullable Object[] values = values(record);
        for (int i : omitted) {
            values[i] = get(initial, i);
        }
        Object restored = restore(values);
        for (int i : omitted) {
            if (!Objects.equals(get(record, i), get(restored, i))) {
                throw Mismatch.notInForce(labels.get(i).description());
            }
        }
    }

    @Override
    public Object read(JsonInput in) throws IOException {
        return readRest(in.open('{', '}'), null, in);
    }

    /** Reads a value of any type. {@code initial} is used only for records. */
    static @Nullable Object read(TypeAdapter adapter, @Nullable Object initial, JsonInput in) throws IOException {
        if (in.takeNull()) {
            if (adapter instanceof SimpleAdapter simple && simple.type().isPrimitive()) {
                throw Mismatch.expected(simple.type() + ", but found null");
            }
            return null;
        }
        return adapter instanceof RecordAdapter record
                ? record.readRest(in.open('{', '}'), initial, in)
                : adapter.read(in);
    }

    /** Reads the fields, and the end of the object. */
    Object readRest(boolean hasFields, @Nullable Object initial, JsonInput in) throws IOException {
        return in.nesting().descend(() -> {
            @Nullable Object[] values = new Object[labels.size()];
            boolean[] isPresent = new boolean[values.length];
            String unknown = null;
            String lost = null;
            for (boolean more = hasFields; more; more = in.next('}')) {
                String name = in.name();
                int i = Label.indexOf(labels, name);
                if (i < 0) {
                    boolean isSet = in.skip();
                    if (!removed.contains(name)) {
                        unknown = name;
                        lost = isSet ? name : lost;
                    }
                    continue;
                }
                try {
                    values[i] = read(parts.get(i), get(initial, i), in);
                } catch (Mismatch e) {
                    throw e.in(labels.get(i));
                }
                isPresent[i] = true;
                if (values[i] == null && defaulted.get(i)) {
                    values[i] = parts.get(i).absent(); // an empty optional
                }
            }
            for (int i = 0; i < values.length; i++) {
                if (!isPresent[i] && unknown != null) {
                    throw new Mismatch("since the snapshot was written, "
                            + StateRules.rename(
                                    type().getSimpleName(),
                                    unknown,
                                    labels.get(i).name()));
                }
                if (!isPresent[i] && !in.origin().omitsIfUnset(labels.get(i))) {
                    values[i] = get(initial, i);
                }
            }
            if (lost != null && !in.origin().isEarlier()) {
                throw notRemoved(lost);
            }
            return restore(values);
        });
    }

    private Mismatch notRemoved(String field) {
        return new Mismatch("the snapshot has the field " + type().getSimpleName() + "." + field
                + ", which this version would lose. Start the version that wrote it. If the field was removed,"
                + " raise applicationVersion or put @JsonIgnoreProperties(\"" + field + "\") on the record");
    }

    Object restore(@Nullable Object[] values) throws Mismatch {
        try {
            Object record = create(values);
            return usesDefault(values) ? freeze(record, new Nesting()) : record;
        } catch (IllegalArgumentException e) {
            Mismatch refusal = new Mismatch(
                    e.getMessage() + ". It must accept all stored values, and null, 0 or false for new fields");
            refusal.initCause(e);
            throw refusal;
        }
    }

    private boolean usesDefault(@Nullable Object[] values) {
        return !defaulted.isEmpty() && defaulted.stream().anyMatch(i -> values[i] == null);
    }

    /** Creates a record. Null collections become empty, unless the constructor has a default or rejects empty ones. */
    Object create(@Nullable Object[] values) {
        try {
            return construct(values, part -> true);
        } catch (IllegalArgumentException e) {
            return construct(values, part -> part instanceof SimpleAdapter);
        }
    }

    private Object construct(@Nullable Object[] values, Predicate<TypeAdapter> replacesNull) {
        @Nullable Object[] arguments = values.clone();
        for (int i = 0; i < values.length; i++) {
            if (values[i] == null && !defaulted.get(i) && replacesNull.test(parts.get(i))) {
                arguments[i] = parts.get(i).absent();
            }
        }
        try {
            return constructor.newInstance(arguments);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw new IllegalArgumentException(
                    "the constructor of " + type().getSimpleName() + " throws " + e.getCause(), e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    @Nullable
    Object[] values(Object record) {
        @Nullable Object[] values = new Object[fields.size()];
        for (int i = 0; i < values.length; i++) {
            values[i] = get(record, i);
        }
        return values;
    }

    /** Reads the field directly, because an overridden accessor may return a different value. */
    @Nullable
    Object get(@Nullable Object record, int index) {
        try {
            return record == null ? null : fields.get(index).get(record);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
