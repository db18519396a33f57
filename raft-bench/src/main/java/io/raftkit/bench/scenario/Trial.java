package io.raftkit.bench.scenario;

import picocli.CommandLine.Option;

/** The option that shortens the parts of a command that its parameters do not size. */
final class Trial {
    @Option(
            names = "--brief",
            description = "Shortens warm-up and fixed rounds, for a trial. The results mean nothing.")
    private boolean isBrief;

    /** The amount for a measurement, or that for a trial. */
    int choose(int measured, int brief) {
        return isBrief ? brief : measured;
    }
}
