package io.raftkit.bench.scenario;

import picocli.CommandLine.Option;

/** The option {@code --brief}, which shortens the warm-up and other parts of a command that have a fixed length. */
final class Trial {
    @Option(
            names = "--brief",
            description = "Shortens warm-up and fixed rounds, for a trial. The results mean nothing.")
    private boolean isBrief;

    /** Returns {@code brief} with {@code --brief}, otherwise {@code measured}. */
    int choose(int measured, int brief) {
        return isBrief ? brief : measured;
    }
}
