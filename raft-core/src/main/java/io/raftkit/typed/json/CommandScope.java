package io.raftkit.typed.json;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells the JSON codecs on a thread that they read a command, so that they ignore nothing on which another node may
 * act. A method of {@code Codec} could not: applications wrap these codecs in their own, which call only {@code decode}.
 */
public final class CommandScope {
    private static final ThreadLocal<@Nullable Boolean> ENTERED = new ThreadLocal<>();

    private CommandScope() {}

    /** Runs code that reads a command. */
    public static <T> T read(Supplier<T> decoder) {
        Boolean outer = ENTERED.get();
        ENTERED.set(true);
        try {
            return decoder.get();
        } finally {
            ENTERED.set(outer);
        }
    }

    static boolean isEntered() {
        return ENTERED.get() != null;
    }
}
