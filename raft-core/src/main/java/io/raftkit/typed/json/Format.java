package io.raftkit.typed.json;

import io.raftkit.model.Bytes;
import io.raftkit.shapes.Objections;
import io.raftkit.shapes.Schema;
import io.raftkit.shapes.SnapshotScope;
import java.lang.reflect.Type;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes one type, using a copy of the mapper's current configuration plus {@link Additions}. */
final class Format<T> {
    /** The maximum nesting depth. It must not change, because all nodes must accept the same commands. */
    private static final int MAX_DEPTH = 100;

    /** JSON up to this size cannot exceed any default length limit of Jackson. The lowest limit is for numbers. */
    private static final int SMALL_BYTES = 1000;

    /** Enough for the 1,000 levels that Jackson accepts, each of which takes about 1 KB. */
    private static final long DEEP_STACK_BYTES = 16 << 20;

    private static final String TOO_DEEP = "objects and arrays are nested more than " + MAX_DEPTH + " deep";

    private final Type type;
    private final String name;
    private final Mapper legacy;
    private final Mapper mapper;

    /** The {@link #mapper} for {@link #readShallow}. It enforces {@link #MAX_DEPTH} if {@link #readsPlainly} is set. */
    private final Mapper shallow;

    private final boolean isStrict;
    private final boolean readsPlainly;
    private final boolean writesPlainly;
    private final List<String> unreadable;
    private final List<String> hollow;
    private final Supplier<TypeRules> analysis;
    private volatile @Nullable TypeRules rules;

    /** A mapper that also writes the methods of records that look like getters; null if there are none. */
    private final @Nullable Mapper withGetters;

    private final Map<Class<?>, Set<String>> written = new ConcurrentHashMap<>();
    private final IdentityHashMap<Schema.Node, Class<?>> records = new IdentityHashMap<>();
    private @Nullable Schema schema;

    /**
     * A value, the application version that it needs, whether the format that read it has {@link Additions#isStrict}
     * set, and whether it may have skipped an unknown field.
     */
    record Read<T>(T value, int version, boolean isStrict, boolean mayHaveSkipped) {}

    Format(Type type, Mapper legacy, Additions additions, boolean isStandard) {
        this.type = type;
        this.legacy = legacy;
        Mapper extended = legacy.with(additions);
        Shape root = extended.shape(type);
        this.name = root.raw().getSimpleName();
        Findings found = TypeAnalysis.of(root, additions);
        this.mapper = legacy.with(additions.with(found));
        this.withGetters = found.getters().isEmpty() ? null : legacy.with(additions.with(found.withoutGetters()));
        this.isStrict = additions.isStrict();
        this.unreadable = found.unreadable();
        this.hollow = found.hollow();
        this.analysis = () -> new TypeRules(type, mapper, additions, isStandard);
        this.readsPlainly = isStandard && PlainTypes.isReadPlainly(type) && acceptsAllSmallValues(mapper);
        this.shallow = readsPlainly ? mapper.shallow(MAX_DEPTH) : mapper;
        this.writesPlainly = readsPlainly && withGetters == null && PlainTypes.isWrittenPlainly(type);
        // Analyse again: the additions have given all subtypes names, and those names may collide.
        if (!TypeAnalysis.of(mapper.shape(type), additions).untagged().isEmpty()) {
            throw new IllegalArgumentException("JSON cannot be read back: " + name + " contains a sealed type, and the"
                    + " mapper cannot write the names of its subtypes. Enable MapperFeature.USE_ANNOTATIONS");
        }
    }

    /** Created without a lock: racing threads create equivalent rules. */
    TypeRules rules() {
        TypeRules known = rules;
        if (known == null) {
            known = analysis.get();
            rules = known;
        }
        return known;
    }

    /** Returns the schema, which is computed only once. */
    synchronized Schema schema() {
        Schema known = schema;
        if (known == null) {
            known = SchemaAnalysis.of(type, mapper, this::writtenNames, records::put);
            schema = known;
        }
        return known;
    }

    /** How the original mapper treats a record of the {@link #schema}. */
    synchronized Shape shapeOf(Schema.Node record) {
        return legacy.shape(Objects.requireNonNull(records.get(record)));
    }

    Bytes encode(T value) {
        if (value == null) {
            throw new IllegalArgumentException("a " + name + " must not be null");
        }
        Bytes encoded = OmittedFields.encode(value, this::write, this::readOrNull);
        if (!unreadable.isEmpty() && readOrNull(encoded) == null) {
            throw unwritable(String.join(". ", unreadable), null);
        }
        if (!hollow.isEmpty() && !EncodingMode.EARLIER_RESULT.isCurrent() && !comesBack(value)) {
            throw unwritable(
                    "Jackson cannot set the fields of " + String.join(", ", hollow)
                            + ", which would come back empty. Use a record, or add setters or a @JsonCreator",
                    null);
        }
        return encoded;
    }

    /** Why a new value would not arrive as it is sent; null if it would. */
    @Nullable
    String objectionTo(T value, Bytes encoded) {
        boolean isLongSnapshot =
                encoded.length() > OmittedFields.LONG_SNAPSHOT_BYTES && SnapshotScope.current() != null;
        return inspect(() -> isLongSnapshot
                ? null
                : Inspection.ofSent(rules(), value, () -> read(encoded, true).value()));
    }

    private @Nullable String inspect(Supplier<@Nullable String> inspection) {
        try {
            return rules().objection != null ? rules().objection : inspection.get();
        } catch (RuntimeException | StackOverflowError _) {
            return null; // a getter or the decoder fails, so the reader gets that failure, and no changed value
        }
    }

    private boolean comesBack(T value) {
        Bytes encoded = write(value);
        T read = readOrNull(encoded);
        return read != null && (value.equals(read) || encoded.equals(write(read)));
    }

    private Bytes write(T value) {
        Bytes plain = write(mapper, value);
        return withGetters == null ? plain : withNeededGetters(withGetters, value, plain);
    }

    private Bytes write(Mapper writer, T value) {
        try {
            Bytes encoded = writer.write(type, value);
            if (writesPlainly
                    && encoded.length() <= Mapper.LONG_TEXT_BYTES
                    && !ByteScans.hasMoreBrackets(encoded, MAX_DEPTH)) {
                return encoded;
            }
            // The lenient format has no depth limit, but still parses the output to check Jackson's own limits.
            if (isStrict ? isTooDeep(encoded) : mapper.isDeeperThan(Integer.MAX_VALUE, encoded)) {
                throw unwritable(TOO_DEEP, null);
            }
            return encoded;
        } catch (JsonFailure e) {
            throw e.depth() > MAX_DEPTH ? unwritable(TOO_DEEP, null) : unwritable(e.getMessage(), e.getCause());
        }
    }

    /**
     * Chooses between the encodings with and without getter-like methods. Normally a method such as {@code isEmpty()}
     * is omitted, because it carries no state and may throw. But a creator, a deserializer or a subtype tag may depend
     * on it, which only a round trip reveals.
     */
    private Bytes withNeededGetters(Mapper writer, T value, Bytes plain) {
        T fromPlain = readOrNull(plain);
        if (value.equals(fromPlain)) {
            return plain;
        }
        Bytes full = writeOrNull(writer, value);
        // Arrays and many classes have no value equality, so also compare the encoded forms.
        if (full == null || full.equals(writeOrNull(writer, fromPlain))) {
            return plain;
        }
        T fromFull = readOrNull(full);
        return value.equals(fromFull) || full.equals(writeOrNull(writer, fromFull)) ? full : plain;
    }

    private @Nullable Bytes writeOrNull(Mapper writer, @Nullable T value) {
        try {
            return value == null ? null : write(writer, value);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private @Nullable T readOrNull(Bytes encoded) {
        try {
            return read(encoded, false).value();
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    Read<T> read(Bytes encoded, boolean ignoresUnknown) {
        BiPredicate<Class<?>, String> ignores = (owner, field) -> ignoresUnknown;
        return isStrict ? readShallow(encoded, ignores) : readAtAnyDepth(encoded, ignores);
    }

    Read<T> readAtAnyDepth(Bytes encoded, BiPredicate<Class<?>, String> ignores) {
        return withEnoughStack(encoded, () -> readHere(mapper, encoded, ignores));
    }

    /** Finds the data in {@code encoded} that decoding with this format would drop. */
    LossyReadDetector losses(Bytes encoded, Tree.Builder builder) {
        return withEnoughStack(encoded, () -> new LossyReadDetector(parse(encoded, builder), schema(), schema()));
    }

    private Tree parse(Bytes encoded, Tree.Builder builder) {
        try {
            return mapper.parse(encoded, builder);
        } catch (JsonFailure e) {
            throw unreadable(e.getMessage(), e.getCause());
        }
    }

    /** The JSON type in which the mapper writes a simple value. */
    Tree.Token tokenOf(Object value) {
        try {
            return mapper.parse(mapper.write(value.getClass(), value)).token();
        } catch (JsonFailure e) {
            throw unwritable(e.getMessage(), e.getCause());
        }
    }

    /** Refuses a new command if decoding it as {@code value} has lost its order, or truncated a number such as 5.99. */
    void refuseLosses(Bytes encoded, T value) {
        if (!rules().isExact(value)) {
            Objections.raise(inspect(
                    () -> Inspection.ofReceived(rules(), value, () -> parse(encoded, new Tree.Builder()))));
        }
        if (!ByteScans.mayHaveFraction(encoded) || isWrittenAs(value, encoded)) {
            return;
        }
        Set<String> places = losses(encoded, new Tree.Builder()).fractions();
        if (!places.isEmpty()) {
            throw unreadable(String.join(" and ", places) + " must be a whole number", null);
        }
    }

    /** Whether the value is written exactly as it was received, which proves that no number was truncated. */
    private boolean isWrittenAs(T value, Bytes encoded) {
        try {
            return mapper.write(type, value).equals(encoded);
        } catch (JsonFailure | RuntimeException e) {
            return false; // a value that is only ever read need not be writable
        }
    }

    /** Whether the JSON has a field that this format does not know, but that {@code other} writes. */
    boolean findsFieldOf(Format<T> other, Bytes encoded) {
        AtomicBoolean isFound = new AtomicBoolean();
        try {
            var _ = readShallow(encoded, (owner, field) -> {
                isFound.set(other.writtenNames(owner).contains(field));
                return !isFound.get();
            });
            return false;
        } catch (IllegalArgumentException e) {
            return isFound.get();
        }
    }

    private Read<T> readShallow(Bytes encoded, BiPredicate<Class<?>, String> ignores) {
        if (!readsPlainly || !isCheckedByReading(encoded)) {
            requireShallow(encoded);
            return readHere(shallow, encoded, ignores);
        }
        try {
            return readHere(shallow, encoded, ignores);
        } catch (RuntimeException | Error e) {
            // If the JSON is too deep or also has a syntax error, report that instead, as older releases do. The
            // message may become part of a command's result, which must be equal on all nodes.
            requireShallow(encoded);
            throw e;
        }
    }

    private void requireShallow(Bytes encoded) {
        try {
            if (isTooDeep(encoded)) {
                throw unreadable(
                        TOO_DEEP + ". For deeper commands, use Codec.of(json::encode, json::decodeLegacy)", null);
            }
        } catch (JsonFailure e) {
            throw unreadable(e.getMessage(), e.getCause());
        }
    }

    private Read<T> readHere(Mapper reader, Bytes encoded, BiPredicate<Class<?>, String> ignores) {
        try {
            DecodingContext reading = new DecodingContext(this::writtenNames, ignores);
            T value = present(reading.read(reader, type, encoded));
            return new Read<>(value, reading.version(), isStrict, !isStrict || reading.hasSkipped());
        } catch (JsonFailure e) {
            throw unreadable(e.getMessage(), e.getCause());
        }
    }

    /**
     * The JSON names written for a class. Asks the mapper directly, because the type analysis misses classes that are
     * reached through custom deserializers or class-name tags.
     */
    private Set<String> writtenNames(Class<?> owner) {
        return written.computeIfAbsent(owner, each -> legacy.shape(each).writtenNames());
    }

    /** Decodes with the original mapper, without {@link Additions}. */
    T decodeLegacy(Bytes encoded) {
        return withEnoughStack(encoded, () -> readLegacy(encoded));
    }

    /** Decodes deeply nested JSON on a new thread with a large stack, because the caller's stack might overflow. */
    private <R> R withEnoughStack(Bytes encoded, Supplier<R> read) {
        try {
            if (!isTooDeep(encoded)) {
                return read.get();
            }
        } catch (JsonFailure e) {
            // The JSON is shallow up to the syntax error. Let the mapper decide: it may accept trailing garbage.
            return read.get();
        }
        try {
            return CompletableFuture.supplyAsync(
                            read, task -> new Thread(null, task, "raftkit-deep-json", DEEP_STACK_BYTES).start())
                    .join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    private T readLegacy(Bytes encoded) {
        try {
            return present(legacy.read(type, encoded));
        } catch (JsonFailure e) {
            throw unreadable(e.getMessage(), e.getCause());
        }
    }

    private boolean isTooDeep(Bytes encoded) throws JsonFailure {
        // Each nesting level takes at least one byte, so short input needs no check.
        return encoded.length() > MAX_DEPTH && mapper.isDeeperThan(MAX_DEPTH, encoded);
    }

    /**
     * Whether reading the JSON as one of the {@link PlainTypes} fails whenever {@link #isTooDeep} would. Jackson reads
     * control characters and any length in Base64, but refuses both in other strings. Jackson 3.0 does not enforce its
     * limit of depth when it parses a {@code String}, which it gets if the JSON has an escaped surrogate.
     */
    private static boolean isCheckedByReading(Bytes encoded) {
        return encoded.length() <= Mapper.LONG_TEXT_BYTES
                && !ByteScans.hasControlCharacter(encoded)
                && !(ByteScans.hasEscapedSurrogate(encoded) && ByteScans.hasMoreBrackets(encoded, MAX_DEPTH));
    }

    /** Checks that small JSON is within the mapper's limits, since an application can lower them for the whole JVM. */
    private static boolean acceptsAllSmallValues(Mapper mapper) {
        String digits = "1".repeat(SMALL_BYTES);
        String widest = "{\"" + digits + "\":" + digits + "}" + ",0".repeat(SMALL_BYTES);
        try {
            return mapper.isDeeperThan(MAX_DEPTH, Bytes.utf8("[" + widest + "," + "[".repeat(MAX_DEPTH) + "]"));
        } catch (JsonFailure e) {
            return false;
        }
    }

    @SuppressWarnings("unchecked") // the mapper has read it as the type
    private T present(@Nullable Object value) {
        if (value == null) {
            throw unreadable("null", null);
        }
        return (T) value;
    }

    private IllegalArgumentException unreadable(@Nullable String reason, @Nullable Throwable cause) {
        return new IllegalArgumentException("not a " + name + " as JSON: " + reason, cause);
    }

    private IllegalArgumentException unwritable(@Nullable String reason, @Nullable Throwable cause) {
        return new IllegalArgumentException("a " + name + " cannot be written as JSON: " + reason, cause);
    }
}
