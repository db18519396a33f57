package io.raftkit.server;

import io.raftkit.GroupBuilder;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.client.ClientPortOptions;
import io.raftkit.model.GroupId;
import io.raftkit.model.HostLimits;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.Suffrage;
import io.raftkit.server.setup.ErrorText;
import io.raftkit.snapshot.SnapshotCompression;
import io.raftkit.storage.mapdb.MapDbOptions;
import io.raftkit.transport.netty.NettyOptions;
import io.raftkit.transport.netty.TlsOptions;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The settings of a server by name, with their values as text. */
final class ServerSettings {
    /** Shorter names, which are the usual flags. */
    static final Map<String, String> ALIASES = Map.of("data", "directory", "config", "clusterFile", "addr", "address");

    private static final Logger LOG = LoggerFactory.getLogger(ServerSettings.class);
    private static final String PROPERTIES = "raftkit.";
    private static final String VARIABLES = "RAFTKIT_";

    /** {@link Properties#load} leaves it in the first name: as one character, or as three from a stream of bytes. */
    private static final String BYTE_ORDER_MARK = "^(\uFEFF|\u00EF\u00BB\u00BF)";

    private static final Map<String, Setting> ALL = all();

    private record Setting(String name, Class<?> type, BiConsumer<RaftServerBuilder, Object> apply) {}

    private ServerSettings() {}

    private static Map<String, Setting> all() {
        List<Setting> all = new ArrayList<>();
        all.addAll(methodsOf(RaftConfig.Builder.class, server -> server.config));
        all.addAll(methodsOf(NettyOptions.Builder.class, server -> server.network));
        all.addAll(ofCluster());
        all.addAll(ofHost());
        all.addAll(ofStores());
        all.addAll(ofSecurity());
        Map<String, Setting> byKey = new HashMap<>();
        all.forEach(setting -> byKey.put(key(setting.name()), setting));
        ALIASES.forEach((alias, name) -> byKey.put(alias, Objects.requireNonNull(byKey.get(key(name)))));
        return Map.copyOf(byKey);
    }

    private static List<Setting> ofCluster() {
        return List.of(
                of("id", String.class, RaftServerBuilder::id),
                of("members", String[].class, RaftServerBuilder::members),
                of("clusterFile", Path.class, RaftServerBuilder::clusterFile),
                of("join", String[].class, RaftServerBuilder::join),
                of("joinAs", Suffrage.class, (server, value) -> server.joinAs = value),
                of("address", String.class, RaftServerBuilder::address),
                of("listen", String.class, RaftServerBuilder::listen),
                of("http", String.class, RaftServerBuilder::http),
                of("clients", String.class, RaftServerBuilder::clients),
                of("advertise", String.class, (server, value) -> {
                    var unused = ClientPortOptions.DEFAULTS.advertise(value); // checks it
                    server.clientOptions(options -> options.advertise(value));
                }),
                of("stopTimeout", Duration.class, (server, value) -> server.stopTimeout = value),
                of("group", String.class, (server, value) -> {
                    server.group = GroupId.of(value);
                    server.node.group(server.group);
                }),
                ofNodes("linger", Duration.class, RaftNodeBuilder::linger, GroupBuilder::linger),
                ofNodes("newestFeatures", Integer.class, RaftNodeBuilder::newestFeatures, GroupBuilder::newestFeatures),
                ofNodes(
                        "applicationVersion",
                        Integer.class,
                        RaftNodeBuilder::applicationVersion,
                        GroupBuilder::applicationVersion));
    }

    /** A setting of the node, or of each node of a host. The builder of the lone node checks the value at once. */
    private static <T> Setting ofNodes(
            String name, Class<T> type, BiConsumer<RaftNodeBuilder, T> lone, BiConsumer<GroupBuilder, T> hosted) {
        return of(name, type, (server, value) -> {
            lone.accept(server.node, value);
            server.ofEachGroup = server.ofEachGroup.andThen(group -> hosted.accept(group, value));
        });
    }

    /** The limits of a host begin with "host", because a node has some of the same names. */
    private static List<Setting> ofHost() {
        return methodsOf(HostLimits.Builder.class, server -> server.limits).stream()
                .map(limit -> new Setting(
                        "host" + Character.toUpperCase(limit.name().charAt(0))
                                + limit.name().substring(1),
                        limit.type(),
                        limit.apply().andThen((server, value) -> server.hasHostSettings = true)))
                .toList();
    }

    private static List<Setting> ofStores() {
        return List.of(
                of("directory", Path.class, RaftServerBuilder::directory),
                of("inMemory", Boolean.class, (server, value) -> server.isInMemory = value),
                of("foreignFiles", Boolean.class, (server, value) -> server.allowsForeignFiles = value),
                of("formerMachine", String.class, (server, value) -> server.formerMachine = value),
                of(
                        "segmentBytes",
                        Integer.class,
                        (server, value) -> server.logOptions = server.logOptions.withSegmentBytes(value)),
                of(
                        "onDamage",
                        MapDbOptions.OnDamage.class,
                        (server, value) -> server.logOptions = server.logOptions.onDamage(value)),
                of(
                        "reuseSegments",
                        Boolean.class,
                        (server, value) -> server.logOptions = server.logOptions.withReuseSegments(value)),
                of("keep", Integer.class, (server, value) -> server.keep = value),
                of("compression", SnapshotCompression.class, (server, value) -> server.compression = value));
    }

    private static List<Setting> ofSecurity() {
        return List.of(
                of("tlsCert", Path.class, (server, value) -> server.tlsFiles.certificate = value),
                of("tlsKey", Path.class, (server, value) -> server.tlsFiles.key = value),
                of("tlsTrust", Path.class, (server, value) -> server.tlsFiles.trust = value),
                of("tlsPasswordFile", Path.class, (server, value) -> server.tlsFiles.password = value),
                of("plainText", Boolean.class, (server, value) -> server.isPlainText = value),
                of("openHttp", Boolean.class, (server, value) -> server.isHttpOpen = value),
                of("openAdmin", Boolean.class, (server, value) -> server.openAdmin = value),
                of("openJoin", Boolean.class, (server, value) -> server.openJoin = value),
                of("announcedOnly", Boolean.class, (server, value) -> server.isAnnouncedOnly = value),
                of("adminTokenFile", Path.class, RaftServerBuilder::adminTokenFile),
                of("clientTokenFile", Path.class, RaftServerBuilder::clientTokenFile),
                of("joinTokenFile", Path.class, (server, value) -> server.joinTokenFile = value));
    }

    private static <T> Setting of(String name, Class<T> type, BiConsumer<RaftServerBuilder, T> apply) {
        return new Setting(name, type, (server, value) -> apply.accept(server, type.cast(value)));
    }

    /** A setting for each method of a builder that takes one value, so that a new one cannot be forgotten here. */
    private static <B> List<Setting> methodsOf(Class<B> builder, Function<RaftServerBuilder, B> part) {
        List<Setting> settings = new ArrayList<>();
        for (Method method : builder.getMethods()) {
            boolean takesOneValue = method.getReturnType() == builder && method.getParameterCount() == 1;
            if (takesOneValue && method.getParameterTypes()[0] != TlsOptions.class) {
                Class<?> type = MethodType.methodType(method.getParameterTypes()[0])
                        .wrap()
                        .returnType();
                settings.add(new Setting(
                        method.getName(), type, (server, value) -> call(method, part.apply(server), value)));
            }
        }
        return settings;
    }

    private static void call(Method method, Object builder, Object value) {
        try {
            method.invoke(builder, value);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(ErrorText.of(e), e);
        }
    }

    private static String key(String name) {
        return name.replaceAll("[-_.]", "").toLowerCase(Locale.ROOT);
    }

    /** Sets one setting; {@code name} is as the user wrote it. */
    static void set(RaftServerBuilder server, String name, String value) {
        apply(server, find(name, name), name, value);
    }

    private static Setting find(String name, String written) {
        String key = key(name);
        Setting setting = ALL.get(key);
        if (setting != null) {
            return setting;
        }
        String start = key.substring(0, Math.min(key.length(), 3));
        List<String> similar = ALL.values().stream()
                .map(Setting::name)
                .filter(other -> !start.isEmpty() && key(other).startsWith(start))
                .distinct()
                .sorted()
                .toList();
        throw new IllegalArgumentException(
                "there is no setting " + written + (similar.isEmpty() ? "" : ", but " + String.join(", ", similar))
                        + ": see docs/SETTINGS.md of RaftKit");
    }

    private static void apply(RaftServerBuilder server, Setting setting, String written, String value) {
        try {
            setting.apply().accept(server, SettingValues.parse(setting.type(), value.strip()));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(written + ": " + e.getMessage(), e);
        }
    }

    static void readProperties(RaftServerBuilder server, Properties properties) {
        Map<String, String> all = new TreeMap<>();
        properties.stringPropertyNames().forEach(name -> all.put(name, properties.getProperty(name)));
        properties.forEach((name, value) -> all.put(name.toString(), value.toString())); // also numbers
        all.forEach((key, value) -> {
            String name = key.replaceFirst(BYTE_ORDER_MARK, "");
            if (name.startsWith(PROPERTIES)) {
                apply(server, find(name.substring(PROPERTIES.length()), name), name, value);
            }
        });
    }

    /** An empty variable counts as not set, as in a shell. */
    static void readEnvironment(RaftServerBuilder server, Map<String, String> variables) {
        List<String> unknown = new ArrayList<>();
        new TreeMap<>(variables).forEach((name, value) -> {
            if (name.startsWith(VARIABLES) && !value.isEmpty()) {
                Setting setting = ALL.get(key(name.substring(VARIABLES.length())));
                if (setting == null) {
                    unknown.add(name);
                } else {
                    apply(server, setting, name, value);
                }
            }
        });
        if (!unknown.isEmpty()) {
            LOG.warn("ignoring variables of the environment that are no settings of a server: {}", unknown);
        }
    }

    static void readArguments(RaftServerBuilder server, List<String> arguments) {
        Deque<String> rest = new ArrayDeque<>(arguments);
        while (!rest.isEmpty()) {
            String[] flag = rest.remove().split("=", 2);
            if (!flag[0].startsWith("--")) {
                throw new IllegalArgumentException(
                        "expected a flag such as --id, not '" + String.join("=", flag) + "'");
            }
            Setting setting = find(flag[0], flag[0]);
            boolean hasValue = !rest.isEmpty() && !rest.element().startsWith("--");
            if (flag.length == 1 && !hasValue && setting.type() != Boolean.class) {
                throw new IllegalArgumentException(flag[0] + " needs a value");
            }
            apply(server, setting, flag[0], flag.length == 2 ? flag[1] : hasValue ? rest.remove() : "true");
        }
    }
}
