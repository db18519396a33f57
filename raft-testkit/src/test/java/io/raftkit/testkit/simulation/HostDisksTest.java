package io.raftkit.testkit.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.testkit.simulation.host.Deployment;
import io.raftkit.testkit.simulation.host.StateInFile;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The seeds of hosts reach each fault of a disk, and check states on disk. */
@Tag("full")
class HostDisksTest {
    private static final int MOST_SEEDS = 30;

    @Test
    void disksFillUpFailAndAreLostAndHaveStates() {
        Map<String, ToLongFunction<Deployment>> missing = new HashMap<>();
        missing.put("full", run -> run.hostCounters().fullDisks);
        missing.put("failed", run -> run.hostCounters().diskFailures);
        missing.put("lost", run -> run.counters().wipes);
        missing.put("with a state", run -> run.hostCounters().stateCommits);

        for (long seed = 0; seed < MOST_SEEDS && !missing.isEmpty(); seed++) {
            Deployment run = HostSimulation.of(seed).hosts(3).groups(2).simulate();
            missing.values().removeIf(counter -> counter.applyAsLong(run) > 0);
        }

        assertThat(missing.keySet()).as("disks that no seed has").isEmpty();
    }

    @Test
    void aStateOnDiskThatCannotReadItsDataIsFound() {
        HostSimulation hosts = HostSimulation.of(1).hosts(3).groups(1);

        assertThat(hosts.durableStateMachine(directory -> new StateInFile(new Counting(true), directory))
                        .run()
                        .acknowledged())
                .isPositive();
        assertThatThrownBy(hosts.durableStateMachine(directory -> new StateInFile(new Counting(false), directory))::run)
                .hasMessageContaining("property: Equal States");
    }

    private static final class Counting implements StateMachine {
        private final boolean restores;
        private long count;

        Counting(boolean restores) {
            this.restores = restores;
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            count++;
            return query(Bytes.EMPTY);
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.utf8(Long.toString(count));
        }

        @Override
        public Capture capture() {
            long captured = count;
            return target -> new DataOutputStream(target).writeLong(captured);
        }

        @Override
        public void restore(InputStream source) throws IOException {
            long stored = new DataInputStream(source).readLong();
            count = restores ? stored : 0;
        }
    }
}
