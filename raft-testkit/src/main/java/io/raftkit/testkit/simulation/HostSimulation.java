package io.raftkit.testkit.simulation;

import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.SharedLog;
import io.raftkit.spi.StateMachine;
import io.raftkit.testkit.history.Model;
import io.raftkit.testkit.history.Vocabulary;
import io.raftkit.testkit.simulation.cluster.Extension;
import io.raftkit.testkit.simulation.cluster.SystemUnderTest;
import io.raftkit.testkit.simulation.environment.UserHostDisk;
import io.raftkit.testkit.simulation.host.Deployment;
import io.raftkit.testkit.simulation.host.HostPlan;
import io.raftkit.testkit.simulation.host.HostRun;
import io.raftkit.testkit.simulation.host.HostsUnderTest;
import io.raftkit.testkit.simulation.host.StateInFile;
import io.raftkit.testkit.simulation.run.HistoryExpectation;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@linkplain io.raftkit.RaftHost hosts} with many groups in virtual time, as {@link Simulation} runs a cluster.
 * Each group is checked for the same properties. In addition, a removed replica never comes back, disks stay bounded,
 * and a group elects a leader in time without any request.
 *
 * <p>The seed decides everything: 3 to 5 hosts, 2 to 20 groups and their members, which groups are busy, and the
 * faults. Hosts crash, pause and are cut off. Their disks hang, fail, fill up, are damaged and are lost. Nodes are
 * closed, state machines fail, replicas are replaced and moved, groups are deleted and created again, and hosts are
 * drained.
 *
 * <pre>{@code
 * for (long seed = 0; seed < 100; seed++) {
 *     HostSimulation.of(seed).stateMachine(Accounts::new).commands(Accounts::anyTransfer).run();
 * }
 * }</pre>
 */
public final class HostSimulation {
    /** The state machine that the groups run: the built-in one, or the user's, on the heap or on disk. */
    private enum State {
        BUILT_IN,
        ON_HEAP,
        ON_DISK
    }

    private final long seed;
    private State state = State.BUILT_IN;
    private SystemUnderTest application = SystemUnderTest.standard();
    private UserHostDisk.@Nullable Store log;
    private @Nullable HistoryExpectation expectation;
    private @Nullable String replay;
    private int hosts;
    private int groups;
    private int commandBytes;

    private HostSimulation(long seed) {
        this.seed = seed;
    }

    /** Creates the simulation of {@code seed}, or of the system property {@code raftkit.seed} if that is set. */
    public static HostSimulation of(long seed) {
        return new HostSimulation(Replay.seedOr(seed));
    }

    /** Replaces the built-in state machine of all groups by one on the heap; called at each start of each node. */
    public HostSimulation stateMachine(Supplier<StateMachine> machines) {
        application = application.withMachines(directory -> machines.get());
        state = State.ON_HEAP;
        return this;
    }

    /**
     * Replaces the built-in state machine of all groups by one that keeps its state on disk. The directory of each host
     * is in a {@link io.raftkit.testkit.files.CrashFileSystem}, which loses power at each crash, and may be full.
     *
     * @param machines opens the state in the given directory, which may not exist yet; called at each start of each node
     */
    public HostSimulation durableStateMachine(Function<Path, ? extends DurableStateMachine> machines) {
        application = application.withMachines(machines::apply);
        state = State.ON_DISK;
        return this;
    }

    /** Sets the generator of the commands that clients propose, each within {@link #maxCommandBytes}. */
    public HostSimulation commands(Function<RandomGenerator, Bytes> commands) {
        application = application.withCommands(commands);
        return commandBytes == 0 ? maxCommandBytes(Simulation.LONGEST_COMMAND) : this;
    }

    /** Sets the length of the longest command, as {@link Simulation#maxCommandBytes} does. */
    public HostSimulation maxCommandBytes(int bytes) {
        commandBytes = Simulation.checkCommandBytes(bytes);
        return this;
    }

    /** Sets the generator of the queries that clients send. */
    public HostSimulation queries(Function<RandomGenerator, Bytes> queries) {
        application = application.withQueries(queries);
        return this;
    }

    /** Requires of each group what {@link Simulation#linearizable(Model, Vocabulary)} requires of a cluster. */
    public HostSimulation linearizable(Model<?> model, Vocabulary vocabulary) {
        expectation = new HistoryExpectation(vocabulary, model, history -> {});
        return this;
    }

    /**
     * Tests a {@link SharedLog}, which holds the logs of all groups of a host. Each host keeps that log in a directory
     * of a {@link io.raftkit.testkit.files.CrashFileSystem}, and a crash of the host is a power failure. Configure the
     * log to free space in pieces of a few KiB.
     *
     * @param logs opens the log in the given directory; called at each start of each host. The log must do its blocking
     *     work on {@link SharedLog.Context#disk}
     * @param spareBytes the allowed overhead: the log's files may take twice the size of the entries that are not
     *     compacted, plus this many bytes
     */
    public HostSimulation log(Function<Path, SharedLog> logs, long spareBytes) {
        if (spareBytes < 0) {
            throw new IllegalArgumentException("spareBytes must not be negative, but is " + spareBytes);
        }
        log = new UserHostDisk.Store(logs, spareBytes);
        return this;
    }

    /** Adds an {@link Extension}, through which RaftKit's own tests exercise further features in the run. */
    HostSimulation extendedBy(Extension extension, boolean isOnDisk) {
        application = application.withExtension(extension);
        state = isOnDisk ? State.ON_DISK : State.ON_HEAP;
        return this;
    }

    /** Sets the number of hosts; by default the seed decides. */
    public HostSimulation hosts(int number) {
        hosts = positive("host", number);
        return this;
    }

    /** Sets the number of groups; by default the seed decides. */
    public HostSimulation groups(int number) {
        groups = positive("group", number);
        return this;
    }

    private static int positive(String what, int number) {
        if (number < 1) {
            throw new IllegalArgumentException("a simulation needs at least 1 " + what + ", not " + number);
        }
        return number;
    }

    /** Sets the command that failure reports give for a replay. By default it runs the current test again. */
    public HostSimulation replayedBy(String command) {
        replay = command;
        return this;
    }

    /**
     * Runs the simulation.
     *
     * @throws AssertionError if a property is violated. The message names the property, the group, the seed, the last
     *     changes of state, and the command that replays the run
     */
    public HostSimulationReport run() {
        return HostSimulationReport.of(seed, simulate());
    }

    /** Runs the simulation, and returns the hosts as they are at its end. */
    Deployment simulate() {
        SplittableRandom random = new SplittableRandom(seed);
        HostPlan plan = HostPlan.draw(random.split(), hosts, groups).withCommandsOf(commandBytes);
        Deployment deployment = new Deployment(
                seed,
                state == State.ON_DISK ? plan.with(plan.settings().withLargeSnapshots()) : plan,
                underTest(plan),
                replay == null ? Replay.command(seed, "") : replay,
                random.split());
        new HostRun(deployment, random.split()).run();
        return deployment;
    }

    private HostsUnderTest underTest(HostPlan plan) {
        SystemUnderTest limited = application.withCommandsOf(commandBytes);
        if (state == State.BUILT_IN && plan.hasStatesOnDisk()) {
            Function<Path, StateMachine> onHeap = application.machines();
            return new HostsUnderTest(
                    limited.withMachines(directory -> new StateInFile(onHeap.apply(directory), directory)),
                    true,
                    log,
                    expectation);
        }
        return new HostsUnderTest(limited, state == State.ON_DISK, log, expectation);
    }
}
