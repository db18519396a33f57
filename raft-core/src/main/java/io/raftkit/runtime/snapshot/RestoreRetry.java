package io.raftkit.runtime.snapshot;

import io.raftkit.phrases.Log;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.state.ConditionTracker;
import io.raftkit.runtime.state.ReplicaCondition;
import io.raftkit.spi.EventLoop;
import jakarta.inject.Inject;

/**
 * Repeats a restore that could not begin because the snapshot store is unavailable. Meanwhile the replica counts as
 * being restored, so nothing reads or changes its state. Used on the apply loop, which it never blocks.
 */
@NodeScope
public final class RestoreRetry {
    private static final Log LOG = Log.of(RestoreRetry.class);

    /** The longest pause between two attempts, in election timeouts. */
    private static final int MAX_PAUSE_TIMEOUTS = 8;

    private final NodeSettings settings;
    private final StateCommitter committer;
    private final ConditionTracker condition;
    private final Lifecycle lifecycle;
    private final EventLoop apply;
    private volatile Runnable onFailure = () -> {};

    @Inject
    RestoreRetry(
            NodeSettings settings,
            StateCommitter committer,
            ConditionTracker condition,
            Lifecycle lifecycle,
            NodeLoops loops) {
        this.settings = settings;
        this.committer = committer;
        this.condition = condition;
        this.lifecycle = lifecycle;
        this.apply = loops.apply();
    }

    /**
     * Runs a task that may replace the state, between two commits of a state on disk. Runs it again, with a backoff,
     * for as long as it throws {@link SnapshotReader.UnavailableException}.
     */
    public void run(Runnable restore) {
        attempt(restore, 0);
    }

    /** Sets the task that runs after each failed attempt. */
    public void onFailure(Runnable task) {
        onFailure = task;
    }

    private void attempt(Runnable restore, long lastPause) {
        committer.whenIdle(() -> {
            try {
                restore.run();
                if (lastPause > 0) {
                    condition.storeFails(null);
                }
            } catch (SnapshotReader.UnavailableException e) {
                if (condition.storeFailure().isEmpty()) {
                    LOG.warn(
                            "{} cannot open the snapshot that it needs, and keeps trying: {}",
                            settings,
                            e.getMessage());
                }
                condition.storeFails(e.getMessage());
                condition.change(ReplicaCondition::restoring);
                onFailure.run();
                long longest =
                        MAX_PAUSE_TIMEOUTS * settings.config().electionTimeout().toNanos();
                long pause = Math.min(
                        2 * lastPause + settings.config().heartbeatInterval().toNanos(), longest);
                apply.schedule(pause, lifecycle.guard(() -> attempt(restore, pause)));
            }
        });
    }
}
