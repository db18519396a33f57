package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.OldLevels;
import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.Session;
import io.raftkit.fixtures.Counter;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.fixtures.VirtualHosts;
import io.raftkit.fixtures.VirtualLoop;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.Bytes;
import io.raftkit.model.HostLimits;
import io.raftkit.model.RaftConfig;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each numeric setting works at both ends of its range. Where the manual names no upper end, that is the type's. */
class RangeEndsTest {
    private static final String[] IDS = {"n1", "n2", "n3"};
    private static final Bytes COMMAND = Bytes.utf8("1");
    private static final Duration LONGEST = Duration.ofSeconds(Long.MAX_VALUE);
    private static final Duration CENTURY = Duration.ofDays(36_500);

    /** Changes the settings that the tests begin with. They keep no log behind a snapshot, and take small commands. */
    private static RaftConfig.Builder config() {
        return RaftConfig.builder().trailingEntries(0).maxCommandBytes(100).maxBatchBytes(1000);
    }

    /** The settings that are not 1 at their lowest. */
    private static final Map<String, Number> LOWEST = Map.ofEntries(
            Map.entry("maxBatchBytes", 64),
            Map.entry("maxInFlightBytes", 1000),
            Map.entry("maxUncommittedBytes", 100),
            Map.entry("maxPendingBytes", 100),
            Map.entry("logTailBytes", 0),
            Map.entry("trailingEntries", 0),
            Map.entry("trailingBytes", 0),
            Map.entry("snapshotChunkBytes", 64),
            Map.entry("snapshotWindowBytes", 256 << 10),
            Map.entry("transferLogBytes", 0),
            Map.entry("maxClockDrift", 0),
            Map.entry("snapshotGrowth", 0));

    static List<Named<RaftConfig>> configs() throws ReflectiveOperationException {
        List<Named<RaftConfig>> configs = new ArrayList<>();
        RaftConfig.Builder unlimited = config();
        for (RecordComponent setting : numbersOf(RaftConfig.class)) {
            String name = setting.getName();
            Number highest = name.equals("maxClockDrift") ? (Number) Math.nextDown(1.0) : highest(setting);
            configs.add(Named.of(
                    name + " lowest",
                    set(config(), setting, LOWEST.getOrDefault(name, 1)).build()));
            configs.add(Named.of(
                    name + " highest", set(roomFor(name), setting, highest).build()));
            set(unlimited, setting, highest);
        }
        configs.add(Named.of("all highest", unlimited.build()));
        configs.add(Named.of(
                "requestTimeout highest", config().requestTimeout(LONGEST).build()));
        configs.add(Named.of(
                "heartbeatInterval highest",
                config().heartbeatInterval(Duration.ofNanos(333_333_333)).build()));
        return configs;
    }

    /** Raises the settings that must be at least as high as this one. */
    private static RaftConfig.Builder roomFor(String name) {
        return switch (name) {
            case "maxCommandBytes" -> config().maxUncommittedBytes(1L << 31).maxPendingBytes(1L << 31);
            case "maxBatchBytes" -> config().maxInFlightBytes(1L << 31);
            case "snapshotChunkBytes" -> config().snapshotWindowBytes(1L << 31);
            default -> config();
        };
    }

    static List<Named<HostLimits>> limits() throws ReflectiveOperationException {
        Map<String, Number> lowest = Map.of("memoryBytes", 64 << 10, "maxInFlightBytes", 8 << 10);
        List<Named<HostLimits>> limits = new ArrayList<>();
        for (RecordComponent setting : numbersOf(HostLimits.class)) {
            String name = setting.getName();
            HostLimits.Builder builder = HostLimits.builder().threads(1).maxThreads(Integer.MAX_VALUE);
            limits.add(Named.of(
                    name + " lowest",
                    set(builder, setting, lowest.getOrDefault(name, 1)).build()));
            limits.add(Named.of(
                    name + " highest", set(builder, setting, highest(setting)).build()));
        }
        return limits;
    }

    static Stream<Named<UnaryOperator<RaftNodeBuilder>>> builders() {
        return Stream.of(
                Named.of(
                        "lowest",
                        node -> OldLevels.upTo(
                                0,
                                node.linger(Duration.ZERO)
                                        .checkpointTimeout(Duration.ZERO)
                                        .keepVoters(1)
                                        .replaceAfter(Duration.ofNanos(1))
                                        .removeAfter(Duration.ofNanos(1)))),
                Named.of(
                        "highest",
                        node -> node.linger(Duration.ofMillis(10))
                                .checkpointTimeout(Duration.ofMinutes(3))
                                .keepVoters(Integer.MAX_VALUE)
                                .replaceAfter(CENTURY)
                                .removeAfter(CENTURY)
                                .applicationVersion(Integer.MAX_VALUE)));
    }

    @ParameterizedTest
    @MethodSource("configs")
    void nodesServe(RaftConfig config) {
        nodesServe(node -> node.config(config));
    }

    @ParameterizedTest
    @MethodSource("builders")
    void nodesServe(UnaryOperator<RaftNodeBuilder> settings) {
        try (VirtualCluster cluster = new VirtualCluster()) {
            List<RaftNode> nodes = Stream.of(IDS)
                    .map(id -> cluster.start(id, node -> settings.apply(member(node, IDS))))
                    .toList();
            new Workload(cluster.loop, cluster.network, nodes).run();
        }
    }

    @ParameterizedTest
    @MethodSource("configs")
    void hostsServe(RaftConfig config) {
        hostsServe(config, HostLimits.DEFAULTS, 1 << 20);
    }

    @ParameterizedTest
    @MethodSource("limits")
    void hostsServe(HostLimits limits) {
        hostsServe(config().build(), limits, Long.MAX_VALUE);
    }

    private static void hostsServe(RaftConfig config, HostLimits limits, long maxLogBytes) {
        VirtualHosts hosts = new VirtualHosts();
        for (String id : IDS) {
            hosts.start(hosts.builder(id)
                    .config(config)
                    .limits(limits)
                    .maxLogBytes(maxLogBytes)
                    .groups(group -> group.stateMachine(new Counter())));
        }
        hosts.create("a", IDS);
        List<RaftNode> nodes = Stream.of(IDS).map(id -> hosts.node(id, "a")).toList();
        new Workload(hosts.loop, hosts.network, nodes).run();
    }

    /** Small random numbers make the first election come at once. */
    @Test
    void aSingleNodeServesWithTheLongestTimes() {
        RaftConfig config = config().electionTimeout(LONGEST)
                .heartbeatInterval(LONGEST.dividedBy(3))
                .build();
        try (VirtualCluster cluster = new VirtualCluster()) {
            RaftNode node = cluster.start(
                    "n1", builder -> member(builder, "n1").config(config).random(new AtomicLong()::incrementAndGet));
            cluster.await(() -> node.status().isLeader());
            Session session = cluster.get(Session.open(node));

            assertThat(cluster.text(session.propose(COMMAND))).isEqualTo("1");
            cluster.get(node.snapshot());
            assertThat(cluster.text(node.query(Bytes.EMPTY))).isEqualTo("1");
            assertThat(node.health().reason()).isEmpty();
        }
    }

    @Test
    void aFollowerWithTheLongestElectionTimeoutCatchesUpWithoutCampaigning() {
        RaftConfig patient = config().electionTimeout(LONGEST).build();
        try (VirtualCluster cluster = new VirtualCluster()) {
            cluster.start("n1", node -> member(node, IDS));
            cluster.start("n2", node -> member(node, IDS));
            RaftNode third = cluster.start("n3", node -> member(node, IDS).config(patient));
            cluster.await(() -> third.status().leader() != null);
            cluster.cut("n3", Duration.ofMinutes(1));
            cluster.get(cluster.leader().propose(COMMAND));
            cluster.pass(Duration.ofSeconds(30));
            cluster.get(cluster.leader().snapshot());
            cluster.pass(Duration.ofMinutes(1));

            assertThat(cluster.text(third.propose(COMMAND))).isEqualTo("2");
            assertThat(third.health().reason()).isEmpty();
            assertThat(cluster.events).noneMatch(event -> event.matches("n3 .*(CANDIDATE|LEADER).*"));
            cluster.stop("n3"); // as the last leader, it would wait an election timeout for a successor
        }
    }

    /** Every request is too late, unless it takes no time, as here. */
    @Test
    void nodesServeWithTheShortestTimes() {
        RaftConfig config = config().heartbeatInterval(Duration.ofNanos(1))
                .electionTimeout(Duration.ofNanos(3))
                .requestTimeout(Duration.ofNanos(1))
                .build();
        try (VirtualCluster cluster = new VirtualCluster()) {
            List<RaftNode> nodes = Stream.of(IDS)
                    .map(id -> cluster.start(
                            id, node -> member(node, IDS).config(config).linger(Duration.ZERO)))
                    .toList();
            cluster.loop.runFor(1000);
            CompletableFuture<Bytes> written = cluster.leader().propose(COMMAND);
            cluster.loop.runFor(1000);

            assertThat(written).isCompletedWithValue(Bytes.utf8("1"));
            assertThat(nodes).allMatch(node -> node.failure().isEmpty());
        }
    }

    private static RaftNodeBuilder member(RaftNodeBuilder node, String... ids) {
        return node.members(Stream.of(ids).map(VirtualCluster::endpoint).toList())
                .stateMachine(new Counter())
                .config(config().build());
    }

    private static List<RecordComponent> numbersOf(Class<? extends Record> settings) {
        return Stream.of(settings.getRecordComponents())
                .filter(setting -> setting.getType() != boolean.class && setting.getType() != Duration.class)
                .toList();
    }

    private static Number highest(RecordComponent setting) {
        Map<Class<?>, Number> highest = Map.of(
                int.class, Integer.MAX_VALUE, long.class, Long.MAX_VALUE, double.class, Double.POSITIVE_INFINITY);
        return Objects.requireNonNull(highest.get(setting.getType()));
    }

    private static <B> B set(B builder, RecordComponent setting, Number value) throws ReflectiveOperationException {
        Objects.requireNonNull(builder)
                .getClass()
                .getMethod(setting.getName(), setting.getType())
                .invoke(builder, value);
        return builder;
    }

    /** Writes through every member, lets one catch up after a snapshot, and loses the leader. */
    private record Workload(VirtualLoop loop, MemoryNetwork network, List<RaftNode> nodes) {
        void run() {
            RaftNode leader = awaitLeaderAmong(nodes);
            List<RaftNode> followers =
                    nodes.stream().filter(node -> !node.equals(leader)).toList();
            nodes.forEach(node -> get(node.propose(COMMAND)));

            RaftNode absent = followers.get(0);
            network.disconnect(absent.id());
            for (int i = 0; i < 20; i++) {
                get(leader.propose(COMMAND));
            }
            loop.pass(Duration.ofSeconds(15));
            get(leader.snapshot());
            network.connect(absent.id());
            await(
                    "catching up",
                    () -> absent.status().lastApplied() >= leader.status().lastApplied());
            assertThat(Counter.countIn(get(absent.query(Bytes.EMPTY)))).isEqualTo(23);

            network.disconnect(leader.id());
            assertThat(Counter.countIn(get(awaitLeaderAmong(followers).propose(COMMAND))))
                    .isEqualTo(24);
            assertThat(followers)
                    .allSatisfy(node -> assertThat(node.health().reason()).isEmpty());
        }

        private RaftNode awaitLeaderAmong(List<RaftNode> some) {
            await("a leader", () -> some.stream().anyMatch(node -> node.status().isLeader()));
            loop.pass(Duration.ofSeconds(5));
            return some.stream()
                    .filter(node -> node.status().isLeader())
                    .findFirst()
                    .orElseThrow();
        }

        private <T> T get(CompletableFuture<T> answer) {
            await("an answer", answer::isDone);
            return answer.join();
        }

        /** A snapshot takes minutes at the lowest rate. */
        private void await(String what, BooleanSupplier condition) {
            for (int i = 0; i < 60_000 && !condition.getAsBoolean(); i++) {
                loop.pass(Duration.ofMillis(20));
            }
            assertThat(condition.getAsBoolean()).as(what).isTrue();
        }
    }
}
