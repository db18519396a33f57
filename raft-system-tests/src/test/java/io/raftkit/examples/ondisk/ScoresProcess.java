package io.raftkit.examples.ondisk;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.RaftConfig;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.spi.NodeListener;
import io.raftkit.storage.mapdb.MapDbLogStore;
import io.raftkit.storage.mapdb.MapDbOptions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;

/**
 * The process that {@link KilledScoresIT} kills: a node that gives one point to one player after the other, and prints
 * the number of each command that was acknowledged.
 */
final class ScoresProcess {
    static final int IN_FLIGHT = 64;
    static final String READY = "ready";

    private static final int SEGMENT_BYTES = 1 << 18;

    private ScoresProcess() {}

    /**
     * Checks the commands of earlier processes, then runs until it is killed.
     *
     * @param arguments {@code mapdb} or {@code mvstore}, the directory, and the number of earlier processes to check
     */
    public static void main(String[] arguments) throws Exception {
        Path directory = Path.of(arguments[1]);
        Path state = Files.createDirectories(directory.resolve("state"));
        DurableStateMachine scores = arguments[0].equals("mapdb") ? new Scores(state) : new MvStoreScores(state);
        CountDownLatch leads = new CountDownLatch(1);
        RaftNode node = RaftNode.builder()
                .id(NodeId.of("n1"))
                .members("n1=n1")
                .stateMachine(new OftenCommitted(scores))
                .config(RaftConfig.builder()
                        .electionTimeout(Duration.ofMillis(100))
                        .heartbeatInterval(Duration.ofMillis(20))
                        .build())
                .log(MapDbLogStore.open(
                        directory.resolve("log"), MapDbOptions.defaults().withSegmentBytes(SEGMENT_BYTES)))
                .snapshots(new MemorySnapshotStore())
                .transport(new MemoryNetwork().transport(NodeId.of("n1")))
                .listener(new NodeListener() {
                    @Override
                    public void roleChanged(NodeStatus status) {
                        if (status.isLeader()) {
                            leads.countDown();
                        }
                    }
                })
                .build()
                .start();
        leads.await();
        List<String> acknowledged = Files.readAllLines(directory.resolve("acknowledged"));
        int process = acknowledged.size();
        for (int i = Math.max(0, process - Integer.parseInt(arguments[2])); i < process; i++) {
            check(node, i, Integer.parseInt(acknowledged.get(i)));
        }
        System.out.println(READY);
        Semaphore room = new Semaphore(IN_FLIGHT);
        for (int number = 1; true; number++) {
            room.acquire();
            int proposed = number;
            var unused = node.propose(Bytes.utf8(player(process, number) + " 1"))
                    .thenRun(() -> {
                        System.out.println(proposed);
                        room.release();
                    });
        }
    }

    private static String player(int process, int number) {
        return process + "-" + number;
    }

    /** Each acknowledged command was applied once, and those that were in flight at most once. */
    private static void check(RaftNode node, int process, int acknowledged) {
        List<CompletableFuture<Bytes>> answers = IntStream.rangeClosed(1, acknowledged + IN_FLIGHT)
                .mapToObj(number -> node.query(Bytes.utf8(player(process, number)), Consistency.LINEARIZABLE))
                .toList();
        for (int number = 1; number <= answers.size(); number++) {
            String player = player(process, number);
            String points = answers.get(number - 1).join().toUtf8();
            if (!points.equals("1") && !(points.equals("0") && number > acknowledged)) {
                throw new IllegalStateException(player + " has " + points + " points, and " + acknowledged
                        + " commands of process " + process + " were acknowledged");
            }
        }
    }

    /** Has its state committed after a few commands, so that many processes are killed during a commit. */
    private static final class OftenCommitted implements DurableStateMachine {
        private static final int COMMANDS = 100;

        private final DurableStateMachine machine;
        private int uncommitted;

        OftenCommitted(DurableStateMachine machine) {
            this.machine = machine;
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            uncommitted++;
            return machine.apply(context, command);
        }

        @Override
        public Bytes query(Bytes query) {
            return machine.query(query);
        }

        @Override
        public boolean isCommitDue() {
            return uncommitted > COMMANDS;
        }

        @Override
        public Commit commit(Bytes position) {
            uncommitted = 0;
            return machine.commit(position);
        }

        @Override
        public Bytes position() {
            return machine.position();
        }

        @Override
        public long sizeBytes() {
            return machine.sizeBytes();
        }

        @Override
        public Capture capture() {
            return machine.capture();
        }

        @Override
        public void restore(InputStream source) throws IOException {
            machine.restore(source);
        }
    }
}
