package io.raftkit.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.ReplicaDifference;
import java.util.List;
import org.junit.jupiter.api.Test;

class OutvotedTest {
    private static final NodeId N1 = NodeId.of("n1");

    private static Outvoted mark(long replacedAt) {
        return new Outvoted(
                new ReplicaDifference(N1, 257, 512, "n1 differs"),
                List.of(NodeId.of("n2"), NodeId.of("n3")),
                replacedAt);
    }

    @Test
    void afterARebuildTheMarkHoldsOnlyForOlderSnapshots() {
        Bytes note = Bytes.utf8("outvoted in entries 257 to 512 by n2 n3\nreplaced at 900\nn1 differs\n");

        assertThat(mark(900).encode()).isEqualTo(note);
        assertThat(Outvoted.of(N1, note, 0)).isEmpty();
        assertThat(Outvoted.of(N1, note, 100)).contains(mark(900));
        assertThat(Outvoted.of(N1, note, 899)).contains(mark(900));
        assertThat(Outvoted.of(N1, note, 900)).isEmpty();
    }

    @Test
    void noFlippedBitEndsAMark() {
        for (int bit = 0; bit < 8 * mark(0).encode().length(); bit++) {
            byte[] note = mark(0).encode().toByteArray();
            note[bit / 8] ^= (byte) (1 << (bit % 8));
            assertThat(Outvoted.of(N1, Bytes.wrap(note), 900)).isPresent();
        }
    }
}
