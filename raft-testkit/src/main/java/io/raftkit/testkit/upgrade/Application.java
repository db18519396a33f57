package io.raftkit.testkit.upgrade;

import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.StateMachine;
import io.raftkit.testkit.upgrade.run.UpgradeRun;
import io.raftkit.testkit.upgrade.run.Version;
import io.raftkit.typed.Protocol;
import io.raftkit.typed.Queries;
import io.raftkit.typed.TypedStateMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * One version of an application for an {@link Upgrade}: its state machine, and the requests of its clients. Immutable.
 *
 * @param <C> the type of commands
 * @param <Q> the type of queries
 */
public final class Application<C, Q> {
    private final Version version;
    private final Function<C, Bytes> commandEncoder;
    private final Function<Q, Bytes> queryEncoder;

    private Application(Version version, Function<C, Bytes> commandEncoder, Function<Q, Bytes> queryEncoder) {
        this.version = version;
        this.commandEncoder = commandEncoder;
        this.queryEncoder = queryEncoder;
    }

    /**
     * An application with any state machine on the heap.
     *
     * @param version its {@code applicationVersion}; 0 if it declares none
     * @param machines creates an empty state machine for each start of a node
     */
    public static Application<Bytes, Bytes> of(int version, Supplier<? extends StateMachine> machines) {
        return new Application<>(withoutRequests(version, node -> machines.get()), bytes -> bytes, bytes -> bytes);
    }

    /** Like {@link #of(int, Supplier)}, with a typed state machine. */
    public static <C, Q, R> Application<C, Q> of(
            int version, Protocol<C, Q, R> protocol, Supplier<? extends TypedStateMachine<C, Q, R>> machines) {
        return new Application<>(
                withoutRequests(version, node -> protocol.stateMachine(machines.get())),
                protocol::command,
                protocol.queries()::encode);
    }

    /**
     * Like {@link #of(int, Protocol, Supplier)}, for a state machine that answers {@link Queries} of their own type:
     * {@code Application.of(1, PROTOCOL, Bank::new, STATEMENTS, Bank::statement)}.
     *
     * @param answer is called instead of {@link TypedStateMachine#query}
     */
    public static <C, Q, R, M extends TypedStateMachine<C, Q, R>, P, A> Application<C, P> of(
            int version,
            Protocol<C, Q, R> protocol,
            Supplier<M> machines,
            Queries<P, A> queries,
            BiFunction<M, P, A> answer) {
        Function<String, StateMachine> onBytes = node -> {
            M machine = machines.get();
            return protocol.stateMachine(machine, queries, query -> answer.apply(machine, query));
        };
        return new Application<>(withoutRequests(version, onBytes), protocol::command, queries.queries()::encode);
    }

    /**
     * Like {@link #of(int, Supplier)}, with a state on disk. The state machine is closed after its node if it is
     * {@link AutoCloseable}.
     *
     * @param parent a temporary directory, the same for both versions, which you delete
     * @param machines opens the state of a node in a directory below {@code parent}
     */
    public static Application<Bytes, Bytes> onDisk(
            int version, Path parent, Function<Path, ? extends DurableStateMachine> machines) {
        return new Application<>(
                withoutRequests(version, node -> machines.apply(created(parent.resolve(node)))),
                bytes -> bytes,
                bytes -> bytes);
    }

    private static Path created(Path directory) {
        try {
            return Files.createDirectories(directory);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Version withoutRequests(int number, Function<String, StateMachine> machines) {
        if (number < 0) {
            throw new IllegalArgumentException("the version must not be negative, but is " + number);
        }
        return new Version(number, machines, missing(number, "commands"), missing(number, "queries"));
    }

    private static Function<RandomGenerator, Bytes> missing(int number, String method) {
        return random -> {
            throw new IllegalStateException("version " + number + " has no " + method + ": call Application." + method);
        };
    }

    /**
     * Sets the generator of the commands that clients of this version send. It should use every command type and field,
     * but only a few keys, so that commands affect each other.
     */
    public Application<C, Q> commands(Function<RandomGenerator, ? extends C> commands) {
        return with(commands.andThen(commandEncoder), version.queries());
    }

    /**
     * Sets the generator of queries. The test compares states by their answers, so the queries should reveal as much of
     * the state as possible.
     */
    public Application<C, Q> queries(Function<RandomGenerator, ? extends Q> queries) {
        return with(version.commands(), queries.andThen(queryEncoder));
    }

    private Application<C, Q> with(
            Function<RandomGenerator, Bytes> commands, Function<RandomGenerator, Bytes> queries) {
        return new Application<>(
                new Version(version.number(), version.machines(), commands, queries), commandEncoder, queryEncoder);
    }

    /**
     * Runs a cluster of this version, and writes its log, a snapshot, and its results and answers into a text file, for
     * {@link Upgrade#of(Path, Application)}. Record each version that you release, and commit the file.
     *
     * @throws java.nio.file.FileAlreadyExistsException if the file exists: a changed build must not replace it
     */
    public void record(Path sample) throws IOException {
        UpgradeRun.record(version).writeTo(sample);
    }

    Version version() {
        return version;
    }
}
