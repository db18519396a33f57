package io.raftkit.testkit.upgrade.run;

import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * A version of the application under test.
 *
 * @param machines creates a state machine, given a relative directory that a node keeps across its restarts
 */
public record Version(
        int number,
        Function<String, StateMachine> machines,
        Function<RandomGenerator, Bytes> commands,
        Function<RandomGenerator, Bytes> queries) {}
