package io.raftkit.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.Alarms;
import io.raftkit.spi.StateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Users' state machines with timers in the simulations. {@code -Draftkit.seeds=N} runs more seeds. */
@Tag("full")
class SimulatedTimersTest {
    private final List<Alarms> machines = new ArrayList<>();

    static LongStream seeds() {
        return LongStream.range(0, Long.getLong("raftkit.seeds", 1));
    }

    private StateMachine alarms() {
        Alarms machine = new Alarms();
        machines.add(machine);
        return machine;
    }

    @AfterEach
    void timersHaveFired() {
        assertThat(machines).flatMap(machine -> machine.delays).anyMatch(delay -> delay >= 0);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void deadlinesOfDaysCome(long seed) {
        Simulation.of(seed)
                .stateMachine(this::alarms)
                .commands(random -> Alarms.in(Duration.ofDays(2)))
                .passing(Duration.ofDays(30))
                .run();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void timersFireOnHosts(long seed) {
        HostSimulationReport unused = HostSimulation.of(seed)
                .stateMachine(this::alarms)
                .commands(random -> Alarms.in(Duration.ofSeconds(2)))
                .run();
    }
}
