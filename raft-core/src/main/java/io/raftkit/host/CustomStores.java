package io.raftkit.host;

import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogId;
import io.raftkit.model.RecoveredLog;
import io.raftkit.runtime.startup.LogBinding;
import io.raftkit.runtime.startup.MarkedLog;
import io.raftkit.spi.DurableFiles;
import io.raftkit.spi.LogStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which replica owns each application-supplied store. The host cannot delete a log outside its directory, so it
 * remembers the incarnation of that log when it removes the replica. Without a directory, it remembers only until it is
 * closed.
 */
final class CustomStores {
    private final HostSettings settings;
    private final @Nullable HostDirectory directory;
    private final Map<GroupId, Runnable> deletions = new ConcurrentHashMap<>();

    // Without a directory: the incarnations of the logs of present and of removed replicas.
    private final Map<GroupId, String> present = new ConcurrentHashMap<>();
    private final Map<GroupId, String> removed = new ConcurrentHashMap<>();

    CustomStores(HostSettings settings, @Nullable HostDirectory directory) {
        this.settings = settings;
        this.directory = directory;
    }

    void planned(GroupPlan plan) {
        deletions.compute(plan.group(), (group, earlier) -> plan.onRemoval());
    }

    /**
     * Wraps a log so that recovery checks that it belongs to this replica.
     *
     * @param joins whether the replica gets its data from other members, so that it may empty the log of a removed
     *     replica
     */
    LogStore guard(LogStore log, GroupId group, Incarnation replica, boolean joins) {
        LogBinding binding = directory == null ? null : directory.binding(group, replica);
        return new MarkedLog(log, found -> {
            boolean isLeftOver =
                    removedLog(group).equals(Optional.of(found.incarnation().toString()));
            Optional<String> known = presentLog(group, replica);
            // The log of a removed replica is cleared for reuse, and then gets the new replica's incarnation. If that
            // incarnation is recorded but the old log is still there, a crash has undone the clearing, so clear the log
            // again.
            boolean isEmptied = isLeftOver
                    && known.map(replica.toString()::equals).orElse((joins && !isOnlyCopy(found)) || found.isEmpty());
            if (isLeftOver && !isEmptied && known.isEmpty()) {
                throw new StorageException("the log of group " + group + " has the data of a replica that " + settings
                        + " has removed: delete the group's stores, as onRemoval(..) can. To go on with that data, "
                        + (directory == null ? "restart the host" : "delete " + directory.removedLog(group)));
            }
            RecoveredLog used = isEmptied ? new RecoveredLog.Scan(replica, LogId.ZERO).finish() : found;
            if (binding == null) {
                present.put(group, used.incarnation().toString());
            } else if (log.isDurable()) {
                return binding.incarnationFor(used);
            } else {
                binding.record(used.incarnation());
            }
            return used.incarnation();
        });
    }

    /**
     * Whether this host is the log's only member, so that the log must not be cleared. This happens when a group is
     * recovered from a removed replica's log and the application still calls {@code join(..)}.
     */
    private boolean isOnlyCopy(RecoveredLog log) {
        return log.configurations().stream()
                .reduce((earlier, later) -> later)
                .map(entry -> Configuration.decode(entry.payload()))
                .filter(last -> last.members().size() == 1 && last.names(settings.id(), log.incarnation()))
                .isPresent();
    }

    private Optional<String> presentLog(GroupId group, Incarnation replica) {
        return directory == null
                ? Optional.ofNullable(present.get(group))
                : directory.binding(group, replica).recorded();
    }

    private Optional<String> removedLog(GroupId group) {
        return directory == null
                ? Optional.ofNullable(removed.get(group))
                : LogBinding.read(directory.removedLog(group));
    }

    /**
     * Records the log as removed, before the replica is deleted. After a crash in between, the replica can still use
     * the log.
     */
    void beginRemoval(GroupId group, Incarnation replica) {
        presentLog(group, replica).ifPresent(log -> {
            if (directory == null) {
                removed.put(group, log);
            } else if (!directory.containsLog(group, replica)) {
                recordRemoval(group, log, directory.binding(group, replica), directory.removedLog(group));
            }
        });
    }

    /** A removal must work on a full disk, where only renaming the binding file, which has the same text, succeeds. */
    private void recordRemoval(GroupId group, String log, LogBinding binding, Path record) {
        try {
            DurableFiles.write(record, Bytes.utf8(log + "\n"));
        } catch (IOException unwritable) {
            try {
                DurableFiles.rename(binding.file(), record);
            } catch (IOException e) {
                e.addSuppressed(unwritable);
                throw new StorageException(
                        settings + " has stopped its replica of group " + group + ", but keeps it, because it cannot"
                                + " write " + record + ": " + e + ". Without that file, a new replica could start"
                                + " with the old data. Correct the cause, and remove the replica again",
                        e);
            }
        }
    }

    /** Lets the application delete the data of a replica that is removed. */
    void endRemoval(GroupId group) {
        Runnable deletion = deletions.get(group);
        forget(group);
        try {
            if (deletion != null) {
                deletion.run();
            }
        } catch (RuntimeException e) {
            throw new StorageException("group " + group + " is removed, but its onRemoval(..) has failed: " + e, e);
        }
    }

    /**
     * Stops tracking a group without deleting its stores, which may hold the only copy of older data after a failed
     * first start.
     */
    void forget(GroupId group) {
        deletions.remove(group);
        present.remove(group);
    }
}
