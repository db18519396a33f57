package io.raftkit.system.swarm;

import io.raftkit.testkit.simulation.observation.Hashing;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The features that a seed draws from, in the order of their checks. */
public enum FeatureKind {
    SCHEMAS(Schemas::new, 2),
    STATE_ON_DISK(StateOnDisk::new, 3),
    LOW_THRESHOLDS(LowThresholds::new, 2),
    TIMERS(Timers::new, 3),
    TWO_STEP_QUERIES(TwoStepQueries::new, 3),
    OVERLOAD(Overload::new, 4),
    BLOCKED_CALLS(BlockedCalls::new, 4),
    UNCHECKED_COMMANDS(UncheckedCommands::new, 4, SCHEMAS),
    UPGRADES(ApplicationUpgrades::new, 2),
    HELD_VERSIONS(HeldVersions::new, 3, UPGRADES),
    ROLLBACKS(Rollbacks::new, 2, UPGRADES),
    UNGUARDED_CHANGES(UnguardedChanges::new, 4, UPGRADES),
    THIRD_RELEASE(ThirdRelease::new, 2, UPGRADES),
    REBUILDS(Rebuilds::new, 3),
    CORRUPT_SNAPSHOTS(CorruptSnapshots::new, 3),
    CORRUPT_STATES(CorruptStates::new, 2, STATE_ON_DISK),
    DIVERGENCE(Divergence::new, 4),
    HIDDEN_DIFFERENCES(HiddenDifferences::new, 2, SCHEMAS),
    CHANGED_BUILDS(ChangedBuilds::new, 3),
    REJOINING(Rejoins::new, 4),
    SPARES(SpareSwaps::new, 4),
    HUNG_DISKS(HungDisks::new, 5),
    SLOW_LINKS(SlowLinks::new, 6),
    STORE_OUTAGES(StoreOutages::new, 4),
    STORE_MOVES(StoreMoves::new, 4),
    NEVER_BOOTSTRAP(NeverBootstrap::new, 3),
    TIMESTAMPED_CAPTURES(TimestampedCaptures::new, 10),
    VARYING_RESULTS(VaryingResults::new, 12),
    RECOVERY(Recoveries::new, 5),
    BACKUPS(BackupsAndRestores::new, 3),
    STATE_COPIES(StateCopies::new, 1),
    LOST_TAILS(LostTails::new, 2),
    OLD_DISKS(OldDisks::new, 2);

    /**
     * Groups on hosts never ask to rejoin, have no log of their own to move or recover offline, and do not see the
     * simulation's event loops. The simulated owner of hosts keeps no members without a vote.
     */
    static final Set<FeatureKind> STANDALONE_ONLY = Set.of(REJOINING, STORE_MOVES, RECOVERY, LOW_THRESHOLDS, SPARES);

    @SuppressWarnings("ImmutableEnumChecker") // a constructor
    private final Function<Swarm, Feature> factory;

    private final int oneIn;
    private final @Nullable FeatureKind required;

    FeatureKind(Function<Swarm, Feature> factory, int oneIn) {
        this(factory, oneIn, null);
    }

    /** A feature that one in so many seeds draws, among those that have the required feature. */
    FeatureKind(Function<Swarm, Feature> factory, int oneIn, @Nullable FeatureKind required) {
        this.factory = factory;
        this.oneIn = oneIn;
        this.required = required;
    }

    /** The features of a seed, less those in the system property {@code raftkit.without}. */
    static Set<FeatureKind> draw(long seed) {
        List<FeatureKind> without = Stream.of(
                        System.getProperty("raftkit.without", "").split(",", -1))
                .filter(name -> !name.isEmpty())
                .map(FeatureKind::valueOf)
                .toList();
        Set<FeatureKind> drawn = EnumSet.noneOf(FeatureKind.class);
        for (FeatureKind kind : values()) {
            boolean isPossible = !without.contains(kind) && (kind.required == null || drawn.contains(kind.required));
            if (isPossible && kind.randomOf(seed).nextInt(kind.oneIn) == 0) {
                drawn.add(kind);
            }
        }
        return drawn;
    }

    /** The seeds that draw this feature, among the next 10,000. */
    LongStream seedsFrom(long first) {
        return LongStream.range(first, first + 10_000).filter(seed -> draw(seed).contains(this));
    }

    /** Depends on the name alone, so that a new feature does not change what the others draw. */
    SplittableRandom randomOf(long seed) {
        return new SplittableRandom(Hashing.of(seed, name().hashCode()));
    }

    Feature create(Swarm swarm) {
        return factory.apply(swarm);
    }
}
