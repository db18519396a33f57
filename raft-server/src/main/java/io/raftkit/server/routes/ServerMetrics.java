package io.raftkit.server.routes;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.raftkit.RaftNode;
import io.raftkit.metrics.RaftMetrics;
import io.raftkit.model.Bytes;
import io.raftkit.server.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The metrics of a node or host, and of its process, for Prometheus. */
public final class ServerMetrics implements AutoCloseable {
    /** The version of the text format that {@link PrometheusMeterRegistry#scrape()} returns. */
    private static final String TEXT_FORMAT = "text/plain; version=0.0.4; charset=utf-8";

    private static final boolean HAS_PROMETHEUS = hasPrometheus();

    private final MeterRegistry registry;
    private final List<Runnable> closers = new ArrayList<>();

    private ServerMetrics(MeterRegistry registry) {
        this.registry = registry;
    }

    /**
     * Whether the Prometheus registry is on the class path. raft-coordination excludes it, because Spring Boot exports
     * all metrics when it finds this class.
     */
    private static boolean hasPrometheus() {
        try {
            Class.forName(
                    "io.micrometer.prometheusmetrics.PrometheusMeterRegistry",
                    false,
                    ServerMetrics.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }

    /** Begins to measure a started node. */
    public static ServerMetrics of(RaftNode node, @Nullable MeterRegistry application) {
        RaftMetrics raft = new RaftMetrics(node);
        return of(raft, raft::close, application);
    }

    /**
     * Begins to measure a node or a host.
     *
     * @param unbind removes the meters of {@code raft}
     * @param application the application's registry, which gets only the meters of {@code raft}; null to create a
     *     registry that also measures the JVM
     */
    public static ServerMetrics of(MeterBinder raft, Runnable unbind, @Nullable MeterRegistry application) {
        MeterRegistry registry = application == null ? newRegistry() : application;
        ServerMetrics metrics = new ServerMetrics(registry);
        raft.bindTo(registry);
        metrics.closers.add(unbind);
        if (application == null) {
            metrics.bindProcess();
            metrics.closers.add(registry::close);
        }
        return metrics;
    }

    /** Begins to measure one group of a host, in a registry of its own. */
    public static ServerMetrics ofGroup(RaftMetrics group) {
        MeterRegistry registry = newRegistry();
        ServerMetrics metrics = of(group, group::close, registry);
        metrics.closers.add(registry::close);
        return metrics;
    }

    private static MeterRegistry newRegistry() {
        return HAS_PROMETHEUS ? Prometheus.create() : new SimpleMeterRegistry();
    }

    private void bindProcess() {
        JvmGcMetrics gc = new JvmGcMetrics();
        gc.bindTo(registry);
        closers.add(gc::close);
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        bindProcessor(registry);
        new FileDescriptorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
    }

    /**
     * Registers the processor meters. Two of Micrometer's meter names violate the naming rules of Prometheus, so they
     * are replaced by {@code system.cpu.cores} and {@code process.cpu}.
     */
    private static void bindProcessor(MeterRegistry registry) {
        new ProcessorMetrics().bindTo(registry);
        registry.find("system.cpu.count").meters().forEach(registry::remove);
        registry.find("process.cpu.time").meters().forEach(registry::remove);

        Gauge.builder("system.cpu.cores", Runtime.getRuntime()::availableProcessors)
                .description("The processors that the JVM may use")
                .register(registry);
        FunctionCounter.builder("process.cpu", ProcessHandle.current(), ServerMetrics::processorSeconds)
                .description("The processor time of the process")
                .baseUnit("seconds")
                .register(registry);
    }

    private static double processorSeconds(ProcessHandle process) {
        return process.info().totalCpuDuration().orElse(Duration.ZERO).toMillis() / 1000.0;
    }

    public MeterRegistry registry() {
        return registry;
    }

    /** All metrics in Prometheus' text format. */
    public HttpResponse scrape() {
        Optional<String> text = HAS_PROMETHEUS ? Prometheus.scrape(registry) : Optional.empty();
        String remedy = HAS_PROMETHEUS
                ? "the application has a registry of its own, which is not for Prometheus"
                : "add the dependency io.micrometer:micrometer-registry-prometheus";
        return text.map(all -> new HttpResponse(HttpResponse.OK, Map.of("Content-Type", TEXT_FORMAT), Bytes.utf8(all)))
                .orElseGet(() ->
                        HttpResponse.problem(HttpResponse.NOT_IMPLEMENTED, "there are no metrics here: " + remedy));
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
    }

    /** Isolates the use of the optional Prometheus library: this class is loaded only if that is on the class path. */
    private static final class Prometheus {
        static MeterRegistry create() {
            return new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        }

        static Optional<String> scrape(MeterRegistry registry) {
            if (registry instanceof CompositeMeterRegistry several) {
                return several.getRegistries().stream()
                        .flatMap(part -> scrape(part).stream())
                        .findFirst();
            }
            return registry instanceof PrometheusMeterRegistry own ? Optional.of(own.scrape()) : Optional.empty();
        }
    }
}
