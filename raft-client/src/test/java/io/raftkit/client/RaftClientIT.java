package io.raftkit.client;

import static io.raftkit.client.ServedCluster.get;
import static io.raftkit.client.ServedCluster.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.raftkit.Consistency;
import io.raftkit.Session;
import io.raftkit.error.EventsDroppedException;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.NodeStoppedException;
import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.error.RaftException;
import io.raftkit.error.UndecidedException;
import io.raftkit.error.UnreachableException;
import io.raftkit.model.Applied;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.model.Published;
import io.raftkit.model.RaftConfig;
import io.raftkit.session.SessionRequest;
import io.raftkit.testkit.contract.LoopbackPorts;
import io.raftkit.transport.netty.wire.Sockets;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients of three servers, which stop and start again meanwhile. */
@Timeout(600)
@Tag("full")
class RaftClientIT {
    private final ServedCluster cluster = new ServedCluster(ClientPortOptions.DEFAULTS);
    private final RaftClient client = RaftClient.connect(ClientOptions.DEFAULTS, cluster.servers());

    @AfterEach
    void close() {
        client.close();
        cluster.close();
    }

    /** The message for a refused connection, in the language of the operating system. */
    private static String refusal() {
        return Sockets.reason(assertThrows(
                ConnectException.class,
                () -> new Socket(InetAddress.getLoopbackAddress(), LoopbackPorts.next()).close()));
    }

    private static String numbered(int count) {
        return IntStream.rangeClosed(1, count).mapToObj(i -> i + " ").reduce("", String::concat);
    }

    private static void restart(ServedCluster cluster, String id) {
        cluster.stop(id);
        cluster.start(id);
        cluster.leader();
    }

    @Test
    void oneServerIsEnoughToWriteAndRead() {
        String follower = cluster.follower();
        try (RaftClient other = RaftClient.connect(cluster.server(follower).toString())) {
            Session session = get(Session.open(other));
            assertThat(get(session.propose(Bytes.utf8("a "))).toUtf8()).isEqualTo("a@2");
            assertThat(text(client)).isEqualTo("a ");
            Applied read = get(other.read(Bytes.EMPTY, Consistency.atLeast(other.lastIndex())));
            assertThat(read.result().toUtf8()).isEqualTo("a ");
            assertThat(read.index()).isGreaterThanOrEqualTo(session.lastIndex());
        }
    }

    @Test
    void everyCommandIsAppliedOnceAndInOrderWhileServersRestart() {
        Session session = get(Session.open(client));
        List<CompletableFuture<Bytes>> answers = new ArrayList<>();
        for (int i = 1; i <= 3_000; i++) {
            answers.add(session.propose(Bytes.utf8(i + " ")));
            if (i % 500 == 0) {
                restart(cluster, i % 1000 == 0 ? cluster.leader() : cluster.follower());
            }
        }
        answers.forEach(ServedCluster::get);
        assertThat(text(client)).isEqualTo(numbered(3_000));
    }

    @Test
    void eventsArriveOnceAndInOrderWhileServersRestart() {
        Session session = get(Session.open(client));
        List<String> seen = new ArrayList<>();
        List<Bytes> followed = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> following = client.follow(Bytes.EMPTY, followed::add, followed::add);
        cluster.await("the state", () -> !followed.isEmpty());
        long after = get(client.read(Bytes.EMPTY, Consistency.LINEARIZABLE)).index();
        for (int i = 1; seen.size() < 60; i++) {
            if (i <= 60) {
                get(session.propose(Bytes.utf8(i + " ")));
            }
            if (i % 20 == 0) {
                restart(cluster, i % 40 == 0 ? cluster.leader() : cluster.follower());
            }
            if (i % 3 == 0) {
                for (Published published : get(client.events(after))) {
                    published.events().forEach(event -> seen.add(event.toUtf8()));
                    after = published.index();
                }
            }
        }
        assertThat(String.join("", seen)).isEqualTo(numbered(60));
        cluster.await("all events", () -> followed.size() > 60);
        assertThat(followed.stream().map(Bytes::toUtf8).reduce("", String::concat))
                .isEqualTo(numbered(60));

        client.close();
        assertThatThrownBy(() -> get(following)).isInstanceOf(NodeStoppedException.class);
    }

    @Test
    void eventsAreReadFromAServerThatStillHasThemOrReportedAsDropped() {
        Session session = get(Session.open(client));
        long first = get(client.read(Bytes.EMPTY, Consistency.LINEARIZABLE)).index();
        get(session.propose(Bytes.utf8("a ")));
        for (String id : List.of("n1", "n2", "n3")) {
            if (id.equals("n3")) {
                assertThat(get(client.events(first)).get(0).events()).containsExactly(Bytes.utf8("a "));
            }
            cluster.await("all to be applied", () -> cluster.node(id).status().lastApplied() >= session.lastIndex());
            get(cluster.node(id).snapshot());
            restart(cluster, id);
        }
        assertThatThrownBy(() -> get(client.events(first))).isInstanceOf(EventsDroppedException.class);
    }

    @Test
    void aCursorBeyondTheLogIsRefused() {
        long last = get(client.read(Bytes.EMPTY, Consistency.LINEARIZABLE)).index();
        assertThatThrownBy(() -> get(client.events(last + 1_000)))
                .isInstanceOf(EventsDroppedException.class)
                .hasMessageContaining("is of another cluster");
    }

    @Test
    void eventsAreFollowedElsewhereWhenTheirServerHasLostTheOthers() {
        try (RaftClient other = RaftClient.connect(ClientOptions.DEFAULTS, List.of(cluster.server("n2")))) {
            Session session = get(Session.open(other));
            CompletableFuture<List<Published>> events = client.events(0); // at n1, the first in the list
            assertThat(text(client)).isEmpty(); // so n1 has the request for events by now
            cluster.isolate("n1");
            get(session.propose(Bytes.utf8("a ")));
            assertThat(get(events).get(0).events()).containsExactly(Bytes.utf8("a "));
        }
    }

    @Test
    void waitingForEventsCostsNoMoreWhileNoServerAnswers() {
        Endpoint closed = LoopbackPorts.endpoint(NodeId.of("n1"));
        ClientOptions brief = ClientOptions.DEFAULTS.requestTimeout(Duration.ofMillis(500));
        try (RaftClient other = RaftClient.connect(brief, List.of(closed))) {
            CompletableFuture<List<Published>> events = other.events(0);
            assertThatThrownBy(() -> text(other)).isInstanceOf(UnreachableException.class);
            assertThat(events).isNotDone();
            assertThat(events.getNumberOfDependents()).isOne();
        }
    }

    @Test
    void aClientWaitsForServersAndSaysWhichItTried() {
        get(Session.open(client)); // the first one of a cluster needs all members
        cluster.stop("n1");
        cluster.stop("n2");
        cluster.stop("n3");
        // The failure names the servers that were tried within this time, and attempts are up to 0.5 s apart.
        ClientOptions brief = ClientOptions.DEFAULTS.requestTimeout(Duration.ofSeconds(2));
        for (Throwable failure : List.of(
                Refusals.of(brief, cluster.servers(), Refusals::query),
                Refusals.of(brief, cluster.servers(), Session::open))) {
            assertThat(failure)
                    .isInstanceOf(UnreachableException.class)
                    .hasMessageContainingAll("n1=", "n2=", "n3=", refusal());
        }
        CompletableFuture<Bytes> patient = client.query(Bytes.EMPTY, Consistency.LINEARIZABLE);
        CompletableFuture<Session> session = Session.open(client);
        cluster.start("n1");
        cluster.start("n2");
        get(patient);
        get(session);
    }

    @Test
    void anUndecidedCommandIsNeverSentToAnotherCluster() {
        Session session = get(Session.open(client));
        cluster.holdCommands();
        CompletableFuture<Bytes> command = session.propose(Bytes.utf8("a "), Duration.ofMillis(100));
        UndecidedException undecided =
                (UndecidedException) assertThatThrownBy(() -> get(command)).actual();
        cluster.releaseCommands();
        try (ServedCluster another = new ServedCluster(ClientPortOptions.DEFAULTS);
                RaftClient there = RaftClient.connect(ClientOptions.DEFAULTS, another.servers())) {
            another.leader();
            assertThatThrownBy(() -> get(Session.ask(there, undecided.handle(), Duration.ofMinutes(1))))
                    .isInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContaining("the command was sent to the cluster");
            assertThat(text(there)).isEmpty();
        }
        assertThat(get(Session.ask(client, undecided.handle(), Duration.ofMinutes(1)))
                        .toUtf8())
                .startsWith("a@");
    }

    /** Otherwise, it would be refused again and again, and hold up all others of its session. */
    @Test
    void aCommandThatNeverFitsIntoTheLimitIsRefused() {
        ClientOptions small = ClientOptions.DEFAULTS.maxPendingBytes(1 << 20);
        try (RaftClient other = RaftClient.connect(small, cluster.servers())) {
            Session session = get(Session.open(other));
            assertThatThrownBy(() -> session.propose(Bytes.wrap(new byte[1 << 20])))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("maxPendingBytes");
            get(session.propose(Bytes.utf8("next")));
        }
    }

    @Test
    void aCommandThatIsTooLongForTheServersNeverReachesTheLog() {
        Session session = get(Session.open(client));
        Bytes tooLong = Bytes.wrap(new byte[RaftConfig.builder().build().maxCommandBytes() + 1]);
        Bytes asked = new SessionRequest.Apply(session.id(), 1, 0, tooLong).encode(); // as Session.ask sends it
        assertThatThrownBy(() -> get(client.sessions().applyRequest(asked)))
                .isInstanceOf(InvalidRequestException.class);
        assertThat(get(session.propose(Bytes.utf8("a "))).toUtf8()).isEqualTo("a@2");
    }

    /** {@code NodeStoppedException} means that the client itself is closed: callers who wait for a server give up. */
    @Test
    void aServerWhoseNodeHasStoppedIsUnreachable() {
        cluster.node("n1").close();
        ClientOptions hasty = ClientOptions.DEFAULTS.requestTimeout(Duration.ofSeconds(1));
        List<Endpoint> server = List.of(cluster.server("n1"));
        assertThat(Refusals.of(hasty, server, Refusals::query))
                .isInstanceOf(UnreachableException.class)
                .hasMessageContaining("closed");
        assertThat(Refusals.of(hasty, server, Session::open)).isInstanceOf(UnreachableException.class);
    }

    @Test
    void aClosedClientAnswersAllThatWait() {
        Session session = get(Session.open(client));
        CompletableFuture<List<Published>> events = client.machine("silent").events(0);
        cluster.stop("n1");
        cluster.stop("n2");
        CompletableFuture<Bytes> command = session.propose(Bytes.utf8("undecided"));
        CompletableFuture<Bytes> query = client.query(Bytes.EMPTY, Consistency.LINEARIZABLE);
        client.close();
        for (CompletableFuture<?> each : List.of(events, command, query)) {
            assertThatThrownBy(() -> get(each)).isInstanceOf(RaftException.class);
        }
        assertThatThrownBy(() -> get(session.propose(Bytes.EMPTY))).isInstanceOf(NodeStoppedException.class);
    }
}
