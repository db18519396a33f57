package io.raftkit.testkit.script;

import io.raftkit.model.Configuration;
import io.raftkit.model.EntryType;
import io.raftkit.model.LogEntry;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Checks the configurations in a log (§6, diss. 4.1, 4.3): any majority of one overlaps with any majority of the next;
 * all but the last are committed; and the server uses the last configuration, committed or not.
 */
final class ConfigurationInvariants {
    private ConfigurationInvariants() {}

    static void check(NodeStatus status, ScriptedDisk disk, Predicate<LogEntry> isCommitted) {
        List<Configuration> configurations = new ArrayList<>();
        Snapshot snapshot = disk.snapshot();
        long replaced = 0;
        if (snapshot != null && snapshot.index() <= status.snapshotIndex()) {
            configurations.add(snapshot.metadata().configuration());
            replaced = snapshot.metadata().configurationIndex();
        }
        List<LogEntry> undecided = new ArrayList<>();
        for (LogEntry entry : disk.log()) {
            if (entry.type() == EntryType.CONFIGURATION && entry.index() > replaced) {
                Configuration next = disk.decode(entry);
                if (!isCommitted.test(entry) && !onlyRaisesLevels(configurations, next)) {
                    undecided.add(entry);
                }
                configurations.add(next);
            }
        }
        SafetyInvariants.require(
                undecided.size() <= 1,
                () -> status.id() + " has " + undecided.size() + " uncommitted configurations, at most one is allowed");
        for (int i = 1; i < configurations.size(); i++) {
            Configuration before = configurations.get(i - 1);
            Configuration after = configurations.get(i);
            SafetyInvariants.require(
                    overlap(before, after),
                    () -> ConfigurationSyntax.of(after) + " has a majority that does not overlap with "
                            + ConfigurationSyntax.of(before));
        }
        if (!configurations.isEmpty()) {
            Configuration latest = configurations.get(configurations.size() - 1);
            SafetyInvariants.require(
                    latest.equals(status.configuration()),
                    () -> status.id() + " uses " + ConfigurationSyntax.of(status.configuration()) + ", but the last "
                            + "configuration in its log is "
                            + ConfigurationSyntax.of(latest));
        }
    }

    /** A new leader raises the levels without waiting for a commit, because that changes no majority. */
    private static boolean onlyRaisesLevels(List<Configuration> before, Configuration next) {
        Configuration last = before.isEmpty() ? next : before.get(before.size() - 1);
        return !last.equals(next) && last.with(next.levels()).equals(next);
    }

    private static boolean overlap(Configuration before, Configuration after) {
        if (before.isJoint()) {
            return after.equals(before.left());
        }
        return after.isJoint()
                ? after.outgoing().equals(after.jointWith(before).outgoing())
                : after.votersChangedFrom(before) <= 1;
    }
}
