package io.raftkit.runtime.version;

import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.NotLeaderException;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.RecoveredLog;
import io.raftkit.model.Risk;
import io.raftkit.runtime.node.ActiveVersions;
import io.raftkit.runtime.node.HostServices;
import io.raftkit.runtime.node.NodeLoops;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.state.ConditionTracker;
import io.raftkit.runtime.state.ReplicaCondition;
import io.raftkit.shapes.Change;
import io.raftkit.spi.EventLoop;
import jakarta.inject.Inject;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the activation of this node's version and schemas, and refuses commands that other members cannot read yet.
 * Written on the apply loop, read from any thread.
 */
@NodeScope
public final class Rollout {
    /**
     * Election timeouts for which a new member waits until a member with the older, active version declares its
     * schemas.
     */
    private static final int TIMEOUTS_FOR_FIRST_SHAPES = 3;

    /** The members' declared versions and schemas, and those declarations whose schemas differ from this node's. */
    private record View(Declarations all, List<Declaration> others) {}

    private final NodeSettings settings;
    private final LocalSchemas schemas;
    private final Declaration own;
    private final EventLoop clock;
    private final Incarnation incarnation;
    private final ConditionTracker condition;
    private final ActiveVersions ofHost;

    private volatile View view = new View(Declarations.NONE, List.of());
    private volatile @Nullable Long caughtUpAt;
    private volatile boolean isReleased;
    private volatile boolean isNewMember;
    private volatile boolean hasJoinedLater;

    /** The schemas of a restored backup whose commands this version would misread; null if there are none. */
    private volatile @Nullable Declaration ofOldBackup;

    /** The version that this node has offered as an initial member. Only on the Raft loop. */
    private int firstVersion;

    @Inject
    Rollout(
            NodeSettings settings,
            LocalSchemas schemas,
            NodeLoops loops,
            RecoveredLog log,
            ConditionTracker condition,
            HostServices hosting) {
        this.settings = settings;
        this.schemas = schemas;
        this.own = schemas.declaration();
        this.clock = loops.raft();
        this.incarnation = log.incarnation();
        this.condition = condition;
        this.ofHost = hosting.versions();
    }

    /** Begins with the declarations and the configuration at the end of the log. */
    public void start(Declarations last, Configuration latest) {
        learn(last);
        isNewMember = !latest.isOf(settings.self(), incarnation)
                || (last.inForce() != null && !last.members().containsKey(settings.self()));
    }

    /**
     * Throws an exception if this application would misread the data of the active version. That version's command
     * schemas are ignored if no member runs it, as after a restore: a backup contains no commands, and no command is
     * accepted until this node's version is active.
     */
    public void requireCompatibleWith(Declarations declared) {
        schemas.outputs().requireCompatibleWith(declared);
        Declaration active = declared.inForce();
        if (active == null || active.equals(ofOldBackup)) {
            return;
        }
        if (active.version() < own.version()
                && !settings.holdsVersion()
                && declared.members().values().stream().allMatch(own::equals)
                && !schemas.conflictsInActiveCommands(active).isEmpty()) {
            schemas.requireRestorable(active, true);
            ofOldBackup = active;
        } else {
            schemas.requireCompatibleWith(active);
        }
    }

    /**
     * Whether this node started as a new member and has not caught up since. It is new if the last configuration or
     * version declarations in its log did not include it. Initial members of a cluster also start that way.
     */
    public boolean isJoining() {
        return isNewMember && !hasCaughtUp();
    }

    /**
     * Called for a configuration in the log of a node that {@link #isJoining}. If it lacks this node, the node is no
     * initial member.
     */
    public void replays(Configuration configuration) {
        if (!configuration.isOf(settings.self(), incarnation)) {
            hasJoinedLater = true;
        }
    }

    /** The latest version declarations that this node knows; during its replay, those at the end of its log. */
    public Declarations declarations() {
        return view.all();
    }

    public void learn(Declarations latest) {
        view = new View(
                latest,
                Stream.concat(Stream.ofNullable(latest.inForce()), latest.members().values().stream())
                        .filter(each -> schemas.areKnown() && !each.parts().equals(own.parts()))
                        .distinct()
                        .toList());
    }

    /** Records that this node has applied all that was committed at some time since its start. */
    public void caughtUp() {
        caughtUpAt = clock.nanoTime();
    }

    public boolean hasCaughtUp() {
        return caughtUpAt != null;
    }

    /** Lets the core report this node's version to the leader. */
    public void release() {
        isReleased = true;
    }

    /**
     * The highest application version that the core may report: 0 if this node's state is proven wrong, or its version
     * awaits confirmation ({@code holdVersion}). An initial member reports a version without a {@link #release}, but
     * its cluster may begin with a lower one. On the Raft loop.
     */
    public int versionLimit(Configuration configuration) {
        if (condition.now().isProvenWrong()) {
            return 0;
        }
        if (!settings.holdsVersion() || isReleased) {
            return own.version();
        }
        // Decide this only before the cluster has begun. Otherwise, confirming the version in another group of the host
        // would also end the hold in this group.
        if (configuration.levels().equals(Levels.NONE)) {
            firstVersion = ofHost.ofNewGroup(settings);
        }
        return configuration.levels().application() > 0 ? 0 : firstVersion;
    }

    /** Whether this node's wrong state holds back a version that takes no snapshots until it is active. */
    public boolean blocksOwnRebuild(Configuration configuration) {
        return condition.now().isProvenWrong()
                && schemas.objectionToSnapshot(configuration.levels(), view.all()) != null;
    }

    public boolean isReleased() {
        return isReleased;
    }

    /** Whether this node's version or schemas are not the active ones. */
    public boolean isAheadOf(Configuration configuration) {
        Declaration inForce = view.all().inForce();
        return own.version() > configuration.levels().application()
                || (inForce != null && !inForce.parts().equals(own.parts()));
    }

    /**
     * Whether all members have declared this node's version and schemas, and none awaits confirmation
     * ({@code holdVersion}).
     */
    public boolean isDeclaredByAll(Configuration configuration) {
        Declarations all = view.all();
        return all.holders().isEmpty()
                && all.lacking(own::equals, configuration).isEmpty();
    }

    /**
     * Whether this node is not ready because of its version: it has a new one and has yet to show that it can apply the
     * log, or it does not know the active schemas yet.
     */
    public boolean isProving(Configuration configuration) {
        boolean waitsForOthers = (isReleased && configuration.members().size() > 1 && !isDeclaredByAll(configuration))
                || view.all().holders().contains(settings.self());
        return (isAheadOf(configuration) && !waitsForOthers && isWithin(1)) || lacksActiveSchemas(configuration);
    }

    /**
     * Whether this node still awaits the active schemas. A new member has yet to receive them, and a cluster that is
     * bootstrapped with two versions records them slightly late.
     */
    private boolean lacksActiveSchemas(Configuration configuration) {
        Declarations all = view.all();
        if (own.equals(all.inForce()) || !schemas.areKnown()) {
            return false;
        }
        if (isJoining() && !configuration.members().isEmpty() && !configuration.isVoter(settings.self(), incarnation)) {
            return true;
        }
        Levels levels = configuration.levels();
        if (levels.features() < Levels.SHAPES) {
            return false;
        }
        if (!hasCaughtUp()
                && (hasJoinedLater
                        || (all.inForce() == null && condition.now().content() == ReplicaCondition.Content.UNUSABLE))) {
            return true;
        }
        return isNewMember
                && all.inForce() == null
                && own.version() > levels.application()
                && all.members().values().stream().noneMatch(each -> each.version() == levels.application())
                && isWithin(TIMEOUTS_FOR_FIRST_SHAPES);
    }

    private boolean isWithin(int timeoutsAfterCatchingUp) {
        Long since = caughtUpAt;
        return since == null
                || clock.nanoTime() - since
                        < timeoutsAfterCatchingUp
                                * settings.config().electionTimeout().toNanos();
    }

    /**
     * Whether this node's version may be about to become active, so that a command that needs it should get a retryable
     * error. Sessions retry anyway, so they also wait for members that have started at the same time.
     */
    public boolean isUndecided(NodeStatus status, boolean isOfSession) {
        return status.leader() == null
                || isProving(status.configuration())
                || (isOfSession && isAheadOf(status.configuration()) && isWithin(1));
    }

    /**
     * Whether commands can skip {@link #requireReadable}: this node has no schemas, or the active declaration and those
     * of all members have the same schemas as this node. Cheap.
     */
    public boolean isUniform() {
        View present = view;
        return !schemas.areKnown()
                || (present.all().inForce() != null && present.others().isEmpty());
    }

    /** Throws an exception if the active version, or a majority of the voters, cannot read a command. */
    public void requireReadable(Bytes command, NodeStatus status, boolean isOfSession) {
        Configuration configuration = status.configuration();
        if (lacksActiveSchemas(configuration)) {
            throw new NotLeaderException(
                    settings + " does not know yet which commands the other members read, because it has not"
                            + " received the active schemas: try again, or ask another node",
                    null);
        }
        // Evaluate this before reading the view: the new schemas may become active while the command is compared with
        // the former ones, and the error must then still be retryable.
        boolean isUndecided = isUndecided(status, isOfSession);
        View present = view;
        Declaration backup = ofOldBackup;
        if (backup != null && backup.equals(present.all().inForce())) {
            throw new NotLeaderException(
                    settings + " was restored from a backup of version " + backup.version()
                            + ", and takes commands once all members run version " + own.version(),
                    null);
        }
        for (Declaration reader : present.others()) {
            Change loss = mustRead(reader, present.all(), configuration)
                    ? schemas.lossAt(command, reader).orElse(null)
                    : null;
            if (loss != null && !isHarmless(loss, command, reader, present.all())) {
                String reason = "the command uses " + loss.text() + ", " + whyNot(reader, present.all(), configuration);
                throw isUndecided ? new NotLeaderException(reason, null) : new InvalidRequestException(reason);
            }
        }
    }

    /**
     * Whether members with this declaration must be able to read every new command. A minority need not: it fetches a
     * snapshot instead of applying the command. A majority must, because the members that could send it a snapshot may
     * fail.
     */
    private static boolean mustRead(Declaration reader, Declarations all, Configuration configuration) {
        int version = configuration.levels().application();
        Declaration active = all.inForce();
        boolean isActiveKnown = active != null && active.version() == version;
        return reader.version() >= version
                && (!isActiveKnown || reader.equals(active) || all.hasMajority(reader, configuration));
    }

    /**
     * Whether members with the schemas of {@code reader} may lose this part of the command. A later version may drop
     * fields that it has removed, but the active version must not ignore a field that this version reads.
     */
    private boolean isHarmless(Change loss, Bytes command, Declaration reader, Declarations all) {
        return switch (loss.kind()) {
            case ADDITION -> true;
            case IGNORED_FIELD ->
                !reader.equals(all.inForce()) || schemas.lossAt(command, own).isPresent();
            case LOST_FIELD -> reader.version() > own.version();
            case LOST_VALUE, CONFLICT -> false;
        };
    }

    private static String whyNot(Declaration reader, Declarations all, Configuration configuration) {
        List<NodeId> members = all.lacking(each -> !each.equals(reader), configuration);
        if (members.isEmpty()) {
            return all.holders().isEmpty()
                    ? "which is not active yet: send it once all members run the same build"
                    : "which is not active yet: send it once the new version is confirmed";
        }
        return "which the members " + members + " do not know: send it once all members know it. A new field that is"
                + " 0 or false counts as used, unless it has @Since";
    }

    /** Whether only {@code holdVersion} keeps this node from reporting its version to the leader. */
    public boolean awaitsConfirmation(Configuration configuration) {
        boolean isHeld = configuration.levels().features() >= Levels.SHAPES
                ? view.all().holders().contains(settings.self())
                : settings.holdsVersion() && !isReleased;
        return isHeld && hasCaughtUp() && isAheadOf(configuration);
    }

    /** The members that have not declared this node's version and schemas; none if those are active. */
    public List<NodeId> awaited(Configuration configuration) {
        return isAheadOf(configuration) ? view.all().lacking(own::equals, configuration) : List.of();
    }

    /** The {@link #awaited} members if this node leads and keeps spares ({@code keepVoters}); otherwise none. */
    public List<NodeId> awaitedByLeader(NodeStatus status) {
        boolean removesSpares = status.isLeader() && settings.memberPolicy().keepVoters() > 0;
        return removesSpares ? awaited(status.configuration()) : List.of();
    }

    /** A risk that explains why this node's version is not active yet; empty if the leader reports the reason. */
    public Optional<Risk> risk(Configuration configuration) {
        Declarations all = view.all();
        if (!hasCaughtUp() || !isAheadOf(configuration)) {
            return Optional.empty();
        }
        if (all.holders().contains(settings.self()) || (settings.holdsVersion() && !isReleased)) {
            return Optional.of(new Risk(
                    Risk.Kind.VERSION_HELD,
                    settings + " holds application version " + own.version()
                            + " (holdVersion): run 'raftkit version confirm " + own.version()
                            + "' once you no longer need to roll back"));
        }
        List<NodeId> others = awaited(configuration);
        return own.version() > configuration.levels().application() || others.isEmpty()
                ? Optional.empty()
                : Optional.of(new Risk(
                        Risk.Kind.VERSION_HELD,
                        settings + " has changed the schema of its commands or state,"
                                + " and the activation waits for the members " + others
                                + ": start each with the same build, or remove it"));
    }
}
