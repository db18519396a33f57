package io.raftkit.runtime.node;

import io.raftkit.spi.EventLoop;
import jakarta.inject.Inject;
import java.util.ArrayList;
import java.util.List;

/**
 * Lets the periodic tasks of a node pause while its group is quiet, that is, idle and relying on host heartbeats. The
 * tasks then have no timers: they run when the group wakes, and otherwise with its slow heartbeat. A standalone node is
 * never quiet. On the raft loop, unless stated.
 */
@NodeScope
public final class QuietTime {
    private final EventLoop raft;
    private final long minInterval;
    private List<Runnable> paused = new ArrayList<>();
    private long ranAt;
    private volatile boolean isQuiet;

    @Inject
    public QuietTime(NodeLoops loops, NodeSettings settings) {
        this.raft = loops.raft();
        this.minInterval = settings.config().electionTimeout().toNanos() / 2; // skips bursts of responses
    }

    /** Whether the core was quiet after its latest step. From any thread. */
    public boolean isQuiet() {
        return isQuiet;
    }

    /** Runs a task once: when the group wakes, or at a later slow heartbeat. Call it only while the group is quiet. */
    public void pause(Runnable task) {
        paused.add(task);
    }

    /**
     * Records whether the core is quiet after its steps. Runs the paused tasks if it has woken, or has stayed quiet for
     * half an election timeout since they last ran.
     */
    public void stepped(boolean isQuietNow) {
        if (isQuietNow && !isQuiet) {
            isQuiet = true;
            ranAt = raft.nanoTime();
        } else if (isQuiet && (!isQuietNow || raft.nanoTime() - ranAt >= minInterval)) {
            isQuiet = isQuietNow;
            runPaused();
        }
    }

    /** Runs the paused tasks now. */
    public void runPaused() {
        List<Runnable> due = paused;
        paused = new ArrayList<>();
        ranAt = raft.nanoTime();
        due.forEach(Runnable::run);
    }
}
