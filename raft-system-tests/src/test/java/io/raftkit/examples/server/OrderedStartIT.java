package io.raftkit.examples.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.Eventually;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Each server is started only when the one before is ready, as a StatefulSet of Kubernetes does by default. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag("full")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
class OrderedStartIT {
    @TempDir
    Path directory;

    private ServerCluster cluster;

    @BeforeEach
    void create() throws Exception {
        cluster = new ServerCluster(directory);
        cluster.useNames();
        cluster.useElectionTimeout("500ms", 1, 2, 3); // a server without a leader is ready after ten of them
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private int probe(int id, String name) {
        return cluster.once(id, "GET", "/health/" + name).statusCode();
    }

    private void startInOrder() throws Exception {
        for (int id = 1; id <= ServerCluster.SIZE; id++) {
            int next = id;
            cluster.start(next);
            assertThat(probe(next, "live")).isEqualTo(200);
            Eventually.holds("server " + next + " to be ready", () -> probe(next, "ready") == 200);
        }
    }

    /** Pods have other addresses after each start. */
    private void stopInReverseOrderAndMove() throws Exception {
        for (int id = ServerCluster.SIZE; id > 0; id--) {
            cluster.stop(id);
        }
        cluster.moveNames();
    }

    private void awaitServing(int id) {
        Eventually.holds("server " + id + " to serve", () -> probe(id, "serving") == 200);
    }

    private void write(String key) {
        assertThat(cluster.put(cluster.awaitLeader(), key, "kept").statusCode()).isEqualTo(204);
    }

    @Test
    void serversStartInOrderWhateverTheyFind() throws Exception {
        startInOrder();
        write("first");

        stopInReverseOrderAndMove();
        startInOrder();
        for (int id = 1; id <= ServerCluster.SIZE; id++) {
            awaitServing(id);
            assertThat(cluster.get(id, "/kv/first").body()).isEqualTo("kept");
        }

        stopInReverseOrderAndMove();
        cluster.deleteData(1);
        startInOrder();
        awaitServing(2);
        awaitServing(3);
        assertThat(cluster.get(2, "/kv/first").body()).as("no new cluster").isEqualTo("kept");
        assertThat(cluster.server(1).output())
                .contains("has an empty log: either it is new, or its data was lost", "its data was lost");
    }
}
