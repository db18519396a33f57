package io.raftkit.examples.ondisk;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.Suffrage;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.NodeListener;
import io.raftkit.storage.mapdb.MapDbLogStore;
import io.raftkit.storage.mapdb.MapDbOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The process that {@link KilledScoresIT} kills. It has a voter under load, and an observer that starts only when the
 * voter has compacted the log that it needs: so in each process, a snapshot is written, sent and restored.
 *
 * <p>Command n gives n points to player n modulo {@link #PLAYERS}. The scores therefore show how many commands were
 * applied, and a command that is missing or was repeated gives scores that no number of commands explains.
 */
final class ScoresProcess {
    static final String ACKNOWLEDGED = "acknowledged ";
    static final String BEGINS = "begins";
    static final String ENDS = "ends after nanoseconds ";
    static final int FAILED = 3;

    private static final int IN_FLIGHT = 64;
    private static final int PLAYERS = 1000;
    private static final int SEGMENT_BYTES = 1 << 18;
    private static final Endpoint VOTER = new Endpoint(NodeId.of("n1"), "n1");
    private static final Endpoint OBSERVER = new Endpoint(NodeId.of("n2"), "n2");

    /** When a process is killed. */
    enum Moment {
        /** After both nodes were checked, under load. */
        CAUGHT_UP(100),

        /** In {@code commit} of the voter. */
        COMMIT(2),

        /** In {@code Commit.finish} of the voter. */
        FLUSH(10),

        /** While the voter writes a snapshot. */
        SNAPSHOT(10),

        /** In {@code restore} of the observer. */
        RESTORE(20),

        /** In the first {@code Commit.finish} after that. */
        FLUSH_AFTER_RESTORE(10),

        /** While the observer's store opens, after the kill before. */
        OPEN(20);

        /** A guess of how long it lasts. */
        final long usualNanos;

        Moment(long usualMillis) {
            usualNanos = TimeUnit.MILLISECONDS.toNanos(usualMillis);
        }
    }

    private final MemoryNetwork network = new MemoryNetwork();
    private final String store;
    private final Path directory;
    private final Moment moment;
    private final WatchedCalls calls;

    private ScoresProcess(String store, Path directory, Moment moment) {
        this.store = store;
        this.directory = directory;
        this.moment = moment;
        this.calls = new WatchedCalls(moment);
    }

    /**
     * Checks the commands of earlier processes, then runs until it is killed.
     *
     * @param arguments the store, the directory, the number of acknowledged commands, and the {@link Moment}
     */
    public static void main(String[] arguments) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> fail(failure));
        new ScoresProcess(arguments[0], Path.of(arguments[1]), Moment.valueOf(arguments[3]))
                .run(Long.parseLong(arguments[2]));
    }

    private static void fail(Throwable failure) {
        failure.printStackTrace(System.err);
        Runtime.getRuntime().halt(FAILED);
    }

    private void run(long acknowledged) throws Exception {
        DurableStateMachine first = open(VOTER);
        DurableStateMachine second = calls.during(Moment.OPEN, () -> open(OBSERVER));
        commandsIn("the voter's last commit", direct(first), acknowledged + IN_FLIGHT);
        commandsIn("the observer's last commit", direct(second), acknowledged + IN_FLIGHT);
        RaftNode voter = node(VOTER, calls.ofSender(first)).members("n1=n1").build();
        voter.start();
        await(() -> voter.status().isLeader());
        voter.query(player(0), Consistency.LINEARIZABLE).join();
        long applied = commandsIn("the voter", local(voter), acknowledged + IN_FLIGHT);
        require(applied >= acknowledged, "the voter has " + applied + " of " + acknowledged + " commands");
        System.out.println(ACKNOWLEDGED + applied); // a read has seen them

        long former = voter.status().lastIndex();
        Semaphore room = new Semaphore(IN_FLIGHT, true);
        new Thread(() -> propose(voter, applied, room)).start();
        await(() -> voter.status().firstIndex() > former + 1);
        RaftNode observer = node(OBSERVER, calls.ofReceiver(second))
                .joinAs(Suffrage.OBSERVER, OBSERVER, VOTER)
                .build();
        observer.start();
        await(() -> observer.status().lastApplied() > former);
        if (moment == Moment.CAUGHT_UP) {
            room.acquire(IN_FLIGHT);
            long all = commandsIn("the voter", local(voter), Long.MAX_VALUE);
            await(() -> observer.status().lastApplied() >= voter.status().lastApplied());
            require(commandsIn("the observer", local(observer), all) == all, "the observer lacks commands");
            room.release(IN_FLIGHT);
            System.out.println(BEGINS);
        }
    }

    private DurableStateMachine open(Endpoint node) throws IOException {
        Path state = Files.createDirectories(directory.resolve(node.address()).resolve("state"));
        return switch (store) {
            case "mapdb" -> new Scores(state);
            case "rocksdb" -> new RocksScores(state);
            default -> new MvStoreScores(state);
        };
    }

    private RaftNodeBuilder node(Endpoint self, DurableStateMachine machine) {
        Path own = directory.resolve(self.address());
        return RaftNode.builder()
                .id(self.id())
                .stateMachine(machine)
                .config(RaftConfig.builder()
                        .heartbeatInterval(Duration.ofMillis(20))
                        .trailingEntries(16)
                        .trailingBytes(1024)
                        .build())
                .log(MapDbLogStore.open(
                        own.resolve("log"), MapDbOptions.defaults().withSegmentBytes(SEGMENT_BYTES)))
                .snapshots(FileSnapshotStore.open(own.resolve("snapshots")))
                .transport(network.transport(self.id()))
                .listener(new NodeListener() {
                    @Override
                    public void failed(Throwable cause) {
                        fail(cause);
                    }
                });
    }

    private static void propose(RaftNode node, long applied, Semaphore room) {
        for (long number = applied + 1; true; number++) {
            room.acquireUninterruptibly();
            long proposed = number;
            var _ = node.propose(Bytes.utf8(player(number).toUtf8() + " " + number))
                    .whenComplete((result, failure) -> {
                        if (failure != null) {
                            fail(failure);
                        }
                        System.out.println(ACKNOWLEDGED + proposed);
                        room.release();
                    });
        }
    }

    /** Long names, so that the state has many pages and files that are worth a link. */
    private static Bytes player(long number) {
        return Bytes.utf8(
                Long.toHexString(number % PLAYERS * 0x9E3779B97F4A7C15L + 1).repeat(16));
    }

    private static Function<Bytes, CompletableFuture<Bytes>> direct(DurableStateMachine machine) {
        return query -> CompletableFuture.completedFuture(machine.query(query));
    }

    private static Function<Bytes, CompletableFuture<Bytes>> local(RaftNode node) {
        return query -> node.query(query, Consistency.LOCAL);
    }

    /** The number of commands that gives exactly these scores. */
    private static long commandsIn(String state, Function<Bytes, CompletableFuture<Bytes>> queries, long proposed) {
        List<CompletableFuture<Bytes>> answers = IntStream.range(0, PLAYERS)
                .mapToObj(each -> queries.apply(player(each)))
                .toList();
        long[] found = answers.stream()
                .mapToLong(answer -> Long.parseLong(answer.join().toUtf8()))
                .toArray();
        long[] expected = new long[PLAYERS];
        long count = 0;
        while (expected[(int) ((count + 1) % PLAYERS)] < found[(int) ((count + 1) % PLAYERS)]) {
            count++;
            expected[(int) (count % PLAYERS)] += count;
        }
        int other = Arrays.mismatch(expected, found);
        require(other < 0, "in " + state + ", player " + other + " has lost or repeated a command near " + count);
        require(count <= proposed, state + " has " + count + " commands, but at most " + proposed + " were proposed");
        return count;
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new AssertionError(otherwise);
        }
    }

    /** The test ends a process that waits for too long. */
    private static void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            LockSupport.parkNanos(2_000_000);
        }
    }
}
