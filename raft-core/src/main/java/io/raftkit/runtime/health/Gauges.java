package io.raftkit.runtime.health;

import io.raftkit.consensus.HostHeartbeats;
import io.raftkit.consensus.RaftCore;
import io.raftkit.deployment.SkippedIndexes;
import io.raftkit.model.LogEntry;
import io.raftkit.model.NodeGauges;
import io.raftkit.model.NodeGauges.Follower;
import io.raftkit.model.NodeGauges.Peer;
import io.raftkit.model.NodeGauges.Queue;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.RaftConfig;
import io.raftkit.runtime.divergence.ReplicaComparison;
import io.raftkit.runtime.node.Availability;
import io.raftkit.runtime.node.HostServices;
import io.raftkit.runtime.node.Inbox;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Peers;
import io.raftkit.runtime.node.QuietTime;
import io.raftkit.runtime.request.PendingProposals;
import io.raftkit.runtime.request.PendingReads;
import io.raftkit.runtime.session.ReplicatedState;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.Transport;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/** Reads {@link NodeGauges}. Values that belong to the raft loop are as of the last heartbeat. */
@NodeScope
public final class Gauges {
    /** A voter that is silent or behind for this many election timeouts does not count towards fault tolerance. */
    private static final int TIMEOUTS_UNTIL_UNFIT = 2;

    private final RaftConfig config;
    private final Inbox inbox;
    private final PendingProposals proposals;
    private final PendingReads reads;
    private final Peers peers;
    private final ReplicatedState state;
    private final Availability availability;
    private final ReplicaComparison comparison;
    private final LogGrowth growth;
    private final QuietTime quiet;
    private final HostHeartbeats beats;
    private final EventLoop clock;
    private final MemberRisks memberRisks;
    private volatile Measured measured = Measured.NONE;
    private volatile long uncommittedBytes;

    /** The followers at the time {@code at}, as the core knew them and as gauges. */
    private record Measured(long at, List<RaftCore.Replica> replicas, List<Follower> followers) {
        static final Measured NONE = new Measured(0, List.of(), List.of());
    }

    @Inject
    Gauges(
            NodeSettings settings,
            Inbox inbox,
            PendingProposals proposals,
            PendingReads reads,
            Peers peers,
            ReplicatedState state,
            Availability availability,
            ReplicaComparison comparison,
            QuietTime quiet,
            HostServices hosting,
            NodeLoops loops,
            MemberRisks memberRisks) {
        this.config = settings.config();
        this.growth = new LogGrowth(settings.limits().isShared());
        this.inbox = inbox;
        this.proposals = proposals;
        this.reads = reads;
        this.peers = peers;
        this.state = state;
        this.availability = availability;
        this.comparison = comparison;
        this.quiet = quiet;
        this.beats = hosting.watch().beats(config);
        this.clock = loops.raft();
        this.memberRisks = memberRisks;
    }

    /** Records entries that are appended to the log, on the raft loop. */
    public void appended(List<LogEntry> entries) {
        growth.appended(entries);
    }

    /** Records that the log of a quiet group has not grown, so that the next entries do not look old. */
    public void unchangedUntil(long now, long lastIndex) {
        growth.sample(now, lastIndex);
    }

    /** Records the log's length, the uncommitted bytes and the followers' progress. On the raft loop. */
    public void measure(RaftCore core, long now) {
        NodeStatus status = core.status(0);
        long lastIndex = status.lastIndex();
        growth.sample(now, lastIndex);
        uncommittedBytes = core.uncommittedBytes();
        List<RaftCore.Replica> replicas = core.followers();
        memberRisks.measure(status.configuration().levels(), replicas, now);
        measured =
                replicas.isEmpty() ? Measured.NONE : new Measured(now, replicas, followers(replicas, lastIndex, now));
    }

    private List<Follower> followers(List<RaftCore.Replica> replicas, long lastIndex, long now) {
        return replicas.stream().map(each -> follower(each, lastIndex, now)).toList();
    }

    /**
     * The followers as last measured. In a quiet (idle) group that may be long ago, so the durations are brought up to
     * date.
     */
    List<Follower> followers() {
        Measured last = measured;
        if (!quiet.isQuiet()) {
            return last.followers();
        }
        long now = clock.nanoTime();
        return last.followers().stream().map(each -> aged(each, last, now)).toList();
    }

    private Follower aged(Follower follower, Measured last, long now) {
        long age = now - last.at();
        long silence = follower.silence().toNanos() + age;
        if (last.replicas().stream()
                .anyMatch(each -> each.isQuiet() && each.id().equals(follower.id()))) {
            silence = Math.min(silence, Math.max(0, beats.silence(follower.id(), now)));
        }
        return new Follower(
                follower.id(),
                follower.matchIndex(),
                follower.missingEntries(),
                follower.missingBytes(),
                follower.missingEntries() == 0
                        ? Duration.ZERO
                        : follower.behind().plusNanos(age),
                Duration.ofNanos(silence));
    }

    private Follower follower(RaftCore.Replica follower, long lastIndex, long now) {
        LogGrowth.Sample last = growth.at(lastIndex);
        LogGrowth.Sample match = growth.at(follower.matchIndex());
        return new Follower(
                follower.id(),
                follower.matchIndex(),
                SkippedIndexes.entries(follower.matchIndex(), lastIndex),
                last.bytes() - match.bytes(),
                follower.matchIndex() == lastIndex ? Duration.ZERO : Duration.ofNanos(now - match.at()),
                Duration.ofNanos(follower.silentNanos()));
    }

    /** The current gauges. From any thread. */
    public NodeGauges read() {
        List<Queue> queues = new ArrayList<>();
        queues.add(queue("commands", proposals.bytes(), config.maxPendingBytes()));
        queues.add(queue("queries", reads.bytes(), config.maxPendingBytes()));
        queues.add(queue("messages", inbox.messageBytes(), config.maxPendingBytes()));
        queues.add(queue("uncommitted", uncommittedBytes, config.maxUncommittedBytes()));
        queues.add(queue("waiting", proposals.shedder().waitingBytes(), config.maxPendingBytes()));
        queues.add(proposals.shedder().admitted());
        List<Peer> connected = new ArrayList<>();
        for (NodeId id : peers.members()) {
            Optional<Transport.Link> link = peers.link(id);
            connected.add(new Peer(id, link.map(Transport.Link::isConnected).orElse(true)));
            link.ifPresent(each ->
                    queues.add(new Queue("sending", Optional.of(id), each.queuedBytes(), each.maxQueuedBytes())));
        }
        return new NodeGauges(
                followers(),
                List.copyOf(queues),
                List.copyOf(connected),
                state.sessionCount(),
                availability.isDiskFull(),
                comparison.differences(),
                peers.certificateExpiry(),
                quiet.isQuiet());
    }

    /** See {@code RaftNode.toleratedFailures}. From any thread. */
    public OptionalInt toleratedFailures(NodeStatus status, NodeHealth health) {
        if (!health.isLive()
                || availability.exclusion() != null
                || !status.configuration().concerns(status.id())) {
            return OptionalInt.empty();
        }
        if (status.leader() == null) {
            return OptionalInt.of(-1);
        }
        Set<NodeId> working = new HashSet<>(
                status.isLeader()
                        ? followers().stream()
                                .filter(this::isFit)
                                .map(Follower::id)
                                .toList()
                        : peers.members());
        working.removeIf(
                id -> peers.link(id).filter(link -> !link.isConnected()).isPresent());
        if (health.cause() == NodeHealth.Cause.NONE || health.cause() == NodeHealth.Cause.REPLICAS_DIFFER) {
            working.add(status.id());
        }
        return OptionalInt.of(status.configuration().toleratedFailures(working));
    }

    private boolean isFit(Follower follower) {
        Duration limit = config.electionTimeout().multipliedBy(TIMEOUTS_UNTIL_UNFIT);
        return follower.matchIndex() > 0
                && follower.silence().compareTo(limit) < 0
                && follower.behind().compareTo(limit) < 0;
    }

    private static Queue queue(String name, long bytes, long maxBytes) {
        return new Queue(name, Optional.empty(), bytes, maxBytes);
    }
}
