package io.raftkit.runtime;

import io.raftkit.phrases.Log;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.PreStartServices;
import io.raftkit.runtime.request.ReadQueue;
import org.jspecify.annotations.Nullable;

/**
 * Detects a hung apply loop and makes a leader transfer its leadership, because commands would commit but clients would
 * get no results. A loop that is merely busy causes no transfer, since another leader would get the same work. The loop
 * counts as busy while it advances through entries and queries, or runs a query that has taken less than
 * {@code requestTimeout}.
 */
final class ApplyWatch {
    private static final Log LOG = Log.of(ApplyWatch.class);

    private final NodeSettings settings;
    private final PreStartServices early;
    private final NodeComponent node;
    private final ReadQueue reads;

    /** Whether a query within its timeout was running at the last {@link #progress}. Used on the watching thread. */
    private boolean isBusy;

    ApplyWatch(NodeSettings settings, PreStartServices early, NodeComponent node) {
        this.settings = settings;
        this.early = early;
        this.node = node;
        this.reads = node.reads().queue();
    }

    void start() {
        LoopWatch.of(node.loops().apply(), node.loops().disk())
                .start(settings.config().electionTimeout(), this::progress, this::heldUp);
    }

    /**
     * A value that changes whenever the apply loop advances. It also changes when a query ends or exceeds its timeout,
     * so that a loop that stays blocked is reported again.
     */
    private long progress() {
        isBusy = isInTimelyQuery();
        long commands =
                node.applier().lastApplied() + node.proposals().shedder().shedCommands();
        return 2 * (commands + reads.begunReads()) + (isBusy ? 1 : 0);
    }

    /**
     * Whether a query is running, for less than {@code requestTimeout} so far. Its time in the queue does not count,
     * because that indicates overload.
     */
    private boolean isInTimelyQuery() {
        return reads.timeInQuery()
                .filter(time -> time.compareTo(settings.config().requestTimeout()) < 0)
                .isPresent();
    }

    private void heldUp(@Nullable Throwable stack) {
        if (!early.lifecycle().isRunning() || node.condition().now().isRestoring()) {
            return;
        }
        early.reporter().applyingIsHeldUp(stack);
        node.healthWatch().resume();
        if (isBusy) {
            LOG.warn(
                    "{} is held up by a query, and applies no commands meanwhile. Answer slow queries with"
                            + " captureQuery, and let each wrapper of the state machine delegate that method",
                    settings);
        } else if (early.availability().isLeader()) {
            var _ = node.changes().transferLeadership(null, false);
        }
    }
}
