package io.raftkit.testkit.script;

import io.raftkit.consensus.Effect;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.Snapshot;
import io.raftkit.testkit.simulation.observation.Violation;
import java.util.List;

/**
 * Checks a write before it is made: an entry leaves a log only for a conflict, or for a snapshot that covers it. The
 * leader may have counted any entry of the log.
 */
final class LogInvariants {
    private LogInvariants() {}

    static void check(NodeId id, ScriptedDisk disk, Effect.Persist write) {
        disk.log().stream()
                .filter(entry -> entry.index() > write.truncateAfter())
                .findFirst()
                .ifPresent(first -> require(conflicts(first, write.entries()), id, first.id()));
    }

    static void check(NodeId id, ScriptedDisk disk, Effect.ResetLog reset) {
        LogId last = reset.lastIncluded();
        boolean dropsLaterEntries = disk.log().stream().anyMatch(entry -> entry.index() > last.index());
        boolean conflicts = last.index() >= disk.base().index()
                && !last.equals(disk.base())
                && disk.log().stream().noneMatch(entry -> entry.id().equals(last));
        require(isCovered(disk, last) && (conflicts || !dropsLaterEntries), id, "its log after " + last);
    }

    static void check(NodeId id, ScriptedDisk disk, Effect.Compact compaction) {
        require(isCovered(disk, compaction.upTo()), id, compaction.upTo());
    }

    private static boolean conflicts(LogEntry entry, List<LogEntry> others) {
        return others.stream().anyMatch(other -> other.index() == entry.index() && other.term() != entry.term());
    }

    private static boolean isCovered(ScriptedDisk disk, LogId id) {
        Snapshot snapshot = disk.snapshot();
        return snapshot != null && id.index() <= snapshot.index();
    }

    private static void require(boolean holds, NodeId id, Object dropped) {
        if (!holds) {
            throw new Violation("Entries Stay", id + " drops " + dropped + " without a conflict or a snapshot");
        }
    }
}
