package io.raftkit.server;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.client.ClientOptions;
import io.raftkit.client.RaftClient;
import io.raftkit.error.NodeStoppedException;
import io.raftkit.error.StorageException;
import io.raftkit.fixtures.Counter;
import io.raftkit.fixtures.Eventually;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.RaftKitVersion;
import io.raftkit.server.http.HttpRequest;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.http.RequestHandler;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.spi.NodeListener;
import io.raftkit.storage.mapdb.MapDbLogStore;
import io.raftkit.storage.mapdb.MapDbOptions;
import io.raftkit.testkit.contract.LoopbackPorts;
import io.raftkit.transport.netty.NettyTransport;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whole servers in this process, with real files and sockets. */
class RaftServerIT {
    private static final String ADMIN = "0123456789abcdef-admin";
    private static final String CLIENT = "0123456789abcdef-client";
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    private Path directory;

    private final List<RaftServer> servers = new ArrayList<>();
    private final List<String> members = Stream.of("n1", "n2", "n3")
            .map(id -> id + "=:" + LoopbackPorts.next())
            .toList();

    @AfterEach
    void closeServers() {
        servers.forEach(RaftServer::close);
    }

    private static RaftServerBuilder counter() {
        return RaftServer.builder()
                .stateMachine(new Counter())
                .set("segmentBytes", "64KiB")
                .routes(node -> request -> Session.open(node)
                        .thenCompose(session -> session.propose(request.body()))
                        .thenApply(count -> HttpResponse.text(count.toUtf8())));
    }

    private RaftServerBuilder member(int number, int size) {
        return counter()
                .id("n" + number)
                .members(members.subList(0, size).toArray(String[]::new))
                .set("maxReconnectDelay", "50ms")
                .directory(directory.resolve("n" + number));
    }

    private RaftServer start(RaftServerBuilder builder) {
        RaftServer server = builder.start();
        servers.add(server);
        return server;
    }

    private static long add(RaftServer server) {
        return Counter.countIn(
                Session.open(server.node()).join().propose(Bytes.utf8("1")).join());
    }

    /** The status and the body of the answer. */
    private static CompletableFuture<String> send(RaftServer server, String method, String path) {
        URI uri = URI.create("http://" + server.httpAddress().orElseThrow() + path);
        return HTTP.sendAsync(
                        java.net.http.HttpRequest.newBuilder(uri)
                                .method(method, BodyPublishers.noBody())
                                .build(),
                        BodyHandlers.ofString())
                .thenApply(answer -> answer.statusCode() + " " + answer.body());
    }

    private static int status(RequestHandler handler, String method, String path, String token) {
        return handler.route(
                        new HttpRequest(method, path, null, Map.of("Authorization", "Bearer " + token), Bytes.EMPTY))
                .join()
                .status();
    }

    private static void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            LockSupport.parkNanos(5_000_000);
        }
    }

    @Test
    void listenerThatIsAddedToTheNodeHearsOfTheElection() {
        CompletableFuture<NodeStatus> heard = new CompletableFuture<>();
        start(counter()
                .inMemory()
                .node(node -> node.addListener(new NodeListener() {
                    @Override
                    public void roleChanged(NodeStatus status) {
                        heard.complete(status);
                    }
                })));

        Eventually.holds("the listener is called", heard::isDone);
    }

    @Test
    void builderCannotChangeTheServerThatItHasBuilt() {
        RaftServerBuilder builder =
                counter().inMemory().http(":0").routes(node -> request -> completedFuture(HttpResponse.text("first")));
        try (RaftServer server = builder.build()) {
            builder.routes(node -> request -> completedFuture(HttpResponse.text("second")));

            assertThat(send(server.start(), "GET", "/a").join()).isEqualTo("200 first");
        }
    }

    @Test
    void anyStateMachineGetsTheRoutesOfAServerBesideItsOwn() {
        RaftServer server = start(counter().inMemory().http(":0"));

        assertThat(send(server, "POST", "/add?by=1").join()).isEqualTo("200 1");
        assertThat(send(server, "GET", "/status").join()).contains("\"id\":\"n1\",\"role\":\"leader\"");
        assertThat(send(server, "GET", "/health/serving").join()).startsWith("200 ");
        assertThat(send(server, "GET", "/metrics").join()).contains("raftkit_", "jvm_");
        assertThat(send(server, "GET", "/ui").join()).contains("<canvas");
        assertThat(send(server, "GET", "/ui/nodes/n1").join())
                .contains("\"stages\"", "\"members\":[\"n1\"]")
                .contains("\"voters\":[\"n1\"]", "\"outvoted\":false", "\"filesDeleted\":false");
        assertThat(send(server, "POST", "/snapshot").join()).startsWith("200 up to entry");
    }

    @Test
    void applicationWordsTheRefusalOfALargeBody() {
        RequestHandler small = new RequestHandler() {
            @Override
            public CompletableFuture<HttpResponse> route(HttpRequest request) {
                return CompletableFuture.completedFuture(HttpResponse.noContent());
            }

            @Override
            public int maxValueBytes() {
                return 1;
            }

            @Override
            public HttpResponse tooLarge() {
                return HttpResponse.problem(HttpResponse.TOO_LARGE, "one digit");
            }
        };
        RaftServer server = start(counter().inMemory().routes(node -> small));

        HttpResponse refusal = server.handler()
                .route(new HttpRequest("PUT", "/a", null, Bytes.utf8("12")))
                .join();

        assertThat(refusal.body().toUtf8()).isEqualTo("one digit\n");
    }

    @Test
    void applicationKeepsItsRegistryAndHearsOfEvents() {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        CompletableFuture<NodeStatus> role = new CompletableFuture<>();
        RaftServer server = counter()
                .inMemory()
                .metrics(registry)
                .listener(new NodeListener() {
                    @Override
                    public void roleChanged(NodeStatus status) {
                        role.complete(status);
                    }
                })
                .build();
        servers.add(server);
        assertThat(server.node().health().isLive()).isFalse();
        assertThat(status(server.handler(), "GET", "/status", "")).isEqualTo(503);

        server.start();

        assertThat(role.join().id()).isEqualTo(NodeId.of("n1"));
        assertThat(status(server.handler(), "GET", "/status", "")).isEqualTo(200);
        assertThat(status(server.handler(), "POST", "/snapshot", ""))
                .as("a mounted handler may be public")
                .isEqualTo(403);
        assertThat(registry.getMeters())
                .isNotEmpty()
                .allMatch(meter -> meter.getId().getName().startsWith("raftkit."));
        assertThat(registry.find("raftkit.problem").gauges()).isNotEmpty();
        server.close();
        assertThat(registry.find("raftkit.problem").gauges()).isEmpty();
        assertThat(registry.isClosed()).isFalse();
    }

    @Test
    @Tag("full")
    void directoryOfANodeWithoutAServerOpensForItsOwnerOnly() throws IOException {
        Path data = directory.resolve("n1");
        try (RaftNode node = RaftNode.builder()
                .id(NodeId.of("n1"))
                .members(members.get(0))
                .stateMachine(new Counter())
                .log(MapDbLogStore.open(
                        data.resolve("log"), MapDbOptions.defaults().withSegmentBytes(1 << 16)))
                .snapshots(FileSnapshotStore.open(data.resolve("snapshots")))
                .transport(NettyTransport.create())
                .build()
                .start()) {
            Session.open(node).join().propose(Bytes.utf8("1")).join();
        }
        Files.writeString(data.resolve("notes.txt"), "of the application");

        assertThatThrownBy(member(2, 2).directory(data)::start)
                .isInstanceOf(StorageException.class)
                .hasMessageContaining(
                        "belongs to node n1, but this is node n2: name another directory with 'directory'");
        assertThat(add(start(member(1, 1)))).isEqualTo(2);
        assertThat(data.resolve("owner")).hasContent("node=n1\nmachine=" + Counter.class.getName());
        assertThatThrownBy(member(1, 1).transport(NettyTransport.create())::start)
                .hasMessageContaining("is in use");
    }

    @Test
    @Tag("full")
    void entriesOfTheFileSystemAreNoForeignFiles() throws IOException {
        Path data = directory.resolve("n1");
        for (String name : List.of(".snapshot", "lost+found")) {
            Files.createDirectories(data.resolve(name));
        }
        RaftServer first = start(member(1, 1));
        add(first);
        first.node().snapshot().join();
        first.close();
        for (String name : List.of("log/.snapshot", "log/lost+found", "snapshots/.snapshot", "snapshots/lost+found")) {
            Files.createDirectories(data.resolve(name));
        }

        assertThat(add(start(member(1, 1)))).isEqualTo(2);
    }

    @Test
    @Tag("full")
    void awaitEndsWithTheFailureOfTheNodeAndFreesTheDirectory() throws InterruptedException {
        Counter faulty = new Counter() {
            @Override
            public Bytes apply(ApplyContext context, Bytes command) {
                throw new IllegalStateException("a bug");
            }
        };
        RaftServer server = start(member(1, 1).stateMachine(faulty));
        var _ = Session.open(server.node()).join().propose(Bytes.utf8("1"));

        assertThatThrownBy(server::await)
                .isInstanceOf(NodeStoppedException.class)
                .hasMessageContaining("node n1 has stopped");

        assertThatThrownBy(() -> start(member(1, 1))).hasMessageContaining("set 'formerMachine'");
        RaftServer mended =
                start(member(1, 1).set("formerMachine", faulty.getClass().getName()));
        var _ = CompletableFuture.runAsync(mended::close);
        mended.await();
    }

    @Test
    @Tag("full")
    void tokensAreRotatedForHttpAndTheClientPortWithoutARestart() throws IOException {
        Path clients = Files.writeString(directory.resolve("client.token"), "\uFEFF" + CLIENT + "\r\n");
        Path admins = Files.writeString(directory.resolve("admin.token"), ADMIN);
        RaftServer server =
                start(counter().inMemory().clients(":0").adminTokenFile(admins).clientTokenFile(clients));
        RequestHandler handler = server.handler();
        assertThat(status(handler, "POST", "/add", CLIENT)).isEqualTo(200);
        assertThat(status(handler, "POST", "/add", CLIENT + "2")).isEqualTo(401);
        assertThat(status(handler, "POST", "/snapshot", CLIENT)).isEqualTo(403);
        assertThat(status(handler, "POST", "/snapshot", ADMIN)).isEqualTo(200);

        Files.writeString(clients, CLIENT + "2\n" + CLIENT + "3\n");
        await(() -> status(handler, "GET", "/status", CLIENT) == 401);

        assertThat(status(handler, "GET", "/status", CLIENT + "2")).isEqualTo(200);
        try (RaftClient client =
                RaftClient.connect(ClientOptions.DEFAULTS.token(CLIENT + "3"), List.of(clientPort(server)))) {
            assertThat(client.query(Bytes.EMPTY, Consistency.LINEARIZABLE).join())
                    .isEqualTo(Bytes.utf8("1"));
        }
    }

    private static Endpoint clientPort(RaftServer server) {
        return new Endpoint(
                server.node().id(), server.clientAddress().orElseThrow().toString());
    }

    @Test
    void errorInARouteIsAnswered() {
        RaftServer server = start(counter().inMemory().http(":0").routes(node -> request -> {
            throw new NoClassDefFoundError("a/Library");
        }));

        assertThat(send(server, "GET", "/a").join()).startsWith("500 ").doesNotContain("a/Library");
    }

    @Test
    void callbackCanCloseALeaderThatHasAPort() {
        RaftServer server = start(member(1, 1).clients(":0"));
        server.node().whenReady().join();
        CompletableFuture<Bytes> later = server.node()
                .query(Bytes.EMPTY, Consistency.atLeast(server.node().status().commitIndex() + 20));
        CompletableFuture<Void> closed = later.thenRun(server::close);
        for (int i = 0; i < 20; i++) {
            var _ = server.node().propose(Bytes.EMPTY);
        }
        closed.join();
        assertThat(server.node().health().isLive()).isFalse();
    }

    @Test
    void stopRefusesNewConnectionsAndAnswersPendingRequests() {
        CompletableFuture<Void> arrived = new CompletableFuture<>();
        CompletableFuture<Void> mayGoOn = new CompletableFuture<>();
        RaftServer server =
                start(counter().inMemory().http(":0").set("stopTimeout", "1h").routes(node -> request -> {
                    arrived.complete(null);
                    return mayGoOn.thenCompose(now -> node.propose(Bytes.utf8("1")))
                            .thenApply(count -> HttpResponse.text(count.toUtf8()));
                }));
        add(server);
        CompletableFuture<String> pending = send(server, "POST", "/add");
        arrived.join();

        CompletableFuture<Void> closed = CompletableFuture.runAsync(server::close, task -> new Thread(task).start());
        await(() -> send(server, "GET", "/status")
                .handle((answer, failure) -> failure != null)
                .join());
        mayGoOn.complete(null);

        assertThat(pending.join()).isEqualTo("200 2");
        closed.join();
    }

    @Test
    void requestThatOutlastsTheStopGetsAFailureAsItsAnswer() {
        CompletableFuture<Void> arrived = new CompletableFuture<>();
        RaftServer server =
                start(counter().inMemory().http(":0").set("stopTimeout", "0s").routes(node -> request -> {
                    var never = node.query(Bytes.EMPTY, Consistency.atLeast(1_000_000));
                    arrived.complete(null);
                    return never.thenCompose(count -> completedFuture(HttpResponse.noContent()));
                }));
        CompletableFuture<String> pending = send(server, "GET", "/later");
        arrived.join();

        server.close();

        assertThat(pending.join()).startsWith("503 this node has stopped");
    }

    @Test
    @Tag("full")
    void rollingRestartUnderLoadAnswersEveryWriteThatItApplies() {
        RaftServer[] running = IntStream.rangeClosed(1, 3)
                .mapToObj(id -> start(member(id, 3).http(":0")))
                .toArray(RaftServer[]::new);
        AtomicLong acknowledged = new AtomicLong(add(running[0]));
        AtomicLong undecided = new AtomicLong();
        for (int i = 0; i < running.length; i++) {
            RaftServer stopped = running[i];
            long before = acknowledged.get();
            List<CompletableFuture<Void>> writers = Stream.generate(() -> CompletableFuture.runAsync(
                            () -> writeUntilRefused(stopped, acknowledged, undecided),
                            task -> new Thread(task).start()))
                    .limit(4)
                    .toList();
            await(() -> acknowledged.get() > before + 20);
            stopped.close();
            writers.forEach(CompletableFuture::join);
            running[i] = start(member(i + 1, 3).http(":0"));
        }

        assertThat(add(running[0]) - 1).isBetween(acknowledged.get(), acknowledged.get() + undecided.get());
    }

    private static void writeUntilRefused(RaftServer server, AtomicLong acknowledged, AtomicLong undecided) {
        while (true) {
            String answer =
                    send(server, "POST", "/add").exceptionally(failure -> "").join();
            if (answer.isEmpty()) {
                return;
            }
            (answer.startsWith("200 ") ? acknowledged : undecided).incrementAndGet();
        }
    }

    @Test
    @Tag("full")
    void nodeJoinsAndIsRemovedThroughItselfThoughTheLeaderHasNoHttp() {
        RaftServer leader = start(member(1, 1));
        add(leader);
        RaftServer joined = start(member(2, 2).join(members.get(0)).http(":0"));
        await(() -> joined.node().status().configuration().voters().size() == 2);
        assertThat(add(joined)).isEqualTo(2);
        assertThat(send(joined, "GET", "/metrics").join()).containsPattern("raftkit_disk_free_bytes\\S* [1-9]");
        leader.node()
                .administration()
                .transferLeadership(NodeId.of("n1"))
                .exceptionally(failure -> null)
                .join();

        assertThat(send(joined, "DELETE", "/members/n2").join()).startsWith("200 ");

        assertThat(leader.node().status().configuration().voters()).containsExactly(NodeId.of("n1"));
    }

    @Test
    void statusNamesTheVersionTheClusterAndItsLevels() {
        RaftServer server = start(counter().inMemory().http(":0").set("applicationVersion", "7"));
        assertThat(add(server)).isOne();

        assertThat(send(server, "GET", "/status").join().replace('"', '\''))
                .contains(
                        "'version':'" + RaftKitVersion.current(),
                        "'clusterId':'" + server.node().status().configuration().clusterId(),
                        "'featureLevel':4,'applicationVersion':7",
                        "'supportedFeatureLevel':4,'supportedApplicationVersion':7");
    }
}
