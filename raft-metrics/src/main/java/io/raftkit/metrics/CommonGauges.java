package io.raftkit.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.raftkit.model.NodeHealth.Cause;
import io.raftkit.model.NodeId;
import io.raftkit.model.Risk;
import io.raftkit.model.ServerRole;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntUnaryOperator;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Registers the gauges that both nodes and hosts have, so that alerts and dashboards work for both. */
final class CommonGauges {
    private static final double NANOS_PER_SECOND = 1e9;

    private final MeterRegistry registry;
    private final Tags tags;
    private final UnaryOperator<String> descriptions;
    private final Supplier<Totals> totals;

    CommonGauges(MeterRegistry registry, Tags tags, UnaryOperator<String> descriptions, Supplier<Totals> totals) {
        this.registry = registry;
        this.tags = tags;
        this.descriptions = descriptions;
        this.totals = totals;
    }

    /** Registers the gauges of the node or host itself, except for its queues and certificate. */
    List<Meter> own(NodeId self, BooleanSupplier isLive) {
        List<Meter> added = new ArrayList<>();
        added.addAll(byRole("role", count -> Math.min(count, 1)));
        added.addAll(byCause("problem", count -> Math.min(count, 1)));
        added.add(flag("live", Tags.empty(), all -> isLive.getAsBoolean()));
        added.add(flag("ready", Tags.empty(), all -> isLive.getAsBoolean() && all.mostAreReady()));
        added.add(flag("disk.full", Tags.empty(), all -> all.isDiskFull));
        added.add(gauge("disk.free", "bytes", Tags.empty(), all -> all.freeDiskBytes));
        added.add(gauge("tolerated.failures", null, Tags.empty(), all -> all.toleratedFailures));
        added.add(gauge("term", null, Tags.empty(), all -> all.highestTerm));
        added.add(gauge("sessions", null, Tags.empty(), all -> all.sessions));
        added.add(gauge("timer.lateness", "seconds", Tags.empty(), all -> all.timerLatenessNanos / NANOS_PER_SECOND));
        added.add(gauge("log.index", null, Tags.of("position", "last"), all -> all.last));
        added.add(gauge("log.index", null, Tags.of("position", "committed"), all -> all.committed));
        added.add(gauge("log.index", null, Tags.of("position", "applied"), all -> all.applied));
        added.add(gauge("log.index", null, Tags.of("position", "snapshot"), all -> all.snapshot));
        added.add(difference(self));
        for (Risk.Kind kind : Risk.Kind.values()) {
            Tags of = Tags.of("kind", kind.label(), "alarm", String.valueOf(kind.isAlarm()));
            added.add(flag("risk", of, all -> all.risks.stream().anyMatch(risk -> risk.kind() == kind)));
        }
        return added;
    }

    /** Registers a gauge for each role. It shows {@code value} applied to the number of Raft groups in that role. */
    List<Meter> byRole(String name, IntUnaryOperator value) {
        return Stream.of(ServerRole.values())
                .map(role -> gauge(
                        name,
                        null,
                        Tags.of("role", RaftMetrics.nameOf(role)),
                        all -> value.applyAsInt(all.inRole(role))))
                .toList();
    }

    /** Like {@link #byRole}, with a gauge for each health {@link Cause} except {@code NONE}. */
    List<Meter> byCause(String name, IntUnaryOperator value) {
        return Stream.of(Cause.values())
                .filter(cause -> cause != Cause.NONE)
                .map(cause -> gauge(
                        name,
                        null,
                        Tags.of("cause", RaftMetrics.nameOf(cause)),
                        all -> value.applyAsInt(all.withCause(cause))))
                .toList();
    }

    Meter certificate() {
        return gauge("certificate.expiry", "seconds", Tags.empty(), all -> all.certificateExpiry);
    }

    List<Meter> peer(NodeId id) {
        Tags peer = Tags.of("peer", id.value());
        List<Meter> added = new ArrayList<>(queue("sending", id.value()));
        added.add(flag("peer.connected", peer, all -> all.peer(id).isConnected));
        added.add(difference(id));
        added.add(gauge("follower.lag.entries", "entries", peer, all -> all.peer(id).missingEntries));
        added.add(gauge("follower.lag.bytes", "bytes", peer, all -> all.peer(id).missingBytes));
        added.add(gauge("follower.lag", "seconds", peer, all -> all.peer(id).longestLagNanos / NANOS_PER_SECOND));
        return added;
    }

    private Meter difference(NodeId id) {
        return gauge("difference.index", null, Tags.of("server", id.value()), all -> all.difference(id));
    }

    List<Meter> queue(String name, String peer) {
        Tags of = Tags.of("queue", name, "peer", peer);
        return List.of(
                gauge("queue", "bytes", of, all -> all.queue(name, peer).bytes()),
                gauge("queue.limit", "bytes", of, all -> all.queue(name, peer).maxBytes()));
    }

    private Meter flag(String name, Tags more, Predicate<Totals> condition) {
        return gauge(name, null, more, all -> condition.test(all) ? 1 : 0);
    }

    Meter gauge(String name, @Nullable String unit, Tags more, ToDoubleFunction<Totals> value) {
        return Gauge.builder("raftkit." + name, () -> value.applyAsDouble(totals.get()))
                .description(descriptions.apply("raftkit." + name))
                .baseUnit(unit)
                .tags(tags.and(more))
                .register(registry);
    }
}
