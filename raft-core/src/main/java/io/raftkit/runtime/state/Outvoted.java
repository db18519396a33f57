package io.raftkit.runtime.state;

import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.ReplicaDifference;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The mark of a replica that a majority of the voters has outvoted, as the note of its snapshot store. It stays after
 * the state was replaced, because the store may still have a snapshot of the wrong one.
 *
 * @param isDecided false while the replica is only named, and no majority has confirmed that
 * @param majority the voters that agreed
 * @param replacedAt the last entry of the snapshot that has replaced the state; 0 if none has
 */
public record Outvoted(ReplicaDifference difference, boolean isDecided, List<NodeId> majority, long replacedAt) {

    /** The note of a store whose snapshots were moved to another one. */
    public static final Bytes MOVED = Bytes.utf8("moved to another store\n");

    private static final Pattern NOTE =
            Pattern.compile("(?:outvoted|named) in entries (\\d+) to (\\d+) by (.*)\n(?:replaced at (\\d+)\n)?(.*)\n");

    /** The mark that applies to the state or snapshot up to {@code index}. A damaged note counts as a mark. */
    public static Optional<Outvoted> of(NodeId node, Bytes note, long index) {
        return in(node, note).filter(mark -> mark.isDecided && mark.appliesTo(index));
    }

    static Optional<Outvoted> in(NodeId node, Bytes note) {
        if (note.equals(MOVED)) {
            throw new StorageException("the content of this snapshot store was moved to another store, and is out of"
                    + " date here: use that store, or move it back");
        }
        return note.isEmpty() ? Optional.empty() : Optional.of(decode(node, note));
    }

    boolean appliesTo(long index) {
        return replacedAt == 0 || (index > 0 && index < replacedAt);
    }

    private static Outvoted decode(NodeId node, Bytes note) {
        Matcher parts = NOTE.matcher(note.toUtf8());
        try {
            if (parts.matches()) {
                return new Outvoted(
                        new ReplicaDifference(
                                node, Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)), parts.group(5)),
                        parts.group().startsWith("outvoted"),
                        Stream.of(parts.group(3).split(" "))
                                .filter(id -> !id.isEmpty())
                                .map(NodeId::of)
                                .toList(),
                        parts.group(4) == null ? 0 : Long.parseLong(parts.group(4)));
            }
        } catch (IllegalArgumentException e) {
            // A number or an id is damaged.
        }
        String description = node + " has differed from other members, and its note on that is damaged";
        return new Outvoted(new ReplicaDifference(node, 1, 1, description), true, List.of(), 0);
    }

    Bytes encode() {
        return Bytes.utf8((isDecided ? "outvoted" : "named") + " in entries " + difference.firstIndex() + " to "
                + difference.lastIndex() + " by "
                + majority.stream().map(NodeId::value).collect(Collectors.joining(" ")) + "\n"
                + (replacedAt == 0 ? "" : "replaced at " + replacedAt + "\n") + difference.description() + "\n");
    }
}
