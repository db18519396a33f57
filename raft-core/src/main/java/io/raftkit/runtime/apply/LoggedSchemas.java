package io.raftkit.runtime.apply;

import io.raftkit.consensus.CommandStamp;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.Levels;
import io.raftkit.model.Proposal;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Peers;
import io.raftkit.runtime.session.ReplicatedState;
import io.raftkit.runtime.version.Declaration;
import io.raftkit.runtime.version.LocalSchemas;
import io.raftkit.runtime.version.Rollout;
import io.raftkit.shapes.Change;
import jakarta.inject.Inject;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Compares this version's schemas with those under which the next entries were logged. Used on the apply loop. */
@NodeScope
final class LoggedSchemas {
    /** What this version would lose of a command. */
    record Loss(String reason, boolean isField, boolean forbidsReplay) {}

    private final NodeSettings settings;
    private final LocalSchemas shapes;
    private final Declaration own;
    private final Rollout rollout;
    private final ReplicatedState state;
    private final Peers peers;

    /** The result of the last comparison, for the shapes in force at the next entry. */
    private @Nullable Declaration compared;

    private List<String> conflicts = List.of();
    private boolean areShapesEqual;

    /** The {@link ReplicatedState#versionChanges} for which the check of additions was chosen. */
    private long checkedChanges = -1;

    @Inject
    LoggedSchemas(NodeSettings settings, LocalSchemas shapes, Rollout rollout, ReplicatedState state, Peers peers) {
        this.settings = settings;
        this.shapes = shapes;
        this.own = shapes.declaration();
        this.rollout = rollout;
        this.state = state;
        this.peers = peers;
    }

    /** Catches up with the applied declarations, and sets the check of additions to the state. */
    void update(Levels levels) {
        if (shapes.areKnown() && checkedChanges != state.versionChanges()) {
            checkedChanges = state.versionChanges();
            compareWith(state.declarations().inForce());
            state.checkBy(shapes.additionCheck(levels, limitOfState(state.configuration())));
        }
    }

    boolean areKnown() {
        return shapes.areKnown();
    }

    boolean mayDiffer() {
        return shapes.areKnown() && !areShapesEqual;
    }

    boolean hasStateChanged(Levels levels) {
        return mayDiffer() && shapes.additionCheck(levels, compared) != null;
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

    /** Null if this version reads all of a command. */
    @Nullable
    Loss lossOf(Bytes logged, Levels levels, boolean isNewMember) {
        if (!mayDiffer()) {
            return null;
        }
        Bytes command = CommandStamp.strip(logged, levels);
        if (!conflicts.isEmpty() && (isNewMember || !isReadAsByVersionInForce(command, levels))) {
            return new Loss(String.join("; ", conflicts), false, true);
        }
        int checkedBy = CommandStamp.checkedBy(logged, levels);
        boolean isOfOtherBuild = checkedBy != Proposal.UNCHECKED && (isNewMember || checkedBy < own.version());
        Change lost = isOfOtherBuild ? newLossAt(command, compared) : null;
        if (lost == null) {
            return null;
        }
        boolean mayBeUsed = isNewMember ? compared != null : mayHaveUsedField(command, levels);
        return new Loss("it uses " + lost.text(), isField(lost), isField(lost) && mayBeUsed);
    }

    private static boolean isField(Change loss) {
        return loss.kind() == Change.Kind.LOST_FIELD || loss.kind() == Change.Kind.IGNORED_FIELD;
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
                && newLossAt(command, inForce) != null;
    }
}
