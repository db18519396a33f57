package io.raftkit.system.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.GroupBuilder;
import io.raftkit.RaftHost;
import io.raftkit.RaftHostBuilder;
import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.client.ClientOptions;
import io.raftkit.client.ClientPortOptions;
import io.raftkit.model.HostLimits;
import io.raftkit.model.Levels;
import io.raftkit.model.RaftConfig;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.server.settings.Settings;
import io.raftkit.server.settings.TextSources;
import io.raftkit.storage.mapdb.MapDbOptions;
import io.raftkit.storage.mapdb.MapDbState;
import io.raftkit.storage.rocksdb.RocksDbOptions;
import io.raftkit.transport.netty.NettyOptions;
import io.raftkit.transport.netty.TlsOptions;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The page docs/reference/SETTINGS.md has every setting of the code and no other, with its default. Builders have no getters, so
 * their defaults are read from their fields.
 */
class SettingsTest {
    /** The fields that are not named like their setting. */
    private static final Map<String, String> FIELDS = Map.of("nonBlocking", "isNonBlocking");

    static Stream<Arguments> records() {
        return Stream.of(
                Arguments.of("Node", RaftConfig.DEFAULTS),
                Arguments.of("Host limits", HostLimits.DEFAULTS),
                Arguments.of("Network", NettyOptions.DEFAULTS),
                Arguments.of("Log on disk", MapDbOptions.defaults()),
                Arguments.of("State on disk", RocksDbOptions.defaults()));
    }

    @ParameterizedTest
    @MethodSource("records")
    void recordHasTheDefaultsAndRangesOfItsSection(String heading, Record defaults) throws Exception {
        assertThat(new SettingsTable(heading).differences(defaults)).isEmpty();
    }

    static Stream<Arguments> builders() {
        return Stream.of(
                Arguments.of("Node builder", RaftNodeBuilder.class),
                Arguments.of("Host builder", RaftHostBuilder.class),
                Arguments.of("Client", ClientOptions.class),
                Arguments.of("Client port", ClientPortOptions.class),
                Arguments.of("TLS", TlsOptions.class));
    }

    @ParameterizedTest
    @MethodSource("builders")
    void builderHasTheMethodsOfItsSection(String heading, Class<?> builder) throws IOException {
        assertThat(new SettingsTable(heading).names()).containsExactlyInAnyOrderElementsOf(settingsOf(builder));
    }

    @Test
    void groupBuilderHasTheSettingsOfANodeButThoseNamed() throws IOException {
        Set<String> expected = settingsOf(RaftNodeBuilder.class);
        List<String> lacking = new SettingsTable("Host builder").namesAfter("A `GroupBuilder` has");

        assertThat(expected).containsAll(lacking);
        lacking.forEach(expected::remove);
        expected.addAll(new SettingsTable("Host builder").namesAfter("A group also has"));
        assertThat(settingsOf(GroupBuilder.class)).isEqualTo(expected);
    }

    @Test
    void everyMethodOfTheServerBuilderIsListed() throws IOException {
        Set<String> methods = settingsOf(RaftServerBuilder.class);
        methods.removeAll(new SettingsTable("Server").names());

        assertThat(new SettingsTable("Server builder").names()).containsExactlyInAnyOrderElementsOf(methods);
    }

    @Test
    void serverTakesTheListedSettingsByNameAndNoOthers() throws Exception {
        Set<String> listed = new TreeSet<>(List.of(
                "linger",
                "newestFeatures",
                "applicationVersion",
                "holdVersion",
                "checkpointTimeout",
                "acceptResultsBefore",
                "outvoteReplicas"));
        listed.addAll(List.of("keepVoters", "replaceAfter", "removeAfter"));
        for (String heading : List.of("Server", "Node", "Network", "Log on disk", "Snapshots on disk")) {
            listed.addAll(new SettingsTable(heading).names());
        }
        new SettingsTable("Host limits").names().forEach(name -> listed.add("host" + name));
        listed.add("hostMaxLogBytes");
        listed.addAll(List.of("data", "config", "addr")); // aliases
        listed.removeAll(Set.of("tls", "volumes")); // objects, not texts

        Map<?, ?> taken = (Map<?, ?>) constant(TextSources.class, "ALL");

        assertThat(taken.keySet().stream().map(String::valueOf))
                .containsExactlyInAnyOrderElementsOf(listed.stream()
                        .map(name -> name.toLowerCase(Locale.ROOT))
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({"Server, 12", "Snapshots on disk, 2"})
    void serverHasTheDefaultsOfItsSections(String heading, int least) throws IOException {
        SettingsTable table = new SettingsTable(heading);
        Map<String, String> defaults = new HashMap<>();
        Settings.all().forEach(each -> defaults.put(each.name(), SettingsTable.text(each.name(), each.initial())));
        defaults.keySet().retainAll(table.names());
        defaults.values().removeIf(String::isEmpty);

        assertThat(defaults).hasSizeGreaterThanOrEqualTo(least);
        assertThat(table.defaults()).containsAllEntriesOf(defaults);
    }

    static Stream<Arguments> instances() {
        return Stream.of(
                Arguments.of("Node builder", RaftNode.builder(), 3),
                Arguments.of("Host builder", RaftHost.builder(), 1),
                Arguments.of("Client", ClientOptions.DEFAULTS, 3),
                Arguments.of("Client port", ClientPortOptions.DEFAULTS, 2));
    }

    /** {@code least} is the number of defaults that must be compared, so that a renamed field is noticed. */
    @ParameterizedTest
    @MethodSource("instances")
    void builderHasTheDefaultsOfItsSection(String heading, Object builder, int least) throws Exception {
        SettingsTable table = new SettingsTable(heading);
        Map<String, String> defaults = new HashMap<>();
        for (Field field : builder.getClass().getDeclaredFields()) {
            for (String name : table.names()) {
                if (holds(field, name)) {
                    defaults.put(name, SettingsTable.text(name, read(field, builder)));
                }
            }
        }
        defaults.values().removeIf(String::isEmpty);

        assertThat(defaults).hasSizeGreaterThanOrEqualTo(least);
        assertThat(table.defaults()).containsAllEntriesOf(defaults);
    }

    private static boolean holds(Field field, String setting) {
        return setting.equals("plainText")
                ? field.getName().startsWith("isPlainText")
                : field.getName().equals(FIELDS.getOrDefault(setting, setting));
    }

    @Test
    void defaultsWithoutAFieldOfTheirOwnAreThoseOfTheCode() throws Exception {
        Levels levels = (Levels)
                Objects.requireNonNull(read(RaftNodeBuilder.class.getDeclaredField("levels"), RaftNode.builder()));
        String reload = SettingsTable.text("reloadEvery", constant(TlsOptions.class, "DEFAULT_RELOAD_PERIOD"));
        String cache = SettingsTable.text("cacheBytes", constant(MapDbState.class, "CACHE_BYTES"));

        assertThat(new SettingsTable("Node builder").defaults())
                .containsEntry("newestFeatures", String.valueOf(levels.features()))
                .containsEntry("applicationVersion", String.valueOf(levels.application()));
        assertThat(new SettingsTable("TLS").defaults()).containsEntry("reloadEvery", reload);
        assertThat(new SettingsTable("State on disk").section()).contains("has " + cache + " by default");
    }

    /** The names of the public methods that return the builder, or a changed copy of it. */
    private static Set<String> settingsOf(Class<?> builder) {
        return Arrays.stream(builder.getMethods())
                .filter(method -> method.getReturnType() == builder && !Modifier.isStatic(method.getModifiers()))
                .map(Method::getName)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Object constant(Class<?> type, String name) throws ReflectiveOperationException {
        return Objects.requireNonNull(read(type.getDeclaredField(name), null));
    }

    private static @Nullable Object read(Field field, @Nullable Object owner) throws IllegalAccessException {
        field.setAccessible(true);
        return field.get(owner);
    }
}
