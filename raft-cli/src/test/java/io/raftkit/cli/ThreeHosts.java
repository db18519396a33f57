package io.raftkit.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.fixtures.Counter;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.server.RaftServer;
import io.raftkit.server.RaftServerBuilder;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** Three servers with groups, and commands that are given only the first. */
abstract class ThreeHosts {
    private static final int HOSTS = 3;

    @TempDir
    Path directory;

    final List<String> members = addresses().map(address -> "=" + address).toList();
    final List<String> http = addresses().toList();
    final List<String> clients = addresses().toList();
    final Map<Integer, RaftServer> servers = new TreeMap<>();
    volatile Supplier<Counter> machines = Counter::new;
    String way = "--server";
    Map<String, String> settings = Map.of();

    /** If set, it replaces the other addresses. */
    private @Nullable Path clusterFile;

    private static Stream<String> addresses() {
        return Stream.generate(() -> "127.0.0.1:" + LoopbackPorts.next()).limit(HOSTS);
    }

    void start(int... numbers) {
        for (int number : numbers) {
            RaftServerBuilder builder = RaftServer.builder();
            settings.forEach(builder::set);
            if (clusterFile == null) {
                builder.members(IntStream.range(0, HOSTS)
                                .mapToObj(i -> "n" + (i + 1) + members.get(i))
                                .toArray(String[]::new))
                        .http(http.get(number - 1))
                        .clients(clients.get(number - 1));
            } else {
                builder.clusterFile(clusterFile);
            }
            servers.put(
                    number,
                    builder.id("n" + number)
                            .directory(data(number))
                            .set("segmentBytes", "256KiB")
                            .groups(group -> group.stateMachine(machines.get()))
                            .start());
        }
    }

    void startWithHttpOnlyAtN1() throws IOException {
        useClusterFile(1);
        start(1, 2, 3);
    }

    /** Lets the hosts know each other's ports. Only the first {@code withHttp} hosts have HTTP. */
    void useClusterFile(int withHttp) throws IOException {
        String nodes = IntStream.range(0, HOSTS)
                .mapToObj(i -> "'n%1$d': {'id': 'n%1$d', 'addr': '%2$s', 'clients': '%3$s'%4$s}"
                        .formatted(
                                i + 1,
                                members.get(i).substring(1),
                                clients.get(i),
                                i < withHttp ? ", 'http': '" + http.get(i) + "'" : ""))
                .collect(Collectors.joining(",", "{", "}"));
        clusterFile = Files.writeString(directory.resolve("cluster.json"), nodes.replace('\'', '"'));
    }

    Path data(int number) {
        return directory.resolve("n" + number);
    }

    RaftServer server(int number) {
        return Objects.requireNonNull(servers.get(number));
    }

    Endpoint endpoint(int number) {
        return server(number).host().endpoint();
    }

    void create(String group, int... numbers) {
        List<Endpoint> all = IntStream.of(numbers).mapToObj(this::endpoint).toList();
        IntStream.of(numbers)
                .forEach(number ->
                        server(number).host().group(group).members(all).start());
    }

    @AfterEach
    void stop() {
        servers.values().forEach(RaftServer::close);
        servers.clear();
    }

    Tool run(Object... arguments) {
        String first = way.equals("--server") ? http.get(0) : "n1=" + clients.get(0);
        return Tool.run(
                Stream.concat(Stream.of(arguments), Stream.of(way, first)).toArray());
    }

    static String succeeds(Tool tool) {
        assertThat(tool.exitCode()).as(tool.output()).isZero();
        return tool.output();
    }

    static String fails(Tool tool) {
        assertThat(tool.exitCode()).as(tool.output()).isEqualTo(1);
        return tool.output();
    }

    /** Repeats a command that changes nothing, until its output has this part. */
    Tool await(String pattern, Object... arguments) {
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        Tool tool = run(arguments);
        while (!Pattern.compile(pattern).matcher(tool.output()).find() && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
            tool = run(arguments);
        }
        assertThat(tool.output()).containsPattern(pattern);
        return tool;
    }

    /** Adds one to the counter of a group, and returns its count. */
    long add(int number, String group) {
        RaftNode node = server(number).host().node(GroupId.of(group)).orElseThrow();
        return Counter.countIn(
                Session.open(node).join().propose(Bytes.utf8("1")).join());
    }
}
