package io.raftkit.testkit.script;

import io.raftkit.consensus.CoreSettings;
import io.raftkit.model.Levels;
import io.raftkit.model.NodeId;
import java.util.Map;

/**
 * The result of a script's setup commands, apart from members and logs.
 *
 * @param seed of the cores' random numbers; 0 if every draw is the same
 * @param levels the levels that all servers support
 * @param isHosted whether the servers get the heartbeats of hosts
 * @param splitsEntries whether an AppendEntries has at most one entry
 * @param isStrict whether {@link HistoryInvariants} are checked
 * @param distrustsLogs whether servers begin with a roll call, as nodes do
 * @param clockRates the speed of each named server's clock, if all clocks advance together; otherwise empty
 */
record ScriptSettings(
        CoreSettings core,
        long seed,
        Levels levels,
        boolean isHosted,
        boolean splitsEntries,
        boolean isStrict,
        boolean distrustsLogs,
        Map<NodeId, Double> clockRates) {
    long electionTimeout() {
        return core.config().electionTimeout().toNanos();
    }

    boolean hasOneTime() {
        return !clockRates.isEmpty();
    }
}
