package io.raftkit.client;

import java.util.List;

/**
 * What a {@link HostJob} would do now, as text for an operator. The wording may change.
 *
 * @param tasks one for each group or host that the job changes
 * @param waits conditions that should end by themselves, such as an election; further tasks may follow them
 * @param warnings weaknesses of the resulting placement, such as a group with its majority in one zone
 * @param obstacles problems that the operator must fix; the job would run its tasks and then fail
 */
public record JobPlan(List<String> tasks, List<String> waits, List<String> warnings, List<String> obstacles) {
    public JobPlan {
        tasks = List.copyOf(tasks);
        waits = List.copyOf(waits);
        warnings = List.copyOf(warnings);
        obstacles = List.copyOf(obstacles);
    }
}
