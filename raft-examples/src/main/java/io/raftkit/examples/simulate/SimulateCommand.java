package io.raftkit.examples.simulate;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.raftkit.cli.terminal.DurationConverter;
import io.raftkit.cli.terminal.NewPathConverter;
import io.raftkit.examples.kv.Commands;
import io.raftkit.examples.kv.KeyValueStore;
import io.raftkit.examples.kv.Queries;
import io.raftkit.model.Bytes;
import io.raftkit.phrases.Quoting;
import io.raftkit.testkit.simulation.FaultProfile;
import io.raftkit.testkit.simulation.Simulation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Simulates a cluster of the key-value store in virtual time. Equal seeds give equal runs. */
@Command(
        name = "simulate",
        description = {
            "Simulates a cluster of the key-value store in virtual time, with faults.",
            "Everything runs in one thread. A seed determines the whole run: elections, faults and their times. All",
            "safety properties of Raft are checked after every event."
        },
        sortOptions = false,
        footerHeading = "%nExamples:%n",
        footer = {
            "  java -jar raft-examples.jar simulate --seed 7",
            "  java -jar raft-examples.jar simulate --seed 7 --nodes 5 --duration 60s --html out.html",
            "  java -jar raft-examples.jar simulate --seed 12 --faults swarm --clients 5 --html out.html",
            "",
            "Exit codes: 0 if every property held, 1 if one was violated, 2 on wrong usage."
        })
public final class SimulateCommand implements Callable<Integer> {
    private static final int MAX_NODES = 9;
    private static final int MAX_CLIENTS = 50;
    private static final Duration MAX_DURATION = Duration.ofMinutes(30);
    private static final int KEYS = 10;

    @Option(names = "--seed", paramLabel = "N", description = "The seed of all random decisions. Default: 0.")
    private long seed;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            description = "The number of nodes, 1 to " + MAX_NODES + ". Default: 5.")
    private int nodes = 5;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "The virtual time with faults, such as 500ms, 60s or 2m. Default: 60s.")
    private Duration duration = Duration.ofSeconds(60);

    @Option(
            names = "--faults",
            paramLabel = "none|gentle|swarm",
            description =
                    "The faults: none; occasional crashes, partitions and slow disks; or a random mix of all kinds."
                            + " Default: gentle.")
    private FaultProfile faults = FaultProfile.GENTLE;

    @Option(
            names = "--clients",
            paramLabel = "N",
            description = "The number of clients. Each sends one request after another. Default: 3.")
    private int clients = 3;

    @Option(
            names = "--html",
            paramLabel = "FILE",
            converter = NewPathConverter.class,
            description = "Write an HTML page that shows the run.")
    private @Nullable Path html;

    @Option(
            names = "--only",
            paramLabel = "KEPT",
            description = "Keep only these faults. The report of a failure prints the value.")
    private String only = "";

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        if (spec == null) {
            throw new IllegalStateException("picocli has not set the command's specification");
        }
        Simulation simulation = simulation(spec);
        if (LoggerFactory.getLogger("io.raftkit") instanceof Logger logger) {
            logger.setLevel(Level.OFF);
        }
        Timeline timeline = new Timeline(
                spec.commandLine().getOut(), spec.commandLine().getColorScheme().ansi());
        if (html != null) {
            simulation.page(html);
        }
        return run(simulation.listener(timeline::print), timeline);
    }

    private int run(Simulation simulation, Timeline timeline) throws IOException {
        timeline.line(String.format("Seed %d: %d nodes, %d clients, faults: %s%n", seed, nodes, clients, name(faults)));
        int code = 0;
        try {
            timeline.passed(simulation.run());
        } catch (AssertionError failure) {
            timeline.failed(String.valueOf(failure.getMessage()));
            code = 1;
        } catch (UncheckedIOException e) {
            throw new IOException(e.getMessage(), e);
        }
        if (html != null) {
            timeline.line(String.format("%nThe page: %s", html.toAbsolutePath().normalize()));
        }
        return code;
    }

    private Simulation simulation(CommandSpec spec) {
        check(spec, nodes >= 1 && nodes <= MAX_NODES, "--nodes must be 1 to " + MAX_NODES + ", not " + nodes);
        check(
                spec,
                clients >= 0 && clients <= MAX_CLIENTS,
                "--clients must be 0 to " + MAX_CLIENTS + ", not " + clients);
        boolean isPossible = !duration.isZero() && duration.compareTo(MAX_DURATION) <= 0;
        check(spec, isPossible, "--duration must be longer than 0 and at most 30m");
        boolean isRepeatable = duration.equals(Duration.ofMillis(duration.toMillis())); // see command(..)
        check(spec, isRepeatable, "--duration must be a whole number of milliseconds");
        try {
            return Simulation.of(seed)
                    .stateMachine(KeyValueStore::new)
                    .commands(SimulateCommand::anyCommand)
                    .maxCommandBytes(200) // so that some runs overload the nodes
                    .queries(random -> Queries.get(anyKey(random)))
                    .faults(faults)
                    .nodes(nodes)
                    .clients(clients)
                    .duration(duration)
                    .only(only)
                    .replayedBy(this::command);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), "--only: " + e.getMessage(), e);
        }
    }

    private static void check(CommandSpec spec, boolean holds, String otherwise) {
        if (!holds) {
            throw new ParameterException(spec.commandLine(), otherwise);
        }
    }

    /** The command line that repeats this run, with {@code --only kept} unless {@code kept} is empty. */
    private String command(String kept) {
        return String.format(
                "java -jar raft-examples.jar simulate --seed %d --nodes %d --duration %dms"
                        + " --faults %s --clients %d%s --html %s",
                seed,
                nodes,
                duration.toMillis(),
                name(faults),
                clients,
                kept.isEmpty() ? "" : " --only " + kept,
                html == null ? "out.html" : Quoting.argument(html));
    }

    private static String name(FaultProfile profile) {
        return profile.name().toLowerCase(Locale.ROOT);
    }

    private static Bytes anyCommand(RandomGenerator random) {
        return Commands.set(anyKey(random), Bytes.utf8("value" + random.nextInt(1000)));
    }

    private static String anyKey(RandomGenerator random) {
        return "key" + random.nextInt(KEYS);
    }
}
