package io.raftkit.testkit.simulation.cluster;

import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.StateMachine;
import io.raftkit.testkit.simulation.observation.Observer;
import io.raftkit.testkit.simulation.observation.Violation;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The user's code under test, and the requests that clients send to it.
 *
 * @param machines creates the state machine of a node, in a directory if it keeps its state on disk
 * @param commands creates a random command, given the results that clients have received so far
 * @param queries draws a query
 * @param stores opens the log store of a node in a directory; null for the simulated store
 * @param logs wraps the log store of a node; only tests of the simulator use this
 * @param oracles selects the enabled property checkers; only tests of the simulator disable some
 * @param applicationVersion the version that all nodes declare
 * @param extension hooks through which RaftKit's own tests exercise further features
 */
public record SystemUnderTest(
        Function<Path, StateMachine> machines,
        BiFunction<RandomGenerator, List<Bytes>, Bytes> commands,
        Function<RandomGenerator, Bytes> queries,
        @Nullable Function<Path, LogStore> stores,
        UnaryOperator<LogStore> logs,
        Predicate<Observer> oracles,
        int applicationVersion,
        Extension extension) {
    /** Returns the built-in state machine with random commands. */
    public static SystemUnderTest standard() {
        return new SystemUnderTest(
                directory -> new RecentValues(),
                (random, results) -> anyBytes(random),
                random -> Bytes.EMPTY,
                null,
                log -> log,
                oracle -> true,
                0,
                Extension.NONE);
    }

    public SystemUnderTest withMachines(Function<Path, StateMachine> others) {
        return new SystemUnderTest(others, commands, queries, stores, logs, oracles, applicationVersion, extension);
    }

    public SystemUnderTest withCommands(Function<RandomGenerator, Bytes> others) {
        return withCommandsAfter((random, results) -> others.apply(random));
    }

    public SystemUnderTest withCommandsAfter(BiFunction<RandomGenerator, List<Bytes>, Bytes> others) {
        return new SystemUnderTest(machines, others, queries, stores, logs, oracles, applicationVersion, extension);
    }

    /** Makes a command of more than {@code bytes} fail the run, and name the setting. 0 sets no limit. */
    public SystemUnderTest withCommandsOf(int bytes) {
        return withCommandsAfter((random, results) -> {
            Bytes command = commands.apply(random, results);
            if (bytes > 0 && command.length() > bytes) {
                throw new Violation(
                        "Commands Within Limit",
                        "the test has generated a command of " + command.length() + " bytes, but maxCommandBytes is "
                                + bytes + ". Raise it, up to 1 MiB, or generate shorter commands");
            }
            return command;
        });
    }

    public SystemUnderTest withQueries(Function<RandomGenerator, Bytes> others) {
        return new SystemUnderTest(machines, commands, others, stores, logs, oracles, applicationVersion, extension);
    }

    public SystemUnderTest withStores(Function<Path, LogStore> others) {
        return new SystemUnderTest(machines, commands, queries, others, logs, oracles, applicationVersion, extension);
    }

    public SystemUnderTest withLogs(UnaryOperator<LogStore> others) {
        return new SystemUnderTest(machines, commands, queries, stores, others, oracles, applicationVersion, extension);
    }

    public SystemUnderTest withOracles(Predicate<Observer> others) {
        return new SystemUnderTest(machines, commands, queries, stores, logs, others, applicationVersion, extension);
    }

    public SystemUnderTest withApplicationVersion(int version) {
        return new SystemUnderTest(machines, commands, queries, stores, logs, oracles, version, extension);
    }

    public SystemUnderTest withExtension(Extension other) {
        return new SystemUnderTest(machines, commands, queries, stores, logs, oracles, applicationVersion, other);
    }

    /** Creates the state machine for the next start of a node. */
    public StateMachine newMachine(GroupId group, NodeId node, Path directory) {
        return extension.stateMachine(group, node, directory).orElseGet(() -> machines.apply(directory));
    }

    private static Bytes anyBytes(RandomGenerator random) {
        byte[] command = new byte[random.nextInt(40)];
        random.nextBytes(command);
        return Bytes.wrap(command);
    }
}
