package io.raftkit.host.loops;

import io.raftkit.model.GroupId;
import io.raftkit.model.HostLimits;
import io.raftkit.model.NodeId;
import io.raftkit.runtime.ThreadEventLoops;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.EventLoops;
import java.time.Duration;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;

/**
 * The event loops of a host and its groups. The raft loop comes from the transport. Each other loop of a group is a
 * {@link Lane} on one of four {@link Pool}s, so that slow work takes no threads from state machines:
 *
 * <pre>
 *   pool       loops
 *   apply      apply, events
 *   io         disk, bulk, commit
 *   snapshot   snapshot
 *   query      query
 * </pre>
 *
 * <p>If the host is given event loops, as in a simulation, there are no pools: all groups share one loop of each kind.
 */
public final class SharedLoops implements AutoCloseable {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(60);

    /** The minimum size of the I/O pool. Disk work mostly waits, so it needs threads even with few processors. */
    private static final int MIN_IO_THREADS = 4;

    /**
     * Caps the query pool. Each slow query counts as blocked and adds a thread, and hundreds of threads would starve
     * the raft loop.
     */
    private static final int QUERIES_PER_THREAD = 4;

    private final NodeId host;
    private final boolean isGiven;
    private final EventLoops own;
    private final EventLoop clock;
    private final EventLoop disk;
    private final EventLoop raft;
    private final Pool apply;
    private final Pool io;
    private final Pool snapshot;
    private final Pool query;

    /** The application-supplied loops that all groups share, by purpose. */
    private final Map<String, EventLoop> shared = new ConcurrentHashMap<>();

    /**
     * Creates loops that run on {@code given} or, if that is null, on the host's own thread pools.
     *
     * @param ofTransport opens the transport's own loop by its name, if the transport has one
     */
    public SharedLoops(
            NodeId host,
            HostLimits limits,
            @Nullable EventLoops given,
            Function<String, Optional<EventLoop>> ofTransport) {
        this.host = host;
        this.isGiven = given != null;
        this.own = given == null ? new ThreadEventLoops() : given;
        this.clock = own.open(host + "-timer");
        this.disk = new DeferredLoop(own.open(host + "-disk"), this::handOver);
        this.raft = ofTransport.apply(host + "-raft").orElseGet(() -> own.open(host + "-raft"));
        this.apply = pool("apply", limits.threads(), limits.maxThreads());
        this.io = pool("io", Math.max(MIN_IO_THREADS, limits.threads()), limits.maxThreads());
        this.snapshot = pool("snapshot", limits.maxSnapshots(), limits.maxThreads());
        int queryThreads = (int) Math.min(limits.maxThreads(), (long) QUERIES_PER_THREAD * limits.threads());
        this.query = pool("query", limits.threads(), queryThreads);
    }

    private Pool pool(String purpose, int parallelism, int maxThreads) {
        return new Pool("raftkit-" + host + "-" + purpose, parallelism, maxThreads, clock, this::handOver);
    }

    /**
     * Wakes another thread. The raft loop first steps the other groups that wait for it, so that one wake-up and one
     * sync serve all of them. A thread that is woken for each group preempts the raft loop, and soon parks again.
     */
    private void handOver(Runnable wake) {
        if (raft.isCurrentThread()) {
            raft.execute(wake);
        } else {
            wake.run();
        }
    }

    /** The raft loop of all groups. */
    public EventLoop raft() {
        return raft;
    }

    /** The loop that writes the shared log. */
    public EventLoop disk() {
        return disk;
    }

    /** The loops of the host itself, with a thread each. */
    public EventLoops own() {
        return own;
    }

    /**
     * The loop that keeps the timers of the pools. Its tasks must not block. Its {@link EventLoop#executeApart} serves
     * all groups.
     */
    public EventLoop clock() {
        return clock;
    }

    /**
     * Creates the event loops for a group's node, which uses them from its start until it closes.
     *
     * @param ownsApplyThread whether the apply loop is a thread instead of a lane, for transactions that belong to one
     */
    public EventLoops view(GroupId group, boolean ownsApplyThread) {
        return new View(group.toString(), ownsApplyThread && !isGiven);
    }

    /** Stops the pools and the host's own loops. Call this once all {@linkplain #view views} are closed. */
    @Override
    public void close() {
        query.close();
        snapshot.close();
        apply.close();
        io.close();
        own.close();
    }

    private GroupLoop open(String group, String name) {
        String purpose = name.substring(name.lastIndexOf('-') + 1);
        if (isGiven) {
            return new LoopView(name, shared.computeIfAbsent(purpose, each -> own.open(host + "-groups-" + each)));
        }
        Pool pool = switch (purpose) {
            case "disk", "bulk", "commit" -> io;
            case "snapshot" -> snapshot;
            case "query" -> query;
            default -> apply;
        };
        return new Lane(name, group, pool, clock);
    }

    private final class View implements EventLoops {
        private final String group;
        private final boolean ownsApplyThread;
        private final EventLoops thread = new ThreadEventLoops();
        private volatile @Nullable EventLoop onThread;

        /** The open loops, newest first, which is the order for closing them. */
        private final Deque<GroupLoop> loops = new ConcurrentLinkedDeque<>();

        View(String group, boolean ownsApplyThread) {
            this.group = group;
            this.ownsApplyThread = ownsApplyThread;
        }

        @Override
        public EventLoop open(String name) {
            if (ownsApplyThread && name.endsWith("-apply")) {
                EventLoop opened = thread.open(name);
                opened.execute(() -> MDC.put(Lane.MDC_KEY, group));
                onThread = opened;
                return opened;
            }
            GroupLoop loop = SharedLoops.this.open(group, name);
            loops.addFirst(loop);
            return loop;
        }

        @Override
        public void await(CompletionStage<?> stage, Duration most) {
            EventLoop apart = onThread;
            if (loops.stream().noneMatch(EventLoop::isCurrentThread) && (apart == null || !apart.isCurrentThread())) {
                own.await(stage, most);
            }
        }

        @Override
        public boolean pause(Duration time) {
            return own.pause(time);
        }

        @Override
        public boolean runWithin(Runnable task, Duration most) {
            return own.runWithin(task, most);
        }

        /** Closes the group's loops. In a simulation, where waiting is impossible, queued tasks are dropped. */
        @Override
        public void close() {
            thread.close(); // first, because its tasks may add tasks to the lanes
            boolean isInterrupted = Thread.interrupted();
            long begun = clock.nanoTime();
            for (GroupLoop loop : loops) {
                if (isGiven) {
                    CompletableFuture<Void> reached = new CompletableFuture<>();
                    loop.execute(() -> reached.complete(null));
                    await(reached, CLOSE_TIMEOUT.minusNanos(clock.nanoTime() - begun));
                    isInterrupted |= Thread.interrupted();
                }
                isInterrupted |= loop.close(CLOSE_TIMEOUT.toNanos() - (clock.nanoTime() - begun));
            }
            loops.clear();
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
