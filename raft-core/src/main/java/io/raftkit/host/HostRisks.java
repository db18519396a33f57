package io.raftkit.host;

import io.raftkit.model.GroupId;
import io.raftkit.model.Risk;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Summarizes the risks of a host, so that the list stays short however many groups there are. */
public final class HostRisks {

    private static final int MAX_NAMES = 10;

    private HostRisks() {}

    /**
     * Returns the {@code shared} risks, then one risk for each kind among the groups' other risks. It has the
     * description from the first affected group, and names up to ten more groups.
     */
    public static List<Risk> summary(List<Risk> shared, Map<GroupId, List<Risk>> ofGroups) {
        Map<Risk.Kind, TreeMap<GroupId, Risk>> byKind = new EnumMap<>(Risk.Kind.class);
        ofGroups.forEach((group, risks) -> risks.stream()
                .filter(risk -> !shared.contains(risk))
                .forEach(risk -> byKind.computeIfAbsent(risk.kind(), kind -> new TreeMap<>())
                        .putIfAbsent(group, risk)));
        List<Risk> summary = new ArrayList<>(shared);
        byKind.forEach((kind, groups) -> {
            Map.Entry<GroupId, Risk> first = groups.pollFirstEntry();
            String others = groups.isEmpty() ? "" : " (also in " + names(groups.keySet()) + ")";
            summary.add(new Risk(
                    kind, "group " + first.getKey() + ": " + first.getValue().description() + others));
        });
        return summary.stream().distinct().toList();
    }

    static String names(Set<GroupId> groups) {
        String first = groups.stream().limit(MAX_NAMES).map(GroupId::value).collect(Collectors.joining(", "));
        return groups.size() > MAX_NAMES ? first + " and " + (groups.size() - MAX_NAMES) + " more" : first;
    }
}
