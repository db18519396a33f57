package io.raftkit.testkit.simulation.minimiser;

import io.raftkit.testkit.simulation.cluster.SimulationFailure;
import io.raftkit.testkit.simulation.observation.FaultId;
import io.raftkit.testkit.simulation.observation.FaultKind;
import io.raftkit.testkit.simulation.observation.InjectedFault;
import io.raftkit.testkit.simulation.run.SimulationRun;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Searches for a shorter run that fails in the same way: shortens the fault phase, uses fewer clients, and leaves out
 * faults by delta debugging.
 *
 * <p>A shorter run counts only if it violates the same property. Leaving out a fault can change everything after it, so
 * the result is the shortest run found, not necessarily the shortest one that exists.
 */
public final class Minimiser {
    /**
     * The shortest run found.
     *
     * @param reduction the remaining faults and clients
     * @param faults the remaining faults in order
     * @param runs number of runs tried
     * @param isReproduced whether the original run failed again at all
     */
    public record Result(
            Reduction reduction,
            SimulationFailure failure,
            List<InjectedFault> faults,
            int runs,
            boolean isReproduced) {
        /** Describes in one phrase how far the run was minimised. */
        public String summary(FailedRun first) {
            return String.format(
                    "%d of %d faults in %d runs", faults.size(), first.faults().size(), runs);
        }

        /** Extends the report of the original failure by the minimised run. */
        public SimulationFailure explain(FailedRun first, String replay, Path page) {
            StringBuilder text =
                    new StringBuilder(String.valueOf(first.failure().getMessage()));
            if (!isReproduced) {
                text.append(String.format("  not reproducible: the same seed did not fail again%n"));
            }
            text.append(String.format(
                    Locale.ROOT,
                    "  minimised to %s; this run fails after %.6f s: %s%n",
                    summary(first),
                    failure.at() / NANOS_PER_SECOND,
                    failure.finding()));
            for (InjectedFault fault : faults.subList(0, Math.min(SHOWN, faults.size()))) {
                text.append(String.format(
                        Locale.ROOT, "%12.6f  %-10s %s%n", fault.at() / NANOS_PER_SECOND, fault.id(), fault.what()));
            }
            if (faults.size() > SHOWN) {
                text.append(String.format("%14s.. and %d more%n", "", faults.size() - SHOWN));
            }
            text.append(String.format(
                    "  replay the minimised run: %s%n  timeline of the minimised run: %s",
                    replay, page.toAbsolutePath()));
            SimulationFailure original = first.failure();
            return new SimulationFailure(
                    original.property(), original.finding(), original.at(), text.toString(), original.getCause());
        }
    }

    private static final double NANOS_PER_SECOND = 1e9;
    private static final int SHOWN = 60;

    private static final int MAX_RUNS = 400;
    private static final long MAX_EVENTS = 20_000_000;
    private static final int RUNS_PER_PROGRESS_LINE = 100;
    private static final double TIME_FACTOR = 1.25;

    private final Function<Reduction, SimulationRun> prepare;
    private final SimulationFailure original;
    private final Consumer<String> progress;
    private Result best;
    private int runs;
    private long events;

    private Minimiser(Function<Reduction, SimulationRun> prepare, Result first, Consumer<String> progress) {
        this.prepare = prepare;
        this.original = first.failure();
        this.best = first;
        this.progress = progress;
    }

    /**
     * Minimises a failed run.
     *
     * @param prepare prepares a run
     * @param failed the original run
     * @param progress receives a line of text now and then, as this takes as long as several hundred runs
     */
    public static Result minimise(
            Function<Reduction, SimulationRun> prepare,
            Reduction reduction,
            FailedRun failed,
            Consumer<String> progress) {
        Result first = new Result(reduction, failed.failure(), failed.faults(), 0, false);
        Minimiser minimiser = new Minimiser(prepare, first, progress);
        minimiser.minimise(failed.run());
        Result best = minimiser.best;
        return new Result(best.reduction(), best.failure(), best.faults(), minimiser.runs, best.isReproduced());
    }

    /** A run and its failure. */
    public record FailedRun(SimulationRun run, SimulationFailure failure) {
        List<InjectedFault> faults() {
            return List.copyOf(run.cluster().schedule().faults());
        }
    }

    private void minimise(SimulationRun failed) {
        if (!tryReduction(best.reduction().keeping(ids(best.faults())))) {
            return; // the failure does not follow from the seed
        }
        int before;
        do {
            before = best.faults().size();
            reduceTime(failed);
            reduceClients(failed.plan().clients());
            reduceFaults();
        } while (best.faults().size() < before && hasBudget());
    }

    /** Shortens the fault phase if the run failed after it. */
    private void reduceTime(SimulationRun failed) {
        if (original.at() > failed.faultPhaseEnd()) {
            List<InjectedFault> faults = best.faults();
            long end = best.reduction().nanos() == 0
                    ? failed.faultPhaseEnd()
                    : best.reduction().nanos();
            long last = faults.isEmpty() ? 0 : faults.getLast().at();
            while (end - last > end / 16 && tryReduction(best.reduction().until(last + (end - last) / 2))) {
                end = best.reduction().nanos();
            }
        }
    }

    private void reduceClients(int planned) {
        int clients =
                best.reduction().clients() == 0 ? planned : best.reduction().clients();
        boolean found = false;
        for (int fewer = 1; fewer < clients && !found; fewer *= 2) {
            found = tryReduction(best.reduction().withClients(fewer));
        }
    }

    /** Tries to leave out all faults, then each kind, then ever smaller groups down to single faults. */
    private void reduceFaults() {
        if (tryReduction(best.reduction().keeping(Set.of()))) {
            return;
        }
        for (FaultKind kind : FaultKind.values()) {
            List<InjectedFault> others = new ArrayList<>(best.faults());
            if (others.removeIf(fault -> fault.id().kind() == kind)) {
                var _ = tryReduction(best.reduction().keeping(ids(others)));
            }
        }
        int size = Math.max(1, best.faults().size() / 2);
        boolean again = true;
        while (again && hasBudget()) {
            boolean dropped = dropParts(size);
            again = size > 1 || dropped;
            size = Math.max(1, Math.min(size / 2, best.faults().size() / 2));
        }
    }

    /**
     * Tries to leave out each group of {@code size} consecutive faults; returns whether any could be left out. Starts
     * with the last faults: they are the least likely cause, as they affect only the end of the run.
     */
    private boolean dropParts(int size) {
        boolean dropped = false;
        for (int end = best.faults().size(); end > 0 && hasBudget(); end -= size) {
            end = Math.min(end, best.faults().size());
            List<InjectedFault> kept = new ArrayList<>(best.faults());
            kept.subList(Math.max(0, end - size), end).clear();
            dropped |= tryReduction(best.reduction().keeping(ids(kept)));
        }
        return dropped;
    }

    private static Set<FaultId> ids(List<InjectedFault> faults) {
        Set<FaultId> ids = new LinkedHashSet<>();
        faults.forEach(fault -> ids.add(fault.id()));
        return ids;
    }

    private boolean hasBudget() {
        return runs < MAX_RUNS && events < MAX_EVENTS;
    }

    /** Replays the run under {@code reduction}; if it violates the same property, keeps it and returns true. */
    private boolean tryReduction(Reduction reduction) {
        if (!hasBudget()) {
            return false;
        }
        if (++runs % RUNS_PER_PROGRESS_LINE == 0) {
            progress.accept("minimising: " + best.faults().size() + " faults left after " + runs + " runs");
        }
        SimulationRun run = prepare.apply(reduction);
        try {
            run.runAtMost((long) (original.at() * TIME_FACTOR));
            return false;
        } catch (SimulationFailure failure) {
            boolean same = failure.property().equals(original.property());
            if (same) {
                FailedRun failed = new FailedRun(run, failure);
                Set<FaultId> kept = ids(failed.faults());
                best = new Result(reduction.keeping(kept), failure, failed.faults(), runs, true);
            }
            return same;
        } finally {
            events += run.cluster().time().events();
        }
    }
}
