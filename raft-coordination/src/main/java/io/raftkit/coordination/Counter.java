package io.raftkit.coordination;

import java.util.concurrent.CompletableFuture;

/**
 * A counter that all processes of a cluster share, initially 0. Each change is applied once, however often it must be
 * sent.
 *
 * <p>The methods wait until the cluster has answered, for up to ten seconds, and fail with a {@code RaftException}. Its
 * {@code retry()} says whether the number may have changed. After {@code UndecidedException}, it may also change later.
 */
public final class Counter {
    private final Coordination coordination;
    private final String name;

    Counter(Coordination coordination, String name) {
        this.coordination = coordination;
        this.name = name;
    }

    /** The current value. */
    public long get() {
        return coordination.await("get()", this::getAsync);
    }

    /** Adds 1 and returns the new value. */
    public long incrementAndGet() {
        return addAndGet(1);
    }

    /** Adds a number, which may be negative, and returns the new value. */
    public long addAndGet(long delta) {
        return coordination.await("addAndGet()", () -> addAndGetAsync(delta));
    }

    /** Sets the value if the present one is the expected one, and returns whether it was. */
    public boolean compareAndSet(long expected, long value) {
        return coordination.await("compareAndSet()", () -> compareAndSetAsync(expected, value));
    }

    /** Like {@link #get}. */
    public CompletableFuture<Long> getAsync() {
        return coordination.query(Messages.queryCounter(name), answer -> answer.longAt(0));
    }

    /** Like {@link #incrementAndGet}. */
    public CompletableFuture<Long> incrementAndGetAsync() {
        return addAndGetAsync(1);
    }

    /** Like {@link #addAndGet}. */
    public CompletableFuture<Long> addAndGetAsync(long delta) {
        return coordination.propose(Messages.add(name, delta), answer -> answer.longAt(0));
    }

    /** Like {@link #compareAndSet}. */
    public CompletableFuture<Boolean> compareAndSetAsync(long expected, long value) {
        return coordination.propose(Messages.compareAndSet(name, expected, value), answer -> answer.longAt(0) == 1);
    }
}
