package io.raftkit.session;

import io.raftkit.fixtures.VirtualLoop;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClockReading;
import io.raftkit.model.ClusterId;
import io.raftkit.spi.SessionLink;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A link in virtual time, whose subclass answers the requests. */
abstract class VirtualLink implements SessionLink {
    private final VirtualLoop loop;
    private final Duration requestTimeout;

    VirtualLink(VirtualLoop loop, Duration requestTimeout) {
        this.loop = loop;
        this.requestTimeout = requestTimeout;
    }

    @Override
    public CompletableFuture<Applied> applyRequest(Bytes request, ClusterId only) {
        return applyRequest(request);
    }

    @Override
    public ClusterId cluster() {
        return ClusterId.NONE;
    }

    @Override
    public void check(Bytes command) {}

    @Override
    public long maxPendingBytes() {
        return 64 << 20;
    }

    @Override
    public Duration requestTimeout() {
        return requestTimeout;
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

    @Override
    public void onClose(Runnable action) {}

    @Override
    public void forget(Runnable action) {}
}
