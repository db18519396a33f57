package io.raftkit.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.examples.Repeated.Leadership;
import io.raftkit.examples.Repeated.Refusal;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;

class RepeatedTest {
    private int attempts;

    /** Runs an operation that is refused so many times, and returns the number of attempts. */
    private int run(int refusals, IntSupplier term) {
        return Repeated.afterChangeOf(() -> new Leadership("1", term.getAsInt(), 1), leadership -> {
            if (++attempts <= refusals) {
                throw new Refusal("no leader");
            }
            return attempts;
        });
    }

    @Test
    void operationIsRepeatedAfterAnElection() {
        assertThat(run(1, () -> attempts)).isEqualTo(2);
    }

    @Test
    void failureWithoutAnElectionFailsTheTest() {
        assertThatThrownBy(() -> run(1, () -> 7))
                .hasMessageContaining("without a change")
                .hasRootCauseMessage("no leader");
    }

    @Test
    void operationThatCausesAnElectionEachTimeFailsTheTest() {
        assertThatThrownBy(() -> run(9, () -> attempts)).hasMessageContaining("failed 3 times");
    }
}
