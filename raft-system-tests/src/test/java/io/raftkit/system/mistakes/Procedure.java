package io.raftkit.system.mistakes;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * The procedures of the manual. Each begins with three healthy members and, without a slip, must end with three.
 *
 * <p>To add one, add a constant and a method that lists its steps. Every {@link Slip} then applies to it, and the build
 * runs one more seed, which begins with it.
 */
enum Procedure {
    ROLLING_RESTART(Maintenance::rollingRestart),
    RESTART_OF_ALL(Maintenance::restartAll),
    REPLACE_SERVER(Maintenance::replaceServer),
    LOST_DISK(Maintenance::lostDisk),
    FOUNDER_LOSES_DISK(Maintenance::founderLosesDisk, setup -> !setup.neverBootstraps()),
    FAILING_SNAPSHOTS(Maintenance::failingSnapshots),
    DAMAGED_SNAPSHOT(Maintenance::damagedSnapshot, Setup::hasHistory),
    EXPORT(Recoveries::export),
    RESTORE(Recoveries::restore),
    RECOVER(Recoveries::recover),
    RESTORE_ON_ALL(Recoveries::restoreOnAll),
    GO_BACK(Recoveries::goBack, Setup::hasHistory),
    IMPORT(Recoveries::importRows),
    MISSING_MOUNTS(Maintenance::missingMounts, Setup::neverBootstraps),
    DIFFERING_REPLICA(Maintenance::differingReplica, Setup::keepsLog),
    DAMAGED_STATE(Maintenance::damagedState, Setup::hasStateOnDisk),
    MOVE_TO_SQLITE_AND_BACK(OwnStores::moveThereAndBack),
    RESTORE_ON_SQLITE(OwnStores::restore);

    @SuppressWarnings("ImmutableEnumChecker") // a method reference
    private final BiConsumer<Plan, Operator> steps;

    @SuppressWarnings("ImmutableEnumChecker")
    private final Predicate<Setup> needs;

    Procedure(BiConsumer<Plan, Operator> steps) {
        this(steps, any -> true);
    }

    Procedure(BiConsumer<Plan, Operator> steps, Predicate<Setup> needs) {
        this.steps = steps;
        this.needs = needs;
    }

    boolean fits(Setup setup) {
        return needs.test(setup);
    }

    List<Step> plan(Operator operator, Dice dice) {
        Plan plan = new Plan(operator, dice);
        steps.accept(plan, operator);
        return plan.steps();
    }
}
