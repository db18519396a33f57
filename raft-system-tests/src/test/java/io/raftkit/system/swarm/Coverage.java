package io.raftkit.system.swarm;

import io.raftkit.model.NodeHealth;
import io.raftkit.model.Risk;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The features that have had an effect in some runs, the causes and risks that nodes have reported, and the exemptions
 * that seeds have used. Thread-safe.
 */
public final class Coverage {
    /** These need a server of another release, or a real transport. */
    private static final Set<Enum<?>> NOT_SIMULATED = Set.of(NodeHealth.Cause.OTHER, Risk.Kind.CREDENTIALS);

    /** The simulated log of a standalone node fails on a full disk. */
    private static final Set<Enum<?>> HOSTS_ONLY = Set.of(NodeHealth.Cause.LOG_DISK_FULL);

    private final Set<Enum<?>> reached = ConcurrentHashMap.newKeySet();

    private final Map<Exemption, Set<Long>> exempted = new ConcurrentHashMap<>();

    public void exempt(Exemption exemption, long seed) {
        exempted.computeIfAbsent(exemption, any -> ConcurrentHashMap.newKeySet())
                .add(seed);
    }

    /** A table of all exemptions, with the number of seeds that have used each. */
    public String exemptions() {
        return Stream.of(Exemption.values())
                .map(each -> "%6d %-24s %s%n"
                        .formatted(exempted.getOrDefault(each, Set.of()).size(), each, each.reason))
                .collect(Collectors.joining("", " seeds exemption%n".formatted(), ""));
    }

    void add(Enum<?> item) {
        reached.add(item);
    }

    /** What runs of standalone nodes can reach, but have not. */
    public List<String> missedByNodes() {
        return missed(Stream.<Enum<?>[]>of(FeatureKind.values(), NodeHealth.Cause.values(), Risk.Kind.values())
                .flatMap(Stream::of)
                .filter(item -> !NOT_SIMULATED.contains(item) && !HOSTS_ONLY.contains(item)));
    }

    /** The features of hosts, and the causes that only hosts can reach, that their runs have not reached. */
    public List<String> missedByHosts() {
        return missed(Stream.concat(
                HOSTS_ONLY.stream(),
                Stream.of(FeatureKind.values()).filter(kind -> !FeatureKind.STANDALONE_ONLY.contains(kind))));
    }

    private List<String> missed(Stream<Enum<?>> wanted) {
        return wanted.filter(item -> !reached.contains(item))
                .map(item -> item.getDeclaringClass().getSimpleName() + "." + item)
                .toList();
    }
}
