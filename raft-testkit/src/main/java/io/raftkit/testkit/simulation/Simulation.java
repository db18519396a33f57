package io.raftkit.testkit.simulation;

import io.raftkit.model.Bytes;
import io.raftkit.model.RaftConfig;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.StateMachine;
import io.raftkit.testkit.history.History;
import io.raftkit.testkit.history.Model;
import io.raftkit.testkit.history.Vocabulary;
import io.raftkit.testkit.simulation.cluster.ClusterSettings;
import io.raftkit.testkit.simulation.cluster.Extension;
import io.raftkit.testkit.simulation.cluster.SimulatedCluster;
import io.raftkit.testkit.simulation.cluster.SimulationFailure;
import io.raftkit.testkit.simulation.cluster.SystemUnderTest;
import io.raftkit.testkit.simulation.environment.SkippedTime;
import io.raftkit.testkit.simulation.minimiser.Minimiser;
import io.raftkit.testkit.simulation.minimiser.Reduction;
import io.raftkit.testkit.simulation.observation.Observer;
import io.raftkit.testkit.simulation.page.RunPage;
import io.raftkit.testkit.simulation.run.HistoryExpectation;
import io.raftkit.testkit.simulation.run.RunPlan;
import io.raftkit.testkit.simulation.run.SimulationRun;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs a whole Raft cluster in virtual time, injects faults, and checks the properties of Raft after every event.
 *
 * <p>The seed decides everything: the size of the cluster, its settings, and which faults occur when. A run has two
 * phases. In the first, the network loses, delays and duplicates messages, links fail, and nodes pause, crash and lose
 * unsynced writes, while clients write and read; periods without faults let the log grow in between. In the second, the
 * faults end, except that in a quarter of the seeds a tolerable number of nodes stays broken. Then the cluster must
 * elect a leader, answer every request, and bring all other nodes to the same state.
 *
 * <pre>{@code
 * for (long seed = 0; seed < 200; seed++) {
 *     Simulation.of(seed).stateMachine(Accounts::new).commands(Accounts::anyTransfer).run();
 * }
 * }</pre>
 *
 * <p>The nodes run the production code; the simulation replaces only the {@linkplain io.raftkit.spi adapters}: storage,
 * network and event loops.
 */
public final class Simulation {
    /** The default limit of a real node. */
    static final int LONGEST_COMMAND = RaftConfig.builder().build().maxCommandBytes();

    private final long seed;
    private SystemUnderTest systemUnderTest = SystemUnderTest.standard();
    private UnaryOperator<RunPlan> planChange = plan -> plan;
    private Reduction reduction = reduction(Replay.kept());
    private Supplier<Extension> extensions = () -> Extension.NONE;
    private UnaryOperator<String> replay;
    private @Nullable Consumer<Happening> listener;
    private Consumer<String> progress = line -> {};
    private int commandBytes; // 0 for the built-in commands, which fit the drawn limits
    private Duration passing = Duration.ZERO;
    private @Nullable Path page;
    private @Nullable Path reports;
    private @Nullable HistoryExpectation expectation;

    private Simulation(long seed) {
        this.seed = seed;
        this.replay = kept -> Replay.command(seed, kept);
    }

    /**
     * Creates the simulation of {@code seed}; equal seeds give equal runs. The system property {@code raftkit.seed},
     * which the replay command of a failed run sets, replaces the seed.
     */
    public static Simulation of(long seed) {
        return new Simulation(Replay.seedOr(seed));
    }

    /** Starts a healthy cluster for a hand-written scenario. */
    public static Cluster cluster(int members, long seed) {
        return new Cluster(seed, ClusterSettings.healthy(members));
    }

    /** Starts a healthy cluster with these settings for a hand-written scenario. */
    public static Cluster cluster(int members, long seed, RaftConfig config) {
        return new Cluster(seed, ClusterSettings.healthy(members).with(config));
    }

    /** Replaces the built-in state machine; the simulation calls {@code machines} at each start of each node. */
    public Simulation stateMachine(Supplier<StateMachine> machines) {
        systemUnderTest = systemUnderTest.withMachines(directory -> machines.get());
        return this;
    }

    /**
     * Replaces the built-in state machine by one that keeps its state on disk. Each node has a directory of a {@link
     * io.raftkit.testkit.files.CrashFileSystem}. A crash of the node is a power failure, which can interrupt a commit.
     *
     * @param machines opens the state in the given directory; called at each start of each node
     */
    public Simulation durableStateMachine(Function<Path, ? extends DurableStateMachine> machines) {
        systemUnderTest = systemUnderTest.withMachines(machines::apply);
        return plan(RunPlan::withLargeSnapshots);
    }

    /**
     * Sets the {@linkplain io.raftkit.RaftNodeBuilder#applicationVersion application version} that all nodes declare;
     * default 0. Commands that need a higher version are refused, and so never reach the state machine.
     */
    public Simulation applicationVersion(int version) {
        if (version < 0) {
            throw new IllegalArgumentException("applicationVersion must not be negative, but is " + version);
        }
        systemUnderTest = systemUnderTest.withApplicationVersion(version);
        return this;
    }

    /** Sets the generator of the commands that clients propose, each within {@link #maxCommandBytes}. */
    public Simulation commands(Function<RandomGenerator, Bytes> commands) {
        return commandsAfter((random, results) -> commands.apply(random));
    }

    /**
     * Like {@link #commands}, for commands that need a value that the state machine has returned, such as an id. The
     * generator also gets the results of all commands that have succeeded for a client in this run, oldest first. The
     * last call of either method counts.
     */
    public Simulation commandsAfter(BiFunction<RandomGenerator, List<Bytes>, Bytes> commands) {
        systemUnderTest = systemUnderTest.withCommandsAfter(commands);
        return commandBytes == 0 ? maxCommandBytes(LONGEST_COMMAND) : this;
    }

    /**
     * Sets the length of the longest command, up to the default of 1 MiB. A longer command fails the run. With a
     * length of a few hundred bytes, some seeds give the nodes queues so small that they refuse commands as overloaded.
     */
    public Simulation maxCommandBytes(int bytes) {
        commandBytes = checkCommandBytes(bytes);
        return this;
    }

    static int checkCommandBytes(int bytes) {
        if (bytes < 1 || bytes > LONGEST_COMMAND) {
            throw new IllegalArgumentException("maxCommandBytes must be 1 byte to 1 MiB, but is " + bytes);
        }
        return bytes;
    }

    /** Sets the generator of the queries that clients send. */
    public Simulation queries(Function<RandomGenerator, Bytes> queries) {
        systemUnderTest = systemUnderTest.withQueries(queries);
        return this;
    }

    /**
     * Tests a log store. Each node keeps its log in a directory of a {@link io.raftkit.testkit.files.CrashFileSystem}.
     * A crash of the node is a power failure, which can interrupt any operation of the store. After a restart the store
     * must recover every write that it had acknowledged.
     *
     * @param stores opens a store in the given directory; called at each start of each node. The store must do its
     *     blocking work on {@link LogStore.Context#disk}, as a {@link io.raftkit.spi.BlockingLogStore} does
     */
    public Simulation log(Function<Path, LogStore> stores) {
        systemUnderTest = systemUnderTest.withStores(stores);
        return this;
    }

    /**
     * Requires that the requests and answers of all clients are linearizable with respect to a model of the state
     * machine. This also finds errors that are the same on all nodes, and queries that return stale state.
     *
     * <pre>{@code
     * Simulation.of(seed)
     *         .stateMachine(KeyValueStore::new).commands(...).queries(...)
     *         .linearizable(Models.keyValues(), new KeyValueVocabulary())
     *         .run();
     * }</pre>
     *
     * <p>The committed log gives the order of the commands, and resolves outcomes that are unknown to clients. This
     * method and {@link #recording} replace each other's setting; the last call counts.
     */
    public Simulation linearizable(Model<?> model, Vocabulary vocabulary) {
        expectation = new HistoryExpectation(vocabulary, model, history -> {});
        return this;
    }

    /**
     * Requires linearizability like {@link #linearizable(Model, Vocabulary)}, and passes the history to {@code
     * histories} before the check, also if the run failed.
     */
    public Simulation linearizable(Model<?> model, Vocabulary vocabulary, Consumer<History> histories) {
        expectation = new HistoryExpectation(vocabulary, model, histories);
        return this;
    }

    /**
     * Passes the history of the run to {@code histories} when the run ends, also if it failed. With this option, no
     * client sends bursts of concurrent commands, so that a checker can search the history without knowing the log.
     */
    public Simulation recording(Vocabulary vocabulary, Consumer<History> histories) {
        expectation = new HistoryExpectation(vocabulary, null, histories);
        return this;
    }

    /** Wraps the log store of each node, so that tests of the simulator can make the store misbehave. */
    Simulation logs(UnaryOperator<LogStore> logs) {
        systemUnderTest = systemUnderTest.withLogs(logs);
        return this;
    }

    /**
     * Enables only the selected oracles (property checkers), so that tests of the simulator can show what these find
     * without the rest.
     */
    Simulation oracles(Predicate<Observer> enabled) {
        systemUnderTest = systemUnderTest.withOracles(enabled);
        return this;
    }

    /**
     * Adds an {@link Extension}, through which RaftKit's own tests exercise further features. Each run gets a new
     * extension, including the runs of the minimiser.
     */
    Simulation extendedBy(Supplier<Extension> newExtension) {
        extensions = newExtension;
        return this;
    }

    /** Sets the number of nodes; by default the seed decides. */
    public Simulation nodes(int number) {
        if (number < 1) {
            throw new IllegalArgumentException("a cluster needs at least 1 node, not " + number);
        }
        return plan(plan -> plan.ofMembers(number));
    }

    /**
     * Sets the share of clients that send their commands through a {@link io.raftkit.Session}, from 0 to 1; by default
     * the seed decides.
     */
    public Simulation sessions(double share) {
        if (!(share >= 0 && share <= 1)) {
            throw new IllegalArgumentException("the share of clients must be from 0 to 1, not " + share);
        }
        return plan(plan -> plan.withSessions(share));
    }

    /**
     * Sets the number of clients; by default the seed decides. Unless the number is 0, an additional client may send
     * bursts of many commands at once.
     */
    public Simulation clients(int number) {
        if (number < 0) {
            throw new IllegalArgumentException("the number of clients must not be negative: " + number);
        }
        return plan(plan -> plan.withClients(number));
    }

    /** Sets how long faults occur; by default the seed decides. The run ends some virtual seconds later. */
    public Simulation duration(Duration duration) {
        if (duration.isNegative() || duration.isZero()) {
            throw new IllegalArgumentException("the duration must be positive: " + duration.toMillis() + " ms");
        }
        return plan(plan -> plan.until(duration.toNanos()));
    }

    /**
     * Advances the timestamps of log entries by {@code time} in addition to the virtual time that passes, so that
     * distant deadlines of the state machine are reached. The time is skipped in 50 equal steps while faults occur, so
     * the run takes no longer. The default is zero, the maximum 100 years.
     */
    public Simulation passing(Duration time) {
        passing = SkippedTime.checked(time);
        return this;
    }

    /** Sets which faults occur; the default is {@link FaultProfile#SWARM}. */
    public Simulation faults(FaultProfile profile) {
        return plan(profile::applyTo);
    }

    /** Adds a change to the {@link RunPlan} that is drawn from the seed; changes apply in the order of the calls. */
    Simulation plan(UnaryOperator<RunPlan> change) {
        UnaryOperator<RunPlan> previous = planChange;
        planChange = plan -> change.apply(previous.apply(plan));
        return this;
    }

    /**
     * Replays a minimised run: only the listed faults occur.
     *
     * @param kept the value that a failure report gives, such as {@code crash1,late3-17,clients=2}; empty for the whole
     *     run
     * @throws IllegalArgumentException if {@code kept} has another format
     */
    public Simulation only(String kept) {
        return only(reduction(kept));
    }

    private static Reduction reduction(String kept) {
        return kept.isEmpty() ? Reduction.NONE : Reduction.parse(kept);
    }

    /** Replays a minimised run. */
    Simulation only(Reduction kept) {
        reduction = kept;
        return this;
    }

    /** Sets a listener for leader changes, faults and the ends of faults; it is called while the simulation runs. */
    public Simulation listener(Consumer<Happening> listener) {
        this.listener = listener;
        return this;
    }

    /** Writes an HTML page with the timeline of the run to {@code file}, also if the run fails. */
    public Simulation page(Path file) {
        page = file;
        return this;
    }

    /**
     * Makes {@link #run} minimise a run that fails: it searches for a shorter run that violates the same property, adds
     * it to the error message, and writes its timeline as an HTML page. This takes as long as several hundred runs.
     *
     * <p>The search tries up to 400 runs with fewer faults, fewer clients or less time. Message loss, delays, slow
     * disks and clock drift are never removed.
     *
     * @param directory for the page, whose file name contains the seed
     * @param progressed receives a line of text now and then during the search
     */
    public Simulation report(Path directory, Consumer<String> progressed) {
        reports = directory;
        progress = progressed;
        return this;
    }

    /**
     * Sets the command that failure reports give for a replay. By default it runs the current test again.
     *
     * @param command returns the command for an argument of {@link #only(String)}, which is empty for the whole run
     */
    public Simulation replayedBy(UnaryOperator<String> command) {
        replay = command;
        return this;
    }

    /** Creates the run without starting it. */
    SimulationRun prepare() {
        return prepare(reduction, expectation);
    }

    /** Creates a run for the {@link Minimiser}. Its client history is not passed to the user's consumer. */
    private SimulationRun prepare(Reduction kept) {
        return prepare(kept, expectation == null ? null : expectation.withoutConsumer());
    }

    private SimulationRun prepare(Reduction kept, @Nullable HistoryExpectation expected) {
        SplittableRandom random = new SplittableRandom(seed);
        RunPlan whole = planChange.apply(RunPlan.draw(random.split()).withCommandsOf(commandBytes));
        RunPlan plan = kept.applyTo(whole);
        SimulatedCluster cluster = new SimulatedCluster(
                seed,
                plan.settings(),
                systemUnderTest.withCommandsOf(commandBytes).withExtension(extensions.get()),
                kept.schedule(),
                replay.apply(kept.toString()),
                random.split());
        cluster.skipTime(passing, whole.durationNanos());
        boolean onlyRecords = expected != null && expected.model() == null;
        return new SimulationRun(cluster, onlyRecords ? plan.withoutBursts() : plan, random, expected);
    }

    /**
     * Runs the simulation.
     *
     * @throws AssertionError if a property is violated. The message names the property, the seed, the virtual time, the
     *     last changes of state, and the command that replays the run
     */
    public SimulationReport run() {
        SimulationRun run = prepare();
        if (listener != null) {
            run.cluster().observers().add(new TimelineReporter(run.cluster().time(), listener));
        }
        try {
            if (page == null) {
                run.run();
            } else {
                RunPage.of(run, page).run();
            }
            return SimulationReport.of(run.cluster());
        } catch (SimulationFailure failure) {
            Path directory = reports;
            if (directory == null) {
                throw failure;
            }
            throw minimised(new Minimiser.FailedRun(run, failure), directory.resolve("seed-" + seed + ".html"));
        }
    }

    /**
     * Minimises a failed run, writes the shortest run's HTML timeline to {@code file}, and returns the failure with a
     * description of that run.
     */
    private SimulationFailure minimised(Minimiser.FailedRun failed, Path file) {
        Minimiser.Result shortest = Minimiser.minimise(this::prepare, reduction, failed, progress);
        SimulationFailure explained =
                shortest.explain(failed, replay.apply(shortest.reduction().toString()), file);
        RunPage replayed = RunPage.ofMinimised(prepare(shortest.reduction()), file, shortest.summary(failed));
        try {
            replayed.run();
        } catch (SimulationFailure expected) {
            return explained;
        } catch (UncheckedIOException noPage) {
            explained.addSuppressed(noPage); // report the failure even if the page cannot be written
        }
        return explained;
    }
}
