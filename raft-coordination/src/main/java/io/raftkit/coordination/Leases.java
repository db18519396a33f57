package io.raftkit.coordination;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Locks with a fixed duration, for a job that each instance schedules and only one should run.
 *
 * <pre>{@code
 * Optional<Lease> turn = leases.tryAcquire("report", Duration.ofMinutes(10), Duration.ofSeconds(30));
 * if (turn.isPresent()) {
 *     try (Lease lease = turn.get()) {
 *         writeReport(lease.token());
 *     }
 * }
 * }</pre>
 *
 * <p>Unlike a {@link FencedLock}, a lease belongs to no session. It outlasts the shutdown or death of its process, and
 * it ends after its maximum time even if the job still runs. No wall clock can end it early: its time must be over both
 * by the timestamps of log entries, and on the monotonic clock of a server, or of a process that uses leases.
 *
 * <p>Below feature level 2, requests fail with {@link io.raftkit.error.InvalidRequestException}.
 */
public final class Leases {
    private final Coordination coordination;
    private final LeaseWatch watch;

    Leases(Coordination coordination, LeaseWatch watch) {
        this.coordination = coordination;
        this.watch = watch;
    }

    /**
     * Acquires a lease if it is free.
     *
     * @param name 1 to 1,000 characters
     * @param atMost how long others are kept out if the lease is never released. If {@code atLeast} is not zero, the
     *     effective value is at least {@code atLeast} plus one second
     * @param atLeast how long from now no process gets the lease, however early it is released; up to {@code atMost}
     * @throws io.raftkit.error.RaftException if there is no leader for ten seconds; the lease is then not acquired
     */
    public Optional<Lease> tryAcquire(String name, Duration atMost, Duration atLeast) {
        Optional<Lease> acquired = coordination.await("tryAcquire()", () -> tryAcquireAsync(name, atMost, atLeast));
        acquired.ifPresent(Lease::beginNow); // this thread may have woken late
        return acquired;
    }

    /** Like {@link #tryAcquire}. */
    public CompletableFuture<Optional<Lease>> tryAcquireAsync(String name, Duration atMost, Duration atLeast) {
        return new Lease(
                        coordination,
                        watch,
                        LeaseTable.KIND + Messages.checkName(name),
                        new Lease.Times(atMost, atLeast))
                .acquire();
    }
}
