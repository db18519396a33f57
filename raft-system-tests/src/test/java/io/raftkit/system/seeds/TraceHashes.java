package io.raftkit.system.seeds;

import io.raftkit.system.swarm.Coverage;
import io.raftkit.system.swarm.Swarm;
import io.raftkit.testkit.simulation.SimulationReport;
import io.raftkit.testkit.simulation.cluster.SimulationFailure;

/**
 * Prints a line with the trace hash of each of the first seeds. The output is the same on every machine and in every
 * JVM.
 */
final class TraceHashes {
    private TraceHashes() {}

    /** Takes the number of seeds. */
    public static void main(String[] args) {
        for (long seed = 0; seed < Long.parseLong(args[0]); seed++) {
            System.out.println(line(seed));
        }
    }

    /** Returns the line of a seed. */
    static String line(long seed) {
        try {
            SimulationReport report = Swarm.ofNodes(seed, new Coverage()).run();
            return seed + " " + Long.toHexString(report.traceHash()) + " " + report.events();
        } catch (SimulationFailure failure) {
            return seed + " " + failure.property() + " at " + failure.at();
        }
    }
}
