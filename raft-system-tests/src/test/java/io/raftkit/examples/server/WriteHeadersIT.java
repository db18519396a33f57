package io.raftkit.examples.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.examples.kv.Commands;
import io.raftkit.examples.kv.Write;
import io.raftkit.fixtures.Eventually;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Versions, times to live and keys of requests at three servers, one of them with its pairs on disk. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("full")
class WriteHeadersIT {
    @TempDir
    private static Path directory;

    private static ServerCluster cluster;

    @BeforeAll
    static void create() throws Exception {
        cluster = new ServerCluster(directory);
        cluster.addArguments(2, "--state", "disk");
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
    void clientWhoseServerDiedGetsTheFirstAnswerFromAnother() throws Exception {
        int asked = cluster.awaitLeader();
        HttpResponse<String> first = cluster.put(asked, "a", "1", "Idempotency-Key", "x");
        assertThat(first.statusCode()).isEqualTo(204);
        cluster.kill(asked);
        int other = cluster.anyBut(asked);
        assertThat(cluster.post(other, "/a=2").statusCode()).isEqualTo(200);

        for (int id : cluster.running()) {
            HttpResponse<String> again = cluster.put(id, "a", "1", "Idempotency-Key", "x");
            assertThat(again.statusCode()).isEqualTo(204);
            assertThat(tag(again)).isEqualTo(tag(first));
            assertThat(cluster.put(id, "a", "3", "Idempotency-Key", "x").statusCode())
                    .isEqualTo(422);
        }
        assertThat(cluster.get(other, "/kv/a").body()).isEqualTo("2");
    }

    @Test
    void valueIsReplacedByItsTagAlsoAfterARestartOfAllServers() throws Exception {
        // With the keys, a request that must be repeated still gets its first answer.
        String old = tag(cluster.put(1, "b", "1", "If-None-Match", "*", "Idempotency-Key", "b1"));
        String present = tag(cluster.put(2, "b", "1", "If-Match", old, "Idempotency-Key", "b2"));
        cluster.kill(1, 2, 3);
        cluster.startAll();

        for (int id : cluster.running()) {
            assertThat(tag(cluster.get(id, "/kv/b"))).isEqualTo(present);
            assertThat(cluster.put(id, "b", "2", "If-Match", old).statusCode()).isEqualTo(412);
        }
        assertThat(cluster.put(3, "b", "2", "If-Match", present, "Idempotency-Key", "b3")
                        .statusCode())
                .isEqualTo(204);
    }

    @Test
    void pairExpiresAtAllServersAlthoughNobodyWrites() {
        assertThat(cluster.put(1, "c", "1", "TTL", "1").statusCode()).isEqualTo(204);

        for (int id : cluster.running()) {
            Eventually.holds(
                    "c to expire at server " + id,
                    () -> cluster.get(id, "/kv/c").statusCode() == 404);
            assertThat(cluster.get(id, "/").body()).doesNotContain("c=");
        }
    }

    @Test
    void largestValueFitsTogetherWithTheLongestKeyAndEveryHeader() {
        String key = "k".repeat(Commands.MAX_KEY_BYTES);
        String value = "v".repeat((1 << 20) - 1027);
        String id = "x".repeat(Write.MAX_ID_BYTES);

        assertThat(cluster.put(1, key, value, "If-None-Match", "*", "TTL", "999999999", "Idempotency-Key", id)
                        .statusCode())
                .isEqualTo(204);
        assertThat(cluster.get(2, "/kv/" + key).body()).isEqualTo(value);
        assertThat(cluster.put(3, key, value + "v", "TTL", "1").statusCode()).isEqualTo(413);
    }

    private static String tag(HttpResponse<String> answer) {
        return answer.headers().firstValue("ETag").orElseThrow();
    }
}
