package io.raftkit.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.Alarms;
import io.raftkit.fixtures.Counter;
import io.raftkit.model.Bytes;
import io.raftkit.model.TimedCommand;
import io.raftkit.spi.StateMachine;
import io.raftkit.testkit.history.Call;
import io.raftkit.testkit.history.Models;
import io.raftkit.testkit.history.Vocabulary;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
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

    private void assertTimersHaveFired() {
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

        assertTimersHaveFired();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void timersFireOnHosts(long seed) {
        var _ = HostSimulation.of(seed)
                .stateMachine(this::alarms)
                .commands(random -> Alarms.in(Duration.ofSeconds(2)))
                .run();

        assertTimersHaveFired();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void historyContainsTheCommandsOfTimers(long seed) {
        class Even extends Counter {
            @Override
            public Optional<TimedCommand<Bytes>> nextTimer() {
                return count() % 2 == 0 ? Optional.empty() : Optional.of(new TimedCommand<>(count(), Bytes.EMPTY));
            }
        }
        Vocabulary counting = new Vocabulary() {
            @Override
            public Call command(Bytes command) {
                return Call.add(1);
            }

            @Override
            public Call query(Bytes query) {
                return Call.read();
            }

            @Override
            public Object answer(Call call, Bytes answer) {
                return Counter.countIn(answer);
            }
        };

        Simulation.of(seed)
                .stateMachine(Even::new)
                .linearizable(Models.counter(), counting)
                .run();
    }
}
