package io.raftkit.system.mistakes;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** The mistakes that can be made in any procedure on hosts. */
enum JobSlip {
    SKIPPED,
    REPEATED,
    /** The step comes after the next one. */
    SWAPPED,
    /** The job is interrupted, and the procedure goes on. */
    INTERRUPTED,
    /** The job is interrupted, and the procedure is forgotten. */
    ABANDONED,
    /** The job is interrupted, and before it is repeated, all dead hosts return and another restarts. */
    HOSTS_RETURN,
    /** A second operator runs the same job, or another one. */
    TWO_AT_ONCE,
    /** One of {@link JobStep#mistakes}, such as a wrong host or backup. */
    PECULIAR;

    /** Returns the steps with one more slip. */
    static List<JobStep> addTo(List<JobStep> steps, FleetOperator operator, Dice dice) {
        JobSlip slip = dice.oneIn(5) ? PECULIAR : dice.oneOf(List.of(values())); // it has the most variants
        List<Integer> places = IntStream.range(0, steps.size())
                .filter(at -> slip.fits(steps, at))
                .boxed()
                .toList();
        if (places.isEmpty()) {
            return steps.isEmpty() ? steps : addTo(steps, operator, dice);
        }
        int at = dice.oneOf(places);
        operator.journal().note("SLIP " + slip + ": " + steps.get(at).text());
        List<JobStep> changed = new ArrayList<>(steps);
        slip.changeFirst(changed.subList(at, changed.size()), operator, dice);
        return changed;
    }

    private boolean fits(List<JobStep> steps, int at) {
        return switch (this) {
            case SKIPPED, REPEATED -> true;
            case SWAPPED -> at + 1 < steps.size();
            case INTERRUPTED, ABANDONED, HOSTS_RETURN, TWO_AT_ONCE ->
                !steps.get(at).command().isEmpty();
            case PECULIAR -> !steps.get(at).mistakes().isEmpty();
        };
    }

    private void changeFirst(List<JobStep> steps, FleetOperator operator, Dice dice) {
        JobStep step = steps.remove(0);
        Fleet fleet = operator.fleet();
        Fleet.Host host = dice.oneOf(fleet.hosts());
        int task = 1 + dice.below(2);
        JobStep interrupted =
                JobStep.of(step.text() + ", until task " + task, () -> operator.interrupt(step.command(), task));
        switch (this) {
            case SKIPPED -> {}
            case REPEATED -> steps.addAll(0, List.of(step, step));
            case SWAPPED -> steps.add(1, step);
            case INTERRUPTED -> steps.add(0, interrupted);
            case ABANDONED -> {
                steps.clear();
                steps.add(interrupted);
            }
            case HOSTS_RETURN -> {
                JobStep start = JobStep.of("stop " + host + ", and start all hosts", () -> {
                    fleet.stop(host);
                    fleet.hosts().forEach(fleet::start);
                });
                steps.addAll(0, List.of(interrupted, start, step));
            }
            case TWO_AT_ONCE -> {
                String other = dice.oneIn(2)
                        ? step.command()
                        : "host " + dice.oneOf(List.of("drain ", "fill ", "clean ")) + host;
                steps.add(
                        0,
                        JobStep.of(step.text() + ", beside " + other, () -> runBoth(step.command(), other, operator)));
            }
            case PECULIAR -> steps.add(0, dice.oneOf(step.mistakes()));
        }
    }

    private static void runBoth(String first, String second, FleetOperator operator) {
        String without = " --without=" + Fleet.names(operator.fleet().stopped());
        CompletableFuture<Exit> beside =
                CompletableFuture.supplyAsync(() -> operator.run(second + without), work -> new Thread(work).start());
        operator.run(first);
        beside.join();
    }
}
