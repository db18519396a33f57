package io.raftkit.runtime.membership;

import io.raftkit.consensus.Message;
import io.raftkit.model.Configuration;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.RecoveredLog;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Peers;
import io.raftkit.spi.EventLoop;
import jakarta.inject.Inject;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells a member that its disk was replaced: the cluster knows it by another {@link Incarnation} (storage identity),
 * and ignores its responses. The member cannot see that in its own log, because the leader never gets to send it the
 * new configuration.
 *
 * <p>The leader therefore sends its committed configuration in an {@code IntroduceResponse}. The {@code echo} field of
 * that message normally repeats the nonce of the request that it answers. Here it holds a value that is derived from
 * the stale incarnation and matches no nonce, so other incarnations treat the message as a late
 * answer. This class only reports; the algorithm already excludes the member. Thread-safe.
 */
@NodeScope
public final class StaleDiskDetector {

    /**
     * Election timeouts for which a member with an outdated {@link Incarnation} must keep responding before it is
     * notified. This rules out responses that were merely delayed.
     */
    private static final int TIMEOUTS_UNTIL_NOTICE = 2;

    private record Sighting(Incarnation incarnation, long since) {}

    private final NodeSettings settings;
    private final Incarnation incarnation;
    private final Peers peers;

    private final EventLoop clock;
    private final Map<NodeId, Sighting> sightings = new HashMap<>();

    /** The index of a committed configuration that names another incarnation of this node; 0 if none is known. */
    private volatile long replacedAt;

    @Inject
    StaleDiskDetector(NodeSettings settings, RecoveredLog log, Peers peers, NodeLoops loops) {
        this.settings = settings;
        this.incarnation = log.incarnation();
        this.peers = peers;

        this.clock = loops.raft();
    }

    /**
     * Checks a received message for a sender with an outdated disk, or for the leader's notice that this node has one.
     */
    public void observe(NodeId from, Message message, Supplier<NodeStatus> status) {
        if (message instanceof Message.Counted response && isReplaced(peers.configuration(), from, response.sender())) {
            notifyIfPersistent(from, response.sender(), status.get());
        } else if (message instanceof Message.IntroduceResponse notice
                && notice.echo() == echoFor(incarnation)
                && isReplaced(notice.configuration(), settings.self(), incarnation)) {
            replacedAt = notice.index();
        }
    }

    private synchronized void notifyIfPersistent(NodeId member, Incarnation stale, NodeStatus status) {
        if (!status.isLeader() || status.commitIndex() < status.configurationIndex()) {
            return;
        }
        long now = clock.nanoTime();
        Sighting first = sightings.get(member);
        if (first == null || !first.incarnation().equals(stale)) {
            sightings.keySet().removeIf(id -> !peers.isMember(id));
            sightings.put(member, new Sighting(stale, now));
        } else if (now - first.since()
                >= TIMEOUTS_UNTIL_NOTICE * settings.config().electionTimeout().toNanos()) {
            sightings.remove(member);
            peers.send(
                    member,
                    new Message.IntroduceResponse(status.configuration(), status.configurationIndex(), echoFor(stale)));
        }
    }

    /**
     * The value for {@code IntroduceResponse.echo} that marks a notice to this incarnation. It cannot be mistaken for
     * the nonce of an {@code Introduce} message, because nonces start below 2^62 and grow by one.
     */
    private static long echoFor(Incarnation stale) {
        return (3L << 61) | (stale.value().getLeastSignificantBits() & Long.MAX_VALUE);
    }

    private static boolean isReplaced(Configuration configuration, NodeId id, Incarnation incarnation) {
        return !configuration.isOf(id, incarnation) && configuration.concerns(id);
    }

    /** Why this node is ignored, and the remedy; null if it is not, or a later configuration has added it again. */
    @Nullable
    public String exclusion(NodeStatus status) {
        long index = replacedAt;
        if (index == 0
                || (status.configurationIndex() > index
                        && !isReplaced(status.configuration(), settings.self(), incarnation))) {
            return null;
        }
        String remedy = settings.limits().isShared()
                ? "give it an empty replica: run 'raftkit group remove " + settings.group() + " --host "
                        + settings.self() + "', then 'raftkit group repair " + settings.self() + "'"
                : "start it with empty directories, and the leader re-adds it";
        return settings + " runs on an outdated disk and cannot catch up: its cluster knows it by another incarnation"
                + " than " + incarnation + ". Start it with the disk with which it was last added, or " + remedy;
    }
}
