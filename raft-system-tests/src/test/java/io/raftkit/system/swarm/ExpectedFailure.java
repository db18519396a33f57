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
