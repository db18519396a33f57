package io.raftkit.testkit.script;

import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;

/**
 * A run of a few cores. Cores cannot be copied, so a state is reached again by playing its run.
 *
 * @param seed decides the {@link Opening}
 */
record ExploredRun(long seed, List<Move> moves, Ending ending) {
    ExploredRun with(List<Move> others) {
        return new ExploredRun(seed, List.copyOf(others), ending);
    }

    /** Plays the run without an observer. */
    Optional<Finding> play() {
        Opening opening = new Opening(seed);
        return play(opening, new ExploredCluster(opening.names, step -> {}), move -> {});
    }

    /** Plays the run on a new cluster. Calls {@code progress} with the number of moves made, first with 0. */
    Optional<Finding> play(Opening opening, ExploredCluster explored, IntConsumer progress) {
        try {
            opening.play(explored);
            progress.accept(0);
            Adversary adversary = new Adversary(explored, opening);
            for (int i = 0; i < moves.size(); i++) {
                adversary.make(moves.get(i));
                if (explored.isBeyondPromise()) {
                    return Optional.empty();
                }
                progress.accept(i + 1);
            }
            ending.play(explored);
            return Optional.empty();
        } catch (AssertionError | RuntimeException failure) {
            return explored.isBeyondPromise()
                    ? Optional.empty()
                    : Optional.of(new Finding(this, explored.script(), failure));
        }
    }
}
