package io.raftkit.runtime.health;

import io.raftkit.consensus.RaftCore;
import io.raftkit.model.Configuration;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeGauges;
import io.raftkit.model.NodeId;
import io.raftkit.model.Risk;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Thresholds;
import io.raftkit.runtime.version.Rollout;
import io.raftkit.spi.EventLoop;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The risks that a leader sees in its members: a voter that is unresponsive or whose disk hangs, and a version that
 * some members keep from becoming active. They are computed on request, so a quiet group needs no timer for them. A new
 * leader counts the times from its election.
 */
@NodeScope
public final class MemberRisks {

    /** Election timeouts of silence after which a voter is reported as gone: longer than an ordinary restart. */
    private static final int TIMEOUTS_UNTIL_GONE = 60;

    /**
     * Election timeouts before a version that cannot be activated is reported. By then, a new leader knows which
     * versions all running members support.
     */
    private static final int TIMEOUTS_UNTIL_HELD = 10;

    /** An upgrade counts as stuck if no further member is upgraded within this time. */
    private static final Duration UNTIL_STUCK = Duration.ofHours(1);

    /**
     * The highest feature level and application version that any member reports, and for each of the two, the members
     * that hold it back because they report a lower one.
     */
    private record Holders(Levels highest, List<NodeId> ofFeatures, List<NodeId> ofApplication) {}

    private record Hold(Holders holders, long since) {}

    private final NodeSettings settings;
    private final EventLoop clock;
    private final Rollout rollout;
    private final Duration untilStuck;
    private volatile @Nullable Hold hold;
    private volatile List<RaftCore.Replica> withHungDisk = List.of();

    @Inject
    MemberRisks(NodeSettings settings, NodeLoops loops, Rollout rollout, Thresholds thresholds) {
        this.untilStuck = UNTIL_STUCK.dividedBy(thresholds.divisor());
        this.rollout = rollout;
        this.settings = settings;
        this.clock = loops.raft();
    }

    /**
     * Records which followers have a hung disk, and which members keep a feature level or application version from
     * becoming active. Only a leader has followers. On the raft loop.
     */
    void measure(Levels inUse, List<RaftCore.Replica> followers, long now) {
        long limit = timeouts(TIMEOUTS_UNTIL_GONE).toNanos();
        List<RaftCore.Replica> hung = new ArrayList<>();
        Levels highest = settings.levels();
        for (RaftCore.Replica follower : followers) {
            if (follower.hungNanos() >= limit && follower.silentNanos() < limit) {
                hung.add(follower);
            }
            highest = highest.highest(follower.levels());
        }
        withHungDisk = List.copyOf(hung);
        if (followers.isEmpty() || inUse.covers(highest)) {
            hold = null;
            return;
        }
        Map<NodeId, Levels> supported = new TreeMap<>();
        supported.put(settings.self(), settings.levels().highest(inUse));
        followers.forEach(each -> supported.put(each.id(), each.levels().highest(inUse)));
        Holders holders = new Holders(
                highest,
                lacking(supported, new Levels(highest.features(), 0)),
                lacking(supported, new Levels(0, highest.application())));
        Hold last = hold;
        if (last == null || !last.holders().equals(holders)) {
            hold = new Hold(holders, now);
        }
    }

    private static List<NodeId> lacking(Map<NodeId, Levels> supported, Levels wanted) {
        return supported.entrySet().stream()
                .filter(each -> !each.getValue().covers(wanted))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The risks of a leader with these followers. From any thread. */
    List<Risk> of(Configuration configuration, List<NodeGauges.Follower> followers) {
        List<Risk> risks = new ArrayList<>();
        for (NodeGauges.Follower follower : followers) {
            if (configuration.isVoter(follower.id())
                    && follower.silence().compareTo(timeouts(TIMEOUTS_UNTIL_GONE)) >= 0) {
                risks.add(new Risk(
                        Risk.Kind.VOTER_GONE,
                        "the voter " + follower.id() + " has not answered its leader for "
                                + HealthCheck.text(follower.silence())
                                + ": start or replace it, and stop no other voter until then"));
            }
        }
        for (RaftCore.Replica follower : withHungDisk) {
            if (configuration.isVoter(follower.id())) {
                risks.add(new Risk(
                        Risk.Kind.VOTER_GONE,
                        "the voter " + follower.id() + " has written nothing to its log for "
                                + HealthCheck.text(Duration.ofNanos(follower.hungNanos()))
                                + ", because its disk hangs or is full, or it cannot store a snapshot: repair the disk"
                                + " or replace the voter, and stop no other voter until then"));
            }
        }
        Hold present = hold;
        if (present != null) {
            Duration age = Duration.ofNanos(clock.nanoTime() - present.since());
            if (age.compareTo(timeouts(TIMEOUTS_UNTIL_HELD)) >= 0) {
                risks.addAll(held(present.holders(), age, followers, configuration));
            }
        }
        return risks;
    }

    /**
     * The risk that there are more voters than {@code keepVoters}. Every member checks this, because the leader may
     * lack the setting.
     */
    Optional<Risk> surplusVoters(Configuration configuration) {
        if (settings.memberPolicy().freePlaces(configuration) >= 0) {
            return Optional.empty();
        }
        return Optional.of(new Risk(
                Risk.Kind.SETUP,
                "the cluster has " + configuration.voters().size() + " voters, but keepVoters is "
                        + settings.memberPolicy().keepVoters()
                        + ": set the same keepVoters on all members, then remove the surplus voters and re-add them"));
    }

    /** Describes the unresponsive non-voters, if only they block the activation of a new application version. */
    Optional<String> goneHolders(Configuration configuration, Supplier<List<NodeGauges.Follower>> followers) {
        Hold present = hold;
        if (present == null || present.holders().ofApplication().isEmpty()) {
            return Optional.empty();
        }
        Holders holders = present.holders();
        List<NodeId> gone = followers.get().stream()
                .filter(each -> !configuration.isVoter(each.id())
                        && each.silence().compareTo(timeouts(TIMEOUTS_UNTIL_HELD)) >= 0)
                .map(NodeGauges.Follower::id)
                .toList();
        if (!gone.containsAll(holders.ofApplication())) {
            return Optional.empty();
        }
        Duration limit = settings.memberPolicy().removeAfter();
        boolean areRemoved = !limit.isZero()
                && holders.ofApplication().stream()
                        .flatMap(id -> configuration.member(id).stream())
                        .allMatch(member -> settings.memberPolicy().isDispensable(member, configuration));
        return Optional.of("application version " + holders.highest().application() + " waits for the silent members "
                + holders.ofApplication()
                + (areRemoved ? ", which are removed after " + HealthCheck.text(limit) : ": start or remove them"));
    }

    /**
     * The risks for versions that cannot be activated yet. A feature level counts as stuck only if the blocking members
     * are silent, because a deliberate {@code newestFeatures} limit looks the same as an older release.
     */
    private List<Risk> held(
            Holders holders, Duration age, List<NodeGauges.Follower> followers, Configuration configuration) {
        List<Risk> risks = new ArrayList<>();
        List<NodeId> silent = followers.stream()
                .filter(each -> each.silence().compareTo(untilStuck) >= 0)
                .map(NodeGauges.Follower::id)
                .toList();
        if (!holders.ofFeatures().isEmpty()) {
            risks.add(heldBy(
                    holders.ofFeatures(),
                    "feature level " + holders.highest().features(),
                    silent.containsAll(holders.ofFeatures())));
        }
        String version = "application version " + holders.highest().application();
        Set<NodeId> deliberate = rollout.declarations().holders();
        List<NodeId> behind = holders.ofApplication().stream()
                .filter(id -> !deliberate.contains(id))
                .toList();
        if (!behind.isEmpty()) {
            // Without declarations, members that hold the version as this leader does look like older ones.
            boolean mayHold = configuration.levels().features() < Levels.SHAPES
                    && rollout.awaitsConfirmation(configuration)
                    && behind.stream().noneMatch(silent::contains);
            risks.add(heldBy(behind, version, age.compareTo(untilStuck) >= 0 && !mayHold));
        }
        if (behind.size() < holders.ofApplication().size()) {
            risks.add(new Risk(
                    Risk.Kind.VERSION_HELD,
                    version + " waits for its confirmation: the members " + deliberate + " have holdVersion."
                            + " To activate it, run 'raftkit version confirm "
                            + holders.highest().application() + "'"));
        }
        return risks;
    }

    private static Risk heldBy(List<NodeId> members, String version, boolean isStuck) {
        return new Risk(
                isStuck ? Risk.Kind.UPGRADE_STUCK : Risk.Kind.VERSION_HELD,
                version + " waits for the members " + members + ": to activate it, start each"
                        + " of these members with a version and settings that support it, or remove the member");
    }

    private Duration timeouts(int count) {
        return Duration.ofNanos(settings.config().electionTimeout().toNanos() * count); // multipliedBy uses BigDecimal
    }
}
