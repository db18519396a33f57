package io.raftkit.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.StateMachines;
import io.raftkit.client.ClientOptions;
import io.raftkit.client.ClientPort;
import io.raftkit.client.ClientPortOptions;
import io.raftkit.client.RaftClient;
import io.raftkit.fixtures.Eventually;
import io.raftkit.model.Endpoint;
import io.raftkit.testkit.cluster.TestCluster;
import io.raftkit.testkit.contract.LoopbackPorts;
import io.raftkit.typed.Codec;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Processes that host no node use the same locks, here beside another state machine of the cluster. */
@Tag("full")
class OverClientIT {
    @Test
    void locksPassBetweenAClientAndANode() throws Exception {
        String address = "127.0.0.1:" + LoopbackPorts.next();
        try (TestCluster<?> cluster = TestCluster.start(
                        1,
                        () -> StateMachines.of("other", Coordination.stateMachine())
                                .and("coordination", Coordination.stateMachine()));
                ClientPort port = ClientPort.open(cluster.leader(), address);
                RaftClient client = RaftClient.connect("n1=" + address);
                Coordination here = Coordination.on(cluster.leader().machine("coordination"));
                Coordination there = Coordination.on(client.machine("coordination"))) {
            for (int i = 0; i < 20; i++) {
                Held first = here.lock("a").acquire(ChronoUnit.FOREVER.getDuration());
                CompletableFuture<Held> next = there.lock("a").acquireAsync();
                assertThat(there.lock("a").tryAcquire()).isEmpty();
                first.close();
                Held second = next.get(1, TimeUnit.MINUTES);
                assertThat(second.token()).isGreaterThan(first.token());
                assertThat(second.isSurelyMine()).isTrue();
                second.close();
            }
            there.counter("n").addAndGet(5);
            assertThat(here.counter("n").get()).isEqualTo(5);
            assertThat(port.port()).isPositive();
        }
    }

    /** The listeners begin while the value changes, and the port is closed for a part of the changes. */
    @Test
    void listenersHearEachChangeOnceAcrossAReconnect() throws InterruptedException {
        String address = "127.0.0.1:" + LoopbackPorts.next();
        List<List<Integer>> heard = new ArrayList<>();
        try (TestCluster<?> cluster = TestCluster.start(1, Coordination::stateMachine);
                RaftClient client = RaftClient.connect("n1=" + address);
                Coordination writer = Coordination.on(cluster.leader());
                Coordination reader = Coordination.on(client)) {
            ReplicatedMap<String> map = writer.map("m", Codec.TEXT);
            for (int value = 0; value < 150; ) {
                try (ClientPort port = ClientPort.open(cluster.leader(), address)) {
                    assertThat(address).endsWith(":" + port.port());
                    for (int i = 0; i < 40; i++) {
                        List<Integer> values = new CopyOnWriteArrayList<>();
                        heard.add(values);
                        reader.map("m", Codec.TEXT)
                                .listen((key, text) -> values.add(Integer.valueOf(text.orElseThrow())));
                        map.put("x", Integer.toString(++value));
                    }
                    int last = value;
                    Eventually.holds(
                            "all listeners have heard " + last,
                            () -> heard.stream().allMatch(values -> values.contains(last)));
                    for (List<Integer> values : heard) {
                        assertThat(values)
                                .isEqualTo(IntStream.rangeClosed(values.get(0), last)
                                        .boxed()
                                        .toList());
                    }
                }
                for (int i = 0; i < 10; i++) {
                    map.put("x", Integer.toString(++value));
                }
            }
        }
    }

    /** The servers have only the state machine, and no {@link Coordination}. */
    @Test
    void leaseEndsAlthoughOnlyShortProcessesUseIt() throws InterruptedException {
        try (TestCluster<?> cluster = TestCluster.start(1, Coordination::stateMachine);
                ClientPort port = ClientPort.open(cluster.leader(), "127.0.0.1:" + LoopbackPorts.next());
                RaftClient client = RaftClient.connect("n1=127.0.0.1:" + port.port())) {
            for (int turn = 0; turn < 2; turn++) {
                Eventually.holds("the job runs", Duration.ofSeconds(45), () -> {
                    try (Coordination process = Coordination.on(client)) {
                        return process.leases()
                                .tryAcquire("job", Duration.ofSeconds(2), Duration.ZERO)
                                .isPresent();
                    }
                });
            }
        }
    }

    /** Its requests would time out only after an hour. */
    @Test
    void clientThatMayOnlyReadGetsValuesWithALifetime() {
        String address = "127.0.0.1:" + LoopbackPorts.next();
        String toRead = "r".repeat(32);
        ClientOptions options = ClientOptions.DEFAULTS.token(toRead).requestTimeout(Duration.ofHours(1));
        try (TestCluster<?> cluster = TestCluster.start(1, Coordination::stateMachine);
                ClientPort port = ClientPort.open(
                        cluster.leader(), address, ClientPortOptions.DEFAULTS.tokens(toRead, "w".repeat(32)));
                RaftClient client =
                        RaftClient.connect(options, List.of(Endpoint.parse("n1=127.0.0.1:" + port.port())));
                Coordination writer = Coordination.on(cluster.leader());
                Coordination reader = Coordination.on(client)) {
            writer.map("m", Codec.TEXT).put("x", "1", Duration.ofHours(1));
            ReplicatedMap<String> map = reader.map("m", Codec.TEXT);
            assertThat(map.getAsync("x")).succeedsWithin(Duration.ofMinutes(1)).isEqualTo(Optional.of("1"));
            assertThat(map.all()).containsOnlyKeys("x");
            assertThatThrownBy(() -> map.put("x", "2")).hasMessageContaining("to read, not to write");
        }
    }

    @Test
    @Timeout(60)
    void clientThatMayOnlyReadForgetsTheLeasesOfOthers() throws InterruptedException {
        String address = "127.0.0.1:" + LoopbackPorts.next();
        String toRead = "r".repeat(32);
        try (TestCluster<?> cluster = TestCluster.start(1, Coordination::stateMachine);
                ClientPort port = ClientPort.open(
                        cluster.leader(), address, ClientPortOptions.DEFAULTS.tokens(toRead, "w".repeat(32)));
                RaftClient client = RaftClient.connect(
                        ClientOptions.DEFAULTS.token(toRead), List.of(Endpoint.parse("n1=127.0.0.1:" + port.port())));
                Coordination reader = Coordination.on(client)) {
            LeaseWatch watch = new LeaseWatch(reader);
            watch.heard(Messages.write(new TimeLeft("lease/job", 7, 1)::writeTo));
            Eventually.holds("the lease is measured", () -> watch.measured("lease/job") == 7);
            Eventually.holds("its first report is refused", () -> watch.measured("lease/job") != 7);
        }
    }

    @Test
    void clientThatMayOnlyReadListsLocksButCannotRevokeThem() throws InterruptedException {
        String address = "127.0.0.1:" + LoopbackPorts.next();
        String toRead = "r".repeat(32);
        try (TestCluster<?> cluster = TestCluster.start(1, Coordination::stateMachine);
                ClientPort port = ClientPort.open(
                        cluster.leader(), address, ClientPortOptions.DEFAULTS.tokens(toRead, "w".repeat(32)));
                RaftClient client = RaftClient.connect(
                        ClientOptions.DEFAULTS.token(toRead), List.of(Endpoint.parse("n1=127.0.0.1:" + port.port())));
                Coordination holder = Coordination.on(cluster.leader(), Duration.ofHours(1));
                Coordination reader = Coordination.on(client);
                Held held = holder.lock("a").acquire()) {
            assertThat(reader.locks().list()).extracting(LockUse::token).containsExactly(held.token());
            assertThatThrownBy(() -> reader.locks().revoke("lock/a", Duration.ZERO))
                    .hasMessageContaining("to read, not to write");
            assertThat(held.isSurelyMine()).isTrue();
        }
    }
}
