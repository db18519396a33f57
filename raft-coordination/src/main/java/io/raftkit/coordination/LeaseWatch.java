package io.raftkit.coordination;

import io.raftkit.model.Bytes;
import io.raftkit.spi.SessionLink;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Measures the elapsed time of all leases on this process's monotonic clock. Each measurement starts when the process
 * learns of the lease, which is after the grant, so neither wall clocks nor delays can expire a lease early.
 *
 * <p>A request for a lease carries the measurement. Every few seconds the measurement also goes into the replicated
 * state, which removes the leases that are over, and lets a process that starts later continue from there.
 */
final class LeaseWatch {
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(5);
    private static final int MAX_CHARS_PER_REPORT = 8 << 10;

    /** The time that a lease had left when the monotonic clock showed {@code at}. */
    private record Heard(TimeLeft left, long at) {
        TimeLeft leftAt(long now) {
            return left.withMillis(Math.max(0, left.millis() - TimeUnit.NANOSECONDS.toMillis(now - at)));
        }
    }

    private final Coordination coordination;
    private final SessionLink link;

    // Guarded by this object.
    private final NavigableMap<String, Heard> leases = new TreeMap<>();
    private boolean isStarted;
    private boolean isReporting;

    LeaseWatch(Coordination coordination) {
        this.coordination = coordination;
        this.link = coordination.access().sessions();
    }

    /** Begins to follow the leases, unless it does already. It ends when the coordination is closed. */
    void start() {
        var _ = link.nanoTime(); // throws an exception if the node was not started
        synchronized (this) {
            if (isStarted) {
                return;
            }
            isStarted = true;
        }
        EventSubscription news = new EventSubscription(
                coordination.access(),
                coordination.events(),
                Messages.queryLeases(),
                this::heard,
                event -> heard(event.slice(1)));
        var _ = coordination.subscribe(news);
        news.read();
    }

    /** Updates the tracked leases from a sequence of encoded {@link TimeLeft} values. */
    synchronized void heard(Bytes encoded) {
        long now = link.nanoTime();
        for (TimeLeft news : TimeLeft.decodeAll(encoded)) {
            Heard known = leases.get(news.name());
            boolean isNews = known == null
                    || news.revision() > known.left.revision()
                    || (news.revision() == known.left.revision()
                            && news.millis() < known.leftAt(now).millis());
            if (isNews && news.millis() == 0) {
                leases.remove(news.name());
            } else if (isNews) {
                leases.put(news.name(), new Heard(news, now));
            }
        }
        reportLater();
    }

    /** The lease's {@link TimeLeft#revision} if this process has seen its whole duration elapse; otherwise 0. */
    synchronized long measured(String name) {
        Heard known = leases.get(name);
        return known != null && known.leftAt(link.nanoTime()).millis() == 0 ? known.left.revision() : 0;
    }

    /**
     * Returns the remaining time of a lease. If that exceeds {@code negligible}, asks a server for its own measurement.
     * If the query fails, returns the local value.
     */
    CompletableFuture<Duration> left(String name, Duration negligible) {
        Duration own = left(name);
        if (own.compareTo(negligible) <= 0) {
            return CompletableFuture.completedFuture(own);
        }
        return coordination
                .query(Messages.queryMeasured(name), answer -> {
                    heard(answer);
                    return answer.isEmpty() ? Duration.ZERO : left(name);
                })
                .exceptionally(failure -> left(name));
    }

    private synchronized Duration left(String name) {
        Heard known = leases.get(name);
        return Duration.ofMillis(
                known == null ? 0 : known.leftAt(link.nanoTime()).millis());
    }

    private synchronized void reportLater() {
        if (!isReporting && !leases.isEmpty() && !coordination.isClosed()) {
            isReporting = true;
            link.schedule(REPORT_INTERVAL, () -> report(""));
        }
    }

    /** Proposes the measured remaining times of the leases whose names sort after this one, one batch at a time. */
    private void report(String after) {
        List<TimeLeft> batch = nextBatch(after);
        CompletableFuture<Bytes> answer = batch.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : coordination.propose(Messages.measured(batch));
        var _ = answer.whenComplete((areRunning, failure) -> {
            if (areRunning == null) {
                reported();
            } else {
                forget(batch, areRunning);
                report(batch.getLast().name());
            }
        });
    }

    /** Selects the next leases to report. Skips recent grants, so that a frequently run job causes no reports. */
    private synchronized List<TimeLeft> nextBatch(String after) {
        long now = link.nanoTime();
        List<TimeLeft> batch = new ArrayList<>();
        int chars = 0;
        for (Heard known : leases.tailMap(after, false).values()) {
            TimeLeft left = known.leftAt(now);
            if (left.millis() == 0 || now - known.at >= REPORT_INTERVAL.toNanos() / 2) {
                batch.add(left);
                chars += left.name().length() + 2 * Long.BYTES;
            }
            if (chars >= MAX_CHARS_PER_REPORT) {
                break;
            }
        }
        return batch;
    }

    private synchronized void forget(List<TimeLeft> batch, Bytes areRunning) {
        for (int i = 0; i < batch.size(); i++) {
            TimeLeft report = batch.get(i);
            Heard known = leases.get(report.name());
            if (areRunning.at(i) == 0 && known != null && known.left.revision() == report.revision()) {
                leases.remove(report.name());
            }
        }
    }

    /**
     * Ends a round of reports. A read-only process drops its measurements: it can neither report nor acquire leases.
     */
    private synchronized void reported() {
        if (link.isReadOnly()) {
            leases.clear();
        }
        isReporting = false;
        reportLater();
    }
}
