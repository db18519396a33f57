package io.raftkit.runtime.divergence;

import io.raftkit.model.Configuration;
import io.raftkit.model.NodeId;
import io.raftkit.model.ReplicaDifference;
import io.raftkit.phrases.Phrase;
import io.raftkit.runtime.checksum.RunChecksums;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * A range of entries for which two members have different {@link RunChecksums}. Collects the other members' checksums,
 * to find the minority.
 */
final class Mismatch {
    /** The most members that a description lists on each side, so that it fits into a line and a message. */
    private static final int MAX_NAMES = 5;

    final long firstIndex;
    final long lastIndex;
    private final Map<NodeId, Long> checksums = new TreeMap<>(Comparator.comparing(NodeId::value));

    Mismatch(long lastIndex) {
        this.firstIndex = RunChecksums.startOfRun(lastIndex);
        this.lastIndex = lastIndex;
    }

    /** Records a member's checksum, which may be unknown. */
    void add(NodeId member, long checksum) {
        checksums.putIfAbsent(member, checksum);
    }

    boolean hasAnswerOf(NodeId member) {
        return checksums.containsKey(member);
    }

    /** The members that have the checksum that is most common among the voters; in a tie, those of any one checksum. */
    List<NodeId> largestGroup(Configuration members) {
        return compared().stream()
                .map(one -> compared().stream()
                        .filter(other -> Objects.equals(checksums.get(one), checksums.get(other)))
                        .toList())
                .max(Comparator.comparingLong(group -> voters(group, members)))
                .orElse(List.of());
    }

    private static long voters(List<NodeId> group, Configuration members) {
        return group.stream().filter(members::isVoter).count();
    }

    private List<NodeId> compared() {
        return checksums.entrySet().stream()
                .filter(each -> each.getValue() != RunChecksums.UNKNOWN)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Blames the minority, or all compared members if no checksum has a majority of the compared voters. */
    List<ReplicaDifference> verdict(Configuration members) {
        List<NodeId> compared = compared();
        List<NodeId> majority = largestGroup(members);

        if (majority.size() < 2 || 2 * voters(majority, members) <= voters(compared, members)) {
            return name(compared, list(compared) + " differ" + where() + Phrase.NO_MAJORITY);
        }
        return against(compared.stream().filter(id -> !majority.contains(id)).toList(), majority);
    }

    List<ReplicaDifference> against(List<NodeId> minority, List<NodeId> majority) {
        String verb = minority.size() == 1 ? " differs from " : " differ from ";
        return name(minority, list(minority) + verb + list(majority) + where());
    }

    /** Whether the verdict blames all compared members, because no checksum had a majority. */
    static boolean isUndecided(ReplicaDifference difference) {
        return Phrase.NO_MAJORITY.ends(difference.description());
    }

    private String where() {
        return " in the results or events of entries " + firstIndex + " to " + lastIndex;
    }

    private List<ReplicaDifference> name(List<NodeId> members, String description) {
        return members.stream()
                .map(id -> new ReplicaDifference(id, firstIndex, lastIndex, description))
                .toList();
    }

    static String list(List<NodeId> members) {
        List<String> names = members.stream().map(NodeId::value).toList();
        if (names.size() == 1) {
            return names.getFirst();
        }
        int shown = Math.min(names.size(), MAX_NAMES) - 1;
        String rest = names.size() > MAX_NAMES ? (names.size() - shown) + " others" : names.get(shown);
        return String.join(", ", names.subList(0, shown)) + " and " + rest;
    }
}
