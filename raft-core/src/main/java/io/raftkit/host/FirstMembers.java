package io.raftkit.host;

import io.raftkit.model.Endpoint;
import io.raftkit.model.Suffrage;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The initial member list with which an empty replica bootstraps or joins its group. The host keeps this in a file, so
 * that a restart before the first election does not stop the group from forming.
 *
 * @param members the members of a new group; for a replica that joins, its host and the members to ask
 * @param joinAs null if the replica is an initial member; otherwise the suffrage with which it joins
 */
public record FirstMembers(List<Endpoint> members, @Nullable Suffrage joinAs) {
    private static final String FIRST = "FIRST";
    private static final String END = "END";

    public FirstMembers {
        members = List.copyOf(members);
    }

    /** The member list of a replica that neither bootstraps nor asks to join, but waits until a leader contacts it. */
    public static FirstMembers waiting(Endpoint self) {
        return new FirstMembers(List.of(self), Suffrage.OBSERVER);
    }

    String encode() {
        return members.stream()
                .map(member -> member + "\n")
                .collect(Collectors.joining("", (joinAs == null ? FIRST : joinAs.name()) + "\n", END + "\n"));
    }

    /** Parses the result of {@link #encode}; empty if the text is corrupt. */
    static Optional<FirstMembers> decode(String text) {
        List<String> lines = text.lines().toList();
        if (lines.size() < 3 || !lines.getLast().equals(END)) {
            return Optional.empty();
        }
        try {
            return Optional.of(new FirstMembers(
                    lines.subList(1, lines.size() - 1).stream()
                            .map(Endpoint::parse)
                            .toList(),
                    lines.getFirst().equals(FIRST) ? null : Suffrage.valueOf(lines.getFirst())));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
