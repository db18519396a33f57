package io.raftkit.coordination.spring;

import io.raftkit.model.Suffrage;
import io.raftkit.phrases.Log;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.util.StringUtils;

/** Translates the properties into the settings of a {@link RaftServer}, which checks them. */
final class NodeProperties {
    private static final Log LOG = Log.of(NodeProperties.class);
    private static final Pattern POD = Pattern.compile("([^.]+)-([0-9]{1,6})(?:\\..*)?");

    /** Maps a server setting to the name of its property, where the two differ. */
    private static final Map<String, String> RENAMED =
            Map.of("tlsCert", "tls.certificate", "tlsKey", "tls.key", "tlsTrust", "tls.trust");

    /**
     * How long a non-voting pod may be unresponsive before it is removed. Longer than a pod restart, so that a
     * restart does not change the members.
     */
    private static final Duration REMOVE_PODS_AFTER = Duration.ofMinutes(5);

    /** Spring's names for the properties of a test's annotations, of its methods, and of a context runner. */
    private static final Set<String> SOURCES_OF_TESTS =
            Set.of("Inlined Test Properties", "Dynamic Test Properties", "test");

    private NodeProperties() {}

    /**
     * Returns the server's settings, keyed by property name, in the order in which they must be applied.
     *
     * @param hostName the environment variable HOSTNAME
     */
    static Map<String, String> of(CoordinationProperties given, @Nullable String hostName) {
        Map<String, String> all = new LinkedHashMap<>();
        if (given.inMemory()) {
            LOG.warn("raftkit.coordination.in-memory is set: this instance shares no locks with others, and forgets all"
                    + " data when it stops. It ignores the properties for addresses, files and TLS");
            all.put("in-memory", "true");
        } else {
            addCluster(given, hostName, all);
        }
        put(all, "request-timeout", given.requestTimeout());
        addTuning(given, all);
        return all;
    }

    /** Refuses {@code in-memory} beside the properties of a cluster, unless a test has set it as its own property. */
    static void checkInMemory(CoordinationProperties given, Environment environment) {
        boolean hasCluster = given.members().size() > 1
                || !given.join().isEmpty()
                || !given.servers().isEmpty()
                || given.clusterFile() != null
                || given.statefulSet() != null;
        if (given.inMemory() && hasCluster && !isSetByTest(environment)) {
            throw SetupException.of(
                    "in-memory",
                    "runs a single node that shares no locks with the configured cluster: remove it, or remove that"
                            + " cluster's properties. A test may set it in @SpringBootTest(properties = ..)");
        }
    }

    private static boolean isSetByTest(Environment environment) {
        ConfigurationPropertyName name = ConfigurationPropertyName.of(SetupException.property("in-memory"));
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            if (source.getConfigurationProperty(name) != null) {
                return source.getUnderlyingSource() instanceof PropertySource<?> origin
                        && SOURCES_OF_TESTS.contains(origin.getName());
            }
        }
        return false;
    }

    /** The names of the given properties that have no effect without a node. */
    static Set<String> onlyForANode(CoordinationProperties given) {
        Map<String, String> all = new LinkedHashMap<>();
        put(all, "directory", given.directory());
        addNetwork(given, all);
        addTuning(given, all);
        return all.keySet();
    }

    private static void addTuning(CoordinationProperties given, Map<String, String> all) {
        put(all, "election-timeout", given.electionTimeout());
        given.settings().forEach((name, value) -> all.put("settings." + name, value));
    }

    private static void addCluster(CoordinationProperties given, @Nullable String hostName, Map<String, String> all) {
        CoordinationProperties.StatefulSet pods = given.statefulSet();
        if (pods == null) {
            all.put("id", SetupException.require(given.id(), "id", "the name of this member"));
        } else if (StringUtils.hasText(given.id()) || !given.members().isEmpty()) {
            throw SetupException.of("stateful-set", "replaces id and members: remove those");
        } else {
            SetupException.require(given.directory(), "directory", "the path of the pod's persistent volume");
            addPod(pods, pods.hostName() == null ? hostName : pods.hostName(), all);
            // An autoscaler stops and starts pods without telling the cluster. So remove unresponsive pods, and let
            // them rejoin when they return.
            if (canRejoin(given)) {
                all.put("rejoin", "true");
                put(all, "remove-after", REMOVE_PODS_AFTER);
            }
        }
        all.put("directory", directory(given));
        all.put("foreign-files", "true"); // the directory may be shared with the application
        addNetwork(given, all);
        put(all, "plain-text", given.plainText() && given.tls() == null);
    }

    /**
     * Whether a removed pod can rejoin without an administrator. Only then are unresponsive pods removed by default.
     */
    private static boolean canRejoin(CoordinationProperties given) {
        boolean lacksToken =
                Stream.of(given.joinTokenFile(), given.adminTokenFile()).noneMatch(StringUtils::hasText)
                        && Stream.of(given.clientTokenFile(), given.readTokenFile(), given.monitorTokenFile())
                                .anyMatch(StringUtils::hasText);
        return !lacksToken
                && given.settings().entrySet().stream()
                        .map(each -> (each.getKey() + "=" + each.getValue()).replaceAll("[-_. ]", ""))
                        .noneMatch(each ->
                                each.equalsIgnoreCase("rejoin=false") || each.equalsIgnoreCase("announcedOnly=true"));
    }

    private static void addNetwork(CoordinationProperties given, Map<String, String> all) {
        put(all, "members", given.members());
        put(all, "cluster-file", given.clusterFile());
        put(all, "join", given.join());
        put(all, "join-as", given.joinAs());
        put(all, "address", given.address());
        put(all, "listen", given.listen());
        put(all, "clients", given.clients());
        put(all, "advertise", given.advertise());
        put(all, "http", given.http());
        put(all, "admin-token-file", given.adminTokenFile());
        put(all, "client-token-file", given.clientTokenFile());
        put(all, "join-token-file", given.joinTokenFile());
        put(all, "read-token-file", given.readTokenFile());
        put(all, "monitor-token-file", given.monitorTokenFile());
    }

    private static String directory(CoordinationProperties given) {
        String directory = given.directory();
        if (directory != null) {
            return directory;
        }
        LOG.warn(
                "raftkit.coordination.directory is not set, so the data is in {}. That directory must persist: the"
                        + " cluster stops for good if most instances restart without it",
                Path.of("raftkit").toAbsolutePath());
        return "raftkit";
    }

    /**
     * Derives this pod's settings from its host name: pod {@code billing-1} gets the id {@code billing-1} and the
     * address {@code billing-1.SERVICE:PORT}.
     */
    private static void addPod(
            CoordinationProperties.StatefulSet pods, @Nullable String hostName, Map<String, String> all) {
        String service = SetupException.require(pods.service(), "stateful-set.service", "the headless service");
        int voters = SetupException.require(pods.voters(), "stateful-set.voters", "the number of voting pods");
        if (voters < 1 || voters > 99) {
            throw SetupException.of("stateful-set.voters", "must be 1 to 99, usually 3 or 5, not " + voters);
        }
        Matcher pod = POD.matcher(SetupException.require(hostName, "stateful-set.host-name", "HOSTNAME is not set"));
        if (!pod.matches()) {
            throw SetupException.of(
                    "stateful-set", "needs a host name that ends in a number, such as billing-0, not " + hostName);
        }
        String set = pod.group(1);
        String id = set + "-" + pod.group(2);
        String domain = "." + service + ":" + pods.port();
        String first = IntStream.range(0, voters)
                .mapToObj(ordinal -> set + "-" + ordinal)
                .map(member -> member + "=" + member + domain)
                .collect(Collectors.joining(","));
        all.put("id", id);
        all.put("listen", "0.0.0.0:" + pods.port()); // the pod's own name may not be in the DNS yet
        if (Integer.parseInt(pod.group(2)) < voters) {
            all.put("members", first);
        } else {
            all.put("join", first);
            all.put("join-as", Suffrage.OBSERVER.name());
            all.put("address", id + domain);
        }
    }

    private static void put(Map<String, String> all, String name, @Nullable Object value) {
        String text;
        if (value instanceof List<?> list) {
            text = list.stream().map(String::valueOf).collect(Collectors.joining(","));
        } else if (value instanceof Duration time) {
            text = time.toMillis() + "ms";
        } else {
            text = value == null ? "" : value.toString();
        }
        if (!text.isEmpty()) {
            all.put(name, text);
        }
    }

    static void apply(Map<String, String> settings, RaftServerBuilder server) {
        settings.forEach((property, value) -> {
            String name = property.replaceFirst("^settings\\.", "");
            try {
                server.set(name, value);
            } catch (IllegalArgumentException e) {
                String problem = String.valueOf(e.getMessage()).replaceFirst("^" + Pattern.quote(name + ": "), "");
                throw new SetupException(SetupException.property(property) + ": " + problem, e);
            }
        });
    }

    /** The full name of the Spring property for a setting of the server. */
    static String nameOf(String setting) {
        String dashed = setting.replaceAll("(?=[A-Z])", "-").toLowerCase(Locale.ROOT);
        boolean hasOwn = Stream.of(CoordinationProperties.class.getRecordComponents())
                .anyMatch(property -> property.getName().equals(setting));
        return SetupException.property(RENAMED.getOrDefault(setting, hasOwn ? dashed : "settings." + dashed));
    }
}
