package io.raftkit.examples.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.deployment.SkippedIndexes;
import io.raftkit.examples.Main;
import io.raftkit.fixtures.Eventually;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Three server processes, of which two lose their disks for good. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag("full")
@Tag("runbooks")
class RecoveryIT {
    private static final int LARGE = 500_000;

    @TempDir
    Path directory;

    private ServerCluster cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = new ServerCluster(directory);
        cluster.startAll();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void write(int at, String key, String value) {
        assertThat(cluster.put(at, key, value).statusCode()).isEqualTo(204);
    }

    private String value(int at, String key) {
        return cluster.get(at, "/kv/" + key).body();
    }

    /** Recovers server {@code id}, and returns what the command prints. */
    private String recover(int id) {
        StringWriter printed = new StringWriter();
        CommandLine commandLine = Main.commandLine();
        commandLine.setOut(new PrintWriter(printed, true));
        commandLine.setErr(new PrintWriter(printed, true));
        int code = commandLine.execute(
                "recover", "--yes", "--data", cluster.data(id).toString());
        assertThat(code).as("%s", printed).isZero();
        return printed.toString();
    }

    /** Starts a recovered server with the arguments of its first start. */
    private void startRecovered(int id) throws Exception {
        cluster.start(id);
        Eventually.holds(
                id + " to lead alone", () -> cluster.status(id).path("leader").asInt() == id);
    }

    private void awaitVoter(int id, int leader) {
        for (int each : new int[] {leader, id}) {
            Eventually.holds(
                    each + " to see " + id + " vote",
                    () -> cluster.suffrage(each, id).equals("voter"));
        }
    }

    /** The others get the state in a snapshot, which the survivor takes for them. */
    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void theSurvivorHasEveryWriteAndTheOthersJoinIt(String state) throws Exception {
        cluster.stop(3);
        cluster.addArguments(3, "--state", state);
        cluster.startAll();
        for (int i = 0; i < 50; i++) {
            write(1 + i % 3, "k" + i, "v" + i);
        }
        long last = cluster.status(cluster.awaitLeader()).path("lastIndex").asLong();
        Eventually.holds(
                "server 3 to have all",
                () -> cluster.status(3).path("lastIndex").asLong() >= last);
        cluster.kill(1, 2, 3);
        cluster.deleteData(1);
        cluster.deleteData(2);

        recover(3);
        startRecovered(3);
        cluster.join(1, 3);
        awaitVoter(1, 3);

        for (int i = 0; i < 50; i++) {
            assertThat(value(1, "k" + i)).isEqualTo("v" + i);
        }
    }

    @Test
    void aSurvivorThatLaggedNamesTheEntryAfterWhichWritesMayBeMissing() throws Exception {
        write(1, "before", "kept");
        assertThat(value(3, "before")).isEqualTo("kept");
        cluster.kill(3);
        write(1, "after", "lost");
        cluster.kill(1, 2);
        cluster.deleteData(1);
        cluster.deleteData(2);

        String printed = recover(3);
        startRecovered(3);

        assertThat(value(3, "before")).isEqualTo("kept");
        assertThat(cluster.get(3, "/kv/after").statusCode()).isEqualTo(404);
        // The recovery appends the entry after the last, and the new leader another beyond the gap.
        long last = SkippedIndexes.counter(cluster.status(3).path("lastIndex").asLong()) - 2;
        assertThat(printed).contains("Writes that were acknowledged after entry " + last + "@");
    }

    @Test
    void aJoinerThatIsKilledHalfWayNeverFollowsAMemberOfTheOldCluster() throws Exception {
        for (int i = 0; i < 20; i++) {
            write(1, "large" + i, Integer.toString(i % 10).repeat(LARGE));
        }
        cluster.kill(1, 2, 3);
        cluster.deleteData(2);
        recover(1);
        startRecovered(1);
        cluster.start(3); // an old member whose disk was thought to be lost

        cluster.join(2, 1);
        for (int kills = 0; kills < 5; kills++) {
            int wanted = kills;
            Eventually.holds(
                    "the joiner to be " + wanted + " entries far",
                    () -> cluster.status(2).path("lastIndex").asLong() >= wanted);
            cluster.kill(2);
            cluster.start(2);
        }
        awaitVoter(2, 1);

        assertThat(value(2, "large19")).isEqualTo("9".repeat(LARGE));
        assertThat(cluster.status(3).path("leader").isNull()).isTrue();
        assertThat(cluster.server(3).output()).contains("belongs to cluster");
    }

    @Test
    void twoSurvivorsRecoveredByMistakeServeNothingUntilOneIsJoined() throws Exception {
        write(1, "common", "old");
        assertThat(value(2, "common")).isEqualTo("old");
        cluster.kill(1, 2, 3);
        recover(1);
        recover(2);
        startRecovered(1);
        startRecovered(2);

        for (int id : new int[] {1, 2}) {
            Eventually.holds(
                    id + " to refuse",
                    () -> cluster.once(id, "GET", "/kv/common").body().contains("from the same origin"));
        }
        cluster.deleteData(3);
        cluster.join(3, 1);
        awaitVoter(3, 1);
        Eventually.holds(
                "1 to serve", () -> cluster.once(1, "GET", "/kv/common").statusCode() == 200);
        write(1, "only", "first");

        assertThat(value(3, "only")).isEqualTo("first");
        assertThat(value(3, "common")).isEqualTo("old");
        assertThat(cluster.once(2, "PUT", "/kv/only", "second").statusCode()).isEqualTo(503);
    }
}
