package io.raftkit.examples.jobs;

import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.examples.jobs.Jobs.Message;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemorySharedLog;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.recovery.Restore;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.NodeListener;
import io.raftkit.spi.SnapshotStream;
import io.raftkit.spi.Transport;
import io.raftkit.testkit.simulation.environment.LocalClock;
import io.raftkit.testkit.simulation.environment.SimulatedNetwork;
import io.raftkit.testkit.simulation.environment.VirtualLoops;
import io.raftkit.testkit.simulation.environment.VirtualTime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** A machine in virtual time, whose host runs one replica of the job queue and its {@link OutboxSender}. */
final class JobHost implements SimulatedNetwork.Tap, NodeListener {
    private static final long MILLI = 1_000_000;
    private static final RaftConfig CONFIG =
            RaftConfig.builder().snapshotEntries(40).trailingEntries(10).build();

    final NodeId id;
    private final VirtualTime time;
    private final SimulatedNetwork network;
    private final SplittableRandom random;
    private final JobOracle oracle;
    private final MemorySharedLog log = new MemorySharedLog();
    private final MemorySnapshotStore snapshots = new MemorySnapshotStore();
    private @Nullable Life life;
    private @Nullable RaftNode node;

    long skewMillis;
    long pausedUntil;

    /** One process, from its start to its crash. */
    private final class Life implements VirtualTime.Owner {
        final Transport transport = network.transport(id, this, JobHost.this);
        final LocalClock clock = new LocalClock(
                time, time.now(), random.nextLong() >> 8, random.nextDouble(0.999, 1.001), () -> 0, () -> skewMillis);
        final VirtualLoops loops = new VirtualLoops(time, this, clock, random.split(), MILLI / 5);
        final OutboxSender sender = new OutboxSender(messages -> send(messages, this));

        @Override
        public boolean isTerminated() {
            return life != this;
        }

        @Override
        public long pausedUntil() {
            return pausedUntil;
        }
    }

    JobHost(String id, VirtualTime time, SimulatedNetwork network, SplittableRandom random, JobOracle oracle) {
        this.id = NodeId.of(id);
        this.time = time;
        this.network = network;
        this.random = random;
        this.oracle = oracle;
    }

    Optional<RaftNode> node() {
        return Optional.ofNullable(node);
    }

    /** Does nothing if it runs. */
    void start() {
        if (life != null) {
            return;
        }
        Life begun = new Life();
        life = begun;
        node = RaftHost.builder()
                .id(id)
                .address("memory:" + id)
                .config(CONFIG)
                .log(log)
                .snapshots((group, incarnation) -> snapshots)
                .transport(begun.transport)
                .loops(begun.loops)
                .random(random.split())
                .start()
                .group(GroupId.DEFAULT)
                .members("a=memory:a", "b=memory:b", "c=memory:c")
                .stateMachine(oracle.newReplica())
                .linger(Duration.ZERO)
                .listener(begun.sender)
                .addListener(this)
                .start();
        poll(node, begun);
    }

    /** Starts a lone node, because a host would wait for its disk loop, which runs on this thread. */
    void restore(SnapshotStream backup) {
        Endpoint self = new Endpoint(id, "memory:" + id);
        MemoryLogStore ownLog = new MemoryLogStore();
        try (backup) {
            Restore.as(GroupId.DEFAULT, self).into(ownLog, snapshots, backup, bytes -> {});
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Life begun = new Life();
        life = begun;
        node = RaftNode.builder()
                .id(id)
                .members(List.of(self))
                .stateMachine(oracle.newReplica())
                .log(ownLog)
                .snapshots(snapshots)
                .transport(begun.transport)
                .loops(begun.loops)
                .random(random.split())
                .linger(Duration.ZERO)
                .listener(begun.sender)
                .addListener(this)
                .build()
                .start();
        poll(node, begun);
    }

    private void poll(RaftNode polled, Life owner) {
        owner.sender.poll(polled, Runnable::run);
        time.schedule(250 * MILLI, owner, () -> poll(polled, owner));
    }

    /** A request may be lost, or arrive long after it has timed out. */
    private CompletableFuture<?> send(List<Message> messages, Life owner) {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        if (random.nextInt(8) > 0) {
            long delay = random.nextLong(random.nextInt(8) == 0 ? 3000 : 50) * MILLI;
            time.schedule(delay, VirtualTime.Owner.SIMULATION, () -> oracle.receive(messages));
            time.schedule(delay + MILLI, owner, () -> answer.complete(true));
        }
        time.schedule(200 * MILLI, owner, () -> answer.completeExceptionally(new TimeoutException()));
        return answer;
    }

    void crash() {
        Life ended = life;
        if (ended != null) {
            life = null;
            node = null;
            ended.transport.close();
            log.close();
            snapshots.close();
        }
    }

    @Override
    public void failed(Throwable cause) {
        oracle.note(false, "No Unexpected Error", id + " has failed: " + cause);
    }

    @Override
    public void sent(NodeId to, Envelope envelope) {}

    @Override
    public void received(NodeId from, Envelope envelope) {}
}
