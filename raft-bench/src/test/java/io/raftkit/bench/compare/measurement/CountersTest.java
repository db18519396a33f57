package io.raftkit.bench.compare.measurement;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.bench.compare.measurement.Counters.Reading;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CountersTest {
    @Test
    void threadThatEndsDoesNotTakeItsEarlierSwitchesFromTheWindow() {
        Reading before = new Reading(1000, 50, Map.of("ends", 9000L, "stays", 100L));
        Reading after = new Reading(3000, 80, Map.of("stays", 130L, "begins", 10L));

        assertThat(after.perRequest(before, 10)).isEqualTo(new Counts(200, 3, 4));
    }

    @Test
    void countersThatTheKernelLacksAreUnknown() {
        assertThat(new Reading(30, -1, Map.of()).perRequest(new Reading(10, -1, Map.of()), 10))
                .isEqualTo(new Counts(2, -1, -1));
    }
}
