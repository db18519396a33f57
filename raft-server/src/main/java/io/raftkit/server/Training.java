package io.raftkit.server;

import io.raftkit.RaftNode;
import io.raftkit.client.RaftClient;
import io.raftkit.phrases.Log;
import io.raftkit.snapshot.PersistentMap;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.typed.Codec;
import io.raftkit.typed.DeclaredStateMachine;
import io.raftkit.typed.JsonCodec;
import io.raftkit.typed.Protocol;
import io.raftkit.typed.TypedClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * Runs three temporary servers on loopback under load, so that the JVM can record an ahead-of-time cache for any
 * application with the same class path: {@code java -XX:AOTCacheOutput=app.aot -cp JARS io.raftkit.server.Training}.
 * It reads no setting of the application, and runs none of its code.
 */
final class Training {
    private static final Log LOG = Log.of(Training.class);
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final List<String> HTTP_PATHS = List.of("/health/live", "/status", "/members");

    /** Enough for the JVM to profile the methods on the path of a command. */
    private static final int REQUESTS_PER_LEADER = 10_000;

    private static final int CONCURRENT = 64;
    private static final int KEYS = 1_000;

    sealed interface Change {
        record Add(String key, int amount) implements Change {}
    }

    record Sums(PersistentMap<String, Long> byKey) {}

    private static final class Adder extends DeclaredStateMachine<Change, String, String, Sums> {
        Adder() {
            super(new Sums(PersistentMap.empty()));
        }

        @Override
        public String apply(ApplyContext context, Change change) {
            return switch (change) {
                case Change.Add(String key, int amount) -> {
                    setState(new Sums(state().byKey().with(key, sum(key) + amount)));
                    yield query(key);
                }
            };
        }

        @Override
        public String query(String key) {
            return key + "=" + sum(key);
        }

        private long sum(String key) {
            return state().byKey().getOrDefault(key, 0L);
        }
    }

    private final Protocol<Change, String, String> protocol = new Protocol<>(changes(), Codec.TEXT, Codec.TEXT);
    private final String[] members;
    private final Path directory;

    private Training(String[] members, Path directory) {
        this.members = members;
        this.directory = directory;
    }

    static void main() throws IOException {
        String[] members = freeAddresses();
        Path directory = Files.createTempDirectory("raftkit-training");
        try {
            Training training = new Training(members, directory);
            training.run(REQUESTS_PER_LEADER);
            training.run(CONCURRENT); // a restart takes other paths
        } finally {
            delete(directory);
        }
        LOG.info("The training is complete");
    }

    private static Codec<Change> changes() {
        try {
            return JsonCodec.of(Change.class);
        } catch (IllegalStateException e) { // the application has no Jackson
            return Codec.of(
                    change -> Codec.TEXT.encode(((Change.Add) change).key()), key -> new Change.Add(key.toUtf8(), 1));
        }
    }

    private static String[] freeAddresses() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (ServerSocket first = new ServerSocket(0, 1, loopback);
                ServerSocket second = new ServerSocket(0, 1, loopback);
                ServerSocket third = new ServerSocket(0, 1, loopback)) {
            return new String[] {
                "n1=:" + first.getLocalPort(), "n2=:" + second.getLocalPort(), "n3=:" + third.getLocalPort()
            };
        }
    }

    /** Starts the servers, lets each of them lead, and stops them. */
    private void run(int requestsPerLeader) throws IOException {
        List<RaftServer> servers = new ArrayList<>();
        try {
            IDS.forEach(id -> servers.add(start(id)));
            servers.forEach(server -> server.node().whenReady().join());
            String[] addresses = servers.stream()
                    .map(server ->
                            server.node().id() + "=" + server.clientAddress().orElseThrow())
                    .toArray(String[]::new);
            try (RaftClient client = RaftClient.connect(addresses);
                    var adder = protocol.client(client)) {
                for (RaftServer server : servers) {
                    RaftNode node = server.node();
                    LOG.info("The training sends {} requests to the leader {}", requestsPerLeader, node.id());
                    node.administration().transferLeadership(node.id()).join();
                    load(adder, requestsPerLeader);
                    node.snapshot().join();
                    askOverHttp(server);
                }
            }
        } finally {
            servers.forEach(RaftServer::close);
        }
    }

    private RaftServer start(String id) {
        return RaftServer.builder()
                .arguments("--id", id, "--election-timeout", "5s") // a recording JVM is slow, and builds share cores
                .members(members)
                .clients(":0")
                .http(":0")
                .directory(directory.resolve(id))
                .stateMachine(protocol.stateMachine(new Adder()))
                .start();
    }

    private static void load(TypedClient<Change, String, String> adder, int requests) {
        Queue<CompletableFuture<String>> pending = new ArrayDeque<>();
        for (int i = 0; i < requests; i++) {
            String key = "key" + i % KEYS;
            pending.add(i % 16 == 0 ? adder.query(key) : adder.propose(new Change.Add(key, 1)));
            if (pending.size() == CONCURRENT) {
                pending.remove().join();
            }
        }
        pending.forEach(CompletableFuture::join);
    }

    private static void askOverHttp(RaftServer server) throws IOException {
        for (String path : HTTP_PATHS) {
            URI page = URI.create("http://" + server.httpAddress().orElseThrow() + path);
            try (InputStream answer =
                    page.toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
                answer.readAllBytes();
            }
        }
    }

    private static void delete(Path directory) throws IOException {
        try (var files = Files.walk(directory)) {
            for (Path file : files.toList().reversed()) {
                Files.delete(file);
            }
        }
    }
}
