package io.raftkit.runtime.divergence;

import static io.raftkit.runtime.checksum.RunChecksums.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.Configuration;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.ReplicaDifference;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class MismatchTest {
    @Test
    void aVerdictListsFewNamesAndIgnoresUnknownChecksums() {
        Mismatch mismatch = new Mismatch(300);
        long[] checksums = {1, 1, 3, 1, 1, 5, 1, 1, UNKNOWN};
        List<Member> voters = new ArrayList<>();
        for (int i = 0; i < checksums.length; i++) {
            mismatch.add(NodeId.of("n" + (i + 1)), checksums[i]);
            voters.add(new Member(NodeId.of("n" + (i + 1)), "n" + i, new Incarnation(new UUID(1, i))));
        }

        String description =
                "n3 and n6 differ from n1, n2, n4, n5 and 2 others in the results or events of entries 257 to 300";
        assertThat(mismatch.verdict(Configuration.bootstrap(voters)))
                .containsExactly(
                        new ReplicaDifference(NodeId.of("n3"), 257, 300, description),
                        new ReplicaDifference(NodeId.of("n6"), 257, 300, description));
    }
}
