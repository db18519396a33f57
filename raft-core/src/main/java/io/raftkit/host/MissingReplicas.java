package io.raftkit.host;

import io.raftkit.consensus.HostMessage;
import io.raftkit.consensus.Message;
import io.raftkit.consensus.QuietMessage;
import io.raftkit.host.wire.SharedTransport;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.Risk;
import io.raftkit.phrases.Log;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.RiskSource;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The groups whose leaders treat this host as a member, although it has no replica of them. A host that has lost its
 * disk has no replicas left, so the leaders' messages are the only evidence of the loss. Thread-safe.
 */
public final class MissingReplicas implements SharedTransport.Listener, Replicas.Observer, RiskSource {
    private static final Log LOG = Log.of(MissingReplicas.class);

    /**
     * How long a group counts as missing after a leader's message, in election timeouts. The leader of an idle group
     * sends a message every ten timeouts.
     */
    private static final int VALID_TIMEOUTS = 25;

    /**
     * How long a leader's messages are ignored after a replica's removal, in election timeouts. This gives the other
     * replicas time to be removed too, or to learn of a move.
     */
    private static final int TIMEOUTS_AFTER_REMOVAL = 10;

    private static final int TIMEOUTS_BETWEEN_WARNINGS = 60;

    private record Claim(NodeId leader, long at) {}

    private final HostSettings settings;
    private final Replicas replicas;
    private final EventLoop clock;

    // Guarded by this object. Each map has at most as many entries as the host may have groups.
    private final Map<GroupId, Claim> claims = new HashMap<>();
    private final Map<GroupId, Long> removedAt = new HashMap<>();
    private long warnedAt;

    public MissingReplicas(HostSettings settings, Replicas replicas) {
        this.settings = settings;
        this.replicas = replicas;
        this.clock = replicas.shared().transport().raft();
        this.warnedAt = clock.nanoTime() - timeouts(TIMEOUTS_BETWEEN_WARNINGS);
    }

    /**
     * Counts a group as missing only after a message from its leader, because a leftover replica of a deleted group
     * requests votes forever. A {@code GroupGone} from that leader clears that state.
     */
    @Override
    public synchronized void dropped(NodeId from, GroupId group, Message message) {
        boolean isOfLeader = message instanceof Message.AppendEntries || message instanceof QuietMessage.Mark;
        Claim claim = claims.get(group);
        Long removal = removedAt.get(group);
        boolean isJustRemoved = removal != null && !isOver(removal, TIMEOUTS_AFTER_REMOVAL);
        if (message instanceof HostMessage.GroupGone
                && claim != null
                && claim.leader().equals(from)) {
            claims.remove(group);
        } else if (isOfLeader && !isJustRemoved && !replicas.isStored(group)) {
            claimed(group, from);
        }
    }

    private void claimed(GroupId group, NodeId leader) {
        if (claims.size() < settings.limits().maxGroups() || claims.containsKey(group)) {
            claims.put(group, new Claim(leader, clock.nanoTime()));
        }
        if (isOver(warnedAt, TIMEOUTS_BETWEEN_WARNINGS)) {
            warnedAt = clock.nanoTime();
            int others = groups().size() - 1;
            LOG.warn(
                    "{} is a member of group {}{}, but has no replica of it. {}",
                    settings,
                    group,
                    others > 0 ? " (and of " + others + " more)" : "",
                    remedy());
        }
    }

    @Override
    public synchronized void removed(GroupId group) {
        claims.remove(group);
        if (removedAt.size() >= settings.limits().maxGroups()) {
            removedAt.values().removeIf(at -> isOver(at, TIMEOUTS_AFTER_REMOVAL));
        }
        if (removedAt.size() < settings.limits().maxGroups()) {
            removedAt.put(group, clock.nanoTime());
        }
    }

    /** Returns a sorted copy of the groups whose replica is missing. */
    public synchronized Set<GroupId> groups() {
        claims.entrySet()
                .removeIf(each -> isOver(each.getValue().at(), VALID_TIMEOUTS) || replicas.isStored(each.getKey()));
        return Collections.unmodifiableSet(new TreeSet<>(claims.keySet()));
    }

    private boolean isOver(long since, int count) {
        return clock.nanoTime() - since >= timeouts(count);
    }

    private long timeouts(int count) {
        return count * settings.config().electionTimeout().toNanos();
    }

    @Override
    public List<Risk> risks() {
        Set<GroupId> groups = groups();
        String what = settings + " has no replica of its groups " + HostRisks.names(groups) + ". " + remedy();
        return groups.isEmpty() ? List.of() : List.of(new Risk(Risk.Kind.VOTER_GONE, what));
    }

    private String remedy() {
        return "If its data disk is not mounted, mount the disk and restart the host. Otherwise let it join again"
                + " ('raftkit group repair " + settings.id() + "'), and stop no other member until then";
    }
}
