package io.raftkit.runtime.apply;

import io.raftkit.consensus.CommandStamp;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.EntryType;
import io.raftkit.model.Levels;
import io.raftkit.model.LogEntry;
import io.raftkit.model.Proposal;
import io.raftkit.runtime.node.NodeLog;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Peers;
import io.raftkit.runtime.session.ReplicatedState;
import io.raftkit.runtime.snapshot.SnapshotSchedule;
import io.raftkit.runtime.state.ApplicationState;
import io.raftkit.runtime.state.Durability;
import io.raftkit.runtime.version.Declaration;
import io.raftkit.runtime.version.Declarations;
import io.raftkit.runtime.version.OwnShapes;
import io.raftkit.runtime.version.Rollout;
import io.raftkit.session.SessionRequest;
import io.raftkit.shapes.Change;
import io.raftkit.spi.StateMachine;
import jakarta.inject.Inject;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node from applying commands that its version may apply differently than the cluster did (ADR 0055). It
 * fetches another member's snapshot instead. Used on the apply loop.
 *
 * <pre>
 *   the command                                          without a source, the node
 *   has a shape that this version would misread          stops
 *   has a lost field, and precedes the version in force  stops
 *   has a lost field, at a new member                    stops
 *   has a lost type or constant                          stops when it decodes the command
 *   has another lost field                               takes the field as unused
 *   is of an earlier version, at a new member            applies it
 * </pre>
 */
@NodeScope
public final class ReplayGuard {
    private static final Logger LOG = LoggerFactory.getLogger(ReplayGuard.class);

    /** What to do with the next entries. */
    sealed interface Decision {}

    record Apply(int count) implements Decision {}

    /** Another member's snapshot should replace them; with {@code acceptsStored}, any that is ahead of the state. */
    public record Fetch(boolean isRequired, boolean acceptsStored) implements Decision {}

    record Stop(String reason) implements Decision {}

    /** Why a snapshot should replace an entry; with {@code isFatal}, it must. */
    private record Doubt(String reason, boolean isFatal) {}

    private final NodeSettings settings;
    private final OwnShapes shapes;
    private final Declaration own;
    private final Rollout rollout;
    private final ReplicatedState state;
    private final StateMachine machine;
    private final Peers peers;
    private final Durability durability;
    private final SnapshotSchedule schedule;
    private final NodeLog log;

    private boolean hasFetched;
    private long fetchedFor;
    private @Nullable Doubt fetchedBecause;

    /** Whether the last fetch has succeeded, or is under way. */
    private boolean hasSource;

    /** The last entry for which there was no source; 0 if none. */
    private long waivedIndex;

    /** The result of the last comparison, for the shapes in force at the next entry. */
    private @Nullable Declaration compared;

    private List<String> conflicts = List.of();
    private boolean areShapesEqual;

    /** The {@link ReplicatedState#versionChanges} for which the check of additions was chosen. */
    private long checkedChanges = -1;

    @Inject
    ReplayGuard(
            NodeSettings settings,
            OwnShapes shapes,
            Rollout rollout,
            ReplicatedState state,
            ApplicationState application,
            Peers peers,
            Durability durability,
            SnapshotSchedule schedule,
            NodeLog log) {
        this.settings = settings;
        this.shapes = shapes;
        this.own = shapes.declaration();
        this.rollout = rollout;
        this.state = state;
        this.machine = application.machine();
        this.peers = peers;
        this.durability = durability;
        this.schedule = schedule;
        this.log = log;
    }

    /** Whether entries were applied for lack of a source. A snapshot would keep a mended version from replaying them. */
    public boolean hasWaived() {
        return waivedIndex > 0;
    }

    /**
     * Decides on the next entries. After a {@link Fetch} without success, it is asked for the same entries again.
     *
     * @param levels those in force at the first entry
     */
    Decision admit(List<LogEntry> entries, Levels levels) {
        Doubt unresolved = fetchedBecause;
        fetchedBecause = null;
        if (unresolved != null && entries.get(0).index() == fetchedFor) {
            return withoutSource(entries.get(0), unresolved);
        }
        if (!shapes.areKnown()) {
            return new Apply(entries.size());
        }
        Configuration applied = state.configuration();
        if (rollout.isJoining() && applied != null) {
            rollout.replays(applied);
        }
        boolean isJoining = rollout.isJoining() && !hasSource;
        // A new member's first entries may precede the level, of which it has not heard yet.
        int features = isJoining ? settings.levels().features() : peers.features();
        if (features < Levels.SHAPES) {
            return new Apply(entries.size());
        }
        compareWith(state.declarations().inForce());
        if (checkedChanges != state.versionChanges()) {
            checkedChanges = state.versionChanges();
            state.checkBy(shapes.additionCheck(levels, limitOfState(applied)));
        }
        for (int i = 0; i < entries.size(); i++) {
            LogEntry entry = entries.get(i);
            if (Declarations.dependOn(entry)) {
                return new Apply(i + 1);
            }
            Doubt doubt = areShapesEqual && !isJoining ? null : doubt(entry, levels, isJoining);
            if (doubt != null) {
                return i > 0 ? new Apply(i) : fetch(entry, doubt);
            }
        }
        return new Apply(entries.size());
    }

    /** The shapes to which the state must keep at the next entries; null if no other version has to agree with it. */
    private @Nullable Declaration limitOfState(@Nullable Configuration applied) {
        if (peers.members().isEmpty() && !settings.holdsVersion()) {
            return null;
        }
        // What a lone member has brought into force was exempt then, and stays so in a replay.
        boolean wasAlone = applied != null && applied.members().size() == 1;
        return wasAlone
                        || compared == null
                        || !shapes.changesOfState(compared, Change.Kind.CONFLICT)
                                .isEmpty()
                ? rollout.declarations().inForce()
                : compared;
    }

    private void compareWith(@Nullable Declaration recorded) {
        if (!Objects.equals(recorded, compared)) {
            conflicts = recorded == null ? List.of() : shapes.conflictsInCommands(recorded);
            areShapesEqual = recorded != null && recorded.parts().equals(own.parts());
        }
        compared = recorded;
    }

    private @Nullable Doubt doubt(LogEntry entry, Levels levels, boolean isJoining) {
        Bytes logged = commandIn(entry);
        if (logged == null) {
            return null;
        }
        int checkedBy = CommandStamp.checkedBy(logged, levels);
        boolean isChecked = checkedBy != Proposal.UNCHECKED;
        Bytes command = CommandStamp.strip(logged, levels);
        if (!conflicts.isEmpty() && (isJoining || !isReadAsByVersionInForce(command, levels))) {
            return new Doubt(String.join("; ", conflicts), true);
        }
        if (durability.keepsWholeLog()) {
            return null;
        }
        if (isJoining) {
            return doubtOfNewMember(command, levels, isChecked);
        }
        Change loss = isChecked && checkedBy < own.version() ? newLossAt(command, compared) : null;
        if (loss == null) {
            return null;
        }
        boolean isField = loss.kind() == Change.Kind.LOST_FIELD || loss.kind() == Change.Kind.IGNORED_FIELD;
        boolean isFatal = isField && mayHaveUsedField(command, levels);
        // A state on disk replays little, and may be far too large to fetch for a field that should be unused.
        boolean isWorthIt = !hasFetched && !rollout.hasCaughtUp() && !durability.isStateOnDisk() && takesSnapshots();
        return !isField || isFatal || isWorthIt ? new Doubt("it uses " + loss.text(), isFatal) : null;
    }

    private @Nullable Doubt doubtOfNewMember(Bytes command, Levels levels, boolean isChecked) {
        Change loss = isChecked && !areShapesEqual ? newLossAt(command, compared) : null;
        boolean isFatal = loss != null && compared != null && takesSnapshots();
        if (hasFetched && !isFatal) {
            return null;
        }
        if (loss != null) {
            return new Doubt("it uses " + loss.text(), isFatal);
        }
        boolean isEarlier = levels.application() < own.version()
                || (!areShapesEqual && shapes.additionCheck(levels, compared) != null);
        if (isEarlier && !log.isCompacted(1) && takesSnapshots()) {
            return new Doubt("version " + levels.application() + " has applied it", false);
        }
        return isChecked && !isValid(command) ? new Doubt("this version refuses it", false) : null;
    }

    private static @Nullable Bytes commandIn(LogEntry entry) {
        if (entry.type() == EntryType.SESSION) {
            return SessionRequest.of(entry) instanceof SessionRequest.Apply apply ? apply.command() : null;
        }
        return entry.type() == EntryType.COMMAND ? entry.payload() : null;
    }

    private boolean isValid(Bytes command) {
        try {
            var unused = machine.check(command);
            return true;
        } catch (RuntimeException e) {
            return false;
        }
    }

    /** What this version loses of a command, unless an earlier one has lost the same. */
    private @Nullable Change newLossAt(Bytes command, @Nullable Declaration earlier) {
        return shapes.lossAt(command, own)
                .filter(loss ->
                        earlier == null || !shapes.lossAt(command, earlier).equals(Optional.of(loss)))
                .orElse(null);
    }

    /** One version may remove a field, and a later one add another. That is no rename, although the two ends look so. */
    private boolean isReadAsByVersionInForce(Bytes command, Levels levels) {
        Declaration inForce = rollout.declarations().inForce();
        return inForce != null && levels.application() < inForce.version() && newLossAt(command, inForce) == null;
    }

    /** Removing a field says that the version in force does not use it, and nothing about those before. */
    private boolean mayHaveUsedField(Bytes command, Levels levels) {
        Declaration inForce = rollout.declarations().inForce();
        return inForce != null
                && levels.application() < inForce.version()
                && inForce.version() < own.version()
                && takesSnapshots()
                && newLossAt(command, inForce) != null;
    }

    private boolean takesSnapshots() {
        return durability.isStateOnDisk() || schedule.isEverDue();
    }

    private Decision fetch(LogEntry entry, Doubt doubt) {
        hasFetched = true;
        hasSource = true;
        if (peers.members().isEmpty() || durability.keepsWholeLog()) {
            return withoutSource(entry, doubt);
        }
        LOG.info("{} fetches a snapshot instead of applying entry {}: {}", settings, entry.id(), doubt.reason());
        // The other members may have the same objection, and then only the snapshots that they have stored.
        boolean acceptsStored = rollout.isJoining() && state.objectionToSnapshot() != null;
        fetchedFor = entry.index();
        fetchedBecause = doubt;
        return new Fetch(doubt.isFatal(), acceptsStored);
    }

    private Decision withoutSource(LogEntry entry, Doubt doubt) {
        hasSource = false;
        if (doubt.isFatal()) {
            String advice = durability.keepsWholeLog()
                    ? "It keeps its whole log, so each version must read all commands. Nothing is lost"
                    : "No other member has given it a later snapshot. Nothing is lost: start it beside a running"
                            + " member, or start the previous version and take a snapshot";
            return new Stop(settings + " does not apply entry " + entry.id()
                    + ", because this version may give it another effect: " + doubt.reason() + ". " + advice);
        }
        waivedIndex = entry.index();
        return new Apply(1);
    }
}
