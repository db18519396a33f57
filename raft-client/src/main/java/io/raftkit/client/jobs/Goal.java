package io.raftkit.client.jobs;

import io.raftkit.model.NodeId;
import java.util.List;
import java.util.Set;

/** The state in which a job leaves a deployment. */
public interface Goal {
    /**
     * The work that is left. Changes nothing; an exception ends the job.
     *
     * @param survey has no gaps apart from the {@link #lost} hosts
     * @param failed the tasks that have failed in this run, for {@link Planner#avoid}
     */
    Plan plan(Survey survey, List<Task> failed);

    /** Throws an {@code InvalidRequestException} if the request does not fit the first survey. */
    default void check(Survey survey) {}

    /** Warnings about the request, from the first survey. */
    default List<String> doubts(Survey survey) {
        return List.of();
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
