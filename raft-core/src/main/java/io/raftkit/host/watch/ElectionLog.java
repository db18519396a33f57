package io.raftkit.host.watch;

import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.phrases.Log;
import io.raftkit.spi.EventLoop;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the log output readable when hundreds of groups change at once. The first {@link #MAX_LINES} lines in 10 s keep
 * their level. Further lines go to DEBUG, and then at most one line a second sums up the groups. Thread-safe.
 */
final class ElectionLog {
    private static final Log LOG = Log.of(ElectionLog.class);

    static final int MAX_LINES = 20;
    private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long SUMMARY_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The category under which {@link #summarize} counts a replica. */
    enum Standing {
        LEADER,
        FOLLOWER,
        WITHOUT_LEADER;

        static Standing of(NodeStatus status) {
            if (status.leader() == null) {
                return WITHOUT_LEADER;
            }
            return status.isLeader() ? LEADER : FOLLOWER;
        }
    }

    private final NodeId self;
    private final EventLoop clock;
    private final Map<Standing, Integer> replicas = new EnumMap<>(Standing.class);
    private long windowBegunAt;
    private int lines;
    private long lowered;
    private long firstLoweredAt;

    ElectionLog(NodeId self, EventLoop clock) {
        this.self = self;
        this.clock = clock;
        this.windowBegunAt = clock.nanoTime();
    }

    synchronized void count(Standing standing, int change) {
        replicas.merge(standing, change, Integer::sum);
    }

    /** The number of running replicas. */
    synchronized int replicas() {
        return replicas.values().stream().mapToInt(Integer::intValue).sum();
    }

    /** Whether the next line may be logged at its normal level, rather than at DEBUG. */
    synchronized boolean mayLog() {
        long now = clock.nanoTime();
        if (now - windowBegunAt >= WINDOW_NANOS) {
            windowBegunAt = now;
            lines = 0;
        }
        if (lines < MAX_LINES) {
            lines++;
            return true;
        }
        if (lowered++ == 0) {
            firstLoweredAt = now;
        }
        return false;
    }

    /** Logs how many groups this host leads and follows, once a second has passed since a line was lowered to DEBUG. */
    synchronized void summarize() {
        if (lowered > 0 && clock.nanoTime() - firstLoweredAt >= SUMMARY_NANOS) {
            LOG.info(
                    "host {} leads {} groups, follows in {} and knows no leader in {}; {} more lines of its groups are"
                            + " logged at DEBUG",
                    self,
                    replicas.getOrDefault(Standing.LEADER, 0),
                    replicas.getOrDefault(Standing.FOLLOWER, 0),
                    replicas.getOrDefault(Standing.WITHOUT_LEADER, 0),
                    lowered);
            lowered = 0;
        }
    }
}
