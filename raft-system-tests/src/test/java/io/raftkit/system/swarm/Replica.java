package io.raftkit.system.swarm;

import io.raftkit.RaftNode;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.Snapshot;
import io.raftkit.testkit.simulation.environment.Machine;
import io.raftkit.testkit.simulation.observation.DiskContents;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** What the simulation knows about the data of one group on one disk. It outlasts the processes that use the disk. */
final class Replica {
    private static final Pattern MAJORITY_IN_NOTE =
            Pattern.compile("\\w+ in entries \\d+ to \\d+ by \\S.*\\n(?!replaced at)");

    final Group group;
    final Machine machine;
    final DiskContents disk;
    final Copies copies;

    /** The last state that its state machine has had. */
    Books books = Books.EMPTY;

    /** The origin of the snapshot, checkpoint or state on disk that it has opened last. */
    StateOrigin opened = StateOrigin.OWN;

    /** The origin of the wrong state that has last replaced a correct one; null while its state is correct. */
    @Nullable
    StateOrigin wrongBy;

    /** The last entry of the latest snapshot that it has received. */
    long copiedAt;

    /** Whether it will apply its next command wrongly. */
    boolean failsNextCommand;

    /** Whether its last process has applied a command with other logic than that of the command's version. */
    boolean lacksGuard;

    /** The last command to which its build gives another effect; 0 for none. */
    long changedUpTo;

    /** Whether a wrong state can only come from a replay that the log contradicts, and so must never show. */
    boolean mustHideWrongState;

    /** Why its node has last stopped or refused to start; null once the operator has acted on that. */
    @Nullable
    Throwable failure;

    /** Whether a state on disk has been committed. */
    boolean hasStateFile;

    /** The file of its state on disk; null for a state on the heap. */
    @Nullable
    Path stateFile;

    /** The highest index that it has had durably before it lost synced writes; 0 if it has lost none. */
    long lostUpTo;

    /** The note of its snapshot store. */
    Bytes note = Bytes.EMPTY;

    /** The checkpoint in its snapshot store; empty if there is none. */
    Bytes checkpoint = Bytes.EMPTY;

    /** Whether its snapshot store fails the present call of {@code open}. */
    BooleanSupplier failsToOpen = () -> false;

    final Corruption ofSnapshot = new Corruption("a snapshot");
    final Corruption ofState = new Corruption("the state");

    /** The snapshot that {@link #ofSnapshot} concerns. */
    @Nullable
    Snapshot corruptSnapshot;

    /** Its latest snapshot before any corruption, which stands for a backup. */
    DiskContents.@Nullable StoredSnapshot backup;

    /** The first command since it last started, restored or was accepted, and the last wrong one since; 0 for none. */
    private long firstResult;

    long lastWrongResult;

    Replica(Group group, Machine machine, DiskContents disk) {
        this.group = group;
        this.machine = machine;
        this.disk = disk;
        this.copies = new Copies(machine.id());
    }

    NodeId id() {
        return machine.id();
    }

    /** Its running node. */
    Optional<RaftNode> node() {
        return group.node(id()).filter(any -> group.disk(id()).incarnation().equals(disk.incarnation()));
    }

    /** Whether the committed configuration has a member with this disk. */
    boolean isMember() {
        return group.configuration()
                .filter(members -> members.isOf(id(), disk.incarnation()))
                .isPresent();
    }

    /** Whether its state is free of wrongly applied commands. */
    boolean isCorrect() {
        return books.error() == 0;
    }

    /** Whether its note names a majority with other results, and its state was not replaced since. */
    boolean isContradicted() {
        return MAJORITY_IN_NOTE.matcher(note.toUtf8()).lookingAt();
    }

    void became(Books next, StateOrigin origin) {
        books = next;
        if (isCorrect()) {
            wrongBy = null;
        } else if (wrongBy == null) {
            wrongBy = origin;
        }
    }

    /** Called when the state is used for something that outlasts a replay. */
    void shows(Books shown, String how) {
        group.expect(
                !mustHideWrongState || shown.error() == 0,
                ChangedBuilds.NEVER_SHOWS,
                () -> this + " " + how + " the state of a replay that contradicts the log");
    }

    void applied(long index, boolean isWrong) {
        firstResult = firstResult == 0 ? index : firstResult;
        lastWrongResult = isWrong ? index : lastWrongResult;
    }

    void forgetResults() {
        firstResult = 0;
        lastWrongResult = 0;
    }

    /** Whether its node must have a checksum of the run with this entry. */
    boolean hasWholeRunOf(long index) {
        return firstResult > 0 && firstResult <= index - (index - 1) % Divergence.RUN;
    }

    void corrupt(Corruption files) {
        backup = disk.snapshots().peekLast();
        files.inject();
    }

    boolean isCorrupt() {
        return ofSnapshot.isPresent() || ofState.isPresent();
    }

    @Override
    public String toString() {
        return group.id() + "/" + id();
    }
}
