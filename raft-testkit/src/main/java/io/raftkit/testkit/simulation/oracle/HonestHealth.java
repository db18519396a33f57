package io.raftkit.testkit.simulation.oracle;

import io.raftkit.consensus.Message;
import io.raftkit.consensus.QuietMessage;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.RaftConfig;
import io.raftkit.spi.LogWrite;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observer;
import io.raftkit.testkit.simulation.observation.Violation;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * A node that could not serve a write or a linearizable read for a few election timeouts reports a
 * {@code NodeHealth.Cause} other than {@code NONE}. No node reports a {@linkplain Reporter#falseRisk false risk}.
 *
 * <p>Judges by what the simulation knows, not by the requests that happen to be sent: the node lacks a committed entry,
 * its entries are not committed, its disk finishes no write, or it is not a leader and none of its messages arrives.
 */
final class HonestHealth implements Observer {
    /**
     * The election timeouts within which a node must report a problem. It needs up to four by its own clock; the rest
     * allows for a slow clock and delayed tasks.
     */
    private static final int MAX_TIMEOUTS = 6;

    /** The same for a quiet follower whose wake-up is lost. It first waits twelve timeouts for the next mark. */
    private static final int MAX_TIMEOUTS_WITHOUT_WAKE_UP = 12 + MAX_TIMEOUTS;

    private static final long NEVER = Long.MAX_VALUE;

    /** A running node, and since when it has waited for a write, for a commit, or to apply a committed entry. */
    private static final class Watched {
        NodeStatus status;
        long runsSince;
        long lastHeard;
        long writesSince = NEVER;
        long uncommittedSince = NEVER;
        long committed;
        long lacksSince;
        boolean isQuiet;

        /** When a wake-up was sent to this quiet follower, if it has neither received nor sent anything since. */
        long missedWakeUpAt = Long.MIN_VALUE;

        Watched(NodeStatus status, long now) {
            this.status = status;
            this.runsSince = now;
        }
    }

    private final Map<NodeId, Watched> running = new TreeMap<>();

    /** The end of each node's pause. A pause affects the whole machine, so it continues if the node restarts. */
    private final Map<NodeId, Long> pausedUntil = new TreeMap<>();

    private final CommittedLog committedLog;
    private final long timeout;
    private final LongSupplier now;
    private final Function<NodeId, Optional<Reporter>> nodes;
    private long nextCheck;

    HonestHealth(
            CommittedLog committedLog,
            RaftConfig config,
            LongSupplier now,
            Function<NodeId, Optional<Reporter>> nodes) {
        this.committedLog = committedLog;
        this.timeout = config.electionTimeout().toNanos();
        this.now = now;
        this.nodes = nodes;
    }

    private void update(NodeId id, Consumer<Watched> change) {
        Watched node = running.get(id);
        if (node != null) {
            change.accept(node);
        }
    }

    @Override
    public void started(NodeView node, NodeStatus status) {
        running.put(node.id(), new Watched(status, now.getAsLong()));
    }

    @Override
    public void ended(NodeView node) {
        running.remove(node.id());
    }

    @Override
    public void paused(NodeId node, long until) {
        pausedUntil.put(node, until);
    }

    @Override
    public void writing(NodeView node, LogWrite write) {
        update(node.id(), each -> each.writesSince = Math.min(each.writesSince, now.getAsLong()));
    }

    @Override
    public void persisted(NodeView node) {
        update(node.id(), each -> each.writesSince = NEVER);
    }

    @Override
    public void sent(NodeView node, NodeId to, Message message) {
        update(node.id(), each -> each.isQuiet = message instanceof QuietMessage.Acknowledgement);
        notice(node.id());
        if (message instanceof QuietMessage.Wake) {
            wakeUpSent(to);
        }
    }

    /** Records that a message was sent that wakes this node if it is quiet. */
    void wakeUpSent(NodeId to) {
        Watched receiver = running.get(to);
        if (receiver != null && receiver.isQuiet) {
            receiver.missedWakeUpAt = now.getAsLong();
        }
    }

    /** A follower that has missed its wake-up can notice a problem only from its next message on. */
    private void notice(NodeId id) {
        Watched node = running.get(id);
        if (node != null && node.missedWakeUpAt != Long.MIN_VALUE) {
            node.missedWakeUpAt = Long.MIN_VALUE;
            node.lacksSince = now.getAsLong();
            node.lastHeard = node.lacksSince;
        }
    }

    @Override
    public void received(NodeView node, NodeId from, Message message) {
        notice(node.id());
        heard(from);
    }

    /** Records that a message from this node, or from the multi-group host that runs it, has reached its receiver. */
    void heard(NodeId from) {
        update(from, each -> each.lastHeard = now.getAsLong());
        checkIfDue();
    }

    @Override
    public void changed(NodeView node, NodeStatus before, NodeStatus after) {
        update(node.id(), each -> {
            each.status = after;
            if (after.commitIndex() >= after.lastIndex()) {
                each.uncommittedSince = NEVER;
            } else if (after.commitIndex() > before.commitIndex() || each.uncommittedSince == NEVER) {
                each.uncommittedSince = now.getAsLong();
            }
        });
        checkIfDue();
    }

    private void checkIfDue() {
        if (now.getAsLong() >= nextCheck) {
            nextCheck = now.getAsLong() + timeout / 2;
            running.forEach(this::check);
        }
    }

    private void check(NodeId id, Watched node) {
        nodes.apply(id).flatMap(Reporter::falseRisk).ifPresent(risk -> {
            throw new Violation("Honest Health", id + " reports a risk without such a fault: " + risk);
        });
        if (node.status.lastApplied() >= node.committed) {
            node.committed = committedLog.lastIndex();
            node.lacksSince = now.getAsLong();
        }
        if (!isLongAgo(Math.max(node.runsSince, pausedUntil.getOrDefault(id, 0L)))) {
            return;
        }
        boolean maySleep = node.missedWakeUpAt > now.getAsLong() - MAX_TIMEOUTS_WITHOUT_WAKE_UP * timeout;
        if (isLongAgo(node.lacksSince) && !maySleep) {
            requireCause(id, "has not applied the committed entry " + node.committed);
        } else if (isLongAgo(node.writesSince)) {
            requireCause(id, "has finished no write to its log");
        } else if (isLongAgo(node.uncommittedSince)) {
            requireCause(id, "has committed none of its entries after " + node.status.commitIndex());
        } else if (isLongAgo(node.lastHeard) && !node.status.isLeader() && !maySleep) {
            requireCause(id, "has reached no other node");
        }
    }

    private boolean isLongAgo(long time) {
        return time < now.getAsLong() - MAX_TIMEOUTS * timeout;
    }

    private void requireCause(NodeId id, String fault) {
        if (nodes.apply(id)
                .filter(node -> node.raft().health().cause() == NodeHealth.Cause.NONE)
                .isPresent()) {
            throw new Violation(
                    "Honest Health",
                    id + " " + fault + " for " + MAX_TIMEOUTS + " election timeouts, but reports no problem");
        }
    }
}
