package io.raftkit.testkit.simulation.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.NodeId;
import org.junit.jupiter.api.Test;

/** Which changes of a leader's health explain an election in the check of stable leadership. */
class UnfitnessTest {
    private static final NodeId LEADER = NodeId.of("n4");
    private static final String DIFFERS = "n4 differs from n1, n3 and n5 in the results or events of entries 1 to 256";

    private final Unfitness differs = Unfitness.of(LEADER, DIFFERS, false);
    private final Unfitness outvoted = Unfitness.of(LEADER, DIFFERS + ". n4 is outvoted, so it is not ready", false);

    @Test
    void aLeaderThatHasReportedADifferenceMayHandOverOnceAMajorityIsAgainstIt() {
        assertThat(outvoted.exceeds(differs)).isTrue();
        assertThat(Unfitness.of(LEADER, DIFFERS, true).exceeds(differs)).isTrue();
    }

    @Test
    void anUnchangedReportExplainsNoElection() {
        assertThat(Unfitness.of(LEADER, DIFFERS, false).exceeds(differs)).isFalse();
        assertThat(Unfitness.of(LEADER, DIFFERS, true).exceeds(outvoted)).isFalse();
    }

    @Test
    void theDifferenceOfAnotherNodeDoesNotCount() {
        assertThat(Unfitness.of(NodeId.of("n1"), DIFFERS, false)).isEqualTo(Unfitness.NONE);
    }
}
