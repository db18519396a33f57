package io.raftkit.runtime.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.runtime.SingleNode;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TransferRestartsTest {
    private final TransferRestarts restarts = new TransferRestarts(SingleNode.settings());

    @ParameterizedTest
    @ValueSource(longs = {Long.MIN_VALUE / 2, 0, Long.MAX_VALUE / 2})
    void onlyOfferedSnapshotsCountWhateverTheOriginOfTheClock(long now) {
        LongStream.rangeClosed(1, 4).forEach(restarts::begun);
        assertThat(restarts.risk(4, now)).isEmpty();

        LongStream.rangeClosed(5, 8).forEach(index -> {
            restarts.offered(4, now);
            restarts.begun(index);
        });
        assertThat(restarts.risk(4, now)).isPresent();
    }
}
