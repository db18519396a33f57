package io.raftkit.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.raftkit.model.Configuration;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Snapshot;
import io.raftkit.spi.NodeObserver;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Records a node's measurements: all meters except gauges. {@link RaftMetrics} creates one; you need this class only to
 * combine it with an observer of your own.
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

    private final MeterRegistry registry;
    private final Tags tags;
    private final Consumer<Configuration> onConfiguration;
    private final FlightRecorder flightRecorder;
    private final Map<Stage, Map<NodeId, Timer>> stages = new EnumMap<>(Stage.class);

    /** The timers of requests that succeed. */
    private final Map<Request, Timer> answered = new EnumMap<>(Request.class);

    private final DistributionSummary entries;
    private final DistributionSummary bytes;
    private final Timer syncs;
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
        this.registry = registry;
        this.tags = tags;
        this.onConfiguration = onConfiguration;
        this.flightRecorder = new FlightRecorder(node);
        for (Stage stage : Stage.values()) {
            stages.put(stage, new ConcurrentHashMap<>());
        }
        for (Request request : Request.values()) {
            answered.put(request, requests(request, "ok"));
        }
        this.entries = DistributionSummary.builder("raftkit.log.append")
                .baseUnit("entries")
                .tags(tags)
                .register(registry);
        this.bytes = DistributionSummary.builder("raftkit.log.append.size")
                .baseUnit("bytes")
                .tags(tags)
                .register(registry);
        this.syncs = timer("raftkit.log.sync", Tags.empty());
    }

    private Timer timer(String name, Tags more) {
        return Timer.builder(name)
                .serviceLevelObjectives(BUCKETS)
                .tags(tags.and(more))
                .register(registry);
    }

    private Timer requests(Request request, String outcome) {
        return timer("raftkit.requests", Tags.of("request", RaftMetrics.nameOf(request), "outcome", outcome));
    }

    @Override
    public void passed(Stage stage, NodeId server, long nanos) {
        Map<NodeId, Timer> timers = Objects.requireNonNull(stages.get(stage));
        Timer timer = timers.get(server);
        if (timer == null) {
            timer = timers.computeIfAbsent(
                    server,
                    id -> timer(
                            "raftkit.commit.stage", Tags.of("stage", RaftMetrics.nameOf(stage), "server", id.value())));
        }
        timer.record(nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void answered(Request request, long nanos, @Nullable Throwable failure) {
        Timer timer =
                failure == null ? Objects.requireNonNull(answered.get(request)) : requests(request, reason(failure));
        timer.record(nanos, TimeUnit.NANOSECONDS);
    }

    /** The failure's class as a tag: {@code not_leader} for {@code NotLeaderException}. */
    static String reason(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return cause.getClass()
                .getSimpleName()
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
        flightRecorder.synced(nanos);
    }

    @Override
    public synchronized void roleChanged(NodeStatus status) {
        if (status.leader() != null && !status.leader().equals(leader)) {
            leader = status.leader();
            leaderChanges++;
        }
        flightRecorder.roleChanged(status);
    }

    double leaderChanges() {
        return leaderChanges;
    }

    @Override
    public void configurationChanged(Configuration configuration) {
        onConfiguration.accept(configuration);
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
        DistributionSummary.builder("raftkit.snapshots")
                .baseUnit("bytes")
                .tags(tags.and("event", event))
                .register(registry)
                .record((double) snapshot.sizeBytes());
        flightRecorder.snapshot(event, snapshot);
    }

    @Override
    public void heldUp(String what) {
        Counter.builder("raftkit.held.up")
                .tags(tags.and("by", what))
                .register(registry)
                .increment();
        flightRecorder.heldUp(what);
    }
}
