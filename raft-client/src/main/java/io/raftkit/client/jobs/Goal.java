package io.raftkit.client.jobs;

import io.raftkit.model.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** The desired state of a deployment, which a job works to reach. */
public interface Goal {
    /**
     * Plans the remaining work. Changes nothing; an exception ends the job.
     *
     * @param survey covers all hosts except the {@link #lost} ones, if the goal {@link #needsAllHosts}
     * @param failed the tasks that have failed in this run, for {@link Planner#avoid}
     */
    Plan plan(Survey survey, List<Task> failed);

    /**
     * Validates this goal against the job's first {@link Survey} of the hosts. Throws {@code InvalidRequestException}
     * if it is invalid.
     */
    default void check(Survey survey) {}

    /** Whether all hosts must answer. */
    default boolean needsAllHosts() {
        return true;
    }

    /** How long a job that has no tasks left waits for a pending condition, such as an election, to resolve. */
    default Duration maxWait() {
        return Duration.ofMinutes(1);
    }

    /** The hosts that the operator has declared lost. The job does not need an answer from them. */
    default Set<NodeId> lost() {
        return Set.of();
    }

    /** How many tasks run at a time. */
    default int concurrency() {
        return 4;
    }
}
