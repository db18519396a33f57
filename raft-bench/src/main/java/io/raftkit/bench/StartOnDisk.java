package io.raftkit.bench;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.RaftConfig;
import io.raftkit.spi.NodeListener;
import io.raftkit.storage.mapdb.MapDbLogStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;

/**
 * Measures the start of a node with its state on disk, in a new process. The first run fills a directory with pairs and
 * commands, and ends as if it was killed. Each later run starts the node there and prints the time until a local read:
 *
 * <pre>
 *   java -Xmx300m -cp raft-bench/target/raft-bench.jar io.raftkit.bench.StartOnDisk target/start 10000000 12000000
 * </pre>
 */
public final class StartOnDisk {
    private static final int VALUE_BYTES = 100;
    private static final int OUTSTANDING = 1024;
    private static final int COMMANDS_BETWEEN_REPORTS = 2_000_000;
    private static final double NANOS = 1e9;

    private StartOnDisk() {}

    /** Arguments: the directory, the number of pairs, and that of commands, all of which the log keeps. */
    public static void main(String[] arguments) throws Exception {
        Path directory = Path.of(arguments[0]);
        if (Files.exists(directory)) {
            long begun = System.nanoTime();
            RaftNode node = start(directory, new CountDownLatch(1));
            Bytes value = node.query(PairsOnDisk.get(0), Consistency.LOCAL).join();
            System.out.printf(
                    Locale.ROOT,
                    "%.2f s until a local read (%d bytes), with entries %d to %d in the log%n",
                    (System.nanoTime() - begun) / NANOS,
                    value.length(),
                    node.status().firstIndex(),
                    node.status().lastIndex());
        } else {
            long pairs = Long.parseLong(arguments[1]);
            PairsOnDisk.create(directory.resolve("state"), pairs, VALUE_BYTES);
            propose(directory, pairs, Long.parseLong(arguments[2]));
        }
        Runtime.getRuntime().halt(0);
    }

    private static RaftNode start(Path directory, CountDownLatch leads) {
        NodeId self = NodeId.of("n1");
        return RaftNode.builder()
                .id(self)
                .members("n1=n1")
                .stateMachine(new PairsOnDisk(directory.resolve("state")))
                .config(RaftConfig.builder().trailingBytes(Long.MAX_VALUE).build())
                .log(MapDbLogStore.open(directory.resolve("log")))
                .snapshots(new MemorySnapshotStore())
                .transport(new MemoryNetwork().transport(self))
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
    }

    private static void propose(Path directory, long pairs, long commands) throws InterruptedException {
        CountDownLatch leads = new CountDownLatch(1);
        RaftNode node = start(directory, leads);
        leads.await();
        Semaphore room = new Semaphore(OUTSTANDING);
        for (long i = 1; i <= commands; i++) {
            room.acquire();
            var unused = node.propose(PairsOnDisk.put(i % pairs, VALUE_BYTES))
                    .whenComplete((result, problem) -> room.release());
            if (i % COMMANDS_BETWEEN_REPORTS == 0) {
                System.out.printf("%d commands, %d MiB of heap%n", i, Heap.liveBytes() >> 20);
            }
        }
        room.acquire(OUTSTANDING);
    }
}
