package io.raftkit.examples.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.Eventually;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Changes of members and of the leader, made over HTTP while the cluster serves. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("full")
class MembersIT {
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
    void newNodeReplacesTheRemovedLeader() throws Exception {
        assertThat(cluster.post(1, "/greeting=hello").statusCode()).isEqualTo(200);
        cluster.join(4, cluster.anyFollower());
        cluster.awaitVoter(4);
        assertThat(cluster.get(4, "/kv/greeting").body()).isEqualTo("hello");
        cluster.awaitConnections(); // a server learns the HTTP address of a new one from its connection
        for (int other = 1; other < 4; other++) {
            assertThat(cluster.document(4, "/ui/nodes/" + other)).contains("\"role\"");
            assertThat(cluster.document(other, "/ui/nodes/4")).contains("\"role\"");
        }

        int leader = cluster.awaitLeader();
        int removed = leader == 4 ? cluster.anyBut(4) : leader;
        cluster.administrator().remove(removed);
        Eventually.holds(
                "the removed leader to log its removal",
                () -> cluster.server(removed).output().contains("was removed from its cluster"));
        Eventually.holds(
                "the removed leader to list itself no longer",
                () -> cluster.suffrage(removed, removed).equals("none"));
        cluster.retire(removed);

        int next = cluster.awaitLeader();
        assertThat(cluster.running()).hasSize(3).contains(next).doesNotContain(removed);
        assertThat(cluster.post(4, "/without=leader").statusCode()).isEqualTo(200);
        assertThat(cluster.suffrage(next, removed)).isEqualTo("none");

        cluster.kill(4);
        cluster.start(4);
        assertThat(cluster.get(4, "/").body()).isEqualTo("greeting=\"hello\"\nwithout=\"leader\"\n");
    }

    @Test
    void anyNodeTransfersLeadershipToTheNamedOne() {
        for (int round = 0; round < 3; round++) {
            cluster.administrator().transferLeadershipTo(cluster.anyFollower());
        }
    }
}
