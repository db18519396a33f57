package io.raftkit.examples.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkit.examples.Repeated;
import io.raftkit.examples.Repeated.Leadership;
import io.raftkit.examples.Repeated.Refusal;
import io.raftkit.fixtures.Eventually;
import io.raftkit.server.setup.Addresses;
import io.raftkit.testkit.contract.LoopbackPorts;
import io.raftkit.transport.netty.HostPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * Three servers, each in its own process, others that join them, and an HTTP client.
 *
 * <p>Any of the processes may be paused for seconds, so the leader may change between two requests. A request
 * that needs a leader is {@linkplain Repeated repeated} only if that has happened.
 */
final class ServerCluster implements AutoCloseable {
    static final int SIZE = 3;

    /**
     * Outlasts the pauses of a busy machine. Most elections that tests provoke do not wait for it: they follow a closed
     * connection, and take a few heartbeats.
     */
    private static final String ELECTION_TIMEOUT = "2s";

    private static final String HEARTBEAT_INTERVAL = "50ms";

    private static final int UNAVAILABLE = 503;
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(10);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path directory;
    private ListedFile file;
    private final HttpClient client = HttpClient.newHttpClient();
    private final Map<Integer, ServerProcess> running = new TreeMap<>();
    private final Map<Integer, HostPort> http = new TreeMap<>();

    /** The arguments of each server except its id and data directory. */
    private final Map<Integer, List<String>> arguments = new TreeMap<>();

    private final Map<Integer, String> electionTimeouts = new TreeMap<>();
    private final AtomicInteger numbers = new AtomicInteger();

    private @Nullable String token;

    ServerCluster(Path directory) throws IOException {
        this.directory = directory;
        List<Integer> ports = LoopbackPorts.next(2 * SIZE);
        this.file = write(IntStream.rangeClosed(1, SIZE)
                .mapToObj(id -> new ListedNode(id, loopback(ports.get(id - 1)), loopback(ports.get(SIZE + id - 1))))
                .toList());
        for (ListedNode node : file.nodes()) {
            http.put(node.id(), node.http());
            arguments.put(node.id(), List.of("--config", file.path().toString()));
        }
    }

    /** A server in a cluster file. */
    record ListedNode(int id, HostPort address, HostPort http) {}

    record ListedFile(Path path, List<ListedNode> nodes) {
        ListedNode node(int id) {
            return nodes.stream().filter(node -> node.id() == id).findFirst().orElseThrow();
        }
    }

    private static HostPort loopback(int port) {
        return new HostPort(Addresses.LOOPBACK, port);
    }

    /** Writes the cluster file, which the servers read when they start. */
    private ListedFile write(List<ListedNode> nodes) throws IOException {
        return write("cluster.json", nodes);
    }

    /** Writes another cluster file. */
    ListedFile write(String name, List<ListedNode> nodes) throws IOException {
        Path path = directory.resolve(name);
        Files.writeString(
                path,
                nodes.stream()
                        .map(node -> "\"%d\": {\"id\": %d, \"addr\": \"%s\", \"http\": \"%s\"}"
                                .formatted(node.id(), node.id(), node.address(), node.http()))
                        .collect(Collectors.joining(", ", "{", "}")));
        return new ListedFile(path, List.copyOf(nodes));
    }

    /** The nodes of the cluster file. */
    List<ListedNode> nodes() {
        return file.nodes();
    }

    /** Gives these servers other addresses for the other nodes, from their next start on. */
    void move(Integer... ids) throws IOException {
        List<Integer> ports = LoopbackPorts.next(ids.length);
        List<ListedNode> moved = new ArrayList<>(file.nodes());
        for (int i = 0; i < ids.length; i++) {
            ListedNode node = file.node(ids[i]);
            moved.set(moved.indexOf(node), new ListedNode(node.id(), loopback(ports.get(i)), node.http()));
        }
        file = write(moved);
    }

    /** Adds a node to the cluster file only. */
    void list(int id) throws IOException {
        List<Integer> ports = LoopbackPorts.next(2);
        ListedNode added = new ListedNode(id, loopback(ports.get(0)), loopback(ports.get(1)));
        List<ListedNode> all = new ArrayList<>(file.nodes());
        all.add(added);
        file = write(all);
        http.put(id, added.http());
        arguments.put(id, List.of("--config", file.path().toString()));
    }

    /** Whether server {@code id} knows all servers of the cluster file by their present addresses. */
    boolean knowsAddresses(int id) {
        String members = document(id, "/members");
        return file.nodes().stream().allMatch(node -> members.contains("\"" + node.address() + "\""));
    }

    /** Lets the servers find each other by names, whose addresses {@link #moveNames} changes. */
    void useNames() throws IOException {
        String text = Files.readString(file.path());
        for (ListedNode node : file.nodes()) {
            int port = node.address().port();
            text = text.replace("\"addr\": \"" + node.address(), "\"addr\": \"" + name(node.id()) + ":" + port);
        }
        Path named = Files.writeString(directory.resolve("named.json"), text);
        arguments.replaceAll((id, plain) -> List.of("--config", named.toString()));
        moveNames();
    }

    /** Gives each name another address on loopback, like pods that start on other machines. */
    void moveNames() throws IOException {
        int network = nextNumber();
        Files.write(
                directory.resolve("hosts"),
                file.nodes().stream()
                        .map(node -> "127.0." + network + "." + node.id() + " " + name(node.id()))
                        .toList());
    }

    private static String name(int id) {
        return "node-" + id + ".raftkit.test";
    }

    /** Adds arguments for the next start of server {@code id}. */
    void addArguments(int id, String... more) {
        List<String> all = new ArrayList<>(arguments.getOrDefault(id, List.of()));
        all.addAll(List.of(more));
        arguments.put(id, all);
    }

    /** Sets the election timeout of these servers, from their next start on. */
    void useElectionTimeout(String timeout, int... ids) {
        IntStream.of(ids).forEach(id -> electionTimeouts.put(id, timeout));
    }

    /** Sends this token with each later request. */
    void useToken(String newToken) {
        token = newToken;
    }

    /** Starts these servers together and waits until all listen. */
    void start(int... ids) throws IOException {
        for (int id : ids) {
            running.put(id, process(id, arguments.getOrDefault(id, List.of())));
        }
        for (int id : ids) {
            server(id).awaitReady();
        }
    }

    /** Starts a process for server {@code id} on its data, without waiting for it. */
    ServerProcess process(int id, List<String> how) throws IOException {
        Path output = directory.resolve("server-" + id + "-" + nextNumber() + ".txt");
        List<String> all = new ArrayList<>(List.of("--id", Integer.toString(id), "--data", data(id).toString()));
        all.addAll(how);
        all.add("--election-timeout=" + electionTimeouts.getOrDefault(id, ELECTION_TIMEOUT));
        all.add("--heartbeat-interval=" + HEARTBEAT_INTERVAL);
        Path hosts = directory.resolve("hosts");
        if (Files.exists(hosts)) {
            all.add("--auto-init"); // a host name counts as another machine
        }
        return ServerProcess.start(
                output, Files.exists(hosts) ? List.of("-Djdk.net.hosts.file=" + hosts) : List.of(), all);
    }

    /** Starts a new server that joins the cluster through server {@code through}. */
    void join(int id, int through) throws IOException {
        List<Integer> ports = LoopbackPorts.next(2);
        http.put(id, new HostPort(Addresses.LOOPBACK, ports.get(1)));
        String other = through + "=" + file.node(through).address();
        arguments.put(id, List.of("--addr", ":" + ports.get(0), "--http", ":" + ports.get(1), "--join", other));
        start(id);
    }

    /** Starts the members that do not run, and waits for a leader. */
    void startAll() throws IOException {
        start(arguments.keySet().stream()
                .filter(id -> !running.containsKey(id))
                .mapToInt(id -> id)
                .toArray());
        awaitLeader();
    }

    /** Stops a server that was removed from the cluster. */
    void retire(int id) {
        stop(id);
        arguments.remove(id);
    }

    /** Returns a new number at each call. */
    int nextNumber() {
        return numbers.incrementAndGet();
    }

    ServerProcess server(int id) {
        ServerProcess server = running.get(id);
        if (server == null) {
            throw new IllegalStateException("server " + id + " does not run");
        }
        return server;
    }

    /** Kills servers as {@code kill -9} does. */
    void kill(int... ids) {
        for (int id : ids) {
            server(id).kill();
            running.remove(id);
        }
    }

    /** Stops a server as {@code kill} does, waits until it has ended, and checks that it says so and exits with 0. */
    void stop(int id) {
        assumeTrue(ProcessHandle.current().supportsNormalTermination(), "needs SIGTERM");
        ServerProcess server = server(id);
        int exitCode = server.stop();
        running.remove(id);
        assertThat(server.log()).content().contains(" is stopping", " has stopped");
        assertThat(exitCode).as("exit code of server " + id).isZero();
    }

    /** Deletes the data directory of a server. */
    void deleteData(int id) throws IOException {
        try (Stream<Path> files = Files.walk(data(id))) {
            for (Path path : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    List<Integer> running() {
        return List.copyOf(running.keySet());
    }

    /** Waits until all running servers that take part name the same running server as leader, and returns it. */
    int awaitLeader() {
        return Eventually.returns("one leader among " + running(), () -> {
            List<Integer> named = running().stream()
                    .map(this::status)
                    .filter(status -> !status.path("role").asString().equals("newcomer"))
                    .map(status -> status.path("leader").asInt(0))
                    .distinct()
                    .toList();
            return named.size() == 1 ? Optional.of(named.get(0)).filter(running::containsKey) : Optional.empty();
        });
    }

    /** Waits until server {@code id} follows a running leader, and has applied all that this leader has committed. */
    Leadership awaitLeadership(int id) {
        return Eventually.returns("server " + id + " to catch up with a leader", () -> {
            int leader = status(id).path("leader").asInt(0);
            if (!running.containsKey(leader)) {
                return Optional.empty();
            }
            long configuration =
                    json(leader, "/members").path("configurationIndex").asLong();
            JsonNode led = status(leader);
            JsonNode own = status(id);
            long term = led.path("term").asLong();
            long committed = led.path("commitIndex").asLong();
            boolean follows = led.path("role").asString().equals("leader")
                    && committed >= configuration
                    && own.path("term").asLong() == term
                    && own.path("lastApplied").asLong() >= committed;
            return follows
                    ? Optional.of(new Leadership(Integer.toString(leader), term, configuration))
                    : Optional.empty();
        });
    }

    /** Waits until each running server has a connection to each other one. */
    void awaitConnections() {
        for (int id : running()) {
            running().stream().filter(peer -> peer != id).forEach(peer -> awaitConnection(id, peer, true));
        }
    }

    /** Waits until the metrics of server {@code id} say whether it is connected to the peer. */
    void awaitConnection(int id, int peer, boolean isConnected) {
        String line = "raftkit_peer_connected{node=\"%d\",peer=\"%d\"} %d.0".formatted(id, peer, isConnected ? 1 : 0);
        Eventually.holds(line, () -> document(id, "/metrics").contains(line));
    }

    int anyFollower() {
        return anyBut(awaitLeader());
    }

    /** A running server other than these. */
    int anyBut(Integer... ids) {
        return running().stream()
                .filter(id -> !List.of(ids).contains(id))
                .findFirst()
                .orElseThrow();
    }

    JsonNode status(int id) {
        return json(id, "/status");
    }

    /** The suffrage of a member as server {@code id} knows it; {@code none} if it is no member. */
    String suffrage(int id, int member) {
        for (JsonNode each : json(id, "/members").path("members")) {
            if (each.path("id").asInt() == member) {
                return each.path("suffrage").asString();
            }
        }
        return "none";
    }

    /**
     * Waits until a member votes. The leader must know it first: a member that lost its data may still know itself as
     * the voter that it was before.
     */
    void awaitVoter(int id) {
        Eventually.holds(
                "the leader to make " + id + " a voter",
                () -> suffrage(awaitLeader(), id).equals("voter"));
        Eventually.holds(
                id + " to know that it is a voter", () -> suffrage(id, id).equals("voter"));
    }

    private JsonNode json(int id, String path) {
        return JSON.readTree(document(id, path));
    }

    /** A page that the server writes without asking a leader. */
    String document(int id, String path) {
        HttpResponse<String> answer = once(id, "GET", path);
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return answer.body();
    }

    /** Reads when the server has a leader. The answer is never 503 (unavailable). */
    HttpResponse<String> get(int id, String path) {
        return answer(id, request(id, "GET", path, BodyPublishers.noBody()));
    }

    /** Sends the request as {@link #get} does. It must be one that may take effect twice. */
    HttpResponse<String> post(int id, String path) {
        return answer(id, request(id, "POST", path, BodyPublishers.noBody()));
    }

    private HttpResponse<String> answer(int id, HttpRequest request) {
        return Repeated.afterChangeOf(() -> awaitLeadership(id), leadership -> {
            HttpResponse<String> answer = send(request);
            if (answer.statusCode() == UNAVAILABLE) {
                throw new Refusal(answer + " " + answer.body());
            }
            return answer;
        });
    }

    ServerAdministrator administrator() {
        return new ServerAdministrator(this);
    }

    /** Sends a request once; throws an {@link UncheckedIOException} if there is no answer. */
    HttpResponse<String> once(int id, String method, String path) {
        return send(request(id, method, path, BodyPublishers.noBody()));
    }

    /** Sends a request with a body once. */
    HttpResponse<String> once(int id, String method, String path, String body) {
        return send(request(id, method, path, BodyPublishers.ofString(body)));
    }

    /**
     * Sets {@code key} with further headers. Sends the request as {@link #post} does.
     *
     * @param headers names and values in turn
     */
    HttpResponse<String> put(int id, String key, String value, String... headers) {
        HttpRequest plain = request(id, "PUT", "/kv/" + key, BodyPublishers.ofString(value));
        HttpRequest.Builder request = HttpRequest.newBuilder(plain, (name, present) -> true);
        return answer(id, (headers.length == 0 ? request : request.headers(headers)).build());
    }

    /** Sets {@code key} by one request, while servers may fail; returns whether the server acknowledged it. */
    boolean tryPut(int id, String key, String value) {
        try {
            return send(request(id, "PUT", "/kv/" + key, BodyPublishers.ofString(value)))
                            .statusCode()
                    == 204;
        } catch (UncheckedIOException e) {
            return false;
        }
    }

    /** Sets {@code key} by one request. */
    CompletableFuture<HttpResponse<String>> putAsync(int id, String key, String value) {
        return client.sendAsync(
                request(id, "PUT", "/kv/" + key, BodyPublishers.ofString(value)), BodyHandlers.ofString());
    }

    @Override
    public void close() {
        running.values().forEach(ServerProcess::kill);
        running.clear();
    }

    private HttpResponse<String> send(HttpRequest request) {
        try {
            return client.send(request, BodyHandlers.ofString());
        } catch (IOException e) {
            throw new UncheckedIOException(request + ": " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private HttpRequest request(int id, String method, String path, BodyPublisher body) {
        URI uri = URI.create("http://" + http.get(id) + path);
        HttpRequest.Builder request =
                HttpRequest.newBuilder(uri).timeout(ANSWER_LIMIT).method(method, body);
        if (token != null) {
            request.header("Authorization", "Bearer " + token);
        }
        return request.build();
    }

    Path data(int id) {
        return directory.resolve("data-" + id);
    }
}
