package io.raftkit.transport.netty.wire;

import io.raftkit.error.TransportException;
import io.raftkit.libraries.DirectMemory;
import io.raftkit.libraries.Library;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Risk;
import io.raftkit.phrases.Log;
import io.raftkit.spi.RiskSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The log of one transport. A problem that recurs with every attempt is logged when it starts, when its reason changes,
 * and every ten minutes while it lasts.
 *
 * <p>Thread-safe. It remembers a limited number of problems, because any client can cause new ones.
 */
public final class TransportLog implements RiskSource {
    private static final Log LOG = Log.named("io.raftkit.transport.netty.NettyTransport");
    private static final int MAX_PROBLEMS = 256;
    private static final long REMINDER_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final long NORMAL_RESTART_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final String prefix;
    private final Consumer<String> warnings;
    private final LongSupplier nanoTime;
    private final Consumer<Throwable> onLinkageError;
    private final LongAdder errors = new LongAdder();
    private final Map<String, Reported> risks = new ConcurrentSkipListMap<>();

    private record Reported(Risk risk, long at, long validNanos) {}

    /**
     * The reason and time of the last warning; or no reason, and the time when {@link #warnIfLasting} began to wait.
     */
    private record Problem(@Nullable String reason, long at) {}

    /** The problems by subject. */
    private final Map<String, Problem> problems = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Problem> eldest) {
            return size() > MAX_PROBLEMS;
        }
    };

    /** A log whose lines begin with {@code server}. */
    public TransportLog(String server) {
        this(server, LOG::warn);
    }

    /** A log that passes warnings to {@code warnings} instead of the logger. */
    public TransportLog(String server, Consumer<String> warnings) {
        this(server, warnings, System::nanoTime);
    }

    /**
     * A log that passes warnings to {@code warnings} instead of the logger, and reads the time from {@code nanoTime}.
     */
    public TransportLog(String server, Consumer<String> warnings, LongSupplier nanoTime) {
        this(server, warnings, nanoTime, cause -> {});
    }

    private TransportLog(
            String server, Consumer<String> warnings, LongSupplier nanoTime, Consumer<Throwable> onLinkageError) {
        this.onLinkageError = onLinkageError;
        this.prefix = server + ": ";
        this.warnings = warnings;
        this.nanoTime = nanoTime;
    }

    /**
     * A log that also tells {@code onLinkageError} of each {@link LinkageError}, which would recur on every connection.
     */
    public static TransportLog reportingLinkageErrors(String server, Consumer<Throwable> onLinkageError) {
        return new TransportLog(server, LOG::warn, System::nanoTime, onLinkageError);
    }

    public void debug(String text) {
        LOG.debug("{}{}", prefix, Endpoint.printable(text));
    }

    public void info(String text) {
        LOG.info("{}{}", prefix, Endpoint.printable(text));
    }

    public void warn(String text) {
        warnings.accept(prefix + Endpoint.printable(text));
    }

    public void error(String text, @Nullable Throwable cause) {
        errors.increment();
        if (cause != null && Library.isLinkageError(cause)) {
            String explanation = Library.explain(cause).orElse(text + ": " + cause);
            LOG.error("{}{}", prefix, explanation, cause);
            onLinkageError.accept(new TransportException(explanation, cause));
        } else if (cause != null && DirectMemory.isExhausted(cause)) {
            LOG.error(
                    "{}{}: no direct memory is left: {}", prefix, Endpoint.printable(text), DirectMemory.ADVICE, cause);
        } else {
            LOG.error("{}{}", prefix, Endpoint.printable(text), cause);
        }
    }

    /** Runs a task of an event loop, and reports its failure, which Netty would only log, or hide in a future. */
    public void guard(Runnable task) {
        try {
            task.run();
        } catch (Throwable e) {
            error("a task of the network thread has failed", e);
        }
    }

    /** The number of unexpected internal errors. No input from a peer should be able to cause one. */
    public long errors() {
        return errors.sum();
    }

    /** Warns, unless the last warning about {@code subject} gave the same reason less than ten minutes ago. */
    public void warnOnce(String subject, String reason) {
        long now = nanoTime.getAsLong();
        synchronized (problems) {
            Problem last = problems.get(subject);
            if (last != null && reason.equals(last.reason) && now - last.at < REMINDER_NANOS) {
                return;
            }
            problems.put(subject, new Problem(reason, now));
        }
        warn(subject + ": " + reason);
    }

    /**
     * Like {@link #warnOnce}, for a problem that is normal while a server starts or restarts: it is logged at DEBUG
     * until it has lasted for a minute. Returns whether the problem is new.
     */
    public boolean warnIfLasting(String subject, String reason) {
        long now = nanoTime.getAsLong();
        Problem known;
        synchronized (problems) {
            known = problems.putIfAbsent(subject, new Problem(null, now));
        }
        if (known == null) {
            debug(subject + ": " + reason);
        } else if (known.reason != null || now - known.at >= NORMAL_RESTART_NANOS) {
            warnOnce(subject, reason);
        }
        return known == null;
    }

    /**
     * Like {@link #warnOnce}, and also reports a risk until it is {@link #resolved}. The subject must not come from
     * untrusted input, because the number of risks is not bounded.
     */
    public void risk(Risk.Kind kind, String subject, String reason) {
        report(kind, subject, reason, Long.MAX_VALUE);
    }

    /** Like {@link #risk}, for a problem without a clear end: it counts until it has not recurred for a minute. */
    public void recurringRisk(String subject, String reason) {
        report(Risk.Kind.OTHER, subject, reason, TimeUnit.MINUTES.toNanos(1));
    }

    private void report(Risk.Kind kind, String subject, String reason, long validNanos) {
        Risk risk = new Risk(kind, prefix + Endpoint.printable(subject + ": " + reason));
        risks.put(subject, new Reported(risk, nanoTime.getAsLong(), validNanos));
        warnOnce(subject, reason);
    }

    /** Ends the problem with {@code subject}: the next one is logged, even if its reason is the same. */
    public void resolved(String subject) {
        risks.remove(subject);
        synchronized (problems) {
            problems.remove(subject);
        }
    }

    @Override
    public List<Risk> risks() {
        risks.values().removeIf(each -> nanoTime.getAsLong() - each.at() >= each.validNanos());
        return risks.values().stream().map(Reported::risk).toList();
    }
}
