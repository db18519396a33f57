package io.raftkit.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.raftkit.RaftNode;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeGauges.Queue;
import io.raftkit.model.NodeId;
import io.raftkit.spi.NodeObserver;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of one node. {@code docs/reference/METRICS.md} explains each.
 *
 * <pre>{@code
 * RaftMetrics metrics = new RaftMetrics(node); // once the node has started
 * metrics.bindTo(registry);
 * }</pre>
 *
 * <p>Each meter has the tag {@code node}. While the metrics are bound, the JDK Flight Recorder also gets events of the
 * node: elections, slow syncs, snapshots, and application code that blocks for an election timeout.
 */
public final class RaftMetrics implements MeterBinder, AutoCloseable {
    private final RaftNode node;
    private final Tags tags;

    /** The host's observer of this node; null unless these metrics come from {@link HostMetrics#group}. */
    private final @Nullable GroupObserver onHost;

    private final List<Meter> meters = new ArrayList<>();

    /** The meters for each other member, which change with the configuration. */
    private final Map<NodeId, List<Meter>> ofPeers = new HashMap<>();

    private @Nullable MeterRegistry registry;

    /** The metrics of a started node. */
    public RaftMetrics(RaftNode node) {
        this(node, Tags.empty());
    }

    /** The metrics of a started node, with further tags for each meter. */
    public RaftMetrics(RaftNode node, Iterable<Tag> tags) {
        this(node, tags, null);
    }

    RaftMetrics(RaftNode node, Iterable<Tag> tags, @Nullable GroupObserver onHost) {
        this.node = node;
        this.onHost = onHost;
        this.tags = Tags.of("node", node.id().value()).and(tags);
    }

    /**
     * Registers the meters, and {@linkplain RaftNode#observe observes} the node.
     *
     * @throws IllegalStateException if the metrics are bound already, or the node was never started
     */
    @Override
    public synchronized void bindTo(MeterRegistry to) {
        if (registry != null) {
            throw new IllegalStateException("these metrics are bound already: use a composite registry");
        }
        node.status(); // throws an exception if the node was never started
        registry = to;
        CommonGauges gauges = gauges(to);
        meters.addAll(gauges.own(node.id(), () -> node.health().isLive()));
        if (node.gauges().certificateExpiry().isPresent()) {
            meters.add(gauges.certificate());
        }
        for (Queue queue : node.gauges().queues()) {
            if (queue.peer().isEmpty()) {
                meters.addAll(gauges.queue(queue.name(), ""));
            }
        }
        FlightRecorder events = onHost == null ? new FlightRecorder(node.id(), "") : null;
        MeterObserver recorder = new MeterObserver(node.id(), to, tags, this::configured, events);
        meters.add(FunctionCounter.builder("raftkit.leader.changes", recorder, MeterObserver::leaderChanges)
                .description(Descriptions.of("raftkit.leader.changes"))
                .tags(tags)
                .register(to));
        observe(recorder);
    }

    private void observe(NodeObserver observer) {
        if (onHost == null) {
            node.observe(observer);
        } else {
            onHost.alsoReportTo(observer);
        }
    }

    private CommonGauges gauges(MeterRegistry to) {
        return new CommonGauges(to, tags, Descriptions::of, () -> Totals.of(node));
    }

    /** Adds the meters for new members, and removes those for former ones. */
    private synchronized void configured(Configuration configuration) {
        MeterRegistry bound = registry;
        if (bound == null) {
            return;
        }
        Set<NodeId> others = configuration.endpoints().stream()
                .map(Endpoint::id)
                .filter(id -> !id.equals(node.id()))
                .collect(Collectors.toSet());
        ofPeers.entrySet().removeIf(peer -> {
            boolean isGone = !others.contains(peer.getKey());
            if (isGone) {
                peer.getValue().forEach(bound::remove);
            }
            return isGone;
        });
        others.forEach(id -> ofPeers.computeIfAbsent(id, gauges(bound)::peer));
    }

    static String nameOf(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    /** Removes the gauges, and stops observing the node. Counters and timers keep their values. */
    @Override
    public synchronized void close() {
        MeterRegistry bound = registry;
        if (bound != null) {
            observe(NodeObserver.NONE);
            ofPeers.values().forEach(meters::addAll);
            meters.forEach(bound::remove);
            ofPeers.clear();
            meters.clear();
            registry = null;
        }
    }
}
