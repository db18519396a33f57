package io.raftkit.host;

import io.raftkit.model.GroupId;
import io.raftkit.runtime.NodeRuntime;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.StateMachine;
import java.nio.file.Path;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * How the application has set up a group. Nothing is created or opened yet.
 *
 * @param members the initial members; null if none were set
 * @param log null for the log that the host's groups share
 * @param snapshots null for the host's default snapshot store
 * @param filling writes the initial data of a new replica, such as a backup; null to leave its stores empty
 * @param onRemoval deletes the data of the group's own stores; may be null
 * @param isOfSetup whether the host's {@code groups(..)} sets a state machine, so that the host can start the group
 * @param localCheckpoint whether a clean stop may save the state in the host's directory; null if not set
 * @param assembly creates the node, without starting it
 */
public record GroupPlan(
        GroupId group,
        @Nullable FirstMembers members,
        Source<StateMachine> stateMachine,
        @Nullable Source<LogStore> log,
        @Nullable Source<SnapshotStore> snapshots,
        BiFunction<FirstMembers, ReplicaPorts, NodeRuntime> assembly,
        @Nullable Filling filling,
        @Nullable Runnable onRemoval,
        boolean isOfSetup,
        @Nullable Boolean localCheckpoint) {
    /**
     * Writes to the empty stores of a new replica, and closes them.
     *
     * @param stores a plan with separate instances of the same stores, because each instance can be opened only once
     */
    public record Filling(GroupPlan stores, BiConsumer<LogStore, SnapshotStore> writer) {}

    /** The source of a store or state machine: an existing instance, or a function that opens it in a directory. */
    public sealed interface Source<T> {}

    /** An instance that the application has created. */
    public record Given<T>(T value) implements Source<T> {}

    /** A function that the host calls to open the instance in the replica's directory. */
    public record InDirectory<T>(Function<Path, ? extends T> opener) implements Source<T> {}

    /** This plan with other initial members. */
    public GroupPlan with(@Nullable FirstMembers others) {
        return new GroupPlan(
                group, others, stateMachine, log, snapshots, assembly, filling, onRemoval, isOfSetup, localCheckpoint);
    }

    /** This plan with another {@link Filling}, which writes the replica's initial data; null for none. */
    public GroupPlan filledBy(@Nullable Filling writer) {
        return new GroupPlan(
                group, members, stateMachine, log, snapshots, assembly, writer, onRemoval, isOfSetup, localCheckpoint);
    }

    /** Whether the application supplied a store instance. Such an instance cannot be reopened. */
    public boolean hasGivenStores() {
        return log instanceof Given || snapshots instanceof Given;
    }

    boolean needsDirectory() {
        return log instanceof InDirectory || stateMachine instanceof InDirectory || snapshots instanceof InDirectory;
    }
}
