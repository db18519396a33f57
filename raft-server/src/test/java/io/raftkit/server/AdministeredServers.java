package io.raftkit.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.client.ClientOptions;
import io.raftkit.client.RaftClient;
import io.raftkit.client.RemoteAdministration;
import io.raftkit.client.access.Role;
import io.raftkit.client.admin.FailureCode;
import io.raftkit.fixtures.Counter;
import io.raftkit.fixtures.Eventually;
import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.server.routes.CodedResponses;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Three servers with both ports and tokens, for {@link BothPortsIT}. Requests go to n1. */
final class AdministeredServers implements AutoCloseable {
    static final String ADMIN_TOKEN = token(Role.ADMINISTER);

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    enum Shape {
        /** Lone nodes. */
        NODE,
        /** Hosts, where requests concern the group {@code a}. */
        GROUP,
        /** Hosts without groups at first. n3 has no HTTP. */
        HOST
    }

    private final Shape shape;
    private final Path directory;
    private final Map<Integer, RaftServer> servers = new TreeMap<>();
    private final Map<String, RaftClient> clients = new HashMap<>();

    AdministeredServers(Shape shape, Path directory) {
        this.shape = shape;
        this.directory = directory;
    }

    static String token(Role role) {
        return "0123456789abcdef-" + role.word();
    }

    void start() throws IOException {
        Files.createDirectories(directory);
        for (Role role : Role.values()) {
            Files.writeString(directory.resolve(role.word()), token(role));
        }
        Files.writeString(
                directory.resolve("cluster.json"),
                IntStream.rangeClosed(1, 3).mapToObj(this::entry).collect(Collectors.joining(",", "{", "}")));
        IntStream.rangeClosed(1, 3).forEach(number -> start(number, "n" + number));
        if (shape == Shape.GROUP) {
            create("a", 1, 2, 3);
        }
    }

    private void start(int number, String data) {
        RaftServerBuilder builder = RaftServer.builder()
                .id("n" + number)
                .clusterFile(directory.resolve("cluster.json"))
                .directory(directory.resolve(data))
                .set("segmentBytes", "256KiB")
                .adminTokenFile(directory.resolve("administer"))
                .clientTokenFile(directory.resolve("write"));
        Stream.of("monitor", "read", "join")
                .forEach(role ->
                        builder.set(role + "TokenFile", directory.resolve(role).toString()));
        servers.put(
                number,
                (shape == Shape.NODE ? builder.stateMachine(new Counter()) : builder.groups(Hosts::setUp)).start());
    }

    private String entry(int number) {
        String http = shape == Shape.HOST && number == 3 ? "" : ", 'http': '" + freeAddress() + "'";
        return "'n%d': {'id': 'n%d', 'addr': '%s', 'clients': '%s'%s}"
                .formatted(number, number, freeAddress(), freeAddress(), http)
                .replace('\'', '"');
    }

    static String freeAddress() {
        return "127.0.0.1:" + LoopbackPorts.next();
    }

    private RaftServer server(int number) {
        return Objects.requireNonNull(servers.get(number));
    }

    RaftHost host(int number) {
        return server(number).host();
    }

    RaftNode node(int number) {
        return shape == Shape.NODE ? server(number).node() : node(number, "a");
    }

    RaftNode node(int number, String group) {
        return host(number).node(GroupId.of(group)).orElseThrow();
    }

    Configuration members() {
        return node(1).status().configuration();
    }

    boolean stores(int number, String group) {
        return host(number).isStored(GroupId.of(group));
    }

    List<Endpoint> endpoints(int... numbers) {
        return IntStream.of(numbers).mapToObj(number -> host(number).endpoint()).toList();
    }

    void create(String group, int... numbers) {
        IntStream.of(numbers)
                .forEach(number ->
                        host(number).group(group).members(endpoints(numbers)).start());
        await("a leader of " + group, () -> node(numbers[0], group).health().isReady());
    }

    /** Waits until all nodes follow one leader, and no change of the configuration is due. */
    void settle() {
        await(
                "a settled cluster",
                () -> shape == Shape.HOST || IntStream.rangeClosed(1, 3).allMatch(this::isSettled));
    }

    private boolean isSettled(int number) {
        NodeStatus status = node(number).status();
        NodeStatus first = node(1).status();
        return status.leader() != null
                && status.term() == first.term()
                && status.commitIndex() == first.lastIndex()
                && status.configuration().levels().equals(node(number).supportedLevels());
    }

    /** Starts n3 with an empty directory, and waits until the leader has noticed that. */
    void loseDiskOfN3() {
        server(3).close();
        start(3, "empty");
        if (shape == Shape.GROUP) {
            host(3).group("a").join(host(1).endpoint()).start();
        }
        await(
                "the leader to notice",
                () -> Stream.of(node(1), node(2))
                        .anyMatch(node -> node.status().isLeader()
                                && node.newIncarnation(NodeId.of("n3")).isPresent()));
    }

    /** A backup of a counter at 1. */
    Path backup() throws IOException {
        Path file = directory.resolve("backup");
        if (!Files.exists(file)) {
            create("saved", 2);
            node(2, "saved").propose(Bytes.utf8("1")).join();
            Backups.save(node(2, "saved").administration(), file, (done, total) -> {});
        }
        return file;
    }

    RaftClient client(String token) {
        Endpoint first = Endpoint.parse("n1=" + server(1).clientAddress().orElseThrow());
        return clients.computeIfAbsent(
                token, key -> RaftClient.connect(ClientOptions.DEFAULTS.token(token), List.of(first)));
    }

    RemoteAdministration administration(String token) {
        return shape == Shape.NODE
                ? client(token).administration()
                : client(token).group("a").administration();
    }

    /** Sends a request such as {@code PUT /groups/a {'members': ['n1']}}, and throws the failure in its answer. */
    String http(String token, String line) {
        String[] parts = line.replace('\'', '"').split(" ", 3);
        return http(token, parts[0], parts[1], (parts.length == 3 ? parts[2] : "").getBytes(StandardCharsets.UTF_8));
    }

    String http(String token, String method, String path, byte[] body) {
        String base = "http://" + server(1).httpAddress().orElseThrow() + (shape == Shape.GROUP ? "/groups/a" : "");
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(base + path))
                .method(method, HttpRequest.BodyPublishers.ofByteArray(body));
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        HttpResponse<String> answer = HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .join();
        if (answer.statusCode() / 100 == 2) {
            return answer.body();
        }
        if (answer.statusCode() == 401) {
            assertThat(answer.headers().firstValue(FailureCode.HEADER)).contains("not_allowed");
            throw FailureCode.NOT_ALLOWED.failure(answer.body());
        }
        FailureCode code = answer.headers()
                .firstValue(FailureCode.HEADER)
                .flatMap(FailureCode::parse)
                .orElseThrow(() -> new AssertionError("a failure without a code: " + answer.body()));
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(CodedResponses.status(code));
        throw code.failure(answer.body());
    }

    static void await(String what, BooleanSupplier condition) {
        // After a minute, leaders readmit unasked.
        Eventually.holds(what, Duration.ofSeconds(50), condition::getAsBoolean);
    }

    @Override
    public void close() {
        clients.values().forEach(RaftClient::close);
        servers.values().forEach(RaftServer::close);
    }
}
