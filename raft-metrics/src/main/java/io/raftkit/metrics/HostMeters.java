package io.raftkit.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.raftkit.HostListener;
import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeHealth.Cause;
import io.raftkit.model.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The meters of a {@link HostMetrics} in one registry. */
final class HostMeters implements HostListener {
    /** How long the {@link Totals} are cached, so that all gauges of a scrape share one pass over the groups. */
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final List<String> QUEUES =
            List.of("commands", "queries", "messages", "uncommitted", "waiting", "admitted");

    private record Reading(Totals totals, long at) {}

    private final RaftHost host;
    private final MeterRegistry registry;
    private final Tags tags;
    private final CommonGauges gauges;
    private final MeterObserver recorder;
    private final Counter averageLeaderChanges;
    private final Counter leaderChanges;
    private final Map<GroupId, GroupObserver> groups = new ConcurrentHashMap<>();
    private volatile @Nullable Reading latest;

    // Guarded by this object.
    private final List<Meter> meters = new ArrayList<>();
    private final Map<GroupObserver, List<NodeId>> peersOfGroup = new HashMap<>();
    private final Map<NodeId, Integer> groupsOfPeer = new HashMap<>();
    private final Map<NodeId, List<Meter>> metersOfPeer = new HashMap<>();
    private boolean hasCertificate;

    HostMeters(RaftHost host, MeterRegistry registry, Tags tags) {
        this.host = host;
        this.registry = registry;
        this.tags = tags;
        this.recorder = new MeterObserver(host.id(), registry, tags, configuration -> {});
        this.averageLeaderChanges = counter("raftkit.leader.changes");
        this.leaderChanges = counter("raftkit.groups.leader.changes");
        recorder.serversAre(Set.of());
        gauges = new CommonGauges(registry, tags, Descriptions::onHost, this::totals);
        meters.addAll(gauges.own(host.id(), () -> host.failure().isEmpty()));
        QUEUES.forEach(name -> meters.addAll(gauges.queue(name, "")));
        meters.addAll(gauges.byRole("groups", count -> count));
        meters.addAll(gauges.byCause("groups.troubled", count -> count));
        meters.add(gauges.gauge("groups.quiet", null, Tags.empty(), all -> all.quiet));
    }

    MeterObserver recorder() {
        return recorder;
    }

    @Override
    public synchronized void started(GroupId group, RaftNode node) {
        GroupObserver observer = new GroupObserver(group, node, this);
        groups.put(group, observer);
        peersOfGroup.put(observer, List.of());
        latest = null;
        if (!hasCertificate && node.gauges().certificateExpiry().isPresent()) {
            hasCertificate = true;
            meters.add(gauges.certificate());
        }
        observer.start();
    }

    @Override
    public synchronized void closed(GroupId group, RaftNode node) {
        GroupObserver observer = groups.remove(group);
        if (observer != null) {
            Objects.requireNonNull(peersOfGroup.remove(observer)).forEach(this::release);
            latest = null;
        }
    }

    /**
     * Counts a leader change. A group's first leader is excluded from the average, which would otherwise be inflated
     * during startup, while few groups exist.
     */
    void leaderChanged(boolean isFirst) {
        leaderChanges.increment();
        if (!isFirst) {
            averageLeaderChanges.increment(1.0 / Math.max(1, groups.size()));
        }
    }

    /** Updates the per-peer meters. A peer has meters as long as it shares at least one group with this host. */
    synchronized void configured(GroupObserver group, Configuration configuration) {
        List<NodeId> now = configuration.endpoints().stream()
                .map(Endpoint::id)
                .filter(id -> !id.equals(host.id()))
                .toList();
        List<NodeId> before = peersOfGroup.replace(group, now);
        if (before != null) {
            now.forEach(this::retain);
            before.forEach(this::release);
        }
    }

    private void retain(NodeId peer) {
        if (groupsOfPeer.merge(peer, 1, Integer::sum) == 1) {
            latest = null;
            metersOfPeer.put(peer, gauges.peer(peer));
            recorder.serversAre(Set.copyOf(groupsOfPeer.keySet()));
        }
    }

    private void release(NodeId peer) {
        if (groupsOfPeer.merge(peer, -1, Integer::sum) == 0) {
            groupsOfPeer.remove(peer);
            Objects.requireNonNull(metersOfPeer.remove(peer)).forEach(registry::remove);
            recorder.serversAre(Set.copyOf(groupsOfPeer.keySet()));
        }
    }

    private Counter counter(String name) {
        return Counter.builder(name)
                .description(Descriptions.onHost(name))
                .tags(tags)
                .register(registry);
    }

    /**
     * Returns the cached totals, recomputed if they are stale. Not synchronized, because a node's Raft thread takes
     * this object's lock when members change.
     */
    private Totals totals() {
        Reading reading = latest;
        if (reading == null || now() - reading.at() >= MAX_AGE_NANOS) {
            Totals totals = new Totals();
            groups.values().forEach(group -> totals.add(group.node()));
            totals.addAbsent(Math.max(0, host.stored().size() - totals.groups), Cause.STOPPED);
            totals.addAbsent(host.missing().size(), Cause.LOST_DATA);
            totals.risks = host.risks();
            reading = new Reading(totals, now());
            latest = reading;
        }
        return reading.totals();
    }

    private long now() {
        return registry.config().clock().monotonicTime();
    }

    synchronized void close() {
        groups.values().forEach(GroupObserver::stop);
        groups.clear();
        peersOfGroup.clear();
        metersOfPeer.values().forEach(meters::addAll);
        meters.forEach(registry::remove);
    }
}
