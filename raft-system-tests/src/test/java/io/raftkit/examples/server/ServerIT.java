package io.raftkit.examples.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.examples.Eventually;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three server processes that are killed, stopped, restarted and lose their data while clients write. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class ServerIT {
    private static final long FAILOVER_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long ANSWER_NANOS = TimeUnit.SECONDS.toNanos(4);

    /** A time limit must hold in at least one of these attempts, because pauses of processes delay some of them. */
    private static final int ATTEMPTS = 8;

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
        List<CompletableFuture<Boolean>> writes = IntStream.range(0, 300)
                .mapToObj(i -> cluster.putAsync(1, "many" + i, "x".repeat(1000)))
                .toList();
        long acknowledged = writes.stream().filter(CompletableFuture::join).count();

        assertThat(cluster.get(1, "/").body().lines().filter(line -> line.startsWith("many")))
                .as("the list, which is sent in several parts")
                .hasSizeGreaterThanOrEqualTo((int) acknowledged);
        Matcher threads = Pattern.compile("(?m)^jvm_threads_live_threads ([0-9]+)")
                .matcher(cluster.get(1, "/metrics").body());
        assertThat(threads.find()).isTrue();
        assertThat(Integer.parseInt(threads.group(1))).isLessThan(40);
    }

    @Test
    void noAcknowledgedWriteIsLostWhenTheLeaderIsKilled() throws Exception {
        List<String> acknowledged = new ArrayList<>();
        long fastest = Long.MAX_VALUE;
        for (int attempt = 0; attempt < ATTEMPTS && fastest > FAILOVER_NANOS; attempt++) {
            int leader = cluster.awaitLeader();
            fastest = Math.min(fastest, failover(leader, acknowledged));
            cluster.start(leader);
        }
        System.out.printf("failover after kill -9 of the leader: %d ms%n", TimeUnit.NANOSECONDS.toMillis(fastest));
        assertThat(fastest).isLessThan(FAILOVER_NANOS);

        requireHeldByAll(acknowledged);
    }

    /** Kills the leader, and returns the time until another node has acknowledged a new write. */
    private long failover(int leader, List<String> acknowledged) {
        List<Integer> others =
                cluster.running().stream().filter(id -> id != leader).toList();
        try (WriteStream writes = new WriteStream(cluster, others)) {
            writes.awaitMore(100);
            long killed = System.nanoTime();
            cluster.kill(leader);
            // Sent repeatedly, because a write that is forwarded to the dead leader waits until its time limit.
            List<CompletableFuture<Boolean>> probes = new ArrayList<>();
            Eventually.holds("a write after the leader was killed", () -> {
                probes.add(cluster.putAsync(others.get(0), "after-failover", "x"));
                return probes.stream().anyMatch(probe -> probe.getNow(false));
            });
            long served = System.nanoTime();
            assertThat(cluster.awaitLeader()).isNotEqualTo(leader);
            writes.awaitMore(100);
            acknowledged.addAll(writes.acknowledged());
            return served - killed;
        }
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
    void nodeWithoutAQuorumAnswers503WithinItsTimeLimit() throws Exception {
        assertThat(cluster.post(1, "/greeting=hello").statusCode()).isEqualTo(200);
        cluster.kill(2, 3);

        requireUnavailableInTime("GET", "/kv/greeting");
        requireUnavailableInTime("POST", "/a=b");

        assertThat(cluster.get(1, "/status").statusCode()).isEqualTo(200);
        cluster.start(2);
        assertThat(cluster.get(1, "/kv/greeting").body()).isEqualTo("hello");
    }

    private void requireUnavailableInTime(String method, String path) {
        long fastest = Long.MAX_VALUE;
        for (int attempt = 0; attempt < 2 || (attempt < ATTEMPTS && fastest > ANSWER_NANOS); attempt++) {
            long sent = System.nanoTime();
            HttpResponse<String> answer = cluster.once(1, method, path);
            fastest = Math.min(fastest, System.nanoTime() - sent);
            assertThat(answer.statusCode()).isEqualTo(503);
            assertThat(answer.body()).containsPattern("^no (leader|quorum): ").hasLineCount(1);
        }
        assertThat(fastest).isLessThan(ANSWER_NANOS);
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
        assertThat(cluster.status(emptied).path("role").asText()).isEqualTo("newcomer");
        assertThat(cluster.once(emptied, "GET", "/").statusCode()).isEqualTo(503);

        int leader = cluster.awaitLeader();
        cluster.kill(leader);
        int left = cluster.anyBut(emptied);
        assertThat(cluster.once(left, "POST", "/without=quorum").statusCode()).isEqualTo(503);
        Eventually.holds(
                "no leader without a quorum",
                () -> !cluster.status(left).path("role").asText().equals("leader"));

        cluster.start(leader);
        requireHeldBy(cluster.awaitLeader(), acknowledged);
        requireHeldBy(left, acknowledged);

        requireVoteAfterReadmission(emptied);
        requireHeldBy(emptied, acknowledged);
    }

    private void requireVoteAfterReadmission(int emptied) {
        cluster.change("POST", "/members/" + emptied + "/readmit", "was re-added before");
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
        List<String> lines = keys.stream().map(key -> key + "=\"" + key + "\"").toList();
        assertThat(answer.body().lines().toList()).containsAll(lines);
    }
}
