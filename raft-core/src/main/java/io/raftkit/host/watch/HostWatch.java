package io.raftkit.host.watch;

import io.raftkit.consensus.HostHeartbeats;
import io.raftkit.consensus.HostMessage;
import io.raftkit.host.wire.SharedTransport;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.RaftConfig;
import io.raftkit.phrases.Log;
import io.raftkit.runtime.node.GroupWatch;
import io.raftkit.spi.EventLoop;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges one host-level heartbeat (a beat) with each other host in every heartbeat interval, in place of the
 * heartbeats of quiet groups (ADR 0047). The cost of a beat is independent of the number of groups: groups read the
 * time of the last beat when they need it, and get an event only when a host falls silent, restarts, returns, or
 * stops receiving the beats of this host. Thread-safe; the rounds run on the raft loop.
 */
public final class HostWatch implements SharedTransport.Listener, AutoCloseable {
    private static final Log LOG = Log.of(HostWatch.class);

    /**
     * How many groups are notified per heartbeat interval when a host returns, or stops receiving the heartbeats of
     * this one; fewer under overload. When a host fails, all groups are notified at once.
     */
    static final int WAKES_PER_ROUND = 100;

    /** The last heartbeat of a host affects the {@link TimeoutScaler} for this many scaled election timeouts. */
    private static final int MAX_BEAT_AGE_TIMEOUTS = 4;

    private final NodeId self;
    private final SharedTransport transport;
    private final EventLoop raft;
    private final long interval;
    private final long timeout;
    private final long start;

    /**
     * The zero point of timestamps in host heartbeats. Lies just before the start, so that the timestamps are positive.
     */
    private final long origin;

    private final TimeoutScaler scaler;
    private final DiskWatch disk;
    private final ElectionLog log;
    private final Map<NodeId, Peer> peers = new ConcurrentHashMap<>();

    /** Sorted by group name, so that all hosts wake their groups in the same order. */
    private final Map<String, Replica> replicas = new ConcurrentSkipListMap<>();

    /** The number of running calls of {@link #whileStarting}. */
    private final AtomicInteger starts = new AtomicInteger();

    private volatile long nextRoundAt;
    private volatile boolean isClosed;

    /** Another host that has sent a heartbeat. */
    private static final class Peer {
        volatile long beatAt;
        volatile long start;

        /** The timestamp in the peer's last heartbeat, minus this host's clock when that heartbeat arrived. */
        volatile long offset;

        /** The round-trip time measured by the peer's last heartbeat, in nanoseconds. */
        volatile long roundTrip;

        volatile int slowdown;

        /** When the last heartbeat arrived that the peer has sent while it started its replicas. */
        volatile OptionalLong startingAt = OptionalLong.empty();

        /** Whether the peer's last heartbeat showed that it receives the heartbeats of this host. */
        volatile boolean isReached;

        /** Whether a connection has closed since the peer's last heartbeat. */
        volatile boolean isDisconnected;

        /** Whether a connection has closed since the last run of {@link HostWatch#round}. */
        volatile boolean wasDisconnected;

        // The peer's start id as of the last round. A different id means that the peer has restarted.
        long knownStart;
        boolean isSilent;
        boolean wasReached;
        boolean isAway = true;
        Iterator<Replica> toWake = Collections.emptyIterator();

        Peer(long start, long now) {
            this.start = start;
            this.knownStart = start;
            this.beatAt = now;
        }
    }

    /**
     * Creates a watch that is not started.
     *
     * @param config the host's settings; their heartbeat interval and election timeout apply between hosts
     * @param start a random number, new at each start of the host
     */
    public HostWatch(NodeId self, RaftConfig config, SharedTransport transport, long start) {
        this.self = self;
        this.transport = transport;
        this.raft = transport.raft();
        this.interval = config.heartbeatInterval().toNanos();
        this.timeout = config.electionTimeout().toNanos();
        this.start = start;
        this.origin = raft.nanoTime() - 1;
        this.scaler = new TimeoutScaler(self, config);
        this.disk = new DiskWatch(self, config);
        this.log = new ElectionLog(self, raft);
    }

    /** Starts sending heartbeats. Call it when the transport has started. */
    public void start() {
        transport.listen(this);
        nextRoundAt = raft.nanoTime();
        raft.execute(() -> round(raft.nanoTime()));
    }

    /** Runs work that starts stored replicas. Meanwhile, the restarted voters on other hosts wait for them (ADR 0069). */
    public <T> T whileStarting(Supplier<T> work) {
        starts.incrementAndGet();
        try {
            return work.get();
        } finally {
            starts.decrementAndGet();
        }
    }

    /**
     * Creates the {@link GroupWatch} that a group's node uses from its start until it stops.
     *
     * @param sharesLog whether the replica writes to the host's log
     */
    public GroupWatch view(GroupId group, boolean sharesLog) {
        return new Replica(group, sharesLog);
    }

    @Override
    public void received(NodeId from, HostMessage message) {
        if (message instanceof HostMessage.Beat theirs && transport.peers().contains(from)) {
            long now = raft.nanoTime();
            Peer peer = peers.computeIfAbsent(from, any -> new Peer(theirs.start(), now));
            peer.start = theirs.start();
            peer.offset = theirs.sentAt() - now;
            peer.roundTrip = theirs.echo() > 0 ? now - origin - theirs.echo() : 0; // may be < 0 after a restart
            peer.isReached = theirs.echo() > 0;
            peer.slowdown = theirs.slowdown();
            if (theirs.isStarting()) {
                peer.startingAt = OptionalLong.of(now);
            }
            peer.beatAt = now;
            peer.isDisconnected = false;
        }
    }

    @Override
    public void disconnected(NodeId host) {
        Peer peer = peers.get(host);
        if (peer != null) {
            peer.isDisconnected = true;
            peer.wasDisconnected = true;
        }
    }

    /**
     * Sends heartbeats and checks peers. Aligned to multiples of the interval, like the timers of idle groups, so that
     * one thread wake-up serves all of them.
     */
    private void round(long due) {
        if (isClosed) {
            return;
        }
        long now = raft.nanoTime();
        long next = now + interval - Math.floorMod(now, interval);
        nextRoundAt = next;
        raft.schedule(next - now, () -> round(next));
        updateScaler(now, now - due);
        if (disk.beginsToHang()) {
            replicas.values().forEach(replica -> replica.hostChanged(self));
        }
        Set<NodeId> members = transport.peers();
        if (!disk.isHung()) {
            members.stream().sorted().forEach(host -> transport.send(host, beat(host, now)));
        }
        peers.keySet().retainAll(members);
        peers.forEach((host, peer) -> check(host, peer, Math.min(due, now)));
        log.summarize();
    }

    private HostMessage beat(NodeId to, long now) {
        Peer peer = peers.get(to);
        long echo = peer == null || peer.isSilent ? 0 : now + peer.offset;
        return new HostMessage.Beat(start, now - origin, echo, scaler.heartbeatFactor(), starts.get() > 0);
    }

    /**
     * Updates the {@link TimeoutScaler} from the peers' delays. A host that has just become unresponsive still counts:
     * it may be so overloaded that its heartbeats are late.
     */
    private void updateScaler(long now, long lateness) {
        long delay = lateness;
        int slowdown = 1;
        for (Peer peer : peers.values()) {
            if (!peer.isDisconnected && now - peer.beatAt < MAX_BEAT_AGE_TIMEOUTS * timeout * scaler.timeoutFactor()) {
                delay = Math.max(delay, peer.roundTrip);
                slowdown = Math.max(slowdown, peer.slowdown);
            }
        }
        scaler.update(now, delay, slowdown, log.replicas());
    }

    /**
     * Checks a peer's liveness as of the time when the round was due, because newer heartbeats may still be unread
     * after a pause of this process.
     */
    private void check(NodeId host, Peer peer, long due) {
        if (peer.wasDisconnected) { // the transport has already reported the disconnect to the groups
            peer.wasDisconnected = false;
            peer.isAway = true;
        }
        long latestStart = peer.start;
        if (latestStart != peer.knownStart && !peer.isAway) {
            peer.isAway = true;
            replicas.values().forEach(replica -> replica.hostRestarted(host));
        }
        peer.knownStart = latestStart;
        if (due - peer.beatAt >= timeout * scaler.timeoutFactor()) {
            if (!peer.isSilent) {
                // A host that stops closes its connections. The transport warns if it stays away.
                if (peer.isDisconnected) {
                    LOG.info("host {} has lost its connection with {}", self, host);
                } else {
                    long millis = (due - peer.beatAt) / 1_000_000;
                    LOG.warn("host {} has received no heartbeat from {} for {} ms", self, host, millis);
                }
                peer.isSilent = true;
                peer.isAway = true;
                replicas.values().forEach(replica -> replica.hostChanged(host));
            }
        } else if (!peer.isDisconnected && !(peer.isSilent && due - peer.beatAt >= timeout)) {
            wakeGradually(host, peer);
        }
    }

    private void wakeGradually(NodeId host, Peer peer) {
        if (peer.isSilent) {
            LOG.info("host {} receives heartbeats from {} again", self, host);
            peer.isSilent = false;
        }
        // In a one-way partition, the peer's heartbeats would keep followers quiet that cannot reach their leader.
        boolean isReached = peer.isReached;
        if (peer.isAway || (peer.wasReached && !isReached)) {
            peer.isAway = false;
            peer.toWake = replicas.values().iterator();
        }
        peer.wasReached = isReached;
        for (int woken = 0;
                woken < Math.max(1, WAKES_PER_ROUND / scaler.timeoutFactor()) && peer.toWake.hasNext();
                woken++) {
            peer.toWake.next().hostChanged(host);
        }
    }

    @Override
    public void close() {
        isClosed = true;
    }

    private final class Replica implements GroupWatch, HostHeartbeats {
        private final String group;
        private final boolean sharesLog;

        /** Null unless the node runs. Written under the lock of this object, which guards the fields below. */
        private volatile @Nullable Listener listener;

        private volatile boolean isWriting;
        private boolean isStopped;
        private ElectionLog.Standing standing = ElectionLog.Standing.WITHOUT_LEADER;

        Replica(GroupId group, boolean sharesLog) {
            this.group = group.value();
            this.sharesLog = sharesLog;
        }

        /**
         * A group with a shorter election timeout than the host's keeps sending its own heartbeats, because the host
         * would detect a failure too late for that group.
         */
        @Override
        public HostHeartbeats beats(RaftConfig ofGroup) {
            return ofGroup.electionTimeout().toNanos() >= timeout ? this : HostHeartbeats.NONE;
        }

        @Override
        public OptionalLong nextBeatAt() {
            return OptionalLong.of(nextRoundAt);
        }

        @Override
        public long silence(NodeId host, long now) {
            Peer peer = peers.get(host);
            return peer == null ? Long.MAX_VALUE : now - peer.beatAt;
        }

        @Override
        public long sinceStarting(NodeId host, long now) {
            Peer peer = peers.get(host);
            return peer == null || peer.startingAt.isEmpty() ? Long.MAX_VALUE : now - peer.startingAt.getAsLong();
        }

        @Override
        public long roundTrip(NodeId host) {
            Peer peer = peers.get(host);
            return peer == null ? 0 : Math.max(0, peer.roundTrip);
        }

        @Override
        public boolean isReached(NodeId host) {
            Peer peer = peers.get(host);
            return peer == null || peer.isReached;
        }

        @Override
        public int heartbeatFactor() {
            return scaler.heartbeatFactor();
        }

        @Override
        public int timeoutFactor() {
            return scaler.timeoutFactor();
        }

        @Override
        public boolean isDiskHung() {
            return sharesLog && disk.isHung();
        }

        @Override
        public synchronized void start(Listener node) {
            if (!isStopped) {
                listener = node;
                replicas.put(group, this);
                log.count(standing, 1);
                peers.keySet().forEach(node::hostChanged);
            }
        }

        @Override
        public synchronized void stop() {
            writing(false);
            isStopped = true;
            if (listener != null) {
                listener = null;
                replicas.remove(group, this);
                log.count(standing, -1);
            }
        }

        void hostChanged(NodeId host) {
            Listener node = listener;
            if (node != null) {
                node.hostChanged(host);
            }
        }

        void hostRestarted(NodeId host) {
            Listener node = listener;
            if (node != null) {
                node.hostRestarted(host);
            }
        }

        @Override
        public void writing(boolean isWritingNow) {
            if (sharesLog && isWritingNow != isWriting) {
                synchronized (this) {
                    if (!isStopped && isWritingNow != isWriting) {
                        isWriting = isWritingNow;
                        disk.waiting(isWritingNow ? 1 : -1);
                    }
                }
            }
        }

        @Override
        public void written() {
            if (sharesLog) {
                disk.written();
            }
        }

        @Override
        public synchronized void roleChanged(NodeStatus status) {
            if (listener != null) {
                log.count(standing, -1);
                standing = ElectionLog.Standing.of(status);
                log.count(standing, 1);
            }
        }

        @Override
        public boolean mayLog() {
            return log.mayLog();
        }
    }
}
