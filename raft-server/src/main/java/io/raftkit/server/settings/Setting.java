package io.raftkit.server.settings;

import io.raftkit.GroupBuilder;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.server.setup.Explanation;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One setting of a server.
 *
 * @param type the form of its text, see {@link SettingValues}; {@code Void} if only code can give it
 * @param parser throws {@link IllegalArgumentException} for a wrong text
 * @param initial the setting's default; null if it has none
 * @param setters null unless the builders of a node and of a group take this setting
 */
public record Setting<T>(
        String name,
        Class<?> type,
        Function<String, T> parser,
        @Nullable T initial,
        @Nullable Setters<T> setters) {
    /** The methods that apply a setting to a standalone node, and to a group of a host. */
    record Setters<T>(BiConsumer<RaftNodeBuilder, T> node, BiConsumer<GroupBuilder, T> group) {}

    static <T> Setting<T> of(String name, Class<T> type) {
        return new Setting<>(name, type, text -> type.cast(SettingValues.parse(type, text)), null, null);
    }

    static <T> Setting<T> inCode(String method) {
        Function<String, T> none = text -> {
            throw new IllegalStateException(method + " can be set only in code, not as text");
        };
        return new Setting<>(method, Void.class, none, null, null);
    }

    Setting<T> orElse(T value) {
        return new Setting<>(name, type, parser, value, setters);
    }

    Setting<T> setBy(BiConsumer<RaftNodeBuilder, T> node, BiConsumer<GroupBuilder, T> group) {
        return new Setting<>(name, type, parser, initial, new Setters<>(node, group));
    }

    <R> Setting<R> as(Function<T, R> conversion) {
        return new Setting<>(name, type, parser.andThen(conversion), null, null);
    }

    /** Validates each value as it is parsed, so that the error can name the flag or property that gave it. */
    Setting<T> checkedBy(Function<T, ?> use) {
        return as(value -> {
            var _ = use.apply(value);
            return value;
        });
    }

    /** The setting's name for messages: {@code name(..)} if only code can set it, else in the user's spelling. */
    public Explanation named() {
        return type == Void.class ? Explanation.of("{}(..)", name) : Explanation.naming(name);
    }
}
