package io.raftkit.testkit.simulation.page;

import io.raftkit.consensus.Message;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.spi.LogWrite;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import io.raftkit.testkit.simulation.environment.NetworkObserver;
import io.raftkit.testkit.simulation.observation.ClientRequest;
import io.raftkit.testkit.simulation.observation.InjectedFault;
import io.raftkit.testkit.simulation.observation.LogImage;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Records the events of a run for a {@link RunPage}. Drops old events, but keeps at least the last {@code limit / 2}.
 *
 * <p>The recording consists of segments. Each starts with the state of all nodes, so that the oldest one can be dropped
 * when the newest is full.
 */
final class Recording implements Observer, NetworkObserver {
    private static final String PAUSE = "pause";
    private static final String HANG = "hang";
    private static final String CUT = "cut";

    private record Link(NodeId from, NodeId to) {}

    private final SimulatedCluster cluster;
    private final long limit;
    private final SortedMap<NodeId, NodeView> views = new TreeMap<>();
    private final Map<NodeId, NodeStatus> statuses = new HashMap<>();
    private final Map<NodeId, RecordingSegment.Interval> paused = new HashMap<>();
    private final Map<NodeId, RecordingSegment.Interval> hung = new HashMap<>();
    private final Map<Link, Long> cuts = new HashMap<>();
    private final Map<ClientRequest, RecordingSegment.TimedRequest> open = new HashMap<>();
    private @Nullable RecordingSegment previous;
    private RecordingSegment current = new RecordingSegment(0);
    private long livenessStart = RecordingSegment.NEVER;

    private Recording(SimulatedCluster cluster, long limit) {
        this.cluster = cluster;
        this.limit = limit;
    }

    /**
     * Records a cluster that has not started.
     *
     * @param limit the approximate number of events to keep at most
     */
    static Recording of(SimulatedCluster cluster, long limit) {
        Recording recording = new Recording(cluster, limit);
        cluster.observers().addFirst(recording);
        cluster.network().watch(recording);
        return recording;
    }

    /** Returns the segments in order; intervals that have not ended yet end now. */
    List<RecordingSegment> segments() {
        RecordingSegment rest = new RecordingSegment(now());
        List<RecordingSegment.Interval> lasting = new ArrayList<>(paused.values());
        lasting.addAll(hung.values());
        lasting.forEach(interval -> end(interval, rest));
        cuts.forEach((link, from) ->
                rest.intervals().add(new RecordingSegment.Interval(CUT, link.from, link.to, from, now())));
        return previous == null ? List.of(current, rest) : List.of(previous, current, rest);
    }

    /** The time at which the injection of faults ended; {@link RecordingSegment#NEVER} if the run ended before. */
    long livenessStart() {
        return livenessStart;
    }

    /** The virtual time of the recorded cluster. */
    long now() {
        return cluster.time().now();
    }

    /** The segment for the next event; starts a new one if the current one is full. */
    private RecordingSegment segment() {
        if (current.size() >= limit / 2) {
            previous = current;
            current = new RecordingSegment(now());
            views.values().forEach(view -> {
                status(view, statuses.get(view.id()));
                current.logs().add(wholeLog(view));
            });
        }
        return current;
    }

    private void status(NodeView node, @Nullable NodeStatus status) {
        current.statuses()
                .add(new RecordingSegment.Status(
                        now(), node.id(), status, node.durable().last().index()));
    }

    private RecordingSegment.Log wholeLog(NodeView node) {
        LogImage log = statuses.containsKey(node.id()) ? node.log() : node.durable();
        long base = log.base().index();
        return new RecordingSegment.Log(
                now(), node.id(), log.base(), base, log.read(base, Long.MAX_VALUE, Long.MAX_VALUE));
    }

    @Override
    public void started(NodeView node, NodeStatus status) {
        RecordingSegment segment = segment();
        views.put(node.id(), node);
        statuses.put(node.id(), status);
        status(node, status);
        segment.logs().add(wholeLog(node));
    }

    @Override
    public void changed(NodeView node, NodeStatus before, NodeStatus after) {
        var _ = segment();
        statuses.put(node.id(), after);
        status(node, after);
    }

    @Override
    public void persisted(NodeView node) {
        NodeStatus status = statuses.get(node.id());
        if (status != null) {
            var _ = segment();
            status(node, status);
        }
    }

    @Override
    public void ended(NodeView node) {
        RecordingSegment segment = segment();
        statuses.remove(node.id());
        status(node, null);
        segment.logs().add(wholeLog(node));
    }

    @Override
    public void wiped(NodeId node) {
        views.remove(node);
        segment().logs().add(new RecordingSegment.Log(now(), node, LogId.ZERO, 0, List.of()));
    }

    @Override
    public void writing(NodeView node, LogWrite write) {
        long last = node.log().last().index();
        long keep = Math.min(last, write.truncateAfter());
        if (keep < last || !write.entries().isEmpty()) {
            segment()
                    .logs()
                    .add(new RecordingSegment.Log(now(), node.id(), node.log().base(), keep, write.entries()));
        }
    }

    @Override
    public void reset(NodeView node, LogId lastIncluded) {
        segment().logs().add(new RecordingSegment.Log(now(), node.id(), lastIncluded, lastIncluded.index(), List.of()));
    }

    @Override
    public Delivery sent(NodeId from, NodeId to, Message message) {
        RecordingSegment.SentMessage inFlight = new RecordingSegment.SentMessage(from, to, message, this);
        segment().messages().add(inFlight);
        return inFlight;
    }

    @Override
    public void cut(NodeId from, NodeId to) {
        cuts.put(new Link(from, to), now());
    }

    @Override
    public void restored(NodeId from, NodeId to) {
        Long since = cuts.remove(new Link(from, to));
        if (since != null && since < now()) {
            segment().intervals().add(new RecordingSegment.Interval(CUT, from, to, since, now()));
        }
    }

    @Override
    public void paused(NodeId node, long until) {
        begin(paused, new RecordingSegment.Interval(PAUSE, node, null, now(), until));
    }

    @Override
    public void hung(NodeId node, long until) {
        begin(hung, new RecordingSegment.Interval(HANG, node, null, now(), until));
    }

    private void begin(Map<NodeId, RecordingSegment.Interval> lasting, RecordingSegment.Interval interval) {
        RecordingSegment.Interval before = lasting.put(interval.node(), interval);
        if (before != null) {
            end(before, segment());
        }
    }

    /** Adds a pause or disk hang to {@code segment}, cut off at the current time if it would last longer. */
    private void end(RecordingSegment.Interval interval, RecordingSegment segment) {
        long until = Math.min(interval.until(), now());
        segment.intervals()
                .add(new RecordingSegment.Interval(interval.kind(), interval.node(), null, interval.from(), until));
    }

    @Override
    public void faultInjected(InjectedFault fault) {
        segment().faults().add(fault);
    }

    @Override
    public void faultsEnded() {
        livenessStart = now();
        RecordingSegment segment = segment();
        paused.values().forEach(interval -> end(interval, segment));
        hung.values().forEach(interval -> end(interval, segment));
        paused.clear();
        hung.clear();
    }

    @Override
    public void invoked(ClientRequest request) {
        RecordingSegment.TimedRequest timed = new RecordingSegment.TimedRequest(request, now());
        open.put(request, timed);
        segment().requests().add(timed);
    }

    @Override
    public void completed(ClientRequest request) {
        RecordingSegment.TimedRequest timed = open.remove(request);
        if (timed != null) {
            timed.answered(now());
        }
    }
}
