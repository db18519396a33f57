package io.raftkit.testkit.script;

import io.raftkit.model.Configuration;
import io.raftkit.model.EntryType;
import io.raftkit.model.LogEntry;
import io.raftkit.model.Snapshot;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * A power failure after which one server lacks its newest entries, although it may have acknowledged them: its last
 * write is corrupt, or its disk is an old copy, which may also lack its newest votes. Another server campaigns first,
 * and reaches only some of the others.
 *
 * <p>No design keeps the entries unless an intact voter is heard in time. So all servers then run until they commit.
 */
final class LostTail {
    private static final int MOST_ENTRIES = 4;

    private final ExploredCluster explored;
    private final ScriptedServer victim;

    LostTail(ExploredCluster explored, ScriptedServer victim) {
        this.explored = explored;
        this.victim = victim;
    }

    void play(RandomGenerator random) {
        if (!isSurvivable()) {
            return;
        }
        explored.command("heal");
        explored.command("crash");
        explored.dropAll();
        boolean isCorrupt = random.nextBoolean();
        for (int left = isCorrupt ? 1 : 1 + random.nextInt(MOST_ENTRIES); left > 0 && mayLoseLastEntry(); left--) {
            explored.command("lose", victim, isCorrupt ? List.of("corrupt") : List.of());
        }
        if (!isCorrupt && random.nextBoolean()) {
            explored.command("revert", victim);
        }
        explored.command("restart");
        explored.any(random, server -> server != victim).ifPresent(candidate -> {
            explored.command("campaign", candidate);
            explored.command(
                    "stabilize", explored.servers(each -> each == victim || each == candidate || random.nextBoolean()));
        });
        explored.command("serve");
    }

    /** Whether all servers can serve under one configuration, and no message outlives the power failure. */
    private boolean isSurvivable() {
        Configuration committed = explored.committed().orElse(null);
        return committed != null
                && explored.cluster.network().held().isEmpty()
                && explored.servers().stream().allMatch(ScriptedServer::isUp)
                && explored.servers().stream()
                        .map(each -> each.disk().durableConfiguration())
                        .allMatch(each -> each == null || each.equals(committed))
                && LivenessCommands.mustServe(explored.cluster, explored.servers())
                && explored.cluster.servers().areMajority(committed, other -> other != victim)
                && mayLoseLastEntry();
    }

    /** Whether the last entry is no configuration, follows the snapshot, and has a copy on another voter. */
    private boolean mayLoseLastEntry() {
        List<LogEntry> log = victim.disk().durableLog();
        if (log.isEmpty()) {
            return false;
        }
        LogEntry last = log.get(log.size() - 1);
        Snapshot snapshot = victim.disk().snapshot();
        Configuration committed = explored.committed().orElseThrow();
        return last.type() != EntryType.CONFIGURATION
                && (snapshot == null || snapshot.index() < last.index())
                && explored.servers().stream()
                        .anyMatch(other -> other != victim
                                && committed.isVoter(other.id(), other.disk().incarnation())
                                && other.disk().keeps(last.id()));
    }
}
