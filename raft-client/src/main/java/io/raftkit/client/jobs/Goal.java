package io.raftkit.client.jobs;

import io.raftkit.model.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** The state in which a job leaves a deployment. */
public interface Goal {
    /**
     * The work that is left. Changes nothing; an exception ends the job.
     *
     * @param survey has no gaps apart from the {@link #lost} hosts, if the goal {@link #needsAllHosts}
     * @param failed the tasks that have failed in this run, for {@link Planner#avoid}
     */
    Plan plan(Survey survey, List<Task> failed);

    /** Throws an {@code InvalidRequestException} if the request does not fit the first survey. */
    default void check(Survey survey) {}

    /** If false, the survey may have gaps, and hosts of releases that know no steps. */
    default boolean needsAllHosts() {
        return true;
    }

    /** How long the job waits without tasks, while none of its waits ends. */
    default Duration maxWait() {
        return Duration.ofMinutes(1);
    }

    /** The hosts that need not answer. */
    default Set<NodeId> lost() {
        return Set.of();
    }

    /** How many tasks run at a time. */
    default int concurrency() {
        return 4;
    }
}
