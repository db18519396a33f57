package io.raftkit.cli.backup;

import static org.assertj.core.api.Assertions.assertThatIOException;

import io.raftkit.cli.cluster.HostsAccess;
import io.raftkit.cli.cluster.ServerOptions;
import io.raftkit.client.jobs.RestoreGroups;
import io.raftkit.client.jobs.Survey;
import io.raftkit.deployment.HostFacts;
import io.raftkit.deployment.ReplicaFacts;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.LogId;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.ServerRole;
import io.raftkit.model.Snapshot;
import io.raftkit.model.SnapshotMetadata;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RestoreByJoiningTest {
    private static final GroupId ORDERS = GroupId.of("orders");
    private static final NodeId N1 = NodeId.of("n1");

    @Test
    void anInterruptedRestoreDoesNotPassAsCompleteWhileAFormerVoterIsDown() {
        Snapshot backup = new Snapshot(new SnapshotMetadata(new LogId(1, 1), 1, voters("n1", "n2", "n3"), 0), 0, 0);
        RestoreGroups onlyMissing = new RestoreGroups(
                new TreeMap<>(Map.of(ORDERS, backup)), List.of(), 0, true, Set.of(), (group, host) -> {
                    throw new AssertionError("the group exists");
                });
        NodeStatus alone = new NodeStatus(N1, ServerRole.LEADER, 0, N1, 0, 0, 0, 0, 0, voters("n1"), 0);
        Survey survey = Survey.of(
                List.of(host("n1", new ReplicaFacts(ORDERS, Incarnation.UNKNOWN, alone, "")), host("n2")),
                Map.of(NodeId.of("n3"), "connection refused"));

        assertThatIOException()
                .isThrownBy(() -> new RestoreByJoining(new ServerOptions(), onlyMissing)
                        .run(answeringOnly(survey), Map.of(ORDERS, Path.of("orders.backup"))))
                .withMessageContaining("group orders exists without n2, n3");
    }

    private static Configuration voters(String... ids) {
        List<Member> members = Stream.of(ids)
                .map(id -> new Member(NodeId.of(id), id + ":1", Incarnation.UNKNOWN))
                .toList();
        return new Configuration(ClusterId.NONE, members);
    }

    private static HostFacts host(String id, ReplicaFacts... replicas) {
        return new HostFacts(new Endpoint(NodeId.of(id), id + ":1"), "", false, 1, List.of(replicas));
    }

    private static HostsAccess answeringOnly(Survey survey) {
        return (HostsAccess) Proxy.newProxyInstance(
                HostsAccess.class.getClassLoader(), new Class<?>[] {HostsAccess.class}, (proxy, method, arguments) -> {
                    if (!method.getName().equals("survey")) {
                        throw new AssertionError("unexpected request: " + method.getName());
                    }
                    return survey;
                });
    }
}
