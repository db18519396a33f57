package io.raftkit.server;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.Session;
import io.raftkit.client.RaftClient;
import io.raftkit.error.StorageException;
import io.raftkit.fixtures.Counter;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One server that hosts groups, with real files and sockets. */
@Tag("full")
class HostServerIT {
    private static final String ADMIN = "0123456789abcdef-admin";
    private static final String CLIENT = "0123456789abcdef-client";

    private final Path directory;
    private final Hosts hosts;

    HostServerIT(@TempDir Path directory) {
        this.directory = directory;
        this.hosts = new Hosts(directory, 1);
    }

    @AfterEach
    void closeServers() {
        hosts.close();
    }

    private String send(String request) {
        return hosts.send(1, request);
    }

    private void create(String... names) {
        for (String name : names) {
            assertThat(send("PUT /groups/" + name + " {'members': ['n1']}")).isEqualTo("200 {'hosts':['n1']}");
        }
        for (String name : names) {
            hosts.await(1, "GET /groups/" + name + "/health/serving", "200 serving");
        }
    }

    @Test
    void groupHasTheRoutesOfANodeAndOfTheApplication() {
        hosts.start(
                1,
                hosts.builder(1)
                        .routes(node -> request -> completedFuture(HttpResponse.text("group " + request.rawPath())))
                        .hostRoutes(
                                host -> request -> completedFuture(HttpResponse.text("host " + request.rawPath()))));
        create("a");

        assertThat(send("GET /groups/a/status")).contains("'id':'n1','role':'leader'");
        assertThat(send("GET /groups/a/members")).contains("'leader':'n1'");
        assertThat(send("POST /groups/a/snapshot")).startsWith("200 up to entry");
        assertThat(send("GET /groups/a/metrics"))
                .contains("raftkit_term{group='a',node='n1'}")
                .doesNotContain("jvm_");
        assertThat(send("GET /groups/a/ui/nodes/n1")).contains("'stages'");
        assertThat(send("GET /groups/a/sum")).isEqualTo("200 group /sum");
        assertThat(send("GET /sum")).isEqualTo("200 host /sum");
        assertThat(send("GET /metrics"))
                .contains("raftkit_groups{node='n1',role='leader'} 1.0", "jvm_")
                .containsPattern("raftkit_disk_free_bytes\\S* [1-9]")
                .doesNotContain("group='");
        assertThat(send("GET /ui")).contains("Find a group").doesNotContain("innerHTML", "http://");
    }

    @Test
    void storedGroupsStartAgainAndRemovedOnesDoNot() {
        hosts.start(1);
        create("a", "b");
        hosts.add(1, "a");
        assertThat(send("DELETE /groups/b")).startsWith("200 ");
        hosts.get(1).close();

        hosts.start(1);

        hosts.await(1, "GET /health/serving", "200 serving 1 of 1 groups");
        assertThat(hosts.add(1, "a")).isEqualTo(2);
        assertThat(send("GET /groups/b/status")).startsWith("404 host n1 has no group b");
    }

    @Test
    void failedGroupIsListedAsTroubleAndLeavesTheHostServing() {
        hosts.start(1);
        create("a", "b", "c");

        var _ = hosts.node(1, "b").propose(Bytes.utf8("fail"));

        assertThat(hosts.await(1, "GET /groups?trouble=true", "'name':'b'"))
                .contains("'cause':'stopped'", "the state machine threw")
                .doesNotContain("'name':'a'");
        hosts.await(1, "GET /health/serving", "200 serving 2 of 3 groups (1 stopped)");
        assertThat(send("GET /health/live")).isEqualTo("200 live\n");
        assertThat(send("GET /health/ready")).isEqualTo("200 ready\n");
        assertThat(send("GET /groups/b/health/live")).startsWith("503 ");
        assertThat(send("GET /ui/hosts/n1")).contains("'rows':[{'name':'b'");

        hosts.node(1, "c").close();
        assertThat(send("GET /health/serving")).startsWith("503 host n1 serves 1 of 3 groups (2 stopped)");
        assertThat(send("GET /groups/c/status")).startsWith("503 group c does not run on host n1");
        assertThat(send("POST /groups/c/start")).startsWith("204 ");
        hosts.await(1, "GET /health/serving", "200 serving 2 of 3 groups");
    }

    @Test
    void releaseThatCannotStartItsGroupsIsNotReady() {
        hosts.start(1);
        create("a", "b");
        hosts.get(1).close();

        hosts.start(1, hosts.builder(1).groups(group -> {
            throw new IllegalStateException("a setting is missing");
        }));

        assertThat(send("GET /health/ready"))
                .startsWith("503 host n1 does not run most of its 2 groups; 2 have failed");
        assertThat(send("GET /health/live")).isEqualTo("200 live\n");
    }

    @Test
    void listIsPagedAndSearched() {
        hosts.start(1);
        create("b1", "a2", "a1");

        assertThat(send("GET /groups?limit=2"))
                .contains("'name':'a1'")
                .endsWith("'next':'a2'}")
                .doesNotContain("b1");
        assertThat(send("GET /groups?limit=2&after=a2")).contains("'name':'b1'").doesNotContain("next", "a1");
        assertThat(send("GET /groups?find=A2")).contains("'name':'a2'").doesNotContain("a1", "b1");
    }

    @Test
    void badRequestIsNamedAndCreatesNothing() {
        hosts.start(1);

        assertThat(send("PUT /groups/a%20b {'members': ['n1']}")).startsWith("400 a group id is");
        assertThat(send("PUT /groups/con {'members': ['n1']}"))
                .startsWith("400 ")
                .contains("con");
        assertThat(send("PUT /groups/a")).startsWith("400 name either the members or a host to join");
        assertThat(send("PUT /groups/a {'member': ['n1']}")).startsWith("400 unknown field 'member'");
        assertThat(send("PUT /groups/a {'members': ['n1', 'n1']}")).startsWith("400 a host is named twice");
        assertThat(send("PUT /groups/a {'members': ['n1', 'n7']}"))
                .startsWith("400 ")
                .contains("write n7=host:port");
        assertThat(send("PUT /groups/foreign {'members': ['n1']}"))
                .startsWith("400 ")
                .contains("no tenant foreign");
        assertThat(send("GET /groups?limit=0")).startsWith("400 limit must be a whole number from 1 to 1000");
        assertThat(send("GET /groups?troubles")).startsWith("400 unknown parameter 'troubles'");
        assertThat(send("POST /groups/a/start")).startsWith("404 ");
        assertThat(send("DELETE /groups/a")).startsWith("404 ");
        assertThat(send("POST /groups/a")).startsWith("405 ");
        assertThat(send("GET /groups")).isEqualTo("200 {'groups':[]}");
    }

    @Test
    void changesNeedTheAdministratorsTokenAndNamesNeedTheClients() throws IOException {
        hosts.start(
                1,
                hosts.builder(1)
                        .adminTokenFile(Files.writeString(directory.resolve("admin"), ADMIN))
                        .clientTokenFile(Files.writeString(directory.resolve("client"), CLIENT)));
        assertThat(hosts.sendAs(ADMIN, 1, "PUT /groups/a {'members': ['n1']}")).startsWith("200 ");

        for (String path :
                List.of("", "/start", "/move", "/restore", "/snapshot", "/backup", "/leader", "/members/n1")) {
            for (String method : List.of("PUT", "POST", "DELETE")) {
                assertThat(hosts.sendAs(CLIENT, 1, method + " /groups/a" + path))
                        .as(path)
                        .startsWith("403 ");
            }
        }
        assertThat(hosts.sendAs(CLIENT, 1, "POST /drain")).startsWith("403 ");
        assertThat(hosts.sendAs(CLIENT, 1, "GET /groups")).contains("'name':'a'");
        for (String path :
                List.of("/groups", "/groups/a", "/groups/a/health/live", "/groups/a/ui/nodes", "/ui/hosts")) {
            assertThat(send("GET " + path)).as(path).startsWith("401 ");
        }
        assertThat(send("GET /groups/a/ui")).startsWith("200 ").isEqualTo(send("GET /groups/absent/ui"));
    }

    @Test
    void backupIsRestoredInPiecesAsANewGroupAndADamagedOneLeavesNone() throws IOException {
        hosts.start(1);
        create("a");
        hosts.add(1, "a");
        Path file = directory.resolve("backup");
        Backups.save(hosts.node(1, "a").administration(), file, (done, total) -> {});
        byte[] bytes = Files.readAllBytes(file);

        assertThat(upload("a", bytes, 0, 10)).startsWith("409 group a exists");
        assertThat(upload("copy", bytes, 0, bytes.length - 1)).startsWith("204 ");
        assertThat(hosts.finish(1, "POST /groups/copy/restore")).startsWith("422 group copy was not restored");
        assertThat(send("GET /groups/copy")).startsWith("404 ");

        assertThat(upload("copy", bytes, 0, 10)).startsWith("204 ");
        assertThat(upload("copy", bytes, 20, 30)).startsWith("409 the next piece of group copy has the offset 10");
        assertThat(upload("copy", bytes, 10, bytes.length)).startsWith("204 ");
        assertThat(hosts.finish(1, "POST /groups/copy/restore")).startsWith("200 {'name':'copy'");
        assertThat(hosts.add(1, "copy")).isEqualTo(2);
        assertThat(directory.resolve("n1/uploads")).isEmptyDirectory();

        hosts.get(1).close();
        hosts.start(1);
        assertThat(hosts.add(1, "copy")).isEqualTo(3);
    }

    private String upload(String group, byte[] bytes, int from, int to) {
        return hosts.send(
                "", 1, "PUT /groups/" + group + "/restore?offset=" + from, Arrays.copyOfRange(bytes, from, to));
    }

    @Test
    void hostAndLoneNodeRefuseTheDirectoryOfTheOther() {
        Supplier<RaftServerBuilder> lone = () -> RaftServer.builder()
                .id("n1")
                .members("n1=:" + LoopbackPorts.next())
                .set("segmentBytes", "64KiB")
                .stateMachine(new Counter());
        hosts.start(1).close();
        lone.get().directory(directory.resolve("lone")).start().close();

        assertThatThrownBy(lone.get().directory(directory.resolve("n1"))::build)
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("belongs to host n1, but this is node n1");
        assertThatThrownBy(hosts.builder(1).directory(directory.resolve("lone"))::build)
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("belongs to node n1, but this is host n1");
        assertThatThrownBy(hosts.builder(1).stateMachine(new Counter())::build)
                .hasMessageContaining("either groups(..) or one state machine");
    }

    @Test
    void serverTakesOverTheDirectoryOfAHostWithoutAnOwnerFile() throws IOException {
        hosts.start(1);
        create("a");
        hosts.get(1).close();
        Files.delete(directory.resolve("n1/owner"));

        assertThatThrownBy(hosts.builder(1).id("n2").members("n2=:" + LoopbackPorts.next())::build)
                .hasMessageContaining("belongs to host n1, but this is host n2");
        assertThat(hosts.start(1).host().nodes()).containsOnlyKeys(GroupId.of("a"));
    }

    @Test
    void hostInMemoryServesClientsWithinItsLimit() {
        RaftServer server =
                hosts.start(1, hosts.builder(1).inMemory().clients(":0").set("hostMaxGroups", "1"));
        create("a");

        try (RaftClient client =
                RaftClient.connect("n1=" + server.clientAddress().orElseThrow())) {
            Session session = Session.open(client.group("a")).join();
            assertThat(Counter.countIn(session.propose(Bytes.utf8("1")).join())).isEqualTo(1);
        }
        assertThat(send("PUT /groups/b {'members': ['n1']}")).startsWith("409 ").contains("limit");
        assertThatThrownBy(server::node).hasMessageContaining("get it from host()");
    }
}
