package io.raftkit.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogId;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LineageTest {
    private static final List<Member> MEMBERS = List.of(new Member(NodeId.of("n1"), "n1:7000", Incarnation.UNKNOWN));
    private static final Configuration FIRST = Configuration.bootstrap(MEMBERS);

    @ParameterizedTest
    @CsvSource(textBlock = """
        none, none, false
        none, a,    false
        a,    none, false
        a,    a,    false
        a,    b,    true
        b,    a,    true
        """)
    void clustersDifferOnlyIfBothAreKnown(String own, String theirs, boolean areDifferent) {
        assertThat(Lineage.areDifferent(cluster(own), cluster(theirs))).isEqualTo(areDifferent);
    }

    /** A new object for each call, as after decoding a message. */
    private static ClusterId cluster(String name) {
        return new ClusterId(name.equals("none") ? ClusterId.NONE.value() : new UUID(1, name.charAt(0)));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, -1})
    void onlyDescendantsSupersede(long random) {
        ClusterId recovered = Lineage.recovered(FIRST, random);
        ClusterId twice = Lineage.recovered(new Configuration(recovered, MEMBERS), random);
        ClusterId restored = Lineage.restored(backup(7), random);
        List<ClusterId> all = List.of(ClusterId.NONE, FIRST.clusterId(), recovered, twice, restored);

        assertThat(all.stream()
                        .map(later -> all.stream()
                                .filter(earlier -> Lineage.supersedes(later, earlier))
                                .map(all::indexOf)
                                .toList()))
                .containsExactly(List.of(), List.of(), List.of(1), List.of(1, 2), List.of(1));
        assertThat(all).filteredOn(id -> Lineage.isRestoredFrom(id, backup(7))).containsExactly(restored);
        assertThat(all).noneMatch(id -> Lineage.isRestoredFrom(id, backup(8)));
        assertThat(all).map(Lineage::formerVoters).containsExactly(0, 0, 1, 1, 0);
        assertThat(all).map(id -> id.value().version()).containsExactly(0, 3, 4, 4, 3);
    }

    @Test
    void storedIdsKeepTheirMeaning() {
        assertThat(List.of(Lineage.recovered(FIRST, 0), Lineage.restored(backup(7), 0)))
                .map(ClusterId::toString)
                .containsExactly("a9cbd320-0000-4001-c000-000000000000", "a9cbd320-0000-3000-c0c6-f0d1e0000000");
    }

    private static Snapshot backup(long index) {
        return new Snapshot(new SnapshotMetadata(new LogId(1, index), 1, FIRST, 0), 0, 0);
    }
}
