package io.raftkit.host.wire;

import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.spi.Transport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Merges the peer addresses of all groups on a host, and passes them to the transport. Addresses are reference-counted,
 * so the cost of a change is independent of the number of groups. Thread-safe.
 *
 * <p>After a host has moved, groups disagree about its address for a while. The transport keeps the address that it has
 * as long as any group names it, so that the connection of all groups stays open. The transport gets the other
 * addresses as hints.
 */
final class AddressBook {
    private final Transport transport;
    private final Map<Endpoint, Integer> asMember = new LinkedHashMap<>();
    private final Map<Endpoint, Integer> asOther = new LinkedHashMap<>();
    private final Map<Endpoint, Integer> asHint = new LinkedHashMap<>();

    private @Nullable Endpoint self;
    private Names passed = Names.NONE;
    private volatile Set<NodeId> members = Set.of();

    /** The arguments of {@link Transport#reconfigure} and {@link Transport#hint}. */
    record Names(List<Endpoint> members, List<Endpoint> others, List<Endpoint> hints) {
        static final Names NONE = new Names(List.of(), List.of(), List.of());

        Names {
            members = List.copyOf(members);
            others = List.copyOf(others);
            hints = List.copyOf(hints);
        }

        /** The members and the other known servers. */
        Stream<Endpoint> servers() {
            return Stream.concat(members.stream(), others.stream());
        }
    }

    AddressBook(Transport transport) {
        this.transport = transport;
    }

    synchronized void start(Endpoint host) {
        self = host;
        transport.hint(List.of());
        pass(host);
    }

    /** The other servers that are members of any group. */
    Set<NodeId> members() {
        return members;
    }

    /** Replaces the addresses that one group, or one call of {@link SharedTransport#reach}, has registered. */
    synchronized void replace(Names before, Names after) {
        boolean hasChanged = recount(asMember, before.members, after.members);
        hasChanged |= recount(asOther, before.others, after.others);
        hasChanged |= recount(asHint, before.hints, after.hints);
        if (hasChanged && self != null) {
            pass(self);
        }
    }

    /** Updates the reference counts. Returns whether an address was added or removed. */
    private static boolean recount(Map<Endpoint, Integer> counts, List<Endpoint> before, List<Endpoint> after) {
        int size = counts.size();
        after.forEach(server -> counts.merge(server, 1, Integer::sum));
        int sizeWithBoth = counts.size();
        before.forEach(server -> counts.computeIfPresent(server, (same, count) -> count == 1 ? null : count - 1));
        return size != sizeWithBoth || counts.size() != sizeWithBoth;
    }

    private void pass(Endpoint host) {
        Names next = union(host);
        Names last = passed;
        passed = next;
        members = next.members.stream()
                .map(Endpoint::id)
                .filter(id -> !id.equals(host.id()))
                .collect(Collectors.toUnmodifiableSet());
        if (!next.hints.equals(last.hints)) {
            transport.hint(next.hints);
        }
        if (!next.members.equals(last.members) || !next.others.equals(last.others)) {
            transport.reconfigure(ClusterId.NONE, next.members, next.others);
        }
    }

    private Names union(Endpoint host) {
        Map<NodeId, Endpoint> kept = new HashMap<>();
        passed.servers().forEach(server -> kept.put(server.id(), server));
        Map<NodeId, Endpoint> chosen = new LinkedHashMap<>(Map.of(host.id(), host));
        asMember.keySet().forEach(server -> choose(server, asMember, kept, chosen));
        int memberCount = chosen.size();
        asOther.keySet().forEach(server -> choose(server, asOther, kept, chosen));
        List<Endpoint> servers = new ArrayList<>(chosen.values());
        List<Endpoint> hints = Stream.of(asHint, asMember, asOther)
                .flatMap(counts -> counts.keySet().stream())
                .filter(server -> !server.id().equals(host.id()) && !server.equals(chosen.get(server.id())))
                .distinct()
                .toList();
        return new Names(servers.subList(0, memberCount), servers.subList(memberCount, servers.size()), hints);
    }

    private static void choose(
            Endpoint server, Map<Endpoint, Integer> named, Map<NodeId, Endpoint> kept, Map<NodeId, Endpoint> chosen) {
        Endpoint present = kept.get(server.id());
        chosen.putIfAbsent(server.id(), present != null && named.containsKey(present) ? present : server);
    }
}
