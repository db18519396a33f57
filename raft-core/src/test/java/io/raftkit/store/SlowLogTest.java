package io.raftkit.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.fixtures.Echo;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.fixtures.VirtualHosts;
import io.raftkit.fixtures.VirtualLoop;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.Member;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.Suffrage;
import io.raftkit.spi.BlockingLogStore;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SharedLog;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A new voter whose custom log is slow, but never hangs. In virtual time. */
class SlowLogTest {
    private final RecordingLog log = new RecordingLog();
    private final Set<NodeHealth.Cause> causes = EnumSet.noneOf(NodeHealth.Cause.class);
    private int unsynced;

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            # case                              | entries | a second | works in the sync
            many writes wait                    |   95000 |     4000 | false
            one write takes longer than a stall |   20000 |      700 | false
            the sync does the work              |   95000 |     4000 | true
            """)
    void aSlowLogBecomesAVoterAndNeverCountsAsHung(String name, int entries, int rate, boolean worksInSync) {
        VirtualCluster cluster = new VirtualCluster();
        Endpoint first = VirtualCluster.endpoint("n1");
        Endpoint second = VirtualCluster.endpoint("n2");
        RaftNode leader =
                cluster.start("n1", builder -> builder.members(List.of(first)).stateMachine(new Echo()));
        fillAndAdd(cluster.loop, leader, entries, second);
        LogStore store = slowStore(cluster.loop, rate, worksInSync);

        RaftNode added = cluster.start(
                "n2",
                builder -> builder.members(List.of(first, second))
                        .neverBootstrap()
                        .stateMachine(new Echo())
                        .log(store)
                        .snapshots(MemorySnapshotStore.treatedAsDurable()));

        assertBecomesVoter(cluster.loop, leader, added);
    }

    @Test
    void theSameHoldsOnAHost() {
        VirtualHosts hosts = new VirtualHosts();
        hosts.start("h1", group -> group.stateMachine(new Echo()));
        hosts.create("g", "h1");
        SharedLog memory = hosts.log("h2");
        SharedLog shared = (SharedLog) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {SharedLog.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("open")) {
                        log.incarnation =
                                Objects.requireNonNull(memory.replicas().get((GroupId) arguments[0]));
                        return slowStore(hosts.loop, 700, false);
                    }
                    return method.invoke(memory, arguments);
                });
        hosts.start(hosts.builder("h2")
                .log(shared)
                .groups(group -> group.stateMachine(new Echo()).snapshots(MemorySnapshotStore.treatedAsDurable())));
        fillAndAdd(hosts.loop, hosts.node("h1", "g"), 20_000, VirtualHosts.endpoint("h2"));

        RaftNode added = hosts.host("h2")
                .group("g")
                .members(VirtualHosts.endpoints("h1", "h2"))
                .neverBootstrap()
                .start();

        assertBecomesVoter(hosts.loop, hosts.node("h1", "g"), added);
    }

    @Test
    void aLogWhoseCallsTakeLongWhateverTheirLengthGetsLongBatches() {
        VirtualCluster cluster = new VirtualCluster();
        log.duringWork = (isSync, entries) -> cluster.loop.runFor(isSync ? 0 : 600_000_000);
        RaftNode node = cluster.start(
                "n1",
                builder -> builder.members(List.of(VirtualCluster.endpoint("n1")))
                        .stateMachine(new Echo())
                        .log(new BlockingLogStore(log))
                        .snapshots(MemorySnapshotStore.treatedAsDurable()));
        cluster.pass(Duration.ofSeconds(10));

        List<CompletableFuture<Bytes>> answers = Stream.generate(() -> node.propose(Bytes.wrap(new byte[10_000])))
                .limit(300)
                .toList();
        cluster.pass(Duration.ofSeconds(20));

        assertThat(answers).allSatisfy(answer -> assertThat(answer).isCompleted());
    }

    private static void fillAndAdd(VirtualLoop loop, RaftNode leader, int entries, Endpoint added) {
        loop.pass(Duration.ofSeconds(5));
        for (int i = 1; i <= entries; i++) {
            var _ = leader.propose(Bytes.EMPTY);
            if (i % 1000 == 0) {
                loop.pass(Duration.ofMillis(10));
            }
        }
        assertThat(leader.status().lastApplied()).isGreaterThan(entries);
        var _ = leader.administration().changeMembers(now -> now.with(Member.joining(added, Suffrage.VOTER)));
    }

    /** All other tasks go on while the log blocks. */
    private LogStore slowStore(VirtualLoop loop, int rate, boolean worksInSync) {
        log.duringWork = (isSync, entries) -> {
            unsynced += entries;
            if (isSync == worksInSync) {
                loop.runFor(1_000_000_000L * unsynced / rate);
                unsynced = 0;
            }
        };
        return new BlockingLogStore(log);
    }

    private void assertBecomesVoter(VirtualLoop loop, RaftNode leader, RaftNode added) {
        watch(loop, added);
        loop.pass(Duration.ofSeconds(40));
        assertThat(leader.status().configuration().isVoter(added.id())).isTrue();
        assertThat(causes).isNotEmpty().doesNotContain(NodeHealth.Cause.LOG_DISK_HUNG);
    }

    private void watch(VirtualLoop loop, RaftNode node) {
        causes.add(node.health().cause());
        loop.schedule(200_000_000, () -> watch(loop, node));
    }
}
