package io.raftkit.examples.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.examples.Repeated;
import io.raftkit.examples.Repeated.Refusal;
import io.raftkit.fixtures.Eventually;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three server processes that are killed, stopped, restarted and lose their data while clients write. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("full")
class ServerIT {
    private static final int CLIENTS = 300;

    @TempDir
    private static Path directory;

    /** One cluster for all tests: starting its processes takes longer than most of them. */
    private static ServerCluster cluster;

    @BeforeAll
    static void create() throws Exception {
        cluster = new ServerCluster(directory);
    }

    @BeforeEach
    void startAll() throws Exception {
        cluster.startAll();
    }

    @AfterAll
    static void close() {
        cluster.close();
    }

    @Test
    void writeThroughAnyNodeIsReadThroughEveryNodeAtOnce() {
        for (int writer = 1; writer <= ServerCluster.SIZE; writer++) {
            assertThat(cluster.post(writer, "/from=" + writer).statusCode()).isEqualTo(200);
            for (int reader = 1; reader <= ServerCluster.SIZE; reader++) {
                assertThat(cluster.get(reader, "/").body().lines()).contains("from=\"" + writer + "\"");
                assertThat(cluster.get(reader, "/kv/from").body()).isEqualTo(Integer.toString(writer));
            }
        }
        assertThat(cluster.get(2, "/kv/nothing").statusCode()).isEqualTo(404);
        assertThat(cluster.status(3).path("members")).hasSize(ServerCluster.SIZE);
    }

    @Test
    void manyClientsNeedNoThreadsOfTheirOwn() {
        List<HttpResponse<String>> answers = Repeated.afterChangeOf(() -> cluster.awaitLeadership(1), leadership -> {
            List<CompletableFuture<HttpResponse<String>>> writes = IntStream.range(0, CLIENTS)
                    .mapToObj(i -> cluster.putAsync(1, "many" + i, "x".repeat(1000)))
                    .toList();
            List<HttpResponse<String>> all =
                    writes.stream().map(CompletableFuture::join).toList();
            for (HttpResponse<String> answer : all) {
                if (answer.statusCode() == 503) {
                    throw new Refusal(answer.body());
                }
            }
            return all;
        });

        assertThat(answers).extracting(HttpResponse::statusCode).containsOnly(204);
        assertThat(cluster.get(1, "/").body().lines().filter(line -> line.startsWith("many")))
                .as("the list, which is sent in several parts")
                .hasSize(CLIENTS);
        Matcher threads =
                Pattern.compile("(?m)^jvm_threads_live_threads ([0-9]+)").matcher(cluster.document(1, "/metrics"));
        assertThat(threads.find()).isTrue();
        assertThat(Integer.parseInt(threads.group(1))).isLessThan(40);
    }

    @Test
    void noAcknowledgedWriteIsLostWhenTheLeaderIsKilled() throws Exception {
        int leader = cluster.awaitLeader();
        List<Integer> others =
                cluster.running().stream().filter(id -> id != leader).toList();
        List<String> acknowledged;
        try (WriteStream writes = new WriteStream(cluster, others)) {
            writes.awaitMore(100);
            cluster.kill(leader);
            writes.awaitMore(100);
            acknowledged = writes.acknowledged();
        }

        cluster.start(leader);

        requireHeldByAll(acknowledged);
    }

    /** No follower's election timeout ends before the test would have failed. */
    @Test
    void killedLeaderIsReplacedEachTimeWithoutAnElectionTimeout(@TempDir Path other) throws Exception {
        try (ServerCluster patient = new ServerCluster(other)) {
            // Server 1 begins the first election. It must not step down in a pause: the others would still trust it.
            patient.useElectionTimeout("6s", 1);
            patient.useElectionTimeout("60m", 2, 3);
            patient.startAll();
            patient.useElectionTimeout("60m", 1);

            for (int round = 0; round < 3; round++) {
                awaitEqualLogsAndConnections(patient);
                int leader = patient.awaitLeader();
                long term = patient.status(leader).path("term").asLong();
                patient.kill(leader);

                assertThat(patient.status(patient.awaitLeader()).path("term").asLong())
                        .isGreaterThan(term);
                patient.start(leader);
            }
        }
    }

    /** The early pre-vote is sent only once. It fails without a connection, or if the sender lacks entries. */
    private static void awaitEqualLogsAndConnections(ServerCluster servers) {
        servers.awaitConnections();
        Eventually.holds(
                "equal logs",
                () -> servers.running().stream()
                                .map(servers::status)
                                .flatMap(status -> Stream.of(status.path("lastIndex"), status.path("lastApplied")))
                                .distinct()
                                .count()
                        == 1);
    }

    @Test
    void noAcknowledgedWriteIsLostWhenAllNodesAreKilledAtOnce() throws Exception {
        List<String> acknowledged;
        try (WriteStream writes = new WriteStream(cluster, cluster.running())) {
            writes.awaitMore(100);
            cluster.kill(1, 2, 3);
            acknowledged = writes.acknowledged();
        }

        cluster.startAll();

        requireHeldByAll(acknowledged);
    }

    @Test
    void stoppedNodeHasItsDataAfterARestart() throws Exception {
        assertThat(cluster.post(1, "/greeting=hello").statusCode()).isEqualTo(200);
        int follower = cluster.anyFollower();

        cluster.stop(follower);
        assertThat(cluster.post(cluster.awaitLeader(), "/meanwhile=yes").statusCode())
                .isEqualTo(200);
        cluster.start(follower);

        assertThat(cluster.get(follower, "/").body().lines()).contains("greeting=\"hello\"", "meanwhile=\"yes\"");
    }

    @Test
    void nodeWithoutAQuorumAnswers503() throws Exception {
        assertThat(cluster.post(1, "/greeting=hello").statusCode()).isEqualTo(200);
        cluster.kill(2, 3);
        assertThat(cluster.once(1, "GET", "/kv/greeting").statusCode()).isEqualTo(503);
        Eventually.holds(
                "server 1 to miss the leader",
                () -> cluster.status(1).path("leader").isNull());

        requireUnavailable("GET", "/kv/greeting");
        requireUnavailable("POST", "/a=b");

        assertThat(cluster.once(1, "GET", "/status").statusCode()).isEqualTo(200);
        cluster.start(2);
        assertThat(cluster.get(1, "/kv/greeting").body()).isEqualTo("hello");
    }

    /** The server's own time limit ends the request: the client would give up with an exception. */
    private void requireUnavailable(String method, String path) {
        HttpResponse<String> answer = cluster.once(1, method, path);
        assertThat(answer.statusCode()).isEqualTo(503);
        assertThat(answer.body()).startsWith("no leader: ").hasLineCount(1);
    }

    @Test
    void nodeThatLostItsDataVotesOnlyAfterItsReadmissionAndNoAcknowledgedWriteIsLost() throws Exception {
        int emptied = cluster.anyFollower();
        List<Integer> others =
                cluster.running().stream().filter(id -> id != emptied).toList();
        List<String> acknowledged;
        try (WriteStream writes = new WriteStream(cluster, others)) {
            writes.awaitMore(100);
            cluster.kill(emptied);
            cluster.deleteData(emptied);
            writes.awaitMore(100);
            cluster.start(emptied);
            writes.awaitMore(100);
            acknowledged = writes.acknowledged();
        }
        requireHeldBy(cluster.awaitLeader(), acknowledged);
        assertThat(cluster.status(emptied).path("role").asString()).isEqualTo("newcomer");
        assertThat(cluster.once(emptied, "GET", "/").statusCode()).isEqualTo(503);

        int leader = cluster.awaitLeader();
        cluster.kill(leader);
        int left = cluster.anyBut(emptied);
        assertThat(cluster.once(left, "POST", "/without=quorum").statusCode()).isEqualTo(503);
        Eventually.holds(
                "no leader without a quorum",
                () -> !cluster.status(left).path("role").asString().equals("leader"));

        cluster.start(leader);
        requireHeldBy(cluster.awaitLeader(), acknowledged);
        requireHeldBy(left, acknowledged);

        requireVoteAfterReadmission(emptied);
        requireHeldBy(emptied, acknowledged);
    }

    private void requireVoteAfterReadmission(int emptied) {
        cluster.administrator().readmit(emptied);
        cluster.awaitVoter(emptied);
        int leader = cluster.awaitLeader();
        cluster.kill(leader == emptied ? cluster.anyBut(emptied) : leader);
        assertThat(cluster.post(emptied, "/with=its-vote").statusCode()).isEqualTo(200);
        assertThat(cluster.get(emptied, "/kv/with").body()).isEqualTo("its-vote");
    }

    private void requireHeldByAll(List<String> keys) {
        for (int id : cluster.running()) {
            requireHeldBy(id, keys);
        }
    }

    private void requireHeldBy(int id, List<String> keys) {
        HttpResponse<String> answer = cluster.get(id, "/");
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        assertThat(keys).isNotEmpty();
        List<String> lines = keys.stream().map(key -> key + "=\"" + key + "\"").toList();
        assertThat(answer.body().lines().toList()).containsAll(lines);
    }
}
