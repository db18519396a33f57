package io.raftkit.testkit.simulation.page;

import io.raftkit.testkit.simulation.cluster.ClusterSettings;
import io.raftkit.testkit.simulation.cluster.Counters;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import io.raftkit.testkit.simulation.cluster.SimulationFailure;
import io.raftkit.testkit.simulation.environment.SimulatedNetwork;
import io.raftkit.testkit.simulation.run.SimulationRun;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Records a run and writes it as an HTML page when the run ends. The page is one file that loads nothing: one lane for
 * each node, and a line for each message.
 */
public final class RunPage {
    /** Browsers draw this many events without delay. */
    private static final long MAX_EVENTS = 400_000;

    private static final double NANOS_PER_MILLI = 1e6;
    private static final int NANOS_PER_MICRO = 1_000;

    private final SimulationRun run;
    private final Path file;
    private final Recording recording;
    private final @Nullable String minimised;

    private RunPage(SimulationRun run, Path file, @Nullable String minimised) {
        this.run = run;
        this.file = file;
        this.minimised = minimised;
        this.recording = Recording.of(run.cluster(), MAX_EVENTS);
    }

    /** Prepares the page of a run that has not started. */
    public static RunPage of(SimulationRun run, Path file) {
        return new RunPage(run, file, null);
    }

    /**
     * Prepares the page of a minimised run that has not started.
     *
     * @param summary a text for the page that says how far the run was reduced
     */
    public static RunPage ofMinimised(SimulationRun run, Path file, String summary) {
        return new RunPage(run, file, summary);
    }

    /**
     * Runs the simulation, then writes the page.
     *
     * @throws SimulationFailure if the run fails; the page is written in this case, too
     */
    public void run() {
        try {
            run.run();
            write(null);
        } catch (SimulationFailure failure) {
            write(failure);
            throw failure;
        }
    }

    private void write(@Nullable SimulationFailure failure) {
        Map<String, @Nullable Object> data = new LinkedHashMap<>();
        data.put("seed", Long.toString(run.cluster().seed()));
        data.put("replay", run.cluster().replay());
        data.put("minimised", minimised);
        data.put("settings", settings());
        data.put("counts", counts());
        if (failure != null) {
            data.put(
                    "failure",
                    Map.of(
                            "property",
                            failure.property(),
                            "finding",
                            failure.finding(),
                            "at",
                            failure.at() / NANOS_PER_MICRO));
        }
        data.putAll(PageContent.of(run.cluster(), recording));
        try {
            Path directory = file.toAbsolutePath().getParent();
            if (directory != null) {
                Files.createDirectories(directory);
            }
            Files.writeString(file, html(data));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file + ": " + e.getMessage(), e);
        }
    }

    private static String html(Map<String, @Nullable Object> data) {
        String page = PageParts.assemble(RunPage.class, "page.html", "page.css", "page.js");
        return PageParts.replace(page, "{/* data */}", Json.of(data));
    }

    private List<Object> settings() {
        ClusterSettings settings = run.cluster().initialSettings();
        SimulatedNetwork.Conditions network = settings.network();
        List<Object> pairs = new ArrayList<>();
        add(pairs, "nodes", settings.members() + (settings.spares() > 0 ? " + " + settings.spares() + " spare" : ""));
        add(pairs, "clients", run.plan().clients());
        add(pairs, "election timeout", millis(settings.config().electionTimeout()));
        add(pairs, "heartbeat", millis(settings.config().heartbeatInterval()));
        add(pairs, "delay", millis(network.minDelayNanos()) + " + " + millis(network.meanDelayNanos()) + " on average");
        add(pairs, "lost", percent(network.loss()));
        add(pairs, "duplicated", percent(network.duplication()));
        add(pairs, "long delays", percent(network.tail()));
        add(pairs, "disk", millis(settings.disk().meanLatencyNanos()) + " on average");
        add(pairs, "clock drift", percent(settings.drift()));
        return pairs;
    }

    private List<Object> counts() {
        SimulatedCluster cluster = run.cluster();
        Counters counters = cluster.counters();
        List<Object> pairs = new ArrayList<>();
        add(pairs, "events", cluster.time().events());
        add(pairs, "messages arrived", cluster.network().delivered());
        add(pairs, "elections won", cluster.oracles().elections());
        add(pairs, "entries committed", cluster.oracles().committedLog().size());
        add(pairs, "requests answered", counters.acknowledged);
        add(pairs, "refused", counters.refused);
        add(pairs, "outcome unknown", counters.unknown);
        add(pairs, "crashes", counters.crashes);
        add(pairs, "disks lost", counters.wipes);
        add(pairs, "member changes", counters.changes);
        add(pairs, "snapshots taken", counters.snapshotsTaken);
        add(pairs, "installed", counters.snapshotsInstalled);
        add(pairs, "resumed", counters.snapshotsResumed);
        return pairs;
    }

    private static void add(List<Object> pairs, String name, Object value) {
        pairs.add(List.of(name, value));
    }

    private static String millis(Duration duration) {
        return millis(duration.toNanos());
    }

    private static String millis(long nanos) {
        return String.format(Locale.ROOT, "%.3f", nanos / NANOS_PER_MILLI).replaceFirst("\\.?0+$", "") + " ms";
    }

    private static String percent(double part) {
        return String.format(Locale.ROOT, "%.4f", 100 * part).replaceFirst("\\.?0+$", "") + " %";
    }
}
