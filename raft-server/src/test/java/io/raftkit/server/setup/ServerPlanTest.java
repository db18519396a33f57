package io.raftkit.server.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerPlanTest {
    private static final ClusterNode NEW = node(4);

    private static ClusterNode node(int id) {
        return new ClusterNode(Endpoint.parse(id + "=127.0.0.1:600" + id), Addresses.parse(":800" + id), null);
    }

    @Test
    void nodeOfTheClusterFileKnowsTheOthersAndTheFile() {
        ServerPlan plan =
                ServerPlan.of(new ClusterFile(Path.of("cluster.json"), List.of(node(1), node(2))), NodeId.of("2"));
        assertThat(plan.self()).isEqualTo(node(2));
        assertThat(plan.others()).containsExactly(Endpoint.parse("1=127.0.0.1:6001"));
        assertThat(plan.joins()).isFalse();
        assertThat(plan.choosingAnother("addr")).hasToString("change \"addr\" of node 2 in cluster.json");
        assertThat(plan.choosingAnother("http"))
                .hasToString("choose another with --http, or change \"http\" of node 2 in cluster.json");
    }

    @Test
    void nodeThatWasOnlyAddedToTheFileIsToldHowToJoin() {
        ClusterFile file = new ClusterFile(Path.of("cluster.json"), List.of(node(1), NEW));
        Member first = new Member(NodeId.of("1"), "127.0.0.1:6001", Incarnation.UNKNOWN);
        assertThat(ServerPlan.of(file, NEW.id()).howToJoin(Configuration.bootstrap(List.of(first))))
                .endsWith("curl -d '{\"id\": 4, \"addr\": \"127.0.0.1:6004\"}' http://127.0.0.1:8001/members");
    }

    @Test
    void newNodeJoinsThroughMembers() {
        ServerPlan plan = ServerPlan.joining(NEW, List.of("1=:6001", "2=host2:6002"));
        assertThat(plan.others()).containsExactly(Endpoint.parse("1=127.0.0.1:6001"), Endpoint.parse("2=host2:6002"));
        assertThat(plan.joins()).isTrue();
        assertThat(plan.choosingAnother("http")).hasToString("choose another with --http");
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1:6001, --join 127.0.0.1:6001: expected id=host:port",
        "n/1=:6001, --join n/1=:6001: a node id is",
        "1=6001, '--join 1=6001: expected \"host:port\"'",
        "4=:6004, --join 4=:6004 is node 4 itself",
    })
    void malformedMemberToJoinIsRefused(String through, String line) {
        assertThatThrownBy(() -> ServerPlan.joining(NEW, List.of(through)))
                .isInstanceOf(BadInputException.class)
                .hasMessageStartingWith(line);
    }
}
