package io.raftkit.client;

import static io.raftkit.client.ServedCluster.get;
import static io.raftkit.client.ServedCluster.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.Consistency;
import io.raftkit.Session;
import io.raftkit.error.UndecidedException;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Published;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Servers that keep their connections open, but are silent, cut off, hung, or behind a slow link. */
@Tag("full")
@Timeout(600)
class StalledServerIT {
    private final ServedCluster cluster = new ServedCluster(ClientPortOptions.DEFAULTS);
    private final List<Relay> relays = new ArrayList<>();

    @AfterEach
    void close() throws IOException {
        for (Relay relay : relays) {
            relay.close();
        }
        cluster.close();
    }

    /** A client that reaches each server through a relay. The first relay is the leader's. */
    private RaftClient throughRelays(ClientOptions options) throws IOException {
        for (Endpoint server : cluster.serversFrom(cluster.leader())) {
            relays.add(new Relay(server));
        }
        return RaftClient.connect(options, relays.stream().map(Relay::endpoint).toList());
    }

    /** A client that stays at this follower while it works, and learns the other servers from it. */
    private RaftClient at(String follower, ClientOptions options) {
        cluster.awaitPortsKnown();
        RaftClient client = RaftClient.connect(options, List.of(cluster.server(follower)));
        text(client);
        cluster.await("the other servers", () -> client.servers().size() == 3);
        return client;
    }

    @Test
    void aShortSessionSurvivesASilentLeader() throws IOException {
        try (RaftClient client = throughRelays(ClientOptions.DEFAULTS)) {
            Session session = get(Session.open(client, Duration.ofSeconds(4)));
            get(session.propose(Bytes.utf8("a ")));
            relays.get(0).silence(); // the leader stays, and would expire the session before the connection times out
            get(session.propose(Bytes.utf8("b ")));
            assertThat(text(client)).isEqualTo("a b ");
        }
    }

    @Test
    void aReadAtACutOffServerMovesOn() {
        String leader = cluster.leader();
        String follower = cluster.follower();
        try (RaftClient client = at(follower, ClientOptions.DEFAULTS)) {
            cluster.isolate(follower);
            long index = get(cluster.node(leader).apply(Bytes.utf8("a "))).index();
            assertThat(get(client.query(Bytes.EMPTY, Consistency.atLeast(index))))
                    .isEqualTo(Bytes.utf8("a "));
        }
    }

    @Test
    void askingAtACutOffServerMovesOn() {
        String follower = cluster.follower();
        try (RaftClient writer = RaftClient.connect(ClientOptions.DEFAULTS, cluster.serversFrom(cluster.leader()));
                RaftClient client = at(follower, ClientOptions.DEFAULTS.requestTimeout(Duration.ofHours(1)))) {
            Session session = get(Session.open(writer));
            cluster.holdCommands();
            CompletableFuture<Bytes> command = session.propose(Bytes.utf8("a "), Duration.ofMillis(100));
            Bytes handle =
                    ((UndecidedException) assertThatThrownBy(() -> get(command)).actual()).handle();
            cluster.isolate(follower);
            cluster.releaseCommands();
            assertThat(get(Session.ask(client, handle, Duration.ofSeconds(9))).toUtf8())
                    .isEqualTo("a@2");
        }
    }

    @Test
    void aWatchAndAReadLeaveAServerWhoseStateMachineHangs() {
        String leader = cluster.leader();
        String follower = cluster.follower();
        try (RaftClient watcher = at(follower, ClientOptions.DEFAULTS);
                RaftClient reader = at(follower, ClientOptions.DEFAULTS)) {
            cluster.holdCommands(follower);
            CompletableFuture<List<Published>> events = watcher.events(0);
            long index = get(cluster.node(leader).apply(Bytes.utf8("a "))).index();
            assertThat(get(reader.query(Bytes.EMPTY, Consistency.atLeast(index))))
                    .isEqualTo(Bytes.utf8("a "));
            assertThat(get(events).get(0).events()).containsExactly(Bytes.utf8("a "));
        }
    }

    @Test
    void aQueryStaysAtTheServerThatExecutesItWhileOtherCallsLeave() {
        String leader = cluster.leader();
        String follower = cluster.follower();
        try (RaftClient client = at(follower, ClientOptions.DEFAULTS.requestTimeout(Duration.ofHours(1)))) {
            get(Session.open(client, Duration.ofSeconds(3))).close(); // makes the client impatient
            int before = cluster.queries();
            cluster.holdCommands(follower);
            CompletableFuture<Bytes> slow = client.query(ServedCluster.SLOW);
            cluster.await("the query to begin", () -> cluster.queries() > before);
            CompletableFuture<List<Published>> events = client.events(0);
            get(cluster.node(leader).apply(Bytes.utf8("a ")));

            assertThat(text(client)).isEqualTo("a ");
            assertThat(get(events)).hasSize(1);
            cluster.releaseCommands();
            assertThat(get(slow)).isEqualTo(Bytes.EMPTY);
        }
    }

    /** The link needs three times {@code requestTimeout} for all, and a session's patience for the long command. */
    @Test
    void aSlowLinkCarriesEachCommandOnce() throws IOException {
        try (RaftClient client = throughRelays(ClientOptions.DEFAULTS.requestTimeout(Duration.ofSeconds(2)))) {
            Session session = get(Session.open(client));
            relays.forEach(relay -> relay.limit(1_000_000));
            List<CompletableFuture<Bytes>> answers = new ArrayList<>();
            answers.add(session.propose(Bytes.utf8(" ".repeat(1_000_000))));
            for (int i = 0; i < 50; i++) {
                answers.add(session.propose(Bytes.utf8(" ".repeat(100_000))));
            }
            answers.forEach(ServedCluster::get);
            assertThat(relays.stream().mapToLong(Relay::bytesToServer).sum()).isBetween(6_000_000L, 6_500_000L);
        }
    }
}
