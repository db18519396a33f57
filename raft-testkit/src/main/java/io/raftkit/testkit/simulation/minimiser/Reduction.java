package io.raftkit.testkit.simulation.minimiser;

import io.raftkit.testkit.simulation.cluster.FaultSchedule;
import io.raftkit.testkit.simulation.observation.FaultId;
import io.raftkit.testkit.simulation.observation.FaultKind;
import io.raftkit.testkit.simulation.run.RunPlan;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The part of a run that a replay keeps. Its text form is, for example,
 * {@code crash1,late3-17,clients=2,nanos=12300000}.
 *
 * @param faults faults to keep; null for all
 * @param clients number of clients to keep; 0 for all
 * @param nanos virtual time at which the fault phase ends; 0 for the time that the seed gave
 */
public record Reduction(@Nullable Set<FaultId> faults, int clients, long nanos) {
    /** Keeps the whole run. */
    public static final Reduction NONE = new Reduction(null, 0, 0);

    private static final String NO_FAULTS = "none";
    private static final String CLIENTS = "clients=";
    private static final String NANOS = "nanos=";

    /** Keeps only these faults. */
    public Reduction keeping(Set<FaultId> kept) {
        return new Reduction(kept, clients, nanos);
    }

    /** Keeps only this number of clients. */
    Reduction withClients(int number) {
        return new Reduction(faults, number, nanos);
    }

    /** Ends the fault phase at this virtual time. */
    Reduction until(long end) {
        return new Reduction(faults, clients, end);
    }

    /** Applies the number of clients and the end of the fault phase to a plan. */
    public RunPlan applyTo(RunPlan plan) {
        RunPlan fewer = clients == 0 ? plan : plan.withClients(clients);
        return nanos == 0 ? fewer : fewer.until(nanos);
    }

    /** Creates a schedule that admits only the kept faults. */
    public FaultSchedule schedule() {
        return faults == null ? FaultSchedule.everything() : FaultSchedule.only(faults);
    }

    /**
     * Parses the result of {@link #toString}.
     *
     * @throws IllegalArgumentException if {@code text} has another format
     */
    public static Reduction parse(String text) {
        Reduction reduction = NONE;
        Set<FaultId> faults = new TreeSet<>();
        List<String> parts = List.of(text.split(",", -1));
        for (String part : parts) {
            try {
                if (part.startsWith(CLIENTS)) {
                    reduction = reduction.withClients(Integer.parseInt(part.substring(CLIENTS.length())));
                } else if (part.startsWith(NANOS)) {
                    reduction = reduction.until(Long.parseLong(part.substring(NANOS.length())));
                } else if (!part.equals(NO_FAULTS)) {
                    parseFaults(part, faults);
                }
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "'" + part + "' is not a part of a run; expected for example crash1, late3-17 or clients=2", e);
            }
        }
        boolean saysFaults = !faults.isEmpty() || parts.contains(NO_FAULTS);
        return saysFaults ? reduction.keeping(faults) : reduction;
    }

    private static void parseFaults(String part, Set<FaultId> faults) {
        String kind = part.replaceFirst("\\d+(-\\d+)?$", "");
        String[] range = part.substring(kind.length()).split("-", -1);
        int first = Integer.parseInt(range[0]);
        int last = Integer.parseInt(range[range.length - 1]);
        for (int ordinal = first; ordinal <= last; ordinal++) {
            faults.add(new FaultId(FaultKind.valueOf(kind.toUpperCase(Locale.ROOT)), ordinal));
        }
    }

    @Override
    public String toString() {
        StringJoiner text = new StringJoiner(",");
        if (faults != null) {
            ranges(faults).forEach((first, last) -> {
                boolean one = first.equals(last);
                text.add(one ? first.toString() : first + "-" + last.ordinal());
            });
            if (faults.isEmpty()) {
                text.add(NO_FAULTS);
            }
        }
        if (clients > 0) {
            text.add(CLIENTS + clients);
        }
        if (nanos > 0) {
            text.add(NANOS + nanos);
        }
        return text.toString();
    }

    /** Groups faults with consecutive numbers: maps the first of each group to the last. */
    private static Map<FaultId, FaultId> ranges(Set<FaultId> faults) {
        TreeMap<FaultId, FaultId> ranges = new TreeMap<>();
        for (FaultId fault : new TreeSet<>(faults)) {
            Map.Entry<FaultId, FaultId> before = ranges.lastEntry();
            boolean follows = before != null
                    && before.getValue().kind() == fault.kind()
                    && before.getValue().ordinal() + 1 == fault.ordinal();
            ranges.put(follows ? before.getKey() : fault, fault);
        }
        return new LinkedHashMap<>(ranges);
    }
}
