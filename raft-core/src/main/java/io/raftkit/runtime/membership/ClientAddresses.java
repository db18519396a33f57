package io.raftkit.runtime.membership;

import io.raftkit.consensus.Message;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Peers;
import io.raftkit.runtime.node.QuietTime;
import io.raftkit.spi.EventLoop;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The addresses at which the members serve clients. They are not in the log, because they can change with each start
 * and no decision depends on them. Each member repeats its own to the others; one without an address sends nothing.
 *
 * <p>A replica on a host sends its address only once a minute, and in reply to another member's address, because a host
 * may have thousands of replicas.
 */
@NodeScope
public final class ClientAddresses {
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);
    private static final int CHECKS_PER_REPEAT = 10;
    private static final Duration REPEAT = CHECK_INTERVAL.multipliedBy(CHECKS_PER_REPEAT);

    private static final Duration HOST_REPEAT = Duration.ofMinutes(1);

    /** How many times a new address is resent even on a host, because messages may be lost. */
    private static final int REPEATS_OF_NEWS = 3;

    private final NodeId self;
    private final Peers peers;
    private final Lifecycle lifecycle;
    private final EventLoop raft;
    private final QuietTime quiet;
    private final boolean isOnHost;
    private final Map<NodeId, Endpoint> known = new ConcurrentHashMap<>();
    private final AtomicBoolean isStarted = new AtomicBoolean();

    /** Whether an address has changed, so that a member may lack this node's. */
    private final AtomicBoolean hasNews = new AtomicBoolean();

    // Used on the raft loop.
    private List<NodeId> told = List.of();
    private long checks;
    private long sentAt;
    private int repeats;
    private volatile boolean isPaused;

    /**
     * Whether an address was received or set while the repetitions were paused, so that {@link #answer} is queued.
     */
    private final AtomicBoolean isAsked = new AtomicBoolean();

    @Inject
    ClientAddresses(NodeSettings settings, Peers peers, Lifecycle lifecycle, NodeLoops loops, QuietTime quiet) {
        this.self = settings.self();
        this.peers = peers;
        this.lifecycle = lifecycle;
        this.raft = loops.raft();
        this.quiet = quiet;
        this.isOnHost = settings.limits().isShared();
    }

    /** Sets the address of this node. From any thread. */
    public void advertise(String address) {
        put(new Endpoint(self, address));
        if (!isStarted.getAndSet(true) && lifecycle.isRunning()) {
            raft.execute(this::check);
        } else {
            interruptPause();
        }
    }

    /** Records the address at which another member serves clients. From any thread. */
    public void received(NodeId from, Message.ClientAddress message) {
        known.keySet().removeIf(id -> !id.equals(self) && !peers.isMember(id));
        put(new Endpoint(from, message.address()));
        interruptPause();
    }

    private void interruptPause() {
        if (isPaused && !isAsked.getAndSet(true)) {
            raft.execute(lifecycle.guard(this::answer));
        }
    }

    private void put(Endpoint member) {
        if (!member.equals(known.put(member.id(), member))) {
            hasNews.set(true);
        }
    }

    /** The known addresses of the members of this configuration. From any thread. */
    public List<Endpoint> of(Configuration configuration) {
        return configuration.endpoints().stream()
                .map(member -> known.get(member.id()))
                .filter(Objects::nonNull)
                .toList();
    }

    private void check() {
        if (!lifecycle.isRunning()) {
            return;
        }
        // A message without a cluster could reach a former one.
        boolean maySend = !peers.cluster().equals(ClusterId.NONE);
        List<NodeId> members = maySend ? peers.members() : List.of();
        boolean isNew = hasNews.getAndSet(false) || !members.equals(told);
        if (isNew || (isPaused ? hasPassed(HOST_REPEAT) : ++checks % CHECKS_PER_REPEAT == 0)) {
            told = members;
            repeats = isNew ? 0 : Math.min(repeats + 1, REPEATS_OF_NEWS);
            send();
        }
        isPaused = isOnHost && repeats == REPEATS_OF_NEWS;
        if (isPaused && quiet.isQuiet()) {
            quiet.pause(this::check);
        } else {
            raft.schedule((isPaused ? REPEAT : CHECK_INTERVAL).toNanos(), this::check);
        }
    }

    /** Replies with this node's address, unless it was sent recently. That keeps two members from replying forever. */
    private void answer() {
        isAsked.set(false);
        if (isPaused && hasNews.get()) {
            quiet.runPaused();
        } else if (isPaused && hasPassed(REPEAT)) {
            send();
        }
    }

    private boolean hasPassed(Duration time) {
        return raft.nanoTime() - sentAt >= time.toNanos();
    }

    private void send() {
        sentAt = raft.nanoTime();
        Message own = new Message.ClientAddress(
                Objects.requireNonNull(known.get(self)).address());
        told.forEach(member -> peers.send(member, own));
    }
}
