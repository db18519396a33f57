package io.raftkit.testkit.simulation.oracle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.model.LogId;
import io.raftkit.testkit.simulation.observation.PrefixHashes;
import io.raftkit.testkit.simulation.observation.Violation;
import org.junit.jupiter.api.Test;

class PrefixHashesTest {
    @Test
    void aLogMayStartBeyondAGapOnlyAfterARestoreOrRecoveryAndAtOneIndex() {
        PrefixHashes hashes = new PrefixHashes();
        LogId last = new LogId(3, 10);
        LogId beyond = new LogId(3, 10 + PrefixHashes.MIN_GAP);
        hashes.conflicting(last, 77);
        assertThatThrownBy(() -> hashes.at(beyond)).isInstanceOf(Violation.class);

        hashes.allowGapAfter(last);
        assertThatThrownBy(() -> hashes.at(new LogId(3, 11))).isInstanceOf(Violation.class);
        assertThatThrownBy(() -> hashes.at(new LogId(4, beyond.index()))).isInstanceOf(Violation.class);
        assertThat(hashes.at(beyond)).isEqualTo(77);
        assertThatThrownBy(() -> hashes.at(new LogId(3, beyond.index() + 1))).isInstanceOf(Violation.class);
    }
}
