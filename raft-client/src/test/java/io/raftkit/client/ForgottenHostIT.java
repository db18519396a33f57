package io.raftkit.client;

import static io.raftkit.client.ServedCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.error.UnreachableException;
import io.raftkit.fixtures.Counter;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A running client has learned of n3 from n1, which then restarts without n3 in its list of hosts. */
@Tag("full")
class ForgottenHostIT {
    private static final ClientOptions OPTIONS = ClientOptions.DEFAULTS.requestTimeout(Duration.ofMinutes(2));

    private final ServedHosts hosts = new ServedHosts(3, ClientPortOptions.DEFAULTS);
    private final Endpoint n1 = LoopbackPorts.endpoint(NodeId.of("n1"));
    private ClientPort port = openN1("n2", "n3");
    private final RaftClient client = RaftClient.connect(OPTIONS, List.of(n1));

    @BeforeEach
    void learnAllHosts() {
        assertThat(reported()).containsExactly("n1", "n2", "n3");
    }

    @AfterEach
    void close() {
        client.close();
        port.close();
        hosts.close();
    }

    private ClientPort openN1(String... known) {
        List<Endpoint> others = Stream.of(known).map(hosts::clientPort).toList();
        return ClientPort.open(hosts.host("n1"), n1.address(), ClientPortOptions.DEFAULTS.hosts(others));
    }

    /** Restarts the port of n1, and waits until the client is connected to it again. */
    private void forgetN3() {
        port.close();
        ServedHosts.await("n1 to be missed", () -> !answersOfN1());
        port = openN1("n2");
        ServedHosts.await("n1 to answer", this::answersOfN1);
    }

    private boolean answersOfN1() {
        return get(client.hosts().reports()).get(0).problem().isEmpty();
    }

    private List<String> reported() {
        return get(client.hosts().reports()).stream()
                .map(each -> each.host().value())
                .toList();
    }

    private void createOnN3(String group) {
        hosts.create(group, "n3");
        ServedHosts.await(
                "a leader",
                () -> hosts.host("n3").nodes().values().stream()
                        .allMatch(node -> node.health().isReady()));
    }

    private long count(String group) {
        return Counter.countIn(get(client.group(group).query(Bytes.EMPTY)));
    }

    @Test
    void aDeadHostBlocksJobsOnlyUntilTheOthersHaveForgottenIt() {
        hosts.stop("n3");
        assertThat(reported()).contains("n3");
        assertThatThrownBy(() -> get(client.hosts().createGroups("a", 1, 1).run(line -> {})))
                .hasMessageContaining("host n3 has not answered");

        forgetN3();

        assertThat(get(client.hosts().createGroups("a", 1, 1).run(line -> {}))).isEmpty();
        assertThat(count("a-0")).isZero();
        assertThat(reported()).containsExactly("n1", "n2");
    }

    @Test
    void aGroupIsKnownToBeMissingOnceTheDeadHostIsForgotten() {
        hosts.stop("n3");
        assertThatThrownBy(() -> count("missing")).hasMessageContaining("is not at n1, n2");

        forgetN3();

        assertThatThrownBy(() -> count("missing")).hasMessageContaining("there is no group missing");
    }

    @Test
    void aLiveHostThatTheOthersHaveForgottenIsStillUsed() {
        createOnN3("alone");

        forgetN3();

        assertThat(count("alone")).isZero();
        assertThat(reported()).contains("n3");
    }

    @Test
    void aGroupInUseIsUnreachableButNotMissingWhileItsForgottenHostIsDown() {
        createOnN3("alone");
        // The failing query is retried until this timeout.
        try (RaftClient brief = RaftClient.connect(OPTIONS.requestTimeout(Duration.ofSeconds(2)), List.of(n1))) {
            GroupClient group = brief.group("alone");
            ServedHosts.await("an answer of the group", () -> holds(group.query(Bytes.EMPTY), any -> true));
            forgetN3();

            hosts.stop("n3");
            ServedHosts.await(
                    "a client without the group to ignore n3", () -> reported().size() == 2);

            assertThatThrownBy(() -> get(brief.hosts().createGroups("a", 1, 1).run(line -> {})))
                    .hasMessageContaining("host n3 has not answered");
            assertThatThrownBy(() -> get(group.query(Bytes.EMPTY))).isInstanceOf(UnreachableException.class);
        }
    }

    private static <T> boolean holds(CompletableFuture<T> answer, Predicate<T> condition) {
        return get(answer.thenApply(condition::test).exceptionally(failure -> false));
    }
}
