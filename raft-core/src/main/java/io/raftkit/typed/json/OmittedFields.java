package io.raftkit.typed.json;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.raftkit.model.Bytes;
import io.raftkit.shapes.ApplyScope;
import io.raftkit.shapes.SnapshotScope;
import java.lang.reflect.Array;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which fields with {@code Since} to omit from an encoded value, so that earlier versions can read it. A field
 * is omitted if it is unset (or empty, in a command) and the value decodes the same without it. That takes a round trip
 * to verify, because a constructor, an initializer or an annotation may supply a default.
 *
 * <p>Each attempt at encoding is a thread-local scope, which {@code Format} sets through {@code encode}. The field
 * writers of {@code Jackson2Module} and {@code Jackson3Module} read it through {@code NewField.isLeftOut}.
 */
final class OmittedFields {
    private static final ThreadLocal<@Nullable OmittedFields> CURRENT = new ThreadLocal<>();

    /**
     * Above this size, a snapshot gets the costly round trip only for fields newer than the cluster's active
     * application version.
     */
    static final int LONG_SNAPSHOT_BYTES = 1 << 16;

    private static final Set<Object> EMPTY =
            Set.of(Optional.empty(), OptionalInt.empty(), OptionalLong.empty(), OptionalDouble.empty());
    private static final Set<Object> ZEROS = Set.of(false, '\0', (byte) 0, (short) 0, 0, 0L, 0f, 0d);

    /**
     * A field with {@code Since}.
     *
     * @param isPlain whether it is read by a canonical constructor, which cannot tell an unset field from a missing one
     */
    record NewField(Class<?> owner, String name, int version, Class<?> type, boolean isPlain) {
        static NewField of(Class<?> owner, String name, int version, Class<?> type) {
            boolean isPlain = owner.isRecord()
                    && Stream.concat(
                                    Arrays.stream(owner.getDeclaredMethods()),
                                    Arrays.stream(owner.getDeclaredConstructors()))
                            .noneMatch(each -> each.isAnnotationPresent(JsonCreator.class));
            return new NewField(owner, name, version, type, isPlain);
        }

        boolean isLeftOut(@Nullable Object value) {
            boolean isUnset = value == null
                    || (type.isPrimitive()
                            ? ZEROS.contains(value)
                            : Versions.OPTIONALS.contains(type) && EMPTY.contains(value));
            OmittedFields current = CURRENT.get();
            if (current == null || (isUnset && isPlain) || EncodingMode.EARLIER_RESULT.isCurrent()) {
                return isUnset;
            }
            return (isUnset || (isEmpty(value) && EncodingMode.COMMAND.isCurrent()) || isAhead())
                    && current.omits.test(new Candidate(this, isUnset));
        }

        /**
         * Whether this field is being written to a snapshot while the cluster's active application version is older
         * than the field.
         */
        private boolean isAhead() {
            SnapshotScope scope = SnapshotScope.current();
            return scope != null
                    && scope.versionInForce() < version
                    && version <= scope.ownVersion()
                    && !ApplyScope.isEntered();
        }
    }

    private record Candidate(NewField field, boolean isUnset) {}

    private final Predicate<Candidate> omits;

    private OmittedFields(Predicate<Candidate> omits) {
        this.omits = omits;
    }

    /**
     * Encodes {@code value} without the fields that can be omitted. {@code reader} returns null if it refuses the
     * bytes.
     */
    static <T> Bytes encode(T value, Function<T, Bytes> writer, Function<Bytes, @Nullable T> reader) {
        Set<Candidate> candidates = new LinkedHashSet<>();
        Bytes full = write(value, writer, each -> {
            candidates.add(each);
            return false;
        });
        if (full.length() > LONG_SNAPSHOT_BYTES && SnapshotScope.current() != null) {
            candidates.removeIf(each -> !each.field.isAhead());
        }
        if (candidates.isEmpty()) {
            return full;
        }
        // Arrays and many classes have no value equality, so compare the encoded forms.
        Bytes bare = write(value, writer, candidates::contains);
        if (full.equals(rewritten(reader.apply(bare), writer))) {
            return bare;
        }
        Bytes expected = rewritten(reader.apply(full), writer);
        if (expected == null) {
            return write(value, writer, Candidate::isUnset);
        }
        Bytes shortest = full;
        Set<Candidate> omitted = new HashSet<>();
        for (Candidate next : candidates) {
            Bytes shorter = write(value, writer, each -> each.equals(next) || omitted.contains(each));
            if (expected.equals(rewritten(reader.apply(shorter), writer))) {
                omitted.add(next);
                shortest = shorter;
            }
        }
        return shortest;
    }

    private static <T> @Nullable Bytes rewritten(@Nullable T value, Function<T, Bytes> writer) {
        try {
            return value == null ? null : write(value, writer, any -> false);
        } catch (IllegalArgumentException e) {
            return null; // a getter threw an exception, presumably because of the omitted field
        }
    }

    private static <T> Bytes write(T value, Function<T, Bytes> writer, Predicate<Candidate> omits) {
        OmittedFields outer = CURRENT.get();
        CURRENT.set(new OmittedFields(omits));
        try {
            return writer.apply(value);
        } finally {
            CURRENT.set(outer);
        }
    }

    private static boolean isEmpty(@Nullable Object value) {
        return (value instanceof Collection<?> collection && collection.isEmpty())
                || (value instanceof Map<?, ?> map && map.isEmpty())
                || "".equals(value)
                || Bytes.EMPTY.equals(value)
                || (value != null && value.getClass().isArray() && Array.getLength(value) == 0);
    }
}
