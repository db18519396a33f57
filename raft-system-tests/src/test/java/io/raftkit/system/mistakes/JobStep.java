package io.raftkit.system.mistakes;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/**
 * One line of a procedure on hosts.
 *
 * @param command the arguments of {@code raftkit}; empty if the step does something else
 * @param action returns false if it is refused
 * @param mistakes what may be done instead, beside the slips that fit any step
 */
record JobStep(String text, String command, Callable<Boolean> action, List<JobStep> mistakes) {
    static JobStep of(String text, Runnable action) {
        return new JobStep(text, "", Executors.callable(action, true), List.of());
    }

    static JobStep job(FleetOperator operator, String command) {
        return new JobStep(command, command, () -> operator.run(command).isSuccess(), List.of());
    }

    JobStep orByMistake(JobStep... instead) {
        return new JobStep(
                text,
                command,
                action,
                Stream.concat(mistakes.stream(), Stream.of(instead)).toList());
    }
}
