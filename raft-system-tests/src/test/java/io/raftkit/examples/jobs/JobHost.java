package io.raftkit.examples.jobs;

import io.raftkit.GroupBuilder;
import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.examples.jobs.Jobs.Message;
import io.raftkit.memory.MemorySharedLog;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.NodeListener;
import io.raftkit.spi.Transport;
import io.raftkit.testkit.simulation.environment.LocalClock;
import io.raftkit.testkit.simulation.environment.SimulatedNetwork;
import io.raftkit.testkit.simulation.environment.VirtualLoops;
import io.raftkit.testkit.simulation.environment.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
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
        if (life == null) {
            start(group ->
                    group.members("a=memory:a", "b=memory:b", "c=memory:c").start());
        }
    }

    void start(Function<GroupBuilder, RaftNode> beginning) {
        Life begun = new Life();
        life = begun;
        LocalClock clock = new LocalClock(
                time, time.now(), random.nextLong() >> 8, random.nextDouble(0.999, 1.001), () -> 0, () -> skewMillis);
        RaftHost host = RaftHost.builder()
                .id(id)
                .address("memory:" + id)
                .config(CONFIG)
                .log(log)
                .snapshots((group, incarnation) -> snapshots)
                .transport(begun.transport)
                .loops(new VirtualLoops(time, begun, clock, random.split(), MILLI / 5))
                .random(random.split())
                .start();
        OutboxSender sender = new OutboxSender(messages -> send(messages, begun));
        RaftNode started = beginning.apply(host.group("jobs")
                .stateMachine(oracle.newReplica())
                .linger(Duration.ZERO)
                .listener(sender)
                .addListener(this));
        node = started;
        poll(sender, started, begun);
    }

    private void poll(OutboxSender sender, RaftNode polled, Life owner) {
        sender.poll(polled, Runnable::run);
        time.schedule(250 * MILLI, owner, () -> poll(sender, polled, owner));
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
