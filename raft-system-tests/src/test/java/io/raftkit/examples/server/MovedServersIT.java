package io.raftkit.examples.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.fixtures.Eventually;
import io.raftkit.server.setup.Addresses;
import io.raftkit.transport.netty.HostPort;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Servers that get other addresses, and cluster files that differ or name members that have left. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Tag("full")
@Tag("runbooks")
class MovedServersIT {
    @TempDir
    private Path directory;

    private ServerCluster cluster;

    @BeforeEach
    void create() throws Exception {
        cluster = new ServerCluster(directory);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void allServersFindEachOtherAtNewAddresses() throws Exception {
        cluster.startAll();
        assertThat(cluster.post(1, "/greeting=hello").statusCode()).isEqualTo(200);
        cluster.running().forEach(cluster::stop);

        cluster.move(1, 2, 3);
        cluster.startAll();

        assertThat(cluster.get(2, "/kv/greeting").body()).isEqualTo("hello");
        assertThat(cluster.post(3, "/moved=yes").statusCode()).isEqualTo(200);
        Eventually.holds(
                "every server to know the new addresses",
                () -> cluster.running().stream().allMatch(cluster::knowsAddresses));
    }

    @Test
    void serversMoveOneByOneWhileOthersServe() throws Exception {
        cluster.startAll();
        List<String> acknowledged;
        try (WriteStream writes = new WriteStream(cluster, List.of(1, 2, 3))) {
            for (int id = 1; id <= ServerCluster.SIZE; id++) {
                writes.awaitMore(20);
                cluster.stop(id);
                cluster.move(id);
                cluster.start(id);
                int moved = id;
                Eventually.holds("server " + id + " to follow again", () -> cluster.knowsAddresses(moved));
            }
            writes.awaitMore(20);
            acknowledged = writes.acknowledged();
        }
        String pairs = cluster.get(cluster.awaitLeader(), "/").body();
        assertThat(acknowledged).allSatisfy(key -> assertThat(pairs).contains(key + "=\"" + key + "\""));
    }

    @Test
    void movedServerFindsALeaderThatJoinedWhileItWasDown() throws Exception {
        cluster.startAll();
        assertThat(cluster.post(3, "/greeting=hello").statusCode()).isEqualTo(200);
        Eventually.holds("server 3 to know the members", () -> cluster.knowsAddresses(3));
        cluster.stop(3);
        cluster.join(4, 1);
        cluster.awaitVoter(4);
        cluster.administrator().transferLeadershipTo(4);
        cluster.move(3);
        cluster.useElectionTimeout("500ms", 3); // it searches for the leader after five of them
        cluster.start(3);

        Eventually.holds(
                "server 3 to follow", () -> !cluster.status(3).path("leader").isNull());
        assertThat(cluster.get(3, "/kv/greeting").body()).isEqualTo("hello");
    }

    /** The servers that are left were told to join through servers that no longer exist. */
    @Test
    void serversRestartWithTheirFirstArgumentsAfterAllOthersWereReplaced() throws Exception {
        cluster.startAll();
        assertThat(cluster.post(1, "/greeting=hello").statusCode()).isEqualTo(200);
        for (int old = 1; old <= ServerCluster.SIZE; old++) {
            int added = old + ServerCluster.SIZE;
            cluster.join(added, ServerCluster.SIZE);
            cluster.awaitVoter(added);
            cluster.administrator().remove(old);
            cluster.retire(old);
            cluster.awaitLeader();
        }
        assertThat(cluster.running()).containsExactly(4, 5, 6);
        cluster.running().forEach(cluster::stop);

        cluster.startAll();
        assertThat(cluster.get(5, "/kv/greeting").body()).isEqualTo("hello");
        assertThat(cluster.post(4, "/without=first").statusCode()).isEqualTo(200);
    }

    @Test
    void serversWithDifferentFilesNameTheDifferenceAndBeginOnceItIsCorrected() throws Exception {
        ServerCluster.ListedNode third = cluster.nodes().get(2);
        HostPort typo = new HostPort(Addresses.LOOPBACK, 1);
        ServerCluster.ListedFile wrong = cluster.write(
                "wrong.json",
                List.of(
                        cluster.nodes().get(0),
                        cluster.nodes().get(1),
                        new ServerCluster.ListedNode(third.id(), typo, third.http())));
        cluster.start(2, 3);
        ServerProcess misled =
                cluster.process(1, List.of("--config", wrong.path().toString()));
        misled.awaitReady();

        String difference = "1 lists 3=" + typo;
        Eventually.holds(
                "each server to name the difference",
                () -> misled.output().contains(difference)
                        && cluster.server(2).output().contains(difference)
                        && cluster.status(3).path("note").asString().contains(difference));
        assertThat(cluster.status(2).path("leader").isNull()).isTrue();

        misled.stop();
        cluster.start(1);
        assertThat(cluster.post(cluster.awaitLeader(), "/greeting=hello").statusCode())
                .isEqualTo(200);
    }

    @Test
    void aServerThatWasOnlyAddedToTheFileSaysHowToAddIt() throws Exception {
        cluster.startAll();
        cluster.list(4);
        cluster.start(4);

        Pattern command = Pattern.compile("curl -d '(\\{.*?})' http://\\S+/members");
        String body = Eventually.returns("the command that adds server 4", () -> {
            Matcher matcher = command.matcher(cluster.status(4).path("note").asString());
            return matcher.find() ? Optional.of(matcher.group(1)) : Optional.empty();
        });
        cluster.administrator().add(body);
        cluster.awaitVoter(4);
    }
}
