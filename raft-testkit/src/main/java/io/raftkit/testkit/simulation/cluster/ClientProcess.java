package io.raftkit.testkit.simulation.cluster;

import io.raftkit.Consistency;
import io.raftkit.RaftAccess;
import io.raftkit.RaftNode;
import io.raftkit.error.NodeStoppedException;
import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.error.OverloadedException;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClockReading;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.NodeId;
import io.raftkit.model.Published;
import io.raftkit.phrases.Causes;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.SessionLink;
import io.raftkit.testkit.simulation.environment.Draw;
import io.raftkit.testkit.simulation.environment.LocalClock;
import io.raftkit.testkit.simulation.environment.SimulatedNetwork;
import io.raftkit.testkit.simulation.environment.VirtualLoops;
import io.raftkit.testkit.simulation.environment.VirtualTime;
import io.raftkit.testkit.simulation.observation.Observer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A simulated client process that runs no node. Its sessions reach the cluster like those of the raft-client module:
 * through one server, and through the next one after a failure other than overload. Requests over one connection arrive
 * in their order; when it breaks, requests and answers on it are lost.
 */
public final class ClientProcess implements RaftAccess, SessionLink, VirtualTime.Owner, Observer {
    private static final int TIMEOUTS_PER_REQUEST = 4;
    private static final long MAX_PENDING_BYTES = 10_000;

    private final SimulatedCluster cluster;
    private final List<SimulatedNode> servers;
    private final SplittableRandom random;
    private final EventLoop loop;
    private int preferred;

    /** The virtual time at which the last request sent over the current connection reaches the server. */
    private long lastArrival;

    private long pausedUntil = Long.MIN_VALUE;

    /** Starts a process that knows all nodes of {@code cluster}. */
    public ClientProcess(SimulatedCluster cluster, SplittableRandom random) {
        this.cluster = cluster;
        this.servers = List.copyOf(cluster.nodes());
        this.random = random;
        this.preferred = random.nextInt(servers.size());
        double rate = 1 + cluster.settings().drift() * (2 * random.nextDouble() - 1);
        LocalClock clock = new LocalClock(cluster.time(), 0, 0, rate, () -> 0, () -> 0);
        this.loop = new VirtualLoops(cluster.time(), this, clock, random.split(), 0).open("client");
        cluster.observers().add(this);
    }

    /** The server that the next request goes to. */
    public NodeId server() {
        return servers.get(preferred).id();
    }

    /** Pauses the process, but not beyond the end of the fault phase. */
    public void pause(long nanos) {
        pausedUntil = cluster.time().now() + nanos;
    }

    @Override
    public long pausedUntil() {
        return pausedUntil;
    }

    @Override
    public void faultsEnded() {
        pausedUntil = Long.MIN_VALUE;
    }

    @Override
    public CompletableFuture<Applied> applyRequest(Bytes request) {
        int connection = preferred;
        CompletableFuture<Applied> answer = new CompletableFuture<>();
        var _ = answer.whenComplete((applied, failure) -> {
            if (failure != null && !(Causes.of(failure) instanceof OverloadedException)) {
                leave(connection);
            }
        });
        loop.schedule(
                TIMEOUTS_PER_REQUEST * cluster.settings().electionTimeout(),
                () -> answer.completeExceptionally(new OutcomeUnknownException(
                        "no answer from " + servers.get(connection).id())));
        long now = cluster.time().now();
        lastArrival = Math.max(lastArrival, now + delay());
        if (isConnected()) {
            cluster.time()
                    .schedule(
                            lastArrival - now,
                            VirtualTime.Owner.SIMULATION,
                            () -> deliver(servers.get(connection), request, answer));
        }
        return answer;
    }

    /** Ignores the required cluster id, because the id of a simulated cluster does not change. */
    @Override
    public CompletableFuture<Applied> applyRequest(Bytes request, ClusterId only) {
        return applyRequest(request);
    }

    @Override
    public ClusterId cluster() {
        Map.Entry<Long, Configuration> committed =
                cluster.oracles().committedLog().configurations().lastEntry();
        return committed == null ? ClusterId.NONE : committed.getValue().clusterId();
    }

    private void leave(int connection) {
        if (preferred == connection) {
            preferred = (connection + 1) % servers.size();
            lastArrival = 0;
        }
    }

    private void deliver(SimulatedNode server, Bytes request, CompletableFuture<Applied> answer) {
        RaftNode raft = server.raft().orElse(null);
        if (raft == null) {
            reply(answer, null, new NodeStoppedException(server.id() + " is down"));
        } else {
            var _ = raft.sessions().applyRequest(request).whenComplete((applied, failure) -> {
                if (server.pausedUntil() <= cluster.time().now()) { // a paused process cannot even refuse
                    reply(answer, applied, failure);
                }
            });
        }
    }

    private void reply(CompletableFuture<Applied> answer, @Nullable Applied applied, @Nullable Throwable failure) {
        if (isConnected()) {
            cluster.time().schedule(delay(), this, () -> {
                if (failure == null) {
                    answer.complete(applied);
                } else {
                    answer.completeExceptionally(failure);
                }
            });
        }
    }

    private long delay() {
        SimulatedNetwork.Conditions network = cluster.settings().network();
        return network.minDelayNanos() + Draw.exponential(random, network.meanDelayNanos());
    }

    /** Draws whether the next request or answer gets through, according to the network's loss rate. */
    private boolean isConnected() {
        return !Draw.chance(random, cluster.settings().network().loss());
    }

    @Override
    public void check(Bytes command) {}

    @Override
    public long maxPendingBytes() {
        return MAX_PENDING_BYTES;
    }

    @Override
    public Duration requestTimeout() {
        return cluster.settings().config().requestTimeout();
    }

    @Override
    public boolean isRemoved() {
        return false;
    }

    @Override
    public long nanoTime() {
        return loop.nanoTime();
    }

    @Override
    public ClockReading clocks() {
        return loop.clocks();
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        loop.schedule(delay.toNanos(), task);
    }

    /** Ignores {@code action}, because this process is never closed. */
    @Override
    public void onClose(Runnable action) {}

    @Override
    public void forget(Runnable action) {}

    @Override
    public SessionLink sessions() {
        return this;
    }

    @Override
    public CompletableFuture<Applied> read(Bytes query, Consistency consistency) {
        throw new UnsupportedOperationException("this simulated client supports only session requests");
    }

    @Override
    public CompletableFuture<List<Published>> events(long index) {
        throw new UnsupportedOperationException("this simulated client supports only session requests");
    }
}
