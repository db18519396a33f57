package io.raftkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.Eventually;
import io.raftkit.fixtures.StoppableClock;
import io.raftkit.fixtures.Text;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.memory.MemorySharedLog;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeId;
import io.raftkit.spi.StateMachine;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The caller of {@code close} holds the lock that {@code capture} needs. A wait for it would lose the checkpoint. */
@Tag("full")
class LockedCloseIT {
    private static final NodeId N1 = NodeId.of("n1");

    private final MemorySnapshotStore store = new MemorySnapshotStore();
    private final RaftHostBuilder hostBuilder = RaftHost.builder();
    private Runnable beforeClose = () -> {};
    private volatile boolean isStopping;

    private RaftNode start(StateMachine machine) {
        RaftNode node = RaftNode.builder()
                .id(N1)
                .members("n1=n1:7000")
                .stateMachine(machine)
                .log(new MemoryLogStore())
                .snapshots(store)
                .transport(new MemoryNetwork().transport(N1))
                .build()
                .start();
        write(node);
        return node;
    }

    private static void write(RaftNode node) {
        Eventually.holds(
                "the node is ready",
                () -> node.health().isReady()
                        && node.status().configuration().levels().features() >= Levels.SHAPES);
        node.propose(Bytes.utf8("a")).join();
    }

    @Test
    void stateMachineClosesItsNodeInASynchronizedMethod() {
        StateMachine machine = new Text() {
            @Override
            public synchronized Capture capture() {
                return super.capture();
            }
        };
        RaftNode node = start(machine);

        synchronized (machine) {
            node.close();
            assertThat(store.openCheckpoint()).isPresent();
        }
    }

    @Test
    void callerHoldsALockInAFieldOfTheStateMachine() {
        ReentrantLock lock = new ReentrantLock();
        RaftNode node = start(new Text() {
            @Override
            public Capture capture() {
                lock.lock();
                try {
                    return super.capture();
                } finally {
                    lock.unlock();
                }
            }
        });

        lock.lock();
        try {
            node.close();
            assertThat(store.openCheckpoint()).isPresent();
        } finally {
            lock.unlock();
        }
    }

    @Test
    void enclosingServiceClosesItsHostInASynchronizedMethod() {
        assertLockedHostSavesAll(Duration.ofSeconds(15), this::takeLock, this::takeLock);
    }

    /** Each write waits for all others, so none is saved if they run one by one. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void slowWritesRunInParallelAlthoughTheServiceIsLocked(boolean doesCaptureLock) {
        AtomicInteger writing = new AtomicInteger();

        assertLockedHostSavesAll(Duration.ofSeconds(5), doesCaptureLock ? this::takeLock : () -> {}, () -> {
            writing.incrementAndGet();
            Eventually.holds("all groups write", () -> writing.get() >= 5);
        });
    }

    /** The captures need more than half of the timeout, but the caller can still save all groups. */
    @Test
    void slowCapturesThatNeedTheLockStayWithTheCaller() {
        StoppableClock clock = new StoppableClock();
        hostBuilder.loops(clock);
        beforeClose = clock::stop;
        AtomicInteger calls = new AtomicInteger();
        Runnable slowlyLocked = () -> {
            takeLock();
            clock.advance(Duration.ofMillis(calls.getAndIncrement() == 0 ? 2600 : 20));
        };

        assertLockedHostSavesAll(Duration.ofSeconds(5), slowlyLocked, () -> {});
    }

    private synchronized void takeLock() {}

    private void assertLockedHostSavesAll(Duration timeout, Runnable inCaptureAndClose, Runnable inWrite) {
        AtomicInteger released = new AtomicInteger();
        Map<GroupId, MemorySnapshotStore> stores = new ConcurrentHashMap<>();
        RaftHost host = hostBuilder
                .id(N1)
                .address("n1:7000")
                .log(new MemorySharedLog())
                .snapshots((group, incarnation) -> stores.computeIfAbsent(group, any -> new MemorySnapshotStore()))
                .transport(new MemoryNetwork().transport(N1))
                .groups(group -> group.checkpointTimeout(timeout).stateMachine(new Text() {
                    @Override
                    public Capture capture() {
                        Capture state = super.capture();
                        if (!isStopping) {
                            return state;
                        }
                        inCaptureAndClose.run();
                        return new Capture() {
                            @Override
                            public void writeTo(OutputStream target) throws IOException {
                                inWrite.run();
                                state.writeTo(target);
                            }

                            @Override
                            public void close() {
                                inCaptureAndClose.run();
                                released.incrementAndGet();
                            }
                        };
                    }
                }))
                .start();
        for (int i = 0; i < 5; i++) {
            write(host.group("g" + i).members("n1=n1:7000").start());
        }

        beforeClose.run();
        synchronized (this) {
            isStopping = true;
            host.close();
            assertThat(stores.values())
                    .hasSize(5)
                    .allMatch(each -> each.openCheckpoint().isPresent());
            assertThat(released).hasValue(5);
        }
    }
}
