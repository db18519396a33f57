package io.raftkit.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.GroupBuilder;
import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.fixtures.Counter;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.spi.ForwardingStateMachine;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/** Servers on loopback that host counters. The command {@code fail} stops a counter. */
final class Hosts implements AutoCloseable {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final Path directory;
    private final List<String> members;
    private final List<String> http;
    private final Map<Integer, RaftServer> servers = new TreeMap<>();

    Hosts(Path directory, int count) {
        this.directory = directory;
        members = IntStream.rangeClosed(1, count)
                .mapToObj(i -> "n" + i + "=127.0.0.1:" + LoopbackPorts.next())
                .toList();
        http = members.stream().map(each -> "127.0.0.1:" + LoopbackPorts.next()).toList();
    }

    static void setUp(GroupBuilder group) {
        if (group.id().value().startsWith("foreign")) {
            throw new IllegalArgumentException("there is no tenant " + group.id());
        }
        group.stateMachine(new Fragile());
    }

    private static final class Fragile extends ForwardingStateMachine {
        Fragile() {
            super(new Counter());
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            if (command.toUtf8().equals("fail")) {
                throw new OutOfMemoryError("planted");
            }
            return super.apply(context, command);
        }
    }

    RaftServerBuilder builder(int number) {
        return RaftServer.builder()
                .id("n" + number)
                .members(members.toArray(String[]::new))
                .set("maxReconnectDelay", members.size() == 1 ? "50ms" : "2s")
                .directory(directory.resolve("n" + number))
                .set("segmentBytes", "256KiB")
                .groups(Hosts::setUp)
                .http(http.get(number - 1));
    }

    RaftServer start(int number) {
        return start(number, builder(number));
    }

    RaftServer start(int number, RaftServerBuilder builder) {
        servers.put(number, builder.start());
        return get(number);
    }

    RaftServer get(int number) {
        return Objects.requireNonNull(servers.get(number));
    }

    RaftNode node(int number, String group) {
        return get(number).host().node(GroupId.of(group)).orElseThrow();
    }

    /** Adds one to a counter, and returns its count. */
    long add(int number, String group) {
        Session session = Session.open(node(number, group)).join();
        return Counter.countIn(session.propose(Bytes.utf8("1")).join());
    }

    /** The status and the body of the answer to a request such as {@code PUT /groups/a {"members": ["n1"]}}. */
    String send(int number, String request) {
        return sendAs("", number, request);
    }

    String sendAs(String token, int number, String request) {
        String[] parts = request.replace('\'', '"').split(" ", 3);
        byte[] body = (parts.length == 3 ? parts[2] : "").getBytes(StandardCharsets.UTF_8);
        return send(token, number, parts[0] + " " + parts[1], body);
    }

    String send(String token, int number, String line, byte[] body) {
        String[] parts = line.split(" ", 2);
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://" + http.get(number - 1) + parts[1]))
                .method(parts[0], BodyPublishers.ofByteArray(body));
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        HttpResponse<String> answer =
                HTTP.sendAsync(request.build(), BodyHandlers.ofString()).join();
        return answer.statusCode() + " " + answer.body().replace('"', '\'');
    }

    /** Repeats a request that changes nothing until its answer contains the text. */
    String await(int number, String request, String text) {
        long start = System.nanoTime();
        String answer = send(number, request);
        while (!answer.contains(text) && System.nanoTime() - start < MAX_WAIT.toNanos()) {
            LockSupport.parkNanos(20_000_000);
            answer = send(number, request);
        }
        assertThat(answer).as(request).contains(text);
        return answer;
    }

    /** Repeats a request while its answer says that the work continues. */
    String finish(int number, String request) {
        String answer = send(number, request);
        while (answer.startsWith("202 ")) {
            answer = send(number, request);
        }
        return answer;
    }

    @Override
    public void close() {
        servers.values().forEach(RaftServer::close);
    }
}
