package io.raftkit.system.workloads;

import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The outcomes of the workload of one seed, on a release and on this build. */
public record Comparison(long seed, Outcome release, Outcome build) {
    private static final int TIMINGS = 16;

    /**
     * Whether a regression is chance. If a peak takes about as long as the request timeout, the random times of
     * commands decide whether one fails, in both versions. So the workload runs with 16 timings. The release must have
     * a flaw in some of them, and this build in at most four more.
     */
    public static boolean isChance(IntFunction<Outcome> onRelease, IntFunction<Outcome> onBuild) {
        long ofRelease = timingsWithFlaw(onRelease);
        return ofRelease > 0 && timingsWithFlaw(onBuild) <= ofRelease + TIMINGS / 4;
    }

    private static long timingsWithFlaw(IntFunction<Outcome> workload) {
        return IntStream.range(0, TIMINGS)
                .mapToObj(workload)
                .filter(outcome -> !outcome.isFlawless())
                .count();
    }

    /** Whether the release has failed no call and lost no lock. Only then must this build do the same. */
    public boolean isBinding() {
        return release.isFlawless();
    }

    /** Whether this build has failed a call or lost a lock, and the release has not. */
    public boolean isRegression() {
        return isBinding() && !build.isFlawless();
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
