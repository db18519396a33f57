package io.raftkit.typed;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;

/**
 * A type with its type arguments, which a {@code Class} cannot express. Create an anonymous subclass:
 *
 * <pre>{@code
 * Codec<List<Transfer>> transfers = JsonCodec.of(new GenericType<List<Transfer>>() {});
 * }</pre>
 */
@SuppressWarnings("UnusedTypeParameter") // read by reflection
public abstract class GenericType<T> {
    private final Type type;

    /**
     * Takes the type from the declaration of the subclass.
     *
     * @throws IllegalArgumentException if the subclass does not specify the type argument
     */
    protected GenericType() {
        if (!(getClass().getGenericSuperclass() instanceof ParameterizedType declared)
                || declared.getRawType() != GenericType.class) {
            throw new IllegalArgumentException(
                    "extend GenericType directly and name the type, as in new GenericType<List<String>>() {}");
        }
        type = declared.getActualTypeArguments()[0];
    }

    final Type type() {
        return type;
    }
}
