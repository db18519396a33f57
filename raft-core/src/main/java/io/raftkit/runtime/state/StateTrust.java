package io.raftkit.runtime.state;

import io.raftkit.error.DamagedStateException;
import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.NodeId;
import io.raftkit.model.ReplicaDifference;
import io.raftkit.model.Snapshot;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.spi.SnapshotStore;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The doubts about this node's state (ADR 0031). Its log and its vote count in each case, and it leads if no other can.
 *
 * <pre>
 *   state        hands over   takes snapshots   gives them   ends by
 *   named        no           yes               as leader    a majority that agrees, or as below
 *   outvoted     yes          yes               no           a member's snapshot, or the operator
 *   damaged      yes          no                yes          a member's snapshot, which it fetches by itself
 *   rebuilding   yes          no                as above
 * </pre>
 *
 * <p>Read from any thread. Changed on the apply loop, unless stated.
 */
public final class StateTrust {

    private static final Logger LOG = LoggerFactory.getLogger(StateTrust.class);

    private final NodeSettings settings;
    private final SnapshotStore store;

    private volatile @Nullable ReplicaDifference difference;
    private volatile @Nullable Outvoted mark;
    private volatile boolean isMarkStored;
    private volatile @Nullable String damage;
    private volatile boolean isUnusable;
    private volatile boolean isRebuilding;

    /** Whether an operator has asked to replace the state. */
    private boolean isDiscarded;

    /** Earlier snapshots are of a state that has differed. */
    private volatile long replacedAt;

    /** The last follower that this node has denied its snapshot. */
    private volatile @Nullable NodeId denied;

    /** The last entry of the state from which the node has started. */
    private volatile long startIndex;

    public StateTrust(NodeSettings settings, SnapshotStore store) {
        this.settings = settings;
        this.store = store;
    }

    /** Reads the mark, before the node starts from its state or snapshot up to {@code index}. */
    public void recover(long index) {
        startIndex = index;
        try {
            Outvoted.in(settings.self(), store.note()).ifPresent(found -> {
                replacedAt = found.appliesTo(index) ? 0 : found.replacedAt();
                if (found.appliesTo(index)) {
                    difference = found.difference();
                    // A mark that has returned must also cover the snapshots to come.
                    mark = new Outvoted(found.difference(), found.isDecided(), found.majority(), 0);
                    isMarkStored = found.replacedAt() == 0;
                    storeMark();
                }
            });
        } catch (IOException e) {
            throw new StorageException(settings + ": the note of its snapshot store cannot be read: " + e, e);
        }
        consequences().ifPresent(text -> LOG.error("{}", text));
    }

    /** How this node differs from others; null if no comparison has named it. */
    public @Nullable ReplicaDifference difference() {
        return difference;
    }

    public void named(ReplicaDifference found) {
        difference = found;
        if (settings.mayBeOutvoted()) {
            setMark(new Outvoted(found, false, List.of(), 0));
        }
    }

    private void setMark(Outvoted next) {
        isMarkStored = false;
        mark = next;
        storeMark();
    }

    /** Marks this node, which was named. */
    public void outvoted(ReplicaDifference found, List<NodeId> majority) {
        difference = found;
        setMark(new Outvoted(found, true, majority, 0));
        consequences().ifPresent(text -> LOG.error("{}", text));
    }

    /** Saves a mark that is not stored yet, for example because the disk was full. Returns whether that is done. */
    public boolean storeMark() {
        Outvoted present = mark;
        if (present != null && !isMarkStored) {
            isMarkStored = tryToSave(present);
        }
        return present == null || isMarkStored;
    }

    private boolean tryToSave(Outvoted next) {
        try {
            store.saveNote(next.encode());
            return store.note().equals(next.encode());
        } catch (IOException | RuntimeException e) {
            LOG.warn("{} cannot store the note on its state", settings, e);
            return false;
        }
    }

    public boolean isOutvoted() {
        Outvoted present = mark;
        return present != null && present.isDecided() && settings.mayBeOutvoted();
    }

    /** The voters that have outvoted this node, if any. */
    public List<NodeId> majority() {
        Outvoted present = mark;
        return present == null ? List.of() : present.majority();
    }

    /** Notes that the files of the state are damaged. From any thread. */
    public void damaged(String description) {
        damage = description;
    }

    /** How the state is damaged; null if it is not. */
    public @Nullable String damage() {
        return damage;
    }

    /** Notes that the damaged state can neither apply nor commit anything until it is replaced. From any thread. */
    public void unusable() {
        isUnusable = true;
    }

    public boolean isUnusable() {
        return isUnusable;
    }

    /** Gives up the state if its damage has caused a failure, and another member can replace it. Otherwise throws it. */
    public void surviveOrThrow(RuntimeException failure, Configuration configuration) {
        boolean isOfDamage = Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(DamagedStateException.class::isInstance);
        if (!isOfDamage || damage == null || configuration.members().size() < 2) {
            throw failure;
        }
        unusable();
    }

    /** The last entry of the state or snapshot from which the node has started. */
    public long startIndex() {
        return startIndex;
    }

    /** A member's snapshot is to replace entries that are not applied; the present state is right. */
    public void skipping() {
        isRebuilding = true;
    }

    public void rebuilding(boolean isUnderWay) {
        isRebuilding = isUnderWay;
        isDiscarded = isUnderWay && damage == null;
    }

    /** Whether another voter should lead. */
    public boolean avoidsLeading() {
        return isOutvoted() || damage != null || isRebuilding;
    }

    /** Whether another member may rebuild its state from this one. */
    public boolean isBeyondDoubt() {
        return difference == null && !avoidsLeading();
    }

    /** Whether another member may get this snapshot. */
    public boolean mayGive(Snapshot snapshot) {
        return !isOutvoted() && snapshot.index() >= replacedAt;
    }

    /** Why no snapshot may be taken now; null if one may. It would displace an intact one, or the one being fetched. */
    public @Nullable String objectionToSnapshot() {
        return damage != null ? damage : isRebuilding ? "its state is being rebuilt" : null;
    }

    /** Notes the follower that waits for this node's snapshot; null if another node leads. From any thread. */
    public void deniedTo(@Nullable NodeId follower) {
        denied = follower;
    }

    /** The state is now that of a snapshot. Only the one from which the node has started is its own. */
    public void restored(long index) {
        if (index > startIndex) {
            replaced(index);
        }
    }

    /** The state is now that of another member's snapshot. */
    public void replaced(long index) {
        if (difference != null || isDiscarded) {
            isDiscarded = false;
            replacedAt = index;
            // If this fails, the next start finds the old mark, and the operator repeats the command.
            var unused = tryToSave(ofOlderSnapshots());
        }
        damage = null;
        isUnusable = false;
        forgetDifference();
    }

    /** The operator has declared the state right. */
    public void accept() throws IOException {
        if (mark != null) {
            store.saveNote(replacedAt == 0 ? Bytes.EMPTY : ofOlderSnapshots().encode());
        }
        forgetDifference();
    }

    private Outvoted ofOlderSnapshots() {
        String text = settings.self() + " had this state before it was replaced at entry " + replacedAt;
        return new Outvoted(new ReplicaDifference(settings.self(), 1, replacedAt, text), true, majority(), replacedAt);
    }

    private void forgetDifference() {
        mark = null;
        difference = null;
        denied = null;
    }

    /** What the mark means, and how to end it; empty unless this node is outvoted. */
    public Optional<String> consequences() {
        Outvoted present = mark;
        if (present == null || !isOutvoted()) {
            return Optional.empty();
        }
        String member = settings.self() + (settings.limits().isShared() ? " --group " + settings.group() : "");
        String accept = "'raftkit member accept " + member + "'";
        NodeId waiting = denied;
        return Optional.of(present.difference().description() + ". " + settings + " is outvoted, so it is not ready and"
                + " gives no snapshot or backup (outvoteReplicas=false only reports). Mend the cause and run 'raftkit"
                + " member rebuild " + member + "', or " + accept + " after a false alarm"
                + (isMarkStored && store.isDurable()
                        ? ""
                        : ". Its snapshot store has not kept this mark, so a restart forgets it")
                + (waiting == null
                        ? ""
                        : ". " + waiting + " cannot catch up without its snapshot: start another member, or release"
                                + " the snapshot with " + accept));
    }
}
