package io.raftkit.system.swarm;

import io.raftkit.testkit.simulation.cluster.SimulationFailure;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The bugs of the product that the simulation finds, and that are not fixed yet. A seed that ends with one of them does
 * not fail the build. {@code ExpectedFailuresTest} fails once a bug is no longer found, so that its fix removes it
 * here.
 */
public enum ExpectedFailure {
    /** Different results count as proof of different states, so a correct replica is reported, or outvoted. */
    VARYING_RESULTS_RAISE_AN_ALARM(
            593, FeatureKind.VARYING_RESULTS, "No False Alarm: all states are equal.* in the results or events"),

    /** The time in a capture counts as different data when the members compare their first states. */
    TIMESTAMP_RAISES_AN_ALARM(
            474, FeatureKind.TIMESTAMPED_CAPTURES, "No False Alarm: all states are equal.* began with"),

    /** A member that got its state from a wrong replica helps to outvote the correct one. */
    COPY_OUTVOTES_THE_CORRECT_REPLICA(72, FeatureKind.DIVERGENCE, "No Harmful Advice: .* had the last correct state"),

    /** Upgraded members take no snapshot without the removed field, so the last one has no source, and stops. */
    REMOVED_FEATURE_STOPS_A_NODE(18, FeatureKind.UPGRADES, "Rollout Stops No Node: .* has StateWithoutWaiting");

    /** A seed of standalone nodes that has found it. It only shortens the search. */
    final long knownSeed;

    final FeatureKind feature;
    private final Pattern finding;

    ExpectedFailure(long knownSeed, FeatureKind feature, String finding) {
        this.knownSeed = knownSeed;
        this.feature = feature;
        this.finding = Pattern.compile(finding);
    }

    /** Runs a seed, and returns its report; empty if it ends with a known bug. */
    public static <R> Optional<R> tolerating(long seed, Supplier<R> run) {
        try {
            return Optional.of(run.get());
        } catch (AssertionError failure) {
            System.out.println("seed " + seed + " ends with the known bug "
                    + matching(seed, failure).orElseThrow(() -> failure));
            return Optional.empty();
        }
    }

    /** The known bug with which a seed has ended, if it is one. */
    static Optional<ExpectedFailure> matching(long seed, AssertionError failure) {
        return Stream.of(values())
                .filter(known -> FeatureKind.draw(seed).contains(known.feature))
                .filter(known -> failure instanceof SimulationFailure found
                        && known.finding.matcher(found.finding()).find())
                .findFirst();
    }
}
