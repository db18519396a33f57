package io.raftkit.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.client.ClientOptions;
import io.raftkit.client.RaftClient;
import io.raftkit.fixtures.Counter;
import io.raftkit.fixtures.Eventually;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.server.settings.Setting;
import io.raftkit.server.settings.Settings;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Real servers and clients work with their numeric settings at the ends of their ranges. {@code RangeEndsTest} of
 * raft-core tries the settings of a node one by one, in virtual time.
 */
@Tag("full")
class RangeEndsIT {
    private static final String LONGEST = Duration.ofNanos(Long.MAX_VALUE).toHours() + "h";
    private static final GroupId GROUP = GroupId.of("a");

    /** The upper ends that are not the highest value of their type, and the times that decide when a leader exists. */
    private static final String HIGHEST = """
        electionTimeout=1s heartbeatInterval=333ms linger=10ms checkpointTimeout=3m newestFeatures=3
        replaceAfter=876000h removeAfter=876000h maxClockDrift=0.999999 snapshotGrowth=99999999999999999999
        maxFrameBytes=1GiB connectTimeout=24h handshakeTimeout=24h idleTimeout=24h
        minReconnectDelay=50ms maxReconnectDelay=24h segmentBytes=256KiB\
        """;

    /** With fewer connections or shorter times, the servers cannot reach each other. */
    private static final String LOWEST = """
        maxFrameBytes=4KiB maxQueuedBytes=8KiB maxUnprocessedBytes=1 minReconnectDelay=1ms maxReconnectDelay=1ms
        segmentBytes=1KiB keep=1 stopTimeout=0s linger=0s checkpointTimeout=0s maxBatchBytes=64
        snapshotChunkBytes=64 maxInFlightMessages=1 logTailBytes=0 trailingBytes=0 hostMaxLogBytes=1MiB
        hostMaxGroups=1 hostMemoryBytes=64KiB hostMaxInFlightBytes=8KiB hostThreads=1 hostMaxThreads=1\
        """;

    private final List<RaftServer> servers = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void closeServers() {
        servers.forEach(RaftServer::close);
    }

    @ParameterizedTest(name = "hosts: {0}")
    @ValueSource(booleans = {false, true})
    void serversWorkWithTheHighestValues(boolean areHosts) {
        Map<Class<?>, Object> byType =
                Map.of(Integer.class, Integer.MAX_VALUE, Long.class, Long.MAX_VALUE, Duration.class, LONGEST);
        Map<String, String> settings = new TreeMap<>();
        for (Setting<?> setting : Settings.all()) {
            if (byType.containsKey(setting.type())) {
                settings.put(setting.name(), String.valueOf(byType.get(setting.type())));
            }
        }
        settings.putAll(parse(HIGHEST));

        serve(
                areHosts,
                settings,
                Integer.MAX_VALUE,
                ClientOptions.DEFAULTS.maxPendingBytes(Long.MAX_VALUE).requestTimeout(Duration.ofHours(1)));
    }

    @ParameterizedTest(name = "hosts: {0}")
    @ValueSource(booleans = {false, true})
    void serversWorkWithTheLowestValues(boolean areHosts) {
        serve(areHosts, parse(LOWEST), 1, ClientOptions.DEFAULTS.maxPendingBytes(1 << 20));
    }

    private static Map<String, String> parse(String settings) {
        Map<String, String> parsed = new TreeMap<>();
        Stream.of(settings.split("\\s+")).map(each -> each.split("=", 2)).forEach(each -> parsed.put(each[0], each[1]));
        return parsed;
    }

    private void serve(boolean areHosts, Map<String, String> settings, int maxClients, ClientOptions options) {
        settings.keySet().removeIf(name -> name.startsWith("host") && !areHosts);
        String[] members = IntStream.rangeClosed(1, 3)
                .mapToObj(i -> "n" + i + "=127.0.0.1:" + LoopbackPorts.next())
                .toArray(String[]::new);
        String clients = "127.0.0.1:" + LoopbackPorts.next();
        List<RaftNode> nodes = new ArrayList<>();
        for (String id : List.of("n1", "n2", "n3")) {
            RaftServerBuilder builder =
                    RaftServer.builder().id(id).members(members).directory(directory.resolve(id));
            settings.forEach(builder::set);
            if (id.equals("n1")) {
                builder.clients(clients).clientOptions(port -> port.maxConnections(maxClients));
            }
            RaftServer server = (areHosts ? builder.groups(Hosts::setUp) : builder.stateMachine(new Counter())).start();
            servers.add(server);
            nodes.add(areHosts ? server.host().group(GROUP).members(members).start() : server.node());
        }
        Eventually.holds(
                "a leader", () -> nodes.stream().allMatch(node -> node.health().isReady()));

        try (RaftClient client = RaftClient.connect(options, "n1=" + clients)) {
            Session session =
                    Session.open(areHosts ? client.group(GROUP) : client).join();
            IntStream.range(0, 100)
                    .mapToObj(any -> session.propose(Bytes.utf8("1")))
                    .toList()
                    .forEach(answer -> answer.join());
        }
        for (RaftNode node : nodes) {
            assertThat(Counter.countIn(node.query(Bytes.EMPTY).join())).isEqualTo(100);
            node.snapshot().join();
            assertThat(node.failure()).isEmpty();
        }
    }
}
