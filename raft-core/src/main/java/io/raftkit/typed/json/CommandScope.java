package io.raftkit.typed.json;

import io.raftkit.shapes.ApplyScope;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells the JSON codecs on a thread that they read a command, so that they ignore nothing on which another node may
 * act. A method of {@code Codec} could not: applications wrap these codecs in their own, which call only {@code decode}.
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

    /** Runs code that checks a command. That may refuse more than a replay, unless it is part of one. */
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

    static boolean isEntered() {
        return ENTERED.get() != null;
    }
}
