package io.raftkit.testkit.script;

import io.raftkit.model.Configuration;
import io.raftkit.model.EntryType;
import io.raftkit.model.LogEntry;
import io.raftkit.model.ServerRole;
import io.raftkit.model.Snapshot;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * One server lacks its newest entries after a crash, although it may have acknowledged them: its last write is corrupt,
 * or its disk is an old copy, which may also lack its newest votes. The others crash too, or go on with their leader.
 *
 * <p>Any moves may follow. A run ends early once it leaves what ADR 0069 promises: see {@link #isBeyondPromise}.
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
        boolean isOfAll = !mayGoOnWithLeader() || random.nextInt(3) == 0;
        explored.command("crash", isOfAll ? List.of() : victim);
        explored.dropAll();
        boolean isCorrupt = random.nextBoolean();
        for (int left = isCorrupt ? 1 : 1 + random.nextInt(MOST_ENTRIES); left > 0 && mayLoseLastEntry(); left--) {
            explored.command("lose", victim, isCorrupt ? List.of("corrupt") : List.of());
        }
        if (!isCorrupt && isOfAll && random.nextBoolean()) {
            explored.command("revert", victim);
        }
        explored.command("restart", isOfAll ? List.of() : victim);
        if (isOfAll && random.nextBoolean()) {
            explored.servers().stream()
                    .filter(each -> each != victim && random.nextInt(4) > 0)
                    .forEach(each -> explored.command("campaign", each));
            explored.command("exchange", 1, explored.servers(each -> each == victim || random.nextInt(4) > 0));
        }
    }

    /**
     * Whether a server that has lost entries or votes has waited as long as it must. No design keeps the entries unless
     * an intact voter is heard in time.
     */
    static boolean isBeyondPromise(ScriptedServer server) {
        return server.isUp() && server.hasForgotten() && !server.mustAwaitVoters();
    }

    /** An election or transfer that is under way needs no further pre-vote, and a leader counts earlier answers. */
    private boolean mayGoOnWithLeader() {
        long committed = explored.cluster.committed().lastCommitted().index();
        return victim.disk().durableLast().index() <= committed
                && explored.servers().stream()
                        .map(each -> each.status().role())
                        .noneMatch(role -> role == ServerRole.CANDIDATE || role == ServerRole.PRE_CANDIDATE);
    }

    /** Whether all servers can serve under one configuration, and no message outlives the power failure. */
    private boolean isSurvivable() {
        Configuration committed = explored.committed().orElse(null);
        return committed != null
                && explored.cluster.network().held().isEmpty()
                && explored.servers().stream().allMatch(each -> each.isUp() && !each.hasForgotten())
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
