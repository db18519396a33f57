package io.raftkit.system.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;

/**
 * One seed on hosts: a procedure with slips, in which the operator goes on past refusals, and then the same by the
 * book, which must succeed and leave all groups healthy. The seed decides the steps, but not the timing.
 */
final class JobScenario {
    private static final int GROUPS = 6;

    private JobScenario() {}

    /** Returns the journal. A failure has it in its message, with the command that replays the seed. */
    static String run(long seed, Path directory) throws Exception {
        JobProcedure procedure = List.of(JobProcedure.values()).get(Math.floorMod(seed, JobProcedure.values().length));
        try (FleetOperator operator = new FleetOperator(directory, /* usesTls= */ false, /* writesPerSecond= */ 15)) {
            Journal journal = operator.journal();
            try {
                journal.note("seed " + seed + ": " + procedure);
                perform(procedure, operator, new Dice(seed));
                return journal.toString();
            } catch (AssertionError | Exception e) {
                journal.note("at the failure:\n" + operator.run("group list").output());
                throw new AssertionError(e + "\n" + journal + Scenario.replay("jobs*", seed), e);
            }
        }
    }

    private static void perform(JobProcedure procedure, FleetOperator operator, Dice dice) throws Exception {
        FleetOracle oracle = new FleetOracle(operator);
        operator.begin(GROUPS);
        List<JobStep> byTheBook = new JobPlan(operator, dice).prepare(procedure);
        List<JobStep> slipped = JobSlip.addTo(byTheBook, operator, dice);
        for (JobStep step : dice.oneIn(3) ? JobSlip.addTo(slipped, operator, dice) : slipped) {
            operator.journal().note("  " + step.text());
            step.action().call();
        }
        oracle.requireSafeOrNamed();

        operator.journal().note("start and undrain all hosts, and follow the book");
        Fleet fleet = operator.fleet();
        fleet.hosts().forEach(fleet::start);
        fleet.running().forEach((host, running) -> {
            if (running.isDrained()) {
                operator.require("host undrain " + host);
            }
        });
        for (JobStep step : byTheBook) {
            operator.journal().note("  " + step.text());
            assertThat(step.action().call())
                    .as("without a slip, %s succeeds", step.text())
                    .isTrue();
        }
        oracle.requireHealthy();
    }
}
