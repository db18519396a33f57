package io.raftkit.bench.compare;

import io.raftkit.bench.AdapterFactory;
import io.raftkit.bench.cluster.AdapterKind;
import io.raftkit.bench.cluster.Adapters;
import io.raftkit.bench.cluster.KeyValueMap;
import io.raftkit.model.Bytes;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** RaftKit with other adapters, which its name lists: {@code raftkit-log=com.example.Log+state=mapdb}. */
final class RaftKitWithAdapters extends RaftKitLibrary {
    private static final String PREFIX = "raftkit-";
    private static final Map<AdapterKind, String> DEFAULTS = Map.of(
            AdapterKind.LOG,
            "mapdb",
            AdapterKind.SNAPSHOTS,
            "file",
            AdapterKind.TRANSPORT,
            "netty",
            AdapterKind.STATE,
            "memory");

    private final Map<AdapterKind, String> chosen;
    private final Adapters adapters;

    private RaftKitWithAdapters(String name, Map<AdapterKind, String> chosen) {
        super(name, "defaults, with " + name.substring(PREFIX.length()));
        this.chosen = chosen;
        this.adapters = Adapters.named(
                nameOf(AdapterKind.LOG),
                nameOf(AdapterKind.SNAPSHOTS),
                nameOf(AdapterKind.TRANSPORT),
                nameOf(AdapterKind.STATE));
    }

    /** One library name for each combination of these adapters. With only default adapters, it is {@code raftkit}. */
    static List<String> combinations(Map<AdapterKind, List<String>> names) {
        List<String> all = List.of("");
        for (Map.Entry<AdapterKind, List<String>> kind : new TreeMap<>(names).entrySet()) {
            all = all.stream()
                    .flatMap(start -> kind.getValue().stream()
                            .map(name -> name.equals(DEFAULTS.get(kind.getKey()))
                                    ? start
                                    : start + "+" + kind.getKey() + "=" + name))
                    .toList();
        }
        return all.stream()
                .map(name -> name.isEmpty() ? "raftkit" : PREFIX + name.substring(1))
                .toList();
    }

    /**
     * The library with this name; empty unless the name starts with {@code raftkit-} and contains {@code =}.
     *
     * @throws UsageException if an adapter cannot be used
     */
    static Optional<RaftLibrary> parse(String name) {
        if (!name.startsWith(PREFIX) || !name.contains("=")) {
            return Optional.empty();
        }
        Map<AdapterKind, String> chosen = new TreeMap<>();
        for (String part : name.substring(PREFIX.length()).split("\\+", -1)) {
            AdapterKind kind = Arrays.stream(AdapterKind.values())
                    .filter(each -> part.startsWith(each + "="))
                    .findFirst()
                    .orElseThrow(() -> new UsageException(
                            part + " is not KIND=ADAPTER, where KIND is one of " + List.of(AdapterKind.values())));
            String adapter = part.substring(part.indexOf('=') + 1);
            if (kind == AdapterKind.TRANSPORT && Set.of("memory", "netty-tls").contains(adapter)) {
                throw new UsageException("only the JMH benchmarks support the transport " + adapter
                        + "; to measure TLS with compare, use --tls");
            }
            UsageException.ifInvalid(() -> kind.factory(adapter));
            chosen.put(kind, adapter);
        }
        chosen.entrySet().removeAll(DEFAULTS.entrySet());
        return Optional.of(new RaftKitWithAdapters(name, chosen));
    }

    private String nameOf(AdapterKind kind) {
        return chosen.getOrDefault(kind, Objects.requireNonNull(DEFAULTS.get(kind)));
    }

    private boolean hasOwnTransport() {
        return chosen.containsKey(AdapterKind.TRANSPORT);
    }

    @Override
    public Settings settings() {
        Settings usual = super.settings();
        boolean hasOwnLog = chosen.containsKey(AdapterKind.LOG);
        return new Settings(
                usual.version(),
                hasOwnLog ? "that of the log " + nameOf(AdapterKind.LOG) : usual.durability(),
                hasOwnTransport() ? nameOf(AdapterKind.TRANSPORT) : usual.transport(),
                hasOwnLog || hasOwnTransport() ? "CRC32C in every entry" : usual.checksum(),
                usual.tuning());
    }

    @Override
    public boolean hasTls() {
        return !hasOwnTransport();
    }

    @Override
    public boolean worksThroughProxy() {
        return !hasOwnTransport();
    }

    @Override
    Adapters adapters(MemberConfig member) {
        AdapterFactory transport = hasOwnTransport()
                ? adapters.transport()
                : super.adapters(member).transport();
        return new Adapters(adapters.log(), adapters.snapshots(), transport, adapters.state());
    }

    /**
     * Lets the state's factory encode the command, unless the state is {@code memory} or {@code mapdb}, which read the
     * format of {@link KeyValueMap}.
     */
    @Override
    Bytes encode(Bytes command) {
        return chosen.containsKey(AdapterKind.STATE)
                        && !nameOf(AdapterKind.STATE).equals("mapdb")
                ? adapters.state().command(command.longAt(0), command.slice(Long.BYTES))
                : command;
    }
}
