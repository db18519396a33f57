package io.raftkit.runtime.request;

import io.raftkit.error.NotLeaderException;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClockReading;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Published;
import io.raftkit.runtime.node.Availability;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.PreStartServices;
import io.raftkit.session.LeaderAwareLink;
import io.raftkit.session.SessionOpenLimiter;
import io.raftkit.session.SessionRequest;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.SessionLink;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** How a session reaches the cluster through a node in its own process. Its timers run on the node's bulk loop. */
public final class NodeSessionLink implements SessionLink, SessionOpenLimiter.Owner, LeaderAwareLink {
    private final SessionOpenLimiter openLimiter = new SessionOpenLimiter(this);
    private final NodeSettings settings;
    private final CommandLimit commandLimit;
    private final Lifecycle lifecycle;
    private final Availability availability;
    private final ClientRequests requests;
    private final Supplier<StartedNode> node;

    /** {@code node} throws {@link IllegalStateException} until the node has started. */
    public NodeSessionLink(
            NodeSettings settings,
            CommandLimit commandLimit,
            PreStartServices parts,
            ClientRequests requests,
            Supplier<StartedNode> node) {
        this.settings = settings;
        this.commandLimit = commandLimit;
        this.lifecycle = parts.lifecycle();
        this.availability = parts.availability();
        this.requests = requests;
        this.node = node;
    }

    @Override
    public CompletableFuture<Applied> applyRequest(Bytes request) {
        return requests.applyOfSession(request);
    }

    @Override
    public CompletableFuture<Applied> applyRequest(Bytes request, ClusterId only) {
        return cluster().equals(only)
                ? applyRequest(request)
                : CompletableFuture.failedFuture(
                        new NotLeaderException(settings + " does not belong to the cluster " + only, null));
    }

    @Override
    public CompletableFuture<List<Published>> eventsOfAll(long index) {
        return eventsOfAll(index, List.of());
    }

    @Override
    public CompletableFuture<List<Published>> eventsOfAll(long index, List<Bytes> prefixes) {
        return requests.events(index, prefixes);
    }

    @Override
    public ClusterId cluster() {
        return node.get().status().configuration().clusterId();
    }

    @Override
    public void check(Bytes command) {
        checkLength(command.length());
    }

    /** Like {@link #check}, for a command that has not arrived yet. */
    public void checkLength(int bytes) {
        commandLimit.checkLength(bytes + SessionRequest.HEADER_BYTES);
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        bulk().schedule(delay.toNanos(), lifecycle.guard(task));
    }

    @Override
    public void executeApart(Runnable task) {
        bulk().executeApart(task);
    }

    @Override
    public void deliver(Runnable task) {
        node.get().loops().apply().execute(lifecycle.guard(task));
    }

    @Override
    public boolean isOwnThread() {
        return requests.isOwnThread();
    }

    private EventLoop bulk() {
        return node.get().loops().bulk();
    }

    @Override
    public void onClose(Runnable action) {
        requests.onStop(action);
    }

    @Override
    public void forget(Runnable action) {
        requests.forget(action);
    }

    @Override
    public long nanoTime() {
        return bulk().nanoTime();
    }

    @Override
    public ClockReading clocks() {
        return bulk().clocks();
    }

    @Override
    public CompletableFuture<Boolean> isLeaderless() {
        return CompletableFuture.completedFuture(node.get().status().leader() == null);
    }

    @Override
    public boolean isRemoved() {
        return availability.isRemoved();
    }

    @Override
    public long maxPendingBytes() {
        return settings.config().maxPendingBytes();
    }

    @Override
    public Duration requestTimeout() {
        return settings.config().requestTimeout();
    }

    @Override
    public SessionOpenLimiter openings() {
        return openLimiter;
    }
}
