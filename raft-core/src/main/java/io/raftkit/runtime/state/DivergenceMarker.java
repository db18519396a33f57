package io.raftkit.runtime.state;

import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.ReplicaDifference;
import io.raftkit.runtime.state.Divergence.Verdict;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The persistent record of a divergence, kept as the snapshot store's note. It stays after the state was replaced,
 * because the store may still have a snapshot of the wrong state.
 *
 * @param replacedAt the divergence concerns only snapshots before this entry; 0 if it concerns the current state
 * @param copiedAt see {@link ConditionTracker#copiedAt}
 * @param acceptedAt see {@link ConditionTracker#acceptedAt}
 */
public record DivergenceMarker(Divergence divergence, long replacedAt, long copiedAt, long acceptedAt) {
    /** The value of {@code SnapshotStore.note()} in a store whose snapshots were moved to another store. */
    public static final Bytes MOVED = Bytes.utf8("moved to another store\n");

    private static final Pattern NOTE =
            Pattern.compile("(?:outvoted|named) in entries (?<first>\\d+) to (?<last>\\d+) by (?<majority>.*)\n"
                    + "(?:replaced at (?<replaced>\\d+)\n)?"
                    + "(?<description>.*?)(?:\\. (?<evidence>.*?))?"
                    + "(?: \\[accepted at (?<accepted>\\d+)])?"
                    + "(?: \\[(?<verdict>\\w+), copied at (?<copied>\\d+)])?\n");

    /**
     * Decodes {@code note}, and returns the marker if it says that the state or snapshot up to {@code index} differs
     * from the majority's. A corrupt note counts as such a marker.
     */
    public static Optional<DivergenceMarker> of(NodeId node, Bytes note, long index) {
        return in(node, note).filter(marker -> marker.divergence.isOutvoted() && marker.appliesTo(index));
    }

    static Optional<DivergenceMarker> in(NodeId node, Bytes note) {
        if (note.equals(MOVED)) {
            throw new StorageException("the content of this snapshot store was moved to another store, and is out of"
                    + " date here: use that store, or move it back");
        }
        return note.isEmpty() ? Optional.empty() : Optional.of(decode(node, note));
    }

    /**
     * The marker of a replica that agrees with the others. Snapshots before {@code replacedAt} remain marked as wrong.
     */
    static DivergenceMarker ofAgreeing(NodeId node, long replacedAt, long copiedAt, long acceptedAt) {
        long barredBefore = Math.max(1, replacedAt);
        String text = node
                + (barredBefore == 1
                        ? " does not differ"
                        : " had this state before it was replaced at entry " + replacedAt);
        Verdict verdict = barredBefore == 1 ? Verdict.UNDECIDED : Verdict.OUTVOTED;
        return new DivergenceMarker(
                new Divergence(new ReplicaDifference(node, 1, barredBefore, text), verdict, List.of(), ""),
                barredBefore,
                copiedAt,
                acceptedAt);
    }

    public ReplicaDifference difference() {
        return divergence.difference();
    }

    boolean appliesTo(long index) {
        return replacedAt == 0 || (index > 0 && index < replacedAt);
    }

    private static DivergenceMarker decode(NodeId node, Bytes note) {
        Matcher parts = NOTE.matcher(note.toUtf8());
        try {
            if (parts.matches()) {
                String byFirstWord =
                        (parts.group().startsWith("outvoted") ? Verdict.OUTVOTED : Verdict.SUSPECTED).name();
                Divergence divergence = new Divergence(
                        new ReplicaDifference(
                                node, number(parts, "first"), number(parts, "last"), parts.group("description")),
                        Verdict.valueOf(Objects.requireNonNullElse(parts.group("verdict"), byFirstWord)),
                        Stream.of(parts.group("majority").split(" "))
                                .filter(id -> !id.isEmpty())
                                .map(NodeId::of)
                                .toList(),
                        Objects.requireNonNullElse(parts.group("evidence"), ""));
                return new DivergenceMarker(
                        divergence, number(parts, "replaced"), number(parts, "copied"), number(parts, "accepted"));
            }
        } catch (IllegalArgumentException e) {
            // A number, an id or the verdict is corrupt.
        }
        String description = node + " may have differed from other members, but its note on that is damaged";
        return new DivergenceMarker(
                new Divergence(new ReplicaDifference(node, 1, 1, description), Verdict.OUTVOTED, List.of(), ""),
                0,
                0,
                0);
    }

    private static long number(Matcher parts, String group) {
        return Long.parseLong(Objects.requireNonNullElse(parts.group(group), "0"));
    }

    Bytes encode() {
        return Bytes.utf8((divergence.isOutvoted() ? "outvoted" : "named") + " in entries "
                + difference().firstIndex() + " to " + difference().lastIndex() + " by "
                + divergence.majority().stream().map(NodeId::value).collect(Collectors.joining(" ")) + "\n"
                + (replacedAt == 0 ? "" : "replaced at " + replacedAt + "\n")
                + divergence.describe() + (acceptedAt == 0 ? "" : " [accepted at " + acceptedAt + "]")
                + " [" + divergence.verdict() + ", copied at " + copiedAt + "]\n");
    }
}
