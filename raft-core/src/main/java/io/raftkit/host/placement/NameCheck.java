package io.raftkit.host.placement;

import io.raftkit.host.FirstMembers;
import io.raftkit.host.Replica;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Asks the other hosts of a server before its program creates a group. Two groups of one name would not notice each
 * other, and clients might reach either. A host that does not answer prevents no creation. Thread-safe.
 */
public final class NameCheck {
    private static final int TIMEOUTS_TO_ANSWER = 2;
    private static final int ATTEMPTS = 40;

    /** A silent host is not asked again for so long, because a program may create thousands of groups in a row. */
    private static final int TIMEOUTS_TO_REMEMBER = 30;

    private record Inquiry(Set<NodeId> awaited, Set<NodeId> owners, CompletableFuture<Void> answered) {}

    private final PlacementContext context;
    private final Map<Long, Inquiry> inquiries = new ConcurrentHashMap<>();
    private final Map<NodeId, Long> silentSince = new ConcurrentHashMap<>();
    private final AtomicLong lastNumber = new AtomicLong();
    private volatile List<Endpoint> listed = List.of();

    NameCheck(PlacementContext context) {
        this.context = context;
    }

    /** Sets the hosts to ask. */
    public void among(List<Endpoint> hosts) {
        listed = List.copyOf(hosts);
    }

    /**
     * Blocks until the hosts outside the members have answered, or for two election timeouts.
     *
     * @throws IllegalStateException if one of them runs a group of this name, of which this host is no member
     */
    public void requireFree(GroupId group, FirstMembers first) {
        silentSince.values().removeIf(since -> context.isOver(since, TIMEOUTS_TO_REMEMBER));
        List<Endpoint> strangers = listed.stream()
                .filter(host -> !names(first, host.id()) && !silentSince.containsKey(host.id()))
                .toList();
        if (first.joinAs() != null || strangers.isEmpty()) {
            return;
        }
        Set<NodeId> owners = new TreeSet<>(ask(group, strangers).owners());
        if (!owners.isEmpty()) {
            throw new IllegalStateException(context.settings() + " does not create group " + group
                    + ", which exists on " + owners + ": join it, choose another name, or remove it there");
        }
    }

    private Inquiry ask(GroupId group, List<Endpoint> hosts) {
        Inquiry inquiry =
                new Inquiry(ConcurrentHashMap.newKeySet(), ConcurrentHashMap.newKeySet(), new CompletableFuture<>());
        hosts.forEach(host -> inquiry.awaited().add(host.id()));
        PlacementMessage.Lookup lookup = new PlacementMessage.Lookup(lastNumber.incrementAndGet(), group);
        inquiries.put(lookup.number(), inquiry);
        // The connections stay for the next creation.
        context.loop().schedule(context.timeouts(TIMEOUTS_TO_REMEMBER), context.reach(hosts));
        Duration pause = Duration.ofNanos(context.timeouts(TIMEOUTS_TO_ANSWER) / ATTEMPTS);
        for (int i = 0; i < ATTEMPTS && !inquiry.answered().isDone(); i++) {
            inquiry.awaited().forEach(host -> context.send(host, lookup));
            context.replicas().shared().ownLoops().await(inquiry.answered(), pause);
        }
        inquiries.remove(lookup.number());
        if (inquiry.owners().isEmpty()) {
            inquiry.awaited().forEach(host -> silentSince.put(host, context.now()));
        }
        return inquiry;
    }

    void received(NodeId from, PlacementMessage.Lookup lookup) {
        silentSince.remove(from);
        boolean isTaken = context.replicas()
                .running(lookup.group())
                .filter(replica -> excludes(replica, from))
                .isPresent();
        context.send(from, new PlacementMessage.Found(lookup.number(), isTaken));
    }

    /** A replica that still waits to join takes no name: it may wait for the group that is about to be created. */
    private static boolean excludes(Replica replica, NodeId host) {
        Configuration members = replica.status().configuration();
        return members.clusterId().equals(ClusterId.NONE)
                ? replica.first().joinAs() == null && !names(replica.first(), host)
                : !members.concerns(host);
    }

    private static boolean names(FirstMembers first, NodeId host) {
        return first.members().stream().anyMatch(member -> member.id().equals(host));
    }

    void received(NodeId from, PlacementMessage.Found found) {
        Inquiry inquiry = inquiries.get(found.number());
        if (inquiry == null) {
            return;
        }
        if (found.isTaken()) {
            inquiry.owners().add(from);
        }
        inquiry.awaited().remove(from);
        if (found.isTaken() || inquiry.awaited().isEmpty()) {
            inquiry.answered().complete(null);
        }
    }
}
