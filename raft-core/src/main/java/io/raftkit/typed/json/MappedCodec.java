package io.raftkit.typed.json;

import io.raftkit.model.Bytes;
import io.raftkit.typed.Codec;
import java.lang.reflect.Type;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The JSON codec for either Jackson. It has two mappers: the given one reads commands below feature level 2, and a copy
 * with {@link Additions} does everything else.
 */
public final class MappedCodec<T> implements Codec<T> {
    /** Levels of objects and arrays. Part of the format: all nodes must accept the same commands. */
    private static final int MAX_DEPTH = 100;

    /** Enough for the 1,000 levels that Jackson accepts, each of which takes about 1 KB. */
    private static final long DEEP_STACK_BYTES = 16 << 20;

    private static final String TOO_DEEP = "objects and arrays are nested more than " + MAX_DEPTH + " deep";

    private final Type type;
    private final String name;
    private final Mapper legacy;
    private final Mapper mapper;
    private final Map<Class<?>, Set<String>> written = new ConcurrentHashMap<>();

    private MappedCodec(Type type, Mapper legacy, Additions additions) {
        this.type = type;
        this.legacy = legacy;
        Shape root = legacy.with(additions).shape(type);
        this.name = root.raw().getSimpleName();
        this.mapper = legacy.with(additions.with(TypeAnalysis.of(root, additions)));
        // Only now do all subtypes have names, which may collide.
        if (!TypeAnalysis.of(mapper.shape(type), additions).untagged().isEmpty()) {
            throw new IllegalArgumentException("JSON cannot be read back: " + name + " contains a sealed type, and the"
                    + " mapper cannot write the names of its subtypes. Enable MapperFeature.USE_ANNOTATIONS");
        }
    }

    /** A codec with the standard mapper of either Jackson. */
    public static <T> Codec<T> standard(Type type, Mapper mapper) {
        return new MappedCodec<>(type, mapper, Additions.ALL);
    }

    /** A codec with a user's mapper. */
    public static <T> Codec<T> custom(Type type, Mapper mapper) {
        // On a copy: a mapper caches what it has used, and would ignore modules for these types from then on.
        return new MappedCodec<>(type, mapper, Additions.lackedBy(mapper.copy()));
    }

    @Override
    public Bytes encode(T value) {
        if (value == null) {
            throw new IllegalArgumentException("a " + name + " must not be null");
        }
        try {
            Bytes encoded = mapper.write(type, value);
            if (isTooDeep(encoded)) {
                throw unwritable(TOO_DEEP, null);
            }
            return encoded;
        } catch (JsonFailure e) {
            throw e.depth() > MAX_DEPTH ? unwritable(TOO_DEEP, null) : unwritable(e.getMessage(), e.getCause());
        }
    }

    @Override
    public T decode(Bytes encoded) {
        return read(encoded, new Reading(this::writtenNames, false));
    }

    @Override
    public int check(Bytes encoded) {
        Reading reading = new Reading(this::writtenNames, false);
        read(encoded, reading);
        return reading.version();
    }

    @Override
    public T decodeEarlier(Bytes encoded) {
        return read(encoded, new Reading(this::writtenNames, true));
    }

    /** Not from the analysis, which misses classes behind deserializers and tags with the names of classes. */
    private Set<String> writtenNames(Class<?> owner) {
        return written.computeIfAbsent(owner, each -> legacy.shape(each).writtenNames());
    }

    private T read(Bytes encoded, Reading reading) {
        try {
            if (isTooDeep(encoded)) {
                throw unreadable(TOO_DEEP, null);
            }
            return present(mapper.read(type, encoded, reading));
        } catch (JsonFailure e) {
            throw unreadable(e.getMessage(), e.getCause());
        }
    }

    /**
     * {@inheritDoc}
     *
     * <p>Only Jackson's limit of depth applies, for which the stack of a thread may be too small. A deep command is
     * therefore read on a thread with a larger one.
     */
    @Override
    public T decodeLegacy(Bytes encoded) {
        try {
            if (!isTooDeep(encoded)) {
                return readLegacy(encoded);
            }
        } catch (JsonFailure e) {
            // Not deep before the error. The mapper decides: it may accept garbage after the value.
            return readLegacy(encoded);
        }
        try {
            return CompletableFuture.supplyAsync(
                            () -> readLegacy(encoded),
                            task -> new Thread(null, task, "raftkit-deep-json", DEEP_STACK_BYTES).start())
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

    @Override
    public boolean isThreadSafe() {
        return true;
    }

    private boolean isTooDeep(Bytes encoded) throws JsonFailure {
        // Each level takes at least a byte.
        return encoded.length() > MAX_DEPTH && mapper.isDeeperThan(MAX_DEPTH, encoded);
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
