package io.raftkit.testkit.simulation.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.GroupId;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StoredReplicasTest {
    private static final Set<GroupId> A = Set.of(GroupId.of("a"));
    private static final Set<GroupId> B = Set.of(GroupId.of("b"));

    @Test
    void onlyAReplicaWhoseChangeHasFailedMayBeListedOrNot() {
        assertThat(StoredReplicas.agree(Set.of(), A, A)).isTrue();
        assertThat(StoredReplicas.agree(A, A, A)).isTrue();
        assertThat(StoredReplicas.agree(Set.of(), A, B)).isFalse();
        assertThat(StoredReplicas.agree(A, Set.of(), B)).isFalse();
    }
}
