package io.raftkit.coordination.spring;

import io.raftkit.coordination.Coordination;
import io.raftkit.coordination.Lease;
import io.raftkit.coordination.Leases;
import io.raftkit.phrases.Durations;
import io.raftkit.phrases.Log;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.jspecify.annotations.Nullable;

/**
 * Lets ShedLock's {@code @SchedulerLock} use the cluster. Each lock is a {@link Lease} of the same name, so {@code
 * lockAtMostFor} and {@code lockAtLeastFor} hold through restarts of the holder, and whatever the wall clocks show.
 *
 * <p>If there is no leader for ten seconds, {@link #lock} throws an exception, and the job does not run.
 */
public final class CoordinationLockProvider implements ExtensibleLockProvider {
    private static final Log LOG = Log.of(CoordinationLockProvider.class);

    /** How long unlocking waits for the cluster to confirm the release, which then continues in the background. */
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(2);

    private final @Nullable Leases leases; // null from a mock, which grants no lease

    /** Creates the provider. Create it when the application starts: see {@link Coordination#leases}. */
    public CoordinationLockProvider(Coordination coordination) {
        this.leases = coordination.leases();
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration wanted) {
        if (leases == null) {
            return Optional.empty();
        }
        return leases.tryAcquire(wanted.getName(), wanted.getLockAtMostFor(), wanted.getLockAtLeastFor())
                .map(lease -> new LeasedLock(wanted, lease));
    }

    private static final class LeasedLock extends AbstractSimpleLock {
        private final Lease lease;

        LeasedLock(LockConfiguration configuration, Lease lease) {
            super(configuration);
            this.lease = lease;
        }

        /**
         * Releases the lease. Never throws, because an exception would hide the outcome of the job, and the lease
         * expires anyway.
         */
        @Override
        protected void doUnlock() {
            try {
                lease.release().get(RELEASE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (ExecutionException | TimeoutException e) {
                LOG.warn(
                        "the cluster has not confirmed the release of {}, which may stay locked for lockAtMostFor: {}",
                        lockConfiguration.getName(),
                        e.getCause() == null
                                ? "no answer in " + Durations.text(RELEASE_TIMEOUT)
                                : e.getCause().getMessage());
            }
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration wanted) {
            return lease.extend(wanted.getLockAtMostFor(), wanted.getLockAtLeastFor())
                    ? Optional.of(new LeasedLock(wanted, lease))
                    : Optional.empty();
        }
    }
}
