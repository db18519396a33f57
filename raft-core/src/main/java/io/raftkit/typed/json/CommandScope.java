package io.raftkit.typed.json;

import io.raftkit.shapes.ApplyScope;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Marks a thread that is decoding a command. JSON codecs are then strict, so that no node ignores data that another
 * node acts on. The flag is thread-local instead of a {@code Codec} method, because applications wrap the JSON codecs
 * in their own codecs, which delegate only {@code decode}.
 *
 * <p>The codecs are stricter still while a new command is checked. Set by {@code CommandReader} and
 * {@code MappedCodec}. Read by {@code MappedCodec}, {@code BitSets} and {@code ProtobufCodec}.
 */
public final class CommandScope {
    private enum Purpose {
        CHECK,
        READ
    }

    private static final ThreadLocal<@Nullable Purpose> ENTERED = new ThreadLocal<>();

    private CommandScope() {}

    /** Runs code that reads a command. */
    public static <T> T read(Supplier<T> decoder) {
        return enter(Purpose.READ, decoder);
    }

    /**
     * Runs code that checks a new command. A check is stricter than decoding, except while an entry is being applied:
     * then all RaftKit releases must behave identically.
     */
    public static <T> T check(Supplier<T> decoder) {
        return isEntered() ? decoder.get() : enter(ApplyScope.isEntered() ? Purpose.READ : Purpose.CHECK, decoder);
    }

    private static <T> T enter(Purpose purpose, Supplier<T> decoder) {
        Purpose outer = ENTERED.get();
        ENTERED.set(purpose);
        try {
            return decoder.get();
        } finally {
            ENTERED.set(outer);
        }
    }

    static boolean isCheck() {
        return ENTERED.get() == Purpose.CHECK;
    }

    public static boolean isEntered() {
        return ENTERED.get() != null;
    }
}
