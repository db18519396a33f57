package io.raftkit.testkit.simulation.oracle;

import io.raftkit.testkit.simulation.observation.Observer;

/** Selects oracles for tests that break durability on purpose. */
public final class OracleSelection {
    private OracleSelection() {}

    /**
     * Whether an oracle finds only the consequences of lost writes. The others compare messages with the disk, and so
     * report the loss at once.
     */
    public static boolean findsConsequences(Observer oracle) {
        return !(oracle instanceof DurableBeforeSent
                || oracle instanceof CommittedIsDurable
                || oracle instanceof TermNeverDecreases);
    }

    /**
     * Whether an oracle only passes on what the nodes themselves report about their checksums, or keeps the committed
     * log, which the simulation needs and which looks at no result.
     */
    public static boolean reportsChecksums(Observer oracle) {
        return oracle instanceof EqualChecksums || oracle instanceof CommittedLog;
    }
}
