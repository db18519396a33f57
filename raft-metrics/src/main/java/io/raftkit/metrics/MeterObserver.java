package io.raftkit.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Snapshot;
import io.raftkit.phrases.Causes;
import io.raftkit.spi.NodeObserver;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Records a node's measurements: all meters except gauges and {@code raftkit.leader.changes}. {@link RaftMetrics}
 * creates one; you need this class only for these meters without the gauges.
 *
 * <p>Meters exist before their first event: Prometheus sees no increase in a series that begins with 1.
 */
public final class MeterObserver implements NodeObserver {
    /** The upper bounds of the histograms' buckets. */
    private static final Duration[] BUCKETS = LongStream.of(
                    50,
                    100,
                    250,
                    500,
                    1_000,
                    2_500,
                    5_000,
                    10_000,
                    25_000,
                    50_000,
                    100_000,
                    250_000,
                    500_000,
                    1_000_000,
                    2_500_000,
                    10_000_000)
            .mapToObj(micros -> Duration.ofNanos(TimeUnit.MICROSECONDS.toNanos(micros)))
            .toArray(Duration[]::new);

    /** The descriptions of slow application code that a node passes to {@link #heldUp}. */
    private static final List<String> APPLICATION_CODE = List.of("the state machine or a callback", "the listener");

    private record FailureMeters(Timer ofReason, Counter all) {}

    private final NodeId node;
    private final MeterRegistry registry;
    private final Tags tags;
    private final Consumer<Configuration> onConfiguration;

    private final Map<Stage, Map<NodeId, Timer>> stages = new EnumMap<>(Stage.class);

    /** The timers of requests that succeed. */
    private final Map<Request, Timer> answered = new EnumMap<>(Request.class);

    /**
     * The meters of failed requests, by the name of the exception class. They are cached, because an overloaded node or
     * a deposed leader fails many requests at once.
     */
    private final Map<Request, Map<String, FailureMeters>> failed = new EnumMap<>(Request.class);

    private final DistributionSummary entries;
    private final DistributionSummary bytes;
    private final Timer syncs;

    /**
     * The cluster's members; null until the node has reported them. Guarded by {@code stages}, like changes of its
     * maps.
     */
    private @Nullable Set<NodeId> members;

    private @Nullable NodeId leader;
    private volatile long leaderChanges;

    /**
     * Records to {@code registry}.
     *
     * @param tags for each meter
     */
    public MeterObserver(NodeId node, MeterRegistry registry, Iterable<Tag> tags) {
        this(node, registry, Tags.of(tags), configuration -> {});
    }

    MeterObserver(NodeId node, MeterRegistry registry, Tags tags, Consumer<Configuration> onConfiguration) {
        this.node = node;
        this.registry = registry;
        this.tags = tags;
        this.onConfiguration = onConfiguration;
        for (Stage stage : Stage.values()) {
            stages.put(stage, new ConcurrentHashMap<>());
        }
        for (Request request : Request.values()) {
            answered.put(request, requests(request, "ok"));
            failed.put(request, new ConcurrentHashMap<>());
            failures(request);
        }
        this.entries = summary("raftkit.log.append", "entries", Tags.empty());
        this.bytes = summary("raftkit.log.append.size", "bytes", Tags.empty());
        this.syncs = timer("raftkit.log.sync", Tags.empty());
        List.of(Stage.QUEUE, Stage.LEADER_DISK, Stage.APPLY).forEach(stage -> register(stage, node));
        List.of("taken", "installed").forEach(this::snapshots);
        APPLICATION_CODE.forEach(this::holdUps);
    }

    private DistributionSummary summary(String name, String unit, Tags more) {
        return DistributionSummary.builder(name)
                .description(Descriptions.of(name))
                .baseUnit(unit)
                .tags(tags.and(more))
                .register(registry);
    }

    private Counter counter(String name, Tags more) {
        return Counter.builder(name)
                .description(Descriptions.of(name))
                .tags(tags.and(more))
                .register(registry);
    }

    /**
     * The counter of failed requests, whatever the reason. The constructor registers it. The timers for each reason are
     * too many for that, and are registered at their first failure.
     */
    private Counter failures(Request request) {
        return counter("raftkit.requests.failed", Tags.of("request", RaftMetrics.nameOf(request)));
    }

    private DistributionSummary snapshots(String event) {
        return summary("raftkit.snapshots", "bytes", Tags.of("event", event));
    }

    private Counter holdUps(String by) {
        return counter("raftkit.held.up", Tags.of("by", by));
    }

    private Timer timer(String name, Tags more) {
        return Timer.builder(name)
                .description(Descriptions.of(name))
                .serviceLevelObjectives(BUCKETS)
                .tags(tags.and(more))
                .register(registry);
    }

    private Timer requests(Request request, String outcome) {
        return timer("raftkit.requests", Tags.of("request", RaftMetrics.nameOf(request), "outcome", outcome));
    }

    @Override
    public void passed(Stage stage, NodeId server, long nanos) {
        Timer timer = timers(stage).get(server);
        if (timer == null) {
            timer = register(stage, server);
        }
        if (timer != null) {
            timer.record(nanos, TimeUnit.NANOSECONDS);
        }
    }

    private Map<NodeId, Timer> timers(Stage stage) {
        return Objects.requireNonNull(stages.get(stage));
    }

    /**
     * Registers the timer of a commit {@link Stage} on a server. Returns null if the server is neither a member nor
     * this node, because a removed server may still send late responses.
     */
    private @Nullable Timer register(Stage stage, NodeId server) {
        synchronized (stages) {
            if (members != null && !members.contains(server) && !server.equals(node)) {
                return null;
            }
            Tags of = Tags.of("stage", RaftMetrics.nameOf(stage), "server", server.value());
            return timers(stage).computeIfAbsent(server, id -> timer("raftkit.commit.stage", of));
        }
    }

    @Override
    public void answered(Request request, long nanos, @Nullable Throwable failure) {
        if (failure == null) {
            Objects.requireNonNull(answered.get(request)).record(nanos, TimeUnit.NANOSECONDS);
            return;
        }
        Throwable cause = Causes.of(failure);
        FailureMeters meters = Objects.requireNonNull(failed.get(request))
                .computeIfAbsent(
                        cause.getClass().getSimpleName(),
                        name -> new FailureMeters(requests(request, reason(name)), failures(request)));
        meters.ofReason().record(nanos, TimeUnit.NANOSECONDS);
        meters.all().increment();
    }

    /** The failure's class as a tag: {@code not_leader} for {@code NotLeaderException}. */
    private static String reason(String className) {
        return className
                .replaceAll("(Exception|Error)$", "")
                .replaceAll("(?<=[a-z])(?=[A-Z])", "_")
                .toLowerCase(Locale.ROOT);
    }

    @Override
    public void appended(int count, long size) {
        entries.record(count);
        bytes.record((double) size);
    }

    @Override
    public void synced(long nanos) {
        syncs.record(nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public synchronized void roleChanged(NodeStatus status) {
        if (status.leader() != null && !status.leader().equals(leader)) {
            leader = status.leader();
            leaderChanges++;
        }
    }

    double leaderChanges() {
        return leaderChanges;
    }

    @Override
    public void configurationChanged(Configuration configuration) {
        serversAre(configuration.endpoints().stream().map(Endpoint::id).collect(Collectors.toSet()));
        onConfiguration.accept(configuration);
    }

    /** Adds the network and follower-disk timers for new peers, and removes those of servers not in {@code now}. */
    void serversAre(Set<NodeId> now) {
        synchronized (stages) {
            members = now;
            for (Stage stage : List.of(Stage.NETWORK, Stage.FOLLOWER_DISK)) {
                Map<NodeId, Timer> timers = timers(stage);
                List.copyOf(timers.keySet()).stream()
                        .filter(id -> !now.contains(id))
                        .forEach(id -> registry.remove(Objects.requireNonNull(timers.remove(id))));
                now.stream().filter(id -> !id.equals(node)).forEach(id -> register(stage, id));
            }
        }
    }

    @Override
    public void snapshotTaken(Snapshot snapshot) {
        snapshot("taken", snapshot);
    }

    @Override
    public void snapshotInstalled(Snapshot snapshot) {
        snapshot("installed", snapshot);
    }

    private void snapshot(String event, Snapshot snapshot) {
        snapshots(event).record((double) snapshot.sizeBytes());
    }

    @Override
    public void heldUp(String what) {
        holdUps(what).increment();
    }
}
