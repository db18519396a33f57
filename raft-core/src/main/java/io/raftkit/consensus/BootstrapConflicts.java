package io.raftkit.consensus;

import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reports conflicts between the member list or backup of a {@link Newcomer} and those of the other initial members. */
final class BootstrapConflicts {
    private final Server server;
    private final List<Endpoint> members;
    private final Map<NodeId, List<String>> ofLists = new TreeMap<>();
    private final Set<NodeId> withOtherBackup = new TreeSet<>();

    BootstrapConflicts(Server server, List<Endpoint> members) {
        this.server = server;
        this.members = members;
    }

    void compare(NodeId from, List<Endpoint> theirs) {
        List<String> found = theirs.isEmpty() ? List.of() : differences(from, theirs);
        if (!found.equals(ofLists.getOrDefault(from, List.of()))) {
            ofLists.put(from, found);
            report();
        }
    }

    /**
     * Returns whether the cluster id {@code theirs} comes from the same backup as this server's data, or neither comes
     * from a backup. Reports a conflict with {@code from} when it appears or disappears.
     */
    boolean compareBackups(NodeId from, ClusterId theirs) {
        boolean isSame = RestoredMembers.haveSameBackup(server.configuration(), theirs);
        if (isSame ? withOtherBackup.remove(from) : withOtherBackup.add(from)) {
            report();
        }
        return isSame;
    }

    private void report() {
        server.outbox.add(
                withOtherBackup.isEmpty()
                        ? new Effect.MembersDiffer(
                                ofLists.values().stream().flatMap(List::stream).toList())
                        : new Effect.MembersDiffer(
                                withOtherBackup.stream()
                                        .map(id ->
                                                server.self + " and " + id + " were not restored from the same backup")
                                        .toList(),
                                true));
    }

    private List<String> differences(NodeId from, List<Endpoint> theirs) {
        Map<NodeId, String> here = addresses(members);
        Map<NodeId, String> there = addresses(theirs);
        return Stream.of(here, there)
                .flatMap(each -> each.keySet().stream())
                .distinct()
                .sorted()
                .filter(id -> !Objects.equals(here.get(id), there.get(id)))
                .map(id -> server.self + named(id, here.get(id)) + ", " + from + named(id, there.get(id)))
                .toList();
    }

    private static Map<NodeId, String> addresses(List<Endpoint> of) {
        return of.stream().collect(Collectors.toMap(Endpoint::id, Endpoint::address, (one, other) -> other));
    }

    private static String named(NodeId id, @Nullable String address) {
        return address == null ? " does not list " + id : " lists " + id + "=" + address;
    }
}
