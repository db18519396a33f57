package io.raftkit.runtime;

import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.PreStartServices;
import io.raftkit.runtime.request.ReadQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a busy apply loop from a hung one, which makes a leader hand over: commands are committed meanwhile, but
 * clients get no results. The loop is only busy while it goes from one entry or query to the next, and during a query
 * that has run for less than {@code requestTimeout}. Another leader would get the same work.
 */
final class ApplyWatch {
    private static final Logger LOG = LoggerFactory.getLogger(ApplyWatch.class);

    private final NodeSettings settings;
    private final PreStartServices early;
    private final NodeComponent node;
    private final ReadQueue reads;

    /** As of the last {@link #progress}, on the watching thread. The query may have ended since. */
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

    /** Also changes when a query ends or is late, so that the loop is reported again if it stays blocked. */
    private long progress() {
        isBusy = isInTimelyQuery();
        long commands = node.applier().lastApplied() + node.proposals().shedCommands();
        return 2 * (commands + reads.begunReads()) + (isBusy ? 1 : 0);
    }

    /** The time counts from the query's beginning: a wait for other queries is overload, and no fault. */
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
                    "{} is held up by a query: answer it with captureQuery, which each wrapper must pass on", settings);
        } else if (early.availability().isLeader()) {
            var unused = node.changes().transferLeadership(null, false);
        }
    }
}
