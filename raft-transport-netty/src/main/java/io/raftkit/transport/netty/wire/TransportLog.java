package io.raftkit.transport.netty.wire;

import io.raftkit.model.Endpoint;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log of one transport. A problem that recurs with every attempt is logged when it starts, when its reason changes,
 * and every ten minutes while it lasts.
 *
 * <p>Thread-safe. It remembers a limited number of problems, because any client can cause new ones.
 */
public final class TransportLog {
    private static final Logger LOG = LoggerFactory.getLogger("io.raftkit.transport.netty.NettyTransport");
    private static final int MAX_PROBLEMS = 256;
    private static final long REMINDER_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final String prefix;
    private final Consumer<String> warnings;
    private final LongSupplier nanoTime;
    private final LongAdder errors = new LongAdder();

    /** A logged problem. */
    private record Problem(String reason, long loggedAt) {}

    /** The last log of each problem, by subject. */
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

    /** A log that sends warnings elsewhere. */
    public TransportLog(String server, Consumer<String> warnings) {
        this(server, warnings, System::nanoTime);
    }

    /** A log that sends warnings elsewhere and reads another clock. */
    public TransportLog(String server, Consumer<String> warnings, LongSupplier nanoTime) {
        this.prefix = server + ": ";
        this.warnings = warnings;
        this.nanoTime = nanoTime;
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
        LOG.error("{}{}", prefix, Endpoint.printable(text), cause);
    }

    /** The number of failures that no peer should be able to cause. */
    public long errors() {
        return errors.sum();
    }

    /** Warns, unless the last warning about {@code subject} gave the same reason less than ten minutes ago. */
    public void warnOnce(String subject, String reason) {
        long now = nanoTime.getAsLong();
        synchronized (problems) {
            Problem last = problems.get(subject);
            if (last != null && last.reason.equals(reason) && now - last.loggedAt < REMINDER_NANOS) {
                return;
            }
            problems.put(subject, new Problem(reason, now));
        }
        warn(subject + ": " + reason);
    }

    /** Ends the problem with {@code subject}: the next one is logged, even if its reason is the same. */
    public void resolved(String subject) {
        synchronized (problems) {
            problems.remove(subject);
        }
    }
}
