package io.raftkit.host.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.host.placement.PlacementMessage.Report;
import io.raftkit.host.placement.PlacementMessage.State;
import io.raftkit.model.Bytes;
import org.junit.jupiter.api.Test;

class PlacementCodecTest {
    private static final String RELEASED_REPORT = "report\n7\nDONE\n12\n\n";

    @Test
    void reportOfAReleaseWithoutTermsHasTermZero() {
        assertThat(PlacementCodec.decode(Bytes.utf8(RELEASED_REPORT))).contains(new Report(7, State.DONE, 12, "", 0));
    }

    @Test
    void termFollowsTheLinesThatEarlierReleasesRead() {
        Report report = new Report(7, State.DONE, 12, "", 3);

        Bytes encoded = PlacementCodec.encode(report);

        assertThat(encoded.toUtf8()).isEqualTo(RELEASED_REPORT + "3\n");
        assertThat(PlacementCodec.decode(encoded)).contains(report);
    }
}
