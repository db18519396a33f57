package io.raftkit.system.seeds;

import io.raftkit.testkit.simulation.Simulation;
import io.raftkit.testkit.simulation.SimulationReport;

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
        SimulationReport report = Simulation.of(seed).run();
        return report.seed() + " " + Long.toHexString(report.traceHash()) + " " + report.events();
    }
}
