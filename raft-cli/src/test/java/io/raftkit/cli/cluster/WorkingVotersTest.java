package io.raftkit.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.Suffrage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WorkingVotersTest {
    private static Configuration voters(String... ids) {
        return new Configuration(
                ClusterId.NONE,
                Stream.of(ids)
                        .map(id -> new Member(NodeId.of(id), id + ":1", Incarnation.UNKNOWN))
                        .toList());
    }

    private static WorkingVoters working(Configuration configuration, String... ids) {
        return new WorkingVoters(configuration, 7, Stream.of(ids).collect(Collectors.toMap(NodeId::of, id -> 7L)));
    }

    @Test
    void aJointConfigurationNeedsBothMajorities() {
        WorkingVoters swap = working(voters("a", "b", "d").jointWith(voters("a", "b", "c")), "a", "b", "d");

        assertThat(swap.toleratedFailures()).isZero();
        assertThat(swap.objectionToStop(NodeId.of("a"), 7)).hasValue("down, behind or in trouble: c");
        assertThat(swap.objectionToStop(NodeId.of("c"), 7)).isEmpty();
        assertThat(swap.objectionToStop(NodeId.of("d"), 7)).isEmpty();
    }

    @Test
    void votersThatLagAndLearnersDoNotCount() {
        Configuration withLearner = voters("a", "b").with(Member.joining(Endpoint.parse("c=c:1"), Suffrage.LEARNER));

        assertThat(working(withLearner, "a", "b", "c").objectionToStop(NodeId.of("a"), 7))
                .hasValue("it has too few voters");
        assertThat(working(voters("a", "b", "c"), "a", "b", "c").objectionToStop(NodeId.of("a"), 8))
                .isPresent();
    }
}
