package io.raftkit.testkit.script;

import io.raftkit.model.HardState;
import io.raftkit.model.NodeStatus;
import java.util.Locale;

/** Formats the state of a server for transcripts. */
final class StatusLine {
    private StatusLine() {}

    static String of(NodeStatus status, ScriptedDisk disk) {
        String snapshot = status.snapshotIndex() == 0 ? "" : ", snapshot " + status.snapshotIndex();
        return status.id() + " " + role(status) + ", " + vote(disk.hardState()) + ", commit " + status.commitIndex()
                + snapshot + ", log " + MessageFormatter.plainIds(disk.log()) + members(status) + notDurable(disk);
    }

    /** For example {@code follower of n1, term 2}. */
    static String role(NodeStatus status) {
        String leader = status.leader() == null || status.isLeader() ? "" : " of " + status.leader();
        return status.role().name().toLowerCase(Locale.ROOT) + leader + ", term " + status.term();
    }

    /** Formats the node's configuration; empty if it has none, or the initial one at index 1. */
    private static String members(NodeStatus status) {
        long index = status.configurationIndex();
        return index <= 1 ? "" : ", configuration " + index + " " + ConfigurationSyntax.of(status.configuration());
    }

    private static String vote(HardState state) {
        return state.votedFor() == null ? "no vote" : "vote " + state.votedFor();
    }

    /** Formats the durable hard state and the durable log, each only if pending writes make it differ. */
    private static String notDurable(ScriptedDisk disk) {
        HardState state = disk.durableState();
        boolean sameState = state.equals(disk.hardState());
        boolean sameLog = disk.durableLog().stream()
                .filter(entry -> entry.index() > disk.base().index())
                .toList()
                .equals(disk.log());
        return (sameState ? "" : "; on disk term " + state.term() + ", " + vote(state))
                + (sameLog ? "" : "; on disk log " + MessageFormatter.plainIds(disk.durableLog()));
    }
}
