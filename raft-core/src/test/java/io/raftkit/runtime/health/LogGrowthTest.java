package io.raftkit.runtime.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.model.EntryType;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogGrowthTest {
    private final LogGrowth growth = new LogGrowth(false);
    private long lastIndex;

    private void append(int entries) {
        for (int i = 0; i < entries; i++) {
            lastIndex++;
            LogId id = new LogId(1, lastIndex);
            growth.appended(List.of(LogEntry.of(id, EntryType.COMMAND, 0, Bytes.wrap(new byte[100]))));
        }
    }

    @Test
    void timeAndBytesOfAnEntryLieBetweenTwoHeartbeats() {
        append(10);
        growth.sample(1_000, lastIndex);
        append(20);
        growth.sample(1_100, lastIndex);

        assertThat(growth.at(30).at()).isEqualTo(1_100);
        assertThat(growth.at(20).at()).isEqualTo(1_050);
        assertThat(growth.at(30).bytes() - growth.at(20).bytes())
                .isEqualTo(growth.at(20).bytes() - growth.at(10).bytes());
    }

    @Test
    void anIdleLogKeepsItsLatestSample() {
        append(10);
        growth.sample(1_000, lastIndex);
        growth.sample(5_000, lastIndex);

        assertThat(growth.at(10).at()).isEqualTo(5_000);
    }

    @Test
    void samplesReachBackToTheBeginning() {
        for (int heartbeat = 0; heartbeat < 100_000; heartbeat++) {
            append(1);
            growth.sample(heartbeat, lastIndex);
        }

        assertThat(growth.at(50_001).at()).isEqualTo(50_000);
        assertThat(growth.at(1).at()).isZero();
    }
}
