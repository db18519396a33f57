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
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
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
 * <p>Each meter has the tag {@code node}: the node's id, or {@code id/group} if a running node with the same id and tags
 * was bound to the registry before. While the metrics are bound, the JDK Flight Recorder also gets events of the node:
 * elections, slow syncs, snapshots, and application code that blocks for an election timeout.
 */
public final class RaftMetrics implements MeterBinder, AutoCloseable {
    /** Static, because a registry cannot tell which node its meters belong to. Weak, so that it keeps no node. */
    private static final Set<RaftMetrics> EVER_BOUND = Collections.newSetFromMap(new WeakHashMap<>());

    private final RaftNode node;
    private final Tags ownTags;
    private final List<Meter> meters = new ArrayList<>();

    /** The meters for each other member, which change with the configuration. */
    private final Map<NodeId, List<Meter>> ofPeers = new HashMap<>();

    private volatile @Nullable Binding binding;

    private record Binding(MeterRegistry registry, CommonGauges gauges, List<NodeObserver> observers) {}

    /** The metrics of a started node. */
    public RaftMetrics(RaftNode node) {
        this(node, Tags.empty());
    }

    /** The metrics of a started node, with further tags for each meter. */
    public RaftMetrics(RaftNode node, Iterable<Tag> tags) {
        this.node = node;
        this.ownTags = Tags.of(tags);
    }

    /**
     * Registers the meters, and {@linkplain RaftNode#addObserver observes} the node. Other metrics of the node, such as
     * those of its server, are not affected. Does nothing if they have this registry and these tags, because sums
     * would count the node twice.
     *
     * @throws IllegalStateException if the metrics are bound already, or the node was never started
     */
    @Override
    public synchronized void bindTo(MeterRegistry to) {
        if (binding != null) {
            throw new IllegalStateException("these metrics are bound already: create another RaftMetrics");
        }
        node.status(); // throws an exception if the node was never started
        Binding bound;
        synchronized (EVER_BOUND) {
            if (EVER_BOUND.stream().anyMatch(other -> other.measures(node, ownTags, to))) {
                return;
            }
            bound = NodeTag.register(to, node.id(), node.group().value(), ownTags, tags -> register(to, tags));
            binding = bound;
            EVER_BOUND.add(this);
        }
        bound.observers().forEach(node::addObserver);
    }

    private boolean measures(RaftNode measured, Tags tags, MeterRegistry in) {
        Binding bound = binding;
        return bound != null && bound.registry().equals(in) && node.equals(measured) && ownTags.equals(tags);
    }

    private Binding register(MeterRegistry to, Tags tags) {
        CommonGauges gauges = new CommonGauges(to, tags, Descriptions::of, () -> Totals.of(node));
        meters.addAll(gauges.own(node.id(), () -> node.health().isLive()));
        if (node.gauges().certificateExpiry().isPresent()) {
            meters.add(gauges.certificate());
        }
        for (Queue queue : node.gauges().queues()) {
            if (queue.peer().isEmpty()) {
                meters.addAll(gauges.queue(queue.name(), ""));
            }
        }
        MeterObserver recorder = new MeterObserver(node.id(), to, tags, this::configured);
        meters.add(FunctionCounter.builder("raftkit.leader.changes", recorder, MeterObserver::leaderChanges)
                .description(Descriptions.of("raftkit.leader.changes"))
                .tags(tags)
                .register(to));
        return new Binding(to, gauges, List.of(recorder, new FlightRecorder(node.id(), "")));
    }

    /** Adds the meters for new members, and removes those for former ones. */
    private synchronized void configured(Configuration configuration) {
        Binding bound = binding;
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
                peer.getValue().forEach(bound.registry()::remove);
            }
            return isGone;
        });
        others.forEach(id -> ofPeers.computeIfAbsent(id, bound.gauges()::peer));
    }

    static String nameOf(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    /** Removes the gauges, and stops observing the node. Counters and timers keep their values. */
    @Override
    public synchronized void close() {
        Binding bound = binding;
        if (bound != null) {
            bound.observers().forEach(node::removeObserver);
            ofPeers.values().forEach(meters::addAll);
            meters.forEach(bound.registry()::remove);
            ofPeers.clear();
            meters.clear();
            binding = null;
        }
    }
}
