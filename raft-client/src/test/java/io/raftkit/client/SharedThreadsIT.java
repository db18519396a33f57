package io.raftkit.client;

import static io.raftkit.client.ServedCluster.get;
import static io.raftkit.client.ServedCluster.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.Session;
import io.raftkit.model.Bytes;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The clients of one process share threads, and do not depend on each other. */
@Isolated("counts the threads and the heap of the process")
@Timeout(600)
@Tag("full")
class SharedThreadsIT {
    private static final int CORES = Runtime.getRuntime().availableProcessors();
    private static final ClientOptions PATIENT = ClientOptions.DEFAULTS.requestTimeout(Duration.ofHours(1));

    private final ServedCluster cluster = new ServedCluster(ClientPortOptions.DEFAULTS.maxConnections(2_100));
    private final String leader = cluster.leader();
    private final List<RaftClient> clients = new ArrayList<>();
    private final CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
    private final AtomicInteger blocked = new AtomicInteger();
    private ClientOptions options = PATIENT.ownCallbackThread(false);

    @AfterEach
    void close() {
        unblocked.complete(true);
        clients.forEach(RaftClient::close);
        cluster.close();
    }

    private RaftClient connect() {
        clients.add(RaftClient.connect(options, cluster.serversFrom(leader)));
        return clients.get(clients.size() - 1);
    }

    /** Enough clients that each loop has several. */
    private List<RaftClient> connectToEachLoop() {
        return Stream.generate(this::connect).limit(2L * CORES).toList();
    }

    private void publish(String text) {
        get(cluster.node(leader).propose(Bytes.utf8(text)));
    }

    private void block() {
        blocked.incrementAndGet();
        unblocked.join();
    }

    private void blockCallbacks(List<RaftClient> some, String event) {
        for (RaftClient client : some) {
            var _ = client.events(0).thenRun(this::block);
        }
        publish(event);
        cluster.await("the callbacks", () -> blocked.get() == some.size());
    }

    /** A thread that waits in {@code get} may run the callbacks itself. */
    private <T> T poll(CompletableFuture<T> result) {
        cluster.await("the callback", result::isDone);
        return get(result);
    }

    @Test
    void byDefaultEachOfAFewClientsHasOneCallbackThreadOfItsOwn() {
        options = PATIENT;
        for (int i = 0; i < 10; i++) {
            connect().close(); // closed clients do not count
        }
        assertOwnThreads(3);
    }

    @Test
    void anyNumberOfClientsCanAskForTheirOwnCallbackThread() {
        options = ClientOptions.DEFAULTS.ownCallbackThread(true).requestTimeout(Duration.ofHours(1));
        assertOwnThreads(12);
    }

    private void assertOwnThreads(int count) {
        List<RaftClient> some = Stream.generate(this::connect).limit(count).toList();
        List<Thread> threads = callbackThreads(some);
        assertThat(threads).doesNotHaveDuplicates();
        for (int round = 0; round < 5; round++) {
            assertThat(callbackThreads(some)).isEqualTo(threads);
        }
        some.forEach(RaftClient::close);
        cluster.await("the end of the threads", () -> threads.stream().noneMatch(Thread::isAlive));
    }

    private List<Thread> callbackThreads(List<RaftClient> some) {
        long index = get(cluster.node(leader).readIndex());
        List<CompletableFuture<Thread>> seen = some.stream()
                .map(client -> client.events(index).thenApply(events -> Thread.currentThread()))
                .toList();
        publish("a");
        return seen.stream().map(this::poll).toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void blockedCallbacksHarmNoOtherClient(boolean hasOwnThread) {
        options = PATIENT.ownCallbackThread(hasOwnThread);
        blockCallbacks(connectToEachLoop(), "a");
        CompletableFuture<Bytes> heldUp = clients.get(0).query(Bytes.EMPTY);
        assertThat(get(get(Session.open(connect())).propose(Bytes.utf8("b")))).isEqualTo(Bytes.utf8("b@2"));
        assertThat(heldUp).isNotDone();
        unblocked.complete(true);
        assertThat(get(heldUp).toUtf8()).startsWith("a");
    }

    @Test
    void aBlockedTokenSupplierOrTimerHarmsNoOtherClient() {
        List<RaftClient> others = connectToEachLoop();
        ClientOptions hanging = PATIENT.token(() -> {
            block();
            return "";
        });
        try (RaftClient client = RaftClient.connect(hanging, List.of(cluster.server(leader)))) {
            var _ = client.query(Bytes.EMPTY);
            client.sessions().schedule(Duration.ZERO, this::block);
            cluster.await("the supplier and the timer", () -> blocked.get() == 2);
            others.forEach(other -> assertThat(text(other)).isEmpty());
            unblocked.complete(true);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCallbackMayWaitForOtherClientsAndCloseAny(boolean hasOwnThread) {
        options = PATIENT.ownCallbackThread(hasOwnThread);
        List<RaftClient> others = connectToEachLoop();
        RaftClient client = connect();
        CompletableFuture<?> own = client.machine("silent").events(0);
        CompletableFuture<Void> callback = client.events(0).thenRun(() -> {
            for (RaftClient other : others) {
                CompletableFuture<?> pending = other.machine("silent").events(0);
                assertThat(text(other)).isEqualTo("a");
                other.close();
                assertThat(pending).isCompletedExceptionally();
            }
            client.close();
        });
        publish("a");
        poll(callback);
        cluster.await("the end of its own request", own::isCompletedExceptionally);
    }

    @Test
    void aCallbackHasTheClassLoaderOfItsClient() {
        connectToEachLoop().forEach(ServedCluster::text);
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        ClassLoader own = new ClassLoader(before) {};
        Thread.currentThread().setContextClassLoader(own);
        RaftClient client = connect();
        Thread.currentThread().setContextClassLoader(before);
        var seen = client.events(0).thenApply(events -> Thread.currentThread().getContextClassLoader());
        publish("a");
        assertThat(poll(seen)).isSameAs(own);
    }

    @Test
    void aLoopDoesNotKeepTheClassLoaderOfItsFirstClient() {
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        ClassLoader own = new ClassLoader(before) {};
        CompletableFuture<ClassLoader> seen = new CompletableFuture<>();
        Thread.currentThread().setContextClassLoader(own);
        connect()
                .connections()
                .schedule(
                        Duration.ZERO,
                        () -> seen.complete(Thread.currentThread().getContextClassLoader()));
        Thread.currentThread().setContextClassLoader(before);
        assertThat(get(seen)).isNotSameAs(own);
    }

    @Test
    void clientsWithCertificateFilesHaveNoThreadsOfTheirOwn(@TempDir Path directory) throws Exception {
        Authority authority = new Authority("ours", directory);
        options = PATIENT.tls("alice", authority.tls(authority, "alice"));
        for (int i = 0; i < 20; i++) {
            clients.add(RaftClient.connect(options, cluster.servers()));
        }
        assertThat(Thread.getAllStackTraces().keySet())
                .filteredOn(thread -> thread.getName().endsWith("-tls"))
                .hasSize(1);
    }

    /** Alone, a client ends its loop as well. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void requestsThatRaceWithCloseAllComplete(boolean hasOwnThread) {
        options = PATIENT.ownCallbackThread(hasOwnThread);
        for (int round = 0; round < 40; round++) {
            if (round == 20) {
                connectToEachLoop();
            }
            RaftClient client = connect();
            Session session = get(Session.open(client));
            List<CompletableFuture<?>> answers = new ArrayList<>();
            CompletableFuture<Void> closed = client.query(Bytes.EMPTY)
                    .thenRunAsync(client::close, round % 2 == 0 ? Runnable::run : task -> new Thread(task).start());
            while (!closed.isDone() && answers.size() < 3_000) {
                answers.add(client.query(Bytes.EMPTY));
                answers.add(client.events(Integer.MAX_VALUE));
                answers.add(session.propose(Bytes.EMPTY));
            }
            get(closed);
            cluster.await("all futures", () -> answers.stream().allMatch(CompletableFuture::isDone));
        }
    }

    @Test
    void repliesDoNotPileUpBehindABlockedCallback() {
        RaftClient other = connect();
        RaftClient client = connect();
        blockCallbacks(List.of(client), "a".repeat(256 << 10));
        List<CompletableFuture<Bytes>> answers = new ArrayList<>();
        for (int i = 0; i < 48; i++) {
            answers.add(client.query(Bytes.EMPTY));
            text(other);
        }
        cluster.await("the replies", () -> client.connections().undeliveredBytes() > 4 << 20);
        assertThat(client.connections().undeliveredBytes()).isLessThan(6 << 20);
        unblocked.complete(true);
        answers.forEach(answer -> assertThat(get(answer).length()).isEqualTo(256 << 10));
    }

    @Test
    void threadsEndWithTheLastClient() {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        connectToEachLoop().forEach(ServedCluster::text);
        List<Thread> started = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("raftkit-clients") && !before.contains(thread))
                .toList();
        assertThat(started).isNotEmpty();
        clients.forEach(RaftClient::close);
        cluster.await("the end of the threads", () -> started.stream().noneMatch(Thread::isAlive));
        assertThat(text(connect())).isEmpty();
    }

    @Test
    void aClosedClientLeavesNothingOnItsLoop() {
        List<RaftClient> others = connectToEachLoop();
        WeakReference<?> closed = useAndClose();
        cluster.await("the collection of the client", () -> {
            others.forEach(ServedCluster::text);
            System.gc();
            return closed.get() == null;
        });
    }

    private WeakReference<?> useAndClose() {
        try (RaftClient client = RaftClient.connect(PATIENT, cluster.servers())) {
            client.sessions().schedule(Duration.ofDays(1), () -> {});
            get(get(Session.open(client)).propose(Bytes.utf8("a")));
            return new WeakReference<>(client.connections());
        }
    }

    @Test
    void closingEndsAConnectionWhoseServerHasNotNamedItself() throws IOException {
        connectToEachLoop();
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getAllByName("127.0.0.1")[0])) {
            RaftClient client = RaftClient.connect(PATIENT, "127.0.0.1:" + silent.getLocalPort());
            clients.add(client);
            var _ = client.query(Bytes.EMPTY);
            try (Socket accepted = silent.accept()) {
                accepted.setSoTimeout(120_000);
                assertThat(accepted.getInputStream().read()).isNotNegative();
                client.close();
                assertThat(accepted.getInputStream().readAllBytes()).isNotEmpty();
            }
        }
    }

    /**
     * The servers are in this process, so the limits cover both sides. A client takes 22 to 33 KB on JDK 17 and 25, and
     * 57 KB with NIO, eight loops and uncompressed references. The limit is above these, and below the lowest plus 64
     * KiB: it guards against a buffer or table of that size for each client or connection, not against a few fields.
     */
    @Test
    void twoThousandClientsWithSessionsNeedFewThreadsAndLittleHeap() {
        options = PATIENT;
        get(get(Session.open(connect())).propose(Bytes.utf8("a")));
        int threadsBefore = Thread.getAllStackTraces().size();
        long heapBefore = usedHeap();
        List<Session> sessions =
                Stream.generate(() -> get(Session.open(connect()))).limit(2_000).toList();
        sessions.stream()
                .map(session -> session.propose(Bytes.utf8("a")))
                .toList()
                .forEach(ServedCluster::get);
        long bytesPerClient = (usedHeap() - heapBefore) / sessions.size();

        assertThat(text(clients.get(0))).hasSize(2_001);
        assertThat(sessions).noneMatch(Session::hasEnded);
        assertThat(bytesPerClient).isLessThan(80 << 10);
        cluster.await("few threads", () -> Thread.getAllStackTraces().size() - threadsBefore < 16 + 4 * CORES);
    }

    private static long usedHeap() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
