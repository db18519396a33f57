package io.raftkit.system.workloads;

import java.util.List;
import java.util.stream.Collectors;

/** The outcomes of the workload of one seed, on a release and on this build. */
public record Comparison(long seed, Outcome release, Outcome build) {
    private static final String REFUSED_FOR_STATE_MACHINE =
            "OverloadedException: the leader gets commands faster than its state machine applies them: send fewer";

    /** Whether the release has failed no call and lost no lock. Only then must this build do the same. */
    public boolean isBinding() {
        return release.isFlawless();
    }

    /** Whether this build has failed a call or lost a lock, and the release has not. */
    public boolean isRegression() {
        return isBinding() && !build.isFlawless();
    }

    /**
     * Whether the only flaw of this build is that a leader refuses commands for its state machine, as it does in the
     * outcome of an older release.
     */
    public boolean onlyRestoresRefusalsOf(Outcome older) {
        return build.lostLocks() == 0
                && build.failures().equals(List.of(REFUSED_FOR_STATE_MACHINE))
                && older.failures().contains(REFUSED_FOR_STATE_MACHINE);
    }

    /** Whether a load has become slower, or this build has lost a lock and the release has lost none. */
    public boolean isWorse() {
        return !slowerLoads().isEmpty() || (release.lostLocks() == 0 && build.lostLocks() > 0);
    }

    /**
     * The loads whose p99 has more than doubled. Those with failures in the release are left out, because the calls
     * that failed there may be the slow ones here.
     */
    public List<String> slowerLoads() {
        return release.loads().keySet().stream()
                .filter(load -> release.of(load).failures().isEmpty())
                .filter(load ->
                        build.of(load).millis(0.99) > 2 * release.of(load).millis(0.99))
                .toList();
    }

    @Override
    public String toString() {
        String loads = release.loads().keySet().stream()
                .map(load ->
                        "%s\n  release:    %s\n  this build: %s\n".formatted(load, release.of(load), build.of(load)))
                .collect(Collectors.joining());
        return "%sLost locks: %d in the release, %d in this build\nWorkload of seed %d:\n%s"
                .formatted(loads, release.lostLocks(), build.lostLocks(), seed, Workload.draw(seed));
    }
}
