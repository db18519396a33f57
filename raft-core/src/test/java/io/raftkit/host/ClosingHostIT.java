package io.raftkit.host;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.GroupBuilder;
import io.raftkit.RaftHost;
import io.raftkit.fixtures.Text;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.memory.MemorySharedLog;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.spi.NodeListener;
import java.nio.file.Path;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Closing and removing on real threads. */
@Tag("full")
class ClosingHostIT {
    private static final NodeId N1 = NodeId.of("n1");

    private RaftHost host;

    private static final class Meeting extends Text implements AutoCloseable {
        private final CyclicBarrier all;

        Meeting(CyclicBarrier all) {
            this.all = all;
        }

        @Override
        public void close() {
            try {
                all.await(50, SECONDS);
            } catch (InterruptedException | BrokenBarrierException | TimeoutException e) {
                throw new IllegalStateException("the groups are not closed together", e);
            }
        }
    }

    @BeforeEach
    void start(@TempDir Path directory) {
        host = RaftHost.builder()
                .id(N1)
                .address("n1:7000")
                .directory(directory)
                .log(new MemorySharedLog())
                .snapshots((group, incarnation) -> new MemorySnapshotStore())
                .transport(new MemoryNetwork().transport(N1))
                .start();
    }

    @AfterEach
    void close() {
        host.close();
    }

    @Test
    void groupsCloseInParallel() {
        CyclicBarrier all = new CyclicBarrier(5);
        for (int i = 0; i < 5; i++) {
            group("g" + i).stateMachine(directory -> new Meeting(all)).start();
        }

        host.close();

        assertThat(host.nodes()).isEmpty();
    }

    @Test
    void listenerRemovesItsOwnGroup() throws Exception {
        inListener(() -> host.remove(GroupId.of("z")));

        assertThat(host.stored()).isEmpty();
    }

    @Test
    void listenerClosesItsHost() throws Exception {
        for (int i = 0; i < 20; i++) {
            group("g" + i).start();
        }

        inListener(host::close);

        assertThat(host.nodes()).isEmpty();
    }

    /** Ends before the minute for which a closing node waits for its listener. */
    private void inListener(Runnable action) throws Exception {
        CompletableFuture<Void> started = new CompletableFuture<>();
        CompletableFuture<Void> done = new CompletableFuture<>();
        group("z")
                .listener(new NodeListener() {
                    @Override
                    public void roleChanged(NodeStatus status) {
                        if (status.isLeader()) {
                            started.join();
                            action.run();
                            done.complete(null);
                        }
                    }
                })
                .start();
        started.complete(null);
        done.get(50, SECONDS);
    }

    private GroupBuilder group(String name) {
        return host.group(name).members("n1=n1:7000").stateMachine(new Text());
    }
}
