package io.raftkit.server.settings;

import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.client.ClientPortOptions;
import io.raftkit.model.GroupId;
import io.raftkit.model.RaftConfig;
import io.raftkit.server.setup.ConflictingSettingsException;
import io.raftkit.server.setup.Explanation;
import io.raftkit.server.setup.Spelling;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The settings that the user has given so far. If a setting is given twice, the later value wins.
 *
 * <p>This class tracks which settings {@link ServerSpec} reads, and warns that all others have no effect. So read a
 * setting only where it really takes effect.
 */
public final class GivenSettings {
    /** For each setting, the alternative settings that it overrides. */
    private static final Map<Setting<?>, List<Setting<?>>> REPLACES = Map.of(
            Settings.MEMBERS, List.of(Settings.CLUSTER_FILE),
            Settings.CLUSTER_FILE, List.of(Settings.MEMBERS),
            Settings.STATE_MACHINE, List.of(Settings.STATE_ON_DISK),
            Settings.STATE_ON_DISK, List.of(Settings.STATE_MACHINE),
            Settings.TLS, List.of(Settings.TLS_CERT, Settings.TLS_KEY, Settings.TLS_TRUST, Settings.TLS_PASSWORD_FILE));

    private final Map<Setting<?>, Object> values = new LinkedHashMap<>();
    private final Set<Setting<?>> read = new HashSet<>();
    private final Set<Setting<?>> replaced = new LinkedHashSet<>();
    private final RaftNodeBuilder node = RaftNode.builder();
    private Spelling spelling = Spelling.CODE;

    /** Sets a value; null removes it. */
    public <T> void put(Setting<T> setting, @Nullable T value) {
        REPLACES.getOrDefault(setting, List.of()).forEach(this::replace);
        replaced.remove(setting);
        if (value == null) {
            values.remove(setting);
        } else {
            passOn(setting, value);
            values.put(setting, value);
        }
    }

    public <T> void parse(Setting<T> setting, String text) {
        put(setting, setting.parser().apply(text));
    }

    /**
     * Applies a setting immediately if {@code node(..)} or {@code clientOptions(..)} can set it too, so that the later
     * call wins.
     */
    private <T> void passOn(Setting<T> setting, T value) {
        Setting.Setters<T> setters = setting.setters();
        if (setters != null) {
            setters.node().accept(node, value);
        } else if (setting.equals(Settings.GROUP)) {
            node.group((GroupId) value);
        } else if (setting.equals(Settings.ADVERTISE)) {
            changeClientOptions(options -> options.advertise((String) value));
        }
    }

    public void changeClientOptions(UnaryOperator<ClientPortOptions> change) {
        add(Settings.CLIENT_OPTIONS, change, (first, next) -> options -> next.apply(first.apply(options)));
    }

    /** Sets a value, combined by {@code sum} with the setting's earlier value if there is one. */
    public <T> void add(Setting<T> setting, T value, BinaryOperator<T> sum) {
        put(setting, peek(setting).map(earlier -> sum.apply(earlier, value)).orElse(value));
    }

    /**
     * Sets all limits and timeouts. Where {@code config} has the default, a value that was set by name is kept, unless
     * the combination is invalid.
     */
    public void config(RaftConfig config) {
        put(Settings.CONFIG, config);
        Settings.OF_NODE.differences(config, RaftConfig.DEFAULTS).forEach(this::replace);
        try {
            var _ = config();
        } catch (IllegalArgumentException contradiction) {
            Settings.OF_NODE.settings().forEach(this::replace);
        }
    }

    RaftConfig config() {
        RaftConfig.Builder config = find(Settings.CONFIG).orElse(RaftConfig.DEFAULTS).toBuilder();
        return ConflictingSettingsException.check(Settings.OF_NODE.applied(this, config)::build);
    }

    private void replace(Setting<?> setting) {
        if (values.remove(setting) != null) {
            replaced.add(setting);
        }
    }

    /** The builder of a standalone node. */
    public RaftNodeBuilder node() {
        return node;
    }

    public Spelling spelling() {
        return spelling;
    }

    public void spell(Spelling value) {
        spelling = value;
    }

    boolean has(Setting<?> setting) {
        return values.containsKey(setting);
    }

    /** Marks the setting as read, and returns its value or its default; empty if it has neither. */
    <T> Optional<T> find(Setting<T> setting) {
        read.add(setting);
        return peek(setting).or(() -> Optional.ofNullable(setting.initial()));
    }

    /** Marks a setting as unread again, so that it is reported as having no effect. */
    void discard(String name) {
        read.removeIf(setting -> setting.name().equals(name));
    }

    /** The value of a setting that has a default. */
    <T> T get(Setting<T> setting) {
        return find(setting).orElseThrow();
    }

    <T> @Nullable T orNull(Setting<T> setting) {
        return find(setting).orElse(null);
    }

    @SuppressWarnings("unchecked") // put checks the type
    private <T> Optional<T> peek(Setting<T> setting) {
        return Optional.ofNullable((T) values.get(setting));
    }

    /** A warning for each given setting that was overridden, or that differs from its default but was never read. */
    List<Explanation> withoutEffect() {
        List<Explanation> lines = new ArrayList<>();
        replaced.forEach(setting -> lines.add(Explanation.of("{} is replaced by a later setting", setting.named())));
        values.forEach((setting, value) -> {
            if (!read.contains(setting) && !value.equals(setting.initial())) {
                lines.add(Explanation.of("{} has no effect beside the other settings", setting.named()));
            }
        });
        return lines;
    }
}
