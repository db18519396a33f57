package io.raftkit.testkit.simulation.cluster;

import io.raftkit.testkit.simulation.observation.FaultId;
import io.raftkit.testkit.simulation.observation.FaultKind;
import io.raftkit.testkit.simulation.observation.InjectedFault;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which faults of a run are injected. Every discrete fault, such as a crash, passes through this class, which
 * numbers it. A replay of a minimised run admits only the faults that the minimiser kept.
 *
 * <p>The same seed and the same faults give the same run. Fault injectors draw all random numbers before they ask for
 * admission, so that leaving out a fault changes the rest of the run as little as possible.
 */
public final class FaultSchedule {
    private final @Nullable Set<FaultId> kept;
    private final Map<FaultKind, Integer> counts = new EnumMap<>(FaultKind.class);
    private final List<InjectedFault> faults = new ArrayList<>();

    private FaultSchedule(@Nullable Set<FaultId> kept) {
        this.kept = kept;
    }

    /** Admits all faults. */
    public static FaultSchedule everything() {
        return new FaultSchedule(null);
    }

    /** Admits only these faults. */
    public static FaultSchedule only(Set<FaultId> kept) {
        return new FaultSchedule(Set.copyOf(kept));
    }

    /**
     * Numbers a fault, and decides whether it is injected.
     *
     * @param what describes the fault; evaluated later or never, so it must not depend on mutable state
     * @return the fault if it is admitted
     */
    public Optional<InjectedFault> admit(FaultKind kind, long now, Supplier<String> what) {
        FaultId id = new FaultId(kind, counts.merge(kind, 1, Integer::sum));
        if (kept != null && !kept.contains(id)) {
            return Optional.empty();
        }
        InjectedFault fault = new InjectedFault(id, now, what);
        faults.add(fault);
        return Optional.of(fault);
    }

    /** The admitted faults in order. */
    public List<InjectedFault> faults() {
        return Collections.unmodifiableList(faults);
    }
}
