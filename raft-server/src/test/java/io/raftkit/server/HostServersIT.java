package io.raftkit.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.model.GroupId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Several servers that host groups. They have no cluster file, so they learn their HTTP addresses. */
@Tag("full")
class HostServersIT {
    private final Hosts hosts;

    HostServersIT(@TempDir Path directory) {
        hosts = new Hosts(directory, 4);
        IntStream.rangeClosed(1, 4).forEach(hosts::start);
    }

    @AfterEach
    void closeServers() {
        hosts.close();
    }

    private void create(String name) {
        assertThat(hosts.send(1, "PUT /groups/" + name + " {'members': ['n1', 'n2', 'n3']}"))
                .isEqualTo("200 {'hosts':['n1','n2','n3']}");
        IntStream.rangeClosed(1, 3).forEach(i -> hosts.await(i, "GET /groups/" + name + "/health/serving", "200 "));
    }

    @Test
    void oneRequestCreatesOrRemovesAGroupOnAllItsHostsAndSaysWhichItMissed() {
        create("a");
        create("a");
        assertThat(hosts.send(1, "PUT /groups/a {'members': ['n1', 'n4']}"))
                .startsWith("409 ")
                .contains("[n1, n2, n3]");
        assertThat(hosts.get(4).host().stored()).isEmpty();

        hosts.get(3).close();
        hosts.await(1, "GET /groups?trouble=true", "'missing':['n3']");
        assertThat(hosts.send(1, "DELETE /groups/a"))
                .startsWith("503 group a stays on n1, because it was not removed on n3");

        hosts.start(3);
        hosts.await(1, "GET /ui/hosts/n3", "200 ");
        assertThat(hosts.send(1, "DELETE /groups/a")).isEqualTo("200 {'hosts':['n1','n2','n3']}");
        IntStream.rangeClosed(1, 4)
                .forEach(i -> assertThat(hosts.get(i).host().stored()).isEmpty());
    }

    @Test
    void noGroupIsCreatedWhileAHostThatMayHaveItIsDown() {
        create("a");
        assertThat(hosts.send(3, "PUT /groups/b {'members': ['n3']}")).startsWith("200 ");
        hosts.await(1, "GET /ui/hosts/n3", "200 ");
        hosts.get(3).close();
        hosts.await(1, "GET /groups?trouble=true", "'missing':['n3']");

        assertThat(hosts.send(1, "PUT /groups/b {'members': ['n1']}"))
                .startsWith("503 ")
                .contains("no answer from [n3], where a group b may exist");
        assertThat(hosts.get(1).host().stored()).hasToString("[a]");
    }

    @Test
    void otherHostsAreAskedBeforeAGroupIsCreatedOrJoined() {
        create("a");
        assertThat(hosts.send(1, "PUT /groups/b {'members': ['n1', 'n4']}")).startsWith("200 ");
        hosts.await(4, "GET /ui/hosts/n1", "200 ");

        assertThat(hosts.send(4, "PUT /groups/a {'members': ['n4']}")).startsWith("409 group a exists on [n1");
        assertThat(hosts.send(4, "PUT /groups/c {'join': ['n1']}")).startsWith("404 group c cannot be joined");

        assertThat(hosts.get(4).host().stored()).hasToString("[b]");
        assertThat(hosts.send(4, "PUT /groups/a {'join': ['n1']}")).startsWith("200 ");
    }

    @Test
    void probesListsAndMetricsLeaveAGroupQuiet() {
        create("a");
        long start = System.nanoTime();

        while (!hosts.node(1, "a").gauges().isQuiet()) {
            assertThat(Duration.ofNanos(System.nanoTime() - start))
                    .as("the wait for quiet")
                    .isLessThan(Duration.ofMinutes(1));
            for (String path : List.of("/health/ready", "/health/serving", "/groups", "/metrics", "/ui/hosts/n2")) {
                hosts.send(1, "GET " + path);
            }
        }

        hosts.await(1, "GET /status", "'quiet':1");
    }

    @Test
    void replicasMoveAndAHostIsDrained() {
        create("a");
        create("b");
        hosts.add(1, "a");

        assertThat(hosts.send(1, "POST /groups/a/move {'from': 'n3', 'to': 'n4'}"))
                .matches("20[24] (?s).*");
        hosts.await(3, "GET /groups/a", "404 ");
        hosts.await(3, "GET /groups/a/ui/nodes", "'nodes':['n1','n2','n4']");
        assertThat(hosts.add(4, "a")).isEqualTo(2);

        assertThat(hosts.finish(1, "POST /drain")).startsWith("204 ");
        assertThat(hosts.send(1, "GET /status")).contains("'groups':0,", "'drain':{'remaining':0}");
        assertThat(hosts.add(3, "a")).isEqualTo(3);
        assertThat(hosts.add(4, "b")).isEqualTo(1);
    }

    @Test
    void restartedHostIsNotReadyUntilItsGroupsHaveCaughtUp() {
        create("a");
        IntStream.rangeClosed(1, 3).forEach(i -> hosts.get(i).close());

        hosts.start(1, hosts.builder(1).set("electionTimeout", "1m"));
        assertThat(hosts.send(1, "GET /health/live")).startsWith("200 ");
        assertThat(hosts.send(1, "GET /health/ready"))
                .startsWith("503 ")
                .contains("1 of its groups have not caught up");

        hosts.start(2);
        hosts.start(3);
        hosts.await(1, "GET /health/serving", "200 serving 1 of 1 groups");
    }

    @Test
    void hostThatHasLostItsDiskIsNotReady(@TempDir Path empty) {
        create("a");
        hosts.get(3).close();

        hosts.start(3, hosts.builder(3).directory(empty));

        assertThat(hosts.await(3, "GET /health/ready", "503 ")).contains("raftkit group repair n3");
        assertThat(hosts.send(3, "GET /health/serving")).startsWith("503 host n3 serves 0 of 1 groups");
        assertThat(hosts.send(3, "GET /status")).contains("'missing':1");
        assertThat(hosts.send(3, "GET /metrics"))
                .containsPattern("raftkit_ready\\S* 0")
                .containsPattern("raftkit_problem\\S*lost_data\\S* 1");
        assertThat(hosts.get(3).waitsForOthers()).isFalse();
    }

    @Test
    void hostThatIsTooOldForOneOfItsGroupsIsLiveButNotReady() {
        create("a");
        create("b");
        RaftHost host = hosts.get(3).host();
        RaftNode later = host.group("later")
                .members(List.of(host.endpoint()))
                .applicationVersion(9)
                .start();
        Session.open(later).join().close();
        hosts.get(3).close();

        hosts.start(3);

        assertThat(List.of(hosts.send(3, "GET /health/ready"), hosts.send(3, "GET /health/serving")))
                .allMatch(answer -> answer.startsWith("503 host n3 cannot run 1 of its groups"));
        assertThat(hosts.send(3, "GET /health/live")).startsWith("200 ");
        hosts.get(3).host().remove(GroupId.of("later"));
        hosts.await(3, "GET /health/serving", "200 ");
    }

    @Test
    void hostWithoutAMajorityBecomesReadySoThatTheOthersAreStarted() {
        create("a");
        IntStream.rangeClosed(1, 3).forEach(i -> hosts.get(i).close());

        hosts.start(1, hosts.builder(1).set("heartbeatInterval", "10ms").set("electionTimeout", "100ms"));

        hosts.await(1, "GET /health/ready", "200 ");
        assertThat(hosts.send(1, "GET /health/serving")).startsWith("503 host n1 serves 0 of 1 groups (1 no_leader)");
        assertThat(hosts.get(1).waitsForOthers()).isTrue();
    }
}
