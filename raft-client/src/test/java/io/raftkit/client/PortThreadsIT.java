package io.raftkit.client;

import static io.raftkit.client.ServedCluster.PORT_THREADS;
import static io.raftkit.client.ServedCluster.get;
import static io.raftkit.client.ServedCluster.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.Consistency;
import io.raftkit.Session;
import io.raftkit.client.protocol.ClientHandshake;
import io.raftkit.client.protocol.ClientHandshake.Hello;
import io.raftkit.client.protocol.Frame;
import io.raftkit.client.protocol.Frame.Kind;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A port whose connections are on several threads. */
@Timeout(600)
@Tag("full")
class PortThreadsIT {
    private static final String TOKEN = "the token to write";
    private static final int CLIENTS = 3 * PORT_THREADS;
    private static final int ROUND = 50;

    /** A port asks for the tokens at each handshake, on the thread of the connection. */
    private final Set<String> threads = ConcurrentHashMap.newKeySet();

    private final ServedCluster cluster = new ServedCluster(options());
    private final String leader = cluster.leader();
    private final List<AutoCloseable> opened = new CopyOnWriteArrayList<>();
    private final List<CompletableFuture<Bytes>> answers = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
        cluster.close();
    }

    private ClientPortOptions options() {
        var tokens = ClientPortOptions.DEFAULTS
                .tokens("the token to read", TOKEN)
                .acceptedTokens()
                .orElseThrow();
        return ClientPortOptions.DEFAULTS.tokens(() -> {
            threads.add(Thread.currentThread().getName());
            return tokens.get();
        });
    }

    private RaftClient connect(List<Endpoint> servers) {
        RaftClient client = RaftClient.connect(ClientOptions.DEFAULTS.token(TOKEN), servers);
        opened.add(client);
        return client;
    }

    private List<Session> openSessions() {
        List<Session> sessions = Stream.generate(() -> get(Session.open(connect(cluster.serversFrom(leader)))))
                .limit(CLIENTS)
                .toList();
        assertAllThreadsServe();
        return sessions;
    }

    private void assertAllThreadsServe() {
        assertThat(threads)
                .filteredOn(name -> name.startsWith("raftkit-" + leader + "-clients"))
                .hasSize(PORT_THREADS);
    }

    private RawClient dial(Endpoint server) throws IOException {
        RawClient raw = new RawClient(server);
        opened.add(raw);
        return raw;
    }

    private boolean isWelcome(RawClient raw) {
        try {
            return raw.greet(new Hello(NodeId.of(leader), ClusterId.NONE, TOKEN, ClientHandshake.GROUPS_REVISION))
                    instanceof ClientHandshake.Welcome;
        } catch (IOException closed) {
            return false;
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    private void propose(List<Session> sessions, int round) {
        for (int i = round * ROUND; i < (round + 1) * ROUND; i++) {
            for (Session session : sessions) {
                answers.add(session.propose(Bytes.utf8(session.id() + ":" + i + "\n")));
            }
        }
    }

    @Test
    void pipelinedCommandsKeepTheirOrderThroughARestartOfTheLeader() {
        List<Session> sessions = openSessions();
        propose(sessions, 0);
        answers.forEach(ServedCluster::get);
        get(cluster.node(leader).snapshot());
        long committed = cluster.leaderStatus().commitIndex();
        cluster.holdCommands(leader);
        propose(sessions, 1);
        cluster.await(
                "commands without answers", () -> cluster.node(leader).status().commitIndex() > committed);
        cluster.port(leader).close();
        cluster.releaseCommands();
        propose(sessions, 2);
        cluster.stop(leader);
        propose(sessions, 3);
        cluster.start(leader);
        propose(sessions, 4);
        answers.forEach(ServedCluster::get);

        cluster.leader();
        String applied =
                get(cluster.node(leader).query(Bytes.EMPTY, Consistency.LOCAL)).toUtf8();
        assertThat(text(connect(cluster.servers()))).isEqualTo(applied);
        for (Session session : sessions) {
            String prefix = session.id() + ":";
            assertThat(applied.lines().filter(line -> line.startsWith(prefix)).toList())
                    .isEqualTo(IntStream.range(0, 5 * ROUND)
                            .mapToObj(i -> prefix + i)
                            .toList());
        }
    }

    @Test
    void aClientThatDoesNotReadHarmsNoneOnAnyThread() throws Exception {
        List<Session> sessions = openSessions();
        get(cluster.node(leader).propose(Bytes.utf8("x".repeat(1 << 19))));
        RawClient deaf = dial(cluster.server(leader));
        assertThat(isWelcome(deaf)).isTrue();
        int before = cluster.queries();
        deaf.sendQueries(40); // more answers than the sockets hold
        cluster.await("the answers", () -> cluster.queries() >= before + 40);

        propose(sessions, 0);
        answers.forEach(ServedCluster::get);

        for (int i = 0; i < 40; i++) { // so the others have not waited for the end of this connection
            assertThat(deaf.receiveReply().kind()).isEqualTo(Kind.ANSWER);
        }
    }

    @Test
    void drainingAnswersThePendingRequestsOfAllThreads() throws Exception {
        ClientPort port = cluster.port(leader);
        cluster.holdCommands(leader);
        List<RawClient> waiting = new ArrayList<>();
        for (int i = 0; i < PORT_THREADS - 1; i++) { // the last thread has nothing to wait for
            RawClient raw = dial(cluster.server(leader));
            assertThat(isWelcome(raw)).isTrue();
            raw.sendRequest(new Frame(Kind.READ, 1, 0, Consistency.LOCAL.toString(), ServedCluster.SLOW));
            waiting.add(raw);
        }
        assertThat(isWelcome(dial(cluster.server(leader)))).isTrue();
        assertAllThreadsServe();
        cluster.await("the queries", () -> port.pendingRequests() == waiting.size());

        CompletableFuture<Void> drained = port.drain();
        CompletableFuture<Void> closed = drained.thenRun(port::close);
        for (RawClient raw : waiting) {
            raw.sendRequest(new Frame(Kind.READ, 2, 0, Consistency.LOCAL.toString(), Bytes.EMPTY));
            assertThat(raw.receiveReply().text()).contains("is stopping");
        }
        assertThat(drained).isNotDone();
        cluster.releaseCommands();
        get(closed);
        for (RawClient raw : waiting) {
            assertThat(raw.receiveReply().kind()).isEqualTo(Kind.ANSWER);
        }
    }

    @Test
    void maxConnectionsCountsTheConnectionsOfAllThreads() throws Exception {
        Endpoint server = cluster.server(leader);
        cluster.port(leader).close();
        opened.add(ClientPort.open(
                cluster.node(leader), server.address(), options().maxConnections(6), PORT_THREADS));
        List<RawClient> all = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            all.add(dial(server));
        }
        List<RawClient> served = all.stream().filter(this::isWelcome).toList();
        assertThat(served).hasSize(6);

        served.get(0).close();
        cluster.await("the free slot", () -> {
            try {
                return isWelcome(dial(server));
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        });
        assertThat(isWelcome(dial(server))).isFalse();
    }
}
