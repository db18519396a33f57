package io.raftkit.coordination;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Locks keep their promises, whatever fails. {@code -Draftkit.seeds=N} sets the number of runs, and {@code
 * -Draftkit.from=S} the first one.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("full")
class CoordinationSimulationTest {
    static LongStream seeds() {
        long from = Long.getLong("raftkit.from", 0);
        return LongStream.range(from, from + Long.getLong("raftkit.seeds", 5));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void promisesHoldWhateverFails(long seed) {
        new CoordinationSimulation().accept(seed);
    }
}
