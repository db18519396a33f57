package io.raftkit.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MockClock;
import io.micrometer.core.instrument.simple.SimpleConfig;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.fixtures.Echo;
import io.raftkit.fixtures.Eventually;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.memory.MemorySharedLog;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The metrics of a host in memory. */
@Tag("full")
class HostMetricsIT {
    private final MockClock clock = new MockClock();
    private final MeterRegistry registry = new SimpleMeterRegistry(SimpleConfig.DEFAULT, clock);
    private final MemoryNetwork network = new MemoryNetwork();
    private final RaftHost host = host("n1");
    private final HostMetrics metrics = new HostMetrics(host);

    private RaftHost host(String id) {
        return RaftHost.builder()
                .id(NodeId.of(id))
                .address(id)
                .log(new MemorySharedLog())
                .transport(network.transport(NodeId.of(id)))
                .groups(group -> group.stateMachine(new Echo()))
                .start();
    }

    @BeforeEach
    void bind() {
        metrics.bindTo(registry);
    }

    @AfterEach
    void close() {
        metrics.close();
        host.close();
    }

    private RaftNode start(String name) {
        return host.group(name).members("n1=n1").start();
    }

    private List<RaftNode> startAndAwait(String... names) {
        List<RaftNode> nodes = Stream.of(names).map(this::start).toList();
        await(
                "their leaders",
                () -> nodes.stream().allMatch(node -> node.status().isLeader()));
        return nodes;
    }

    private static void await(String what, Eventually.Condition condition) {
        Eventually.holds(what, Duration.ofMinutes(1), condition);
    }

    private double gauge(String name, String... tags) {
        clock.addSeconds(1);
        return registry.get("raftkit." + name).tags(tags).gauge().value();
    }

    private static long commands(MeterRegistry in) {
        return in.get("raftkit.requests")
                .tags("request", "command", "outcome", "ok")
                .timer()
                .count();
    }

    @Test
    void groupsAddToTheSameMeters() {
        int withoutGroups = registry.getMeters().size();

        startAndAwait("a", "b", "c", "d", "e")
                .forEach(node -> node.propose(Bytes.utf8("command")).join());

        await("all commands to be counted", () -> commands(registry) == 5);
        assertThat(registry.getMeters()).hasSize(withoutGroups);
        assertThat(gauge("groups", "role", "leader")).isEqualTo(5);
        assertThat(gauge("role", "role", "leader")).isEqualTo(1);
        assertThat(registry.get("raftkit.leader.changes").counter().count()).isZero();
    }

    @Test
    void oneStoppedGroupRaisesTheAlarmOfANodeButLeavesTheHostReady() {
        startAndAwait("a", "b", "c").get(2).close();

        assertThat(gauge("problem", "cause", "stopped")).isEqualTo(1);
        assertThat(gauge("groups.troubled", "cause", "stopped")).isEqualTo(1);
        assertThat(gauge("ready")).isEqualTo(1);

        host.remove(GroupId.of("c"));
        assertThat(gauge("problem", "cause", "stopped")).isZero();
    }

    @Test
    void anotherHostHasMetersWhileItSharesAGroup() {
        int alone = registry.getMeters().size();
        try (RaftHost other = host("n2")) {
            Stream.of(host, other)
                    .forEach(each -> each.group("a").members("n1=n1", "n2=n2").start());
            await(
                    "the meters of n2",
                    () -> registry.find("raftkit.peer.connected")
                                    .tag("peer", "n2")
                                    .gauge()
                            != null);
            assertThat(gauge("peer.connected", "peer", "n2")).isEqualTo(1);
            assertHasEveryMeterOfANode(other.node(GroupId.of("a")).orElseThrow());

            host.remove(GroupId.of("a"));
        }

        assertThat(registry.getMeters()).hasSize(alone);
    }

    /** So the dashboard and the alarms find their series. */
    private void assertHasEveryMeterOfANode(RaftNode node) {
        MeterRegistry lone = new SimpleMeterRegistry();
        try (RaftMetrics ofNode = new RaftMetrics(node)) {
            ofNode.bindTo(lone);
            await(
                    "the meters of its peer",
                    () -> lone.find("raftkit.follower.lag").gauge() != null);
            await("the same on the host", () -> shapes(registry).containsAll(shapes(lone)));
        }
    }

    private static Set<String> shapes(MeterRegistry of) {
        return of.getMeters().stream()
                .map(meter -> meter.getId())
                .map(id -> id.getName() + " " + id.getType() + " " + id.getBaseUnit()
                        + id.getTags().stream().map(tag -> tag.getKey()).toList())
                .collect(Collectors.toSet());
    }

    @Test
    void singleGroupIsMeasuredOnRequestAndStillCountsInTheSums() {
        List<RaftNode> nodes = startAndAwait("one", "other");
        RaftNode one = nodes.get(0);
        RaftNode other = nodes.get(1);
        MeterRegistry own = new SimpleMeterRegistry();

        try (RaftMetrics group = metrics.group(GroupId.of("one"))) {
            group.bindTo(own);
            other.propose(Bytes.utf8("command")).join();
            one.propose(Bytes.utf8("command")).join();
            await("both commands to be counted", () -> commands(registry) == 2 && commands(own) > 0);
            assertThat(commands(own)).isEqualTo(1);
            assertThat(own.get("raftkit.term").tag("group", "one").gauge().value())
                    .isPositive();
        }

        one.propose(Bytes.utf8("command")).join();
        await("the sums to go on", () -> commands(registry) == 3);
        assertThatThrownBy(() -> metrics.group(GroupId.of("absent")))
                .hasMessage("group absent does not run on host n1");
    }
}
