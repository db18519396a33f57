package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.raftkit.RaftNode;
import io.raftkit.Session;
import io.raftkit.error.OverloadedException;
import io.raftkit.fixtures.Echo;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeGauges;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.spi.NodeObserver;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Three nodes whose links or disks are the bottleneck. The capacity is 50 commands a second. */
@Tag("full")
class OverloadTest {
    private static final Bytes COMMAND = Bytes.wrap(new byte[25_000]);
    private static final Bytes SMALL = Bytes.utf8("x");

    private final VirtualCluster cluster = new VirtualCluster();
    private final Hardware hardware = new Hardware(cluster.loop);
    private final Callers callers = new Callers(cluster.loop);
    private final Map<String, Hardware.Disk> disks = new TreeMap<>();

    /** The leader first. */
    private final List<RaftNode> nodes = new ArrayList<>();

    private long term;
    private int applied;

    /** Among the commands that begin with the time of their proposal. */
    private long longestMillisToLog;

    private void start() {
        start(RaftConfig.DEFAULTS);
    }

    private void start(RaftConfig config) {
        for (String id : List.of("n1", "n2", "n3")) {
            disks.put(id, hardware.disk());
            nodes.add(cluster.start(
                    id,
                    node -> node.members("n1=a", "n2=b", "n3=c")
                            .config(config)
                            .log(disks.get(id))
                            .transport(hardware.slow(
                                    id,
                                    cluster.network.transport(
                                            VirtualCluster.endpoint(id).id())))
                            .stateMachine(new Echo() {
                                @Override
                                public Bytes apply(ApplyContext context, Bytes command) {
                                    applied += id.equals("n1") ? 1 : 0;
                                    if (command.length() > Long.BYTES && command.longAt(0) > 0) {
                                        longestMillisToLog =
                                                Math.max(longestMillisToLog, context.timestamp() - command.longAt(0));
                                    }
                                    return Bytes.EMPTY;
                                }
                            })));
        }
        callers.pass(6);
        nodes.sort((a, b) -> Boolean.compare(b.status().isLeader(), a.status().isLeader()));
        term = nodes.get(0).status().term();
        nodes.forEach(node -> callers.lockHolders.add(cluster.get(Session.open(node, Duration.ofSeconds(10)))));
    }

    private void startWithSlow(String part) {
        start();
        switch (part) {
            case "link" -> hardware.linkNanosPerByte = 800;
            case "disk" -> disks.values().forEach(disk -> disk.nanosPerByte = 800);
            default -> disks.values().forEach(disk -> disk.nanosPerEntry = 20_000_000);
        }
    }

    private List<Session> open(int count, RaftNode node) {
        return Stream.generate(() -> cluster.get(Session.open(node)))
                .limit(count)
                .toList();
    }

    private IntFunction<CompletableFuture<?>> sender(String kind, Bytes command) {
        List<Session> sessions =
                nodes.stream().map(node -> open(1, node).get(0)).toList();
        return switch (kind) {
            case "leader" -> any -> nodes.get(0).propose(command);
            case "follower" -> any -> nodes.get(1).propose(command);
            case "all" -> any -> nodes.get(any % 3).propose(command);
            case "session" -> any -> sessions.get(0).propose(command);
            case "patient session" -> any -> sessions.get(0).propose(command, Duration.ofSeconds(60));
            default -> any -> sessions.get(any % 3).propose(command, Duration.ofSeconds(10));
        };
    }

    private long elections() {
        return cluster.leader().status().term() - term;
    }

    @ParameterizedTest
    @CsvSource({
        "link, leader, 100, 40",
        "link, follower, 100, 40",
        "link, all, 250, 40",
        "link, sessions, 250, 25",
        "disk, leader, 250, 40",
        "disk, sessions, 100, 40",
        "rows, leader, 150, 40"
    })
    void theExcessIsRefusedAndTheRestSucceeds(String part, String kind, int perSecond, int served) {
        startWithSlow(part);
        var send = sender(kind, part.equals("rows") ? SMALL : COMMAND);
        callers.offer(25, 3, send);
        callers.offer(perSecond, 20, send);

        assertThat(callers.offer(perSecond, 20, send)).isGreaterThan(served);
        assertThat(callers.failures).anyMatch(failure -> failure instanceof OverloadedException e && e.isBacklog());
        callers.offer(25, 20, send);
        callers.failures.clear();
        callers.offer(25, 10, send);
        assertThat(callers.failures).isEmpty();
        assertThat(callers.lostLocks).isEmpty();
        assertThat(elections()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"leader, 8", "follower, 8", "all, 6", "sessions, 6", "session, 25", "patient session, 25"})
    void aPeakThatCanBeServedInTimeFailsNoCommand(String kind, int seconds) {
        startWithSlow("link");

        callers.offer(100, seconds, sender(kind, COMMAND));
        callers.pass(seconds + 5);

        assertThat(callers.failures).isEmpty();
        assertThat(callers.successes).isGreaterThan(85 * seconds).isEqualTo(applied);
    }

    /** The larger batches exceed the limit, so a part of each must wait. They need 72 % of the links. */
    @ParameterizedTest
    @CsvSource({"100, 2000, 1000", "68, 25000, 1900"})
    void batchesThatTheLinksCanCarryAreNotRefusedAfterAnOverload(int count, int bytes, int everyMillis) {
        startWithSlow("link");
        Callers batches = new Callers(cluster.loop);
        batches.batches(count, everyMillis, 70, sender("leader", Bytes.wrap(new byte[bytes])));
        callers.batches(1, 20, 70, sender("leader", SMALL));
        callers.offer(100, 25, sender("leader", COMMAND));
        assertThat(batches.failures).isNotEmpty();
        callers.pass(15);

        batches.failures.clear();
        callers.failures.clear();
        callers.pass(30);

        assertThat(batches.failures).isEmpty();
        assertThat(callers.failures).isEmpty();
    }

    @Test
    void batchesTakeOneRoundTripAgainAfterAShortStall() {
        start();
        hardware.oneWay = Duration.ofMillis(30);
        Callers batches = new Callers(cluster.loop);
        batches.batches(100, 1000, 30, sender("leader", Bytes.wrap(new byte[2000])));
        callers.batches(1, 20, 30, sender("leader", SMALL));
        callers.pass(3);
        long before = batches.quantileMillis(1);

        disks.values().forEach(disk -> disk.sync = Duration.ofMillis(400));
        cluster.loop.schedule(100_000_000, () -> disks.values().forEach(disk -> disk.sync = Duration.ofMillis(2)));
        callers.pass(10);
        batches.millis.clear();
        callers.pass(10);

        assertThat(batches.quantileMillis(1)).isLessThan(before + hardware.oneWay.toMillis());
    }

    /** The stalled command is alone, so its latency passes for that of an idle cluster. */
    @ParameterizedTest
    @ValueSource(ints = {400, 600, 900})
    void anOverloadThatBeginsWithAStallIsStillServed(int stallMillis) {
        start(RaftConfig.DEFAULTS.toBuilder()
                .requestTimeout(Duration.ofSeconds(1))
                .build());
        hardware.linkNanosPerByte = 800;
        var send = sender("leader", COMMAND);
        disks.values().forEach(disk -> disk.sync = Duration.ofMillis(stallMillis));
        cluster.loop.schedule(100_000_000, () -> disks.values().forEach(disk -> disk.sync = Duration.ofMillis(2)));

        callers.offer(100, 10, send);

        assertThat(callers.offer(100, 10, send)).isGreaterThan(40);
        assertThat(elections()).isZero();
    }

    /** A command waits for the running sync, and then for its own. */
    @ParameterizedTest
    @ValueSource(ints = {350, 450})
    void syncsOfWhichTwoFitIntoTheTimeoutFailNoCommand(int syncMillis) {
        start(RaftConfig.DEFAULTS.toBuilder()
                .requestTimeout(Duration.ofSeconds(1))
                .build());
        disks.values().forEach(disk -> disk.sync = Duration.ofMillis(syncMillis));

        callers.offer(100, 30, any -> nodes.get(0).propose(SMALL));

        assertThat(callers.failures).isEmpty();
        assertThat(callers.successes).isGreaterThan(2_800);
    }

    @Test
    void forwardedCommandsDoNotEnterTheLogAfterTheirCallersHaveGivenUp() {
        startWithSlow("link");

        callers.offer(250, 30, any -> {
            byte[] command = new byte[COMMAND.length()];
            ByteBuffer.wrap(command).putLong(cluster.loop.currentTimeMillis());
            return nodes.get(any % 3).propose(Bytes.wrap(command));
        });
        callers.pass(20);

        assertThat(applied).isGreaterThan(1400);
        assertThat(longestMillisToLog)
                .isBetween(5_000L, RaftConfig.DEFAULTS.requestTimeout().toMillis());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void slowSyncsAreNoOverloadAndNoReasonForAHandover(int secondsOfLoadBefore) {
        start();
        var send = sender("leader", COMMAND);
        callers.offer(100, secondsOfLoadBefore, send);
        disks.values().forEach(disk -> disk.sync = Duration.ofMillis(1200));

        callers.offer(100, 30, send);
        callers.pass(10);

        assertThat(callers.failures).isEmpty();
        assertThat(callers.successes).isGreaterThan(2800);
        assertThat(elections()).isZero();
    }

    @Test
    void aStallLongAfterAnOverloadFailsNoCommandOfABusySession() {
        startWithSlow("link");
        hardware.oneWay = Duration.ofMillis(50); // so that the session always has pending commands
        Session session = open(1, nodes.get(0)).get(0);
        IntStream.range(0, 700).forEach(i -> callers.record(session.propose(COMMAND)));
        callers.offer(200, 30, any -> session.propose(SMALL));
        assertThat(callers.failures).isEmpty();

        disks.values().forEach(disk -> disk.sync = Duration.ofMillis(1500));
        cluster.loop.schedule(100_000_000, () -> disks.values().forEach(disk -> disk.sync = Duration.ofMillis(2)));
        double served = callers.offer(200, 5, any -> session.propose(SMALL, Duration.ofSeconds(5)));

        assertThat(callers.failures).isEmpty();
        assertThat(served).isGreaterThan(170);
    }

    @ParameterizedTest
    @CsvSource({"leader, 7", "leader, 9", "follower, 7", "all, 9"})
    void oneStallOfTheFollowersDisksFailsNoCommand(String kind, int seconds) {
        start();
        var send = sender(kind, Bytes.wrap(new byte[5_000]));
        callers.offer(500, 2, send);

        disks.forEach(
                (id, disk) -> disk.sync = id.equals(cluster.leaderId()) ? disk.sync : Duration.ofSeconds(seconds));
        cluster.loop.schedule(100_000_000, () -> disks.values().forEach(disk -> disk.sync = Duration.ofMillis(2)));
        callers.offer(500, 12, send);
        callers.pass(1);

        assertThat(callers.failures).isEmpty();
        assertThat(callers.successes).isGreaterThan(6_500).isEqualTo(applied);
    }

    @Test
    void aLeaderWhoseSyncsAloneStaySlowHandsOver() {
        start();
        disks.forEach((id, disk) -> disk.sync = id.equals(cluster.leaderId()) ? Duration.ofMillis(1200) : disk.sync);

        callers.offer(50, 10, sender("leader", SMALL));

        assertThat(nodes.get(0).status().isLeader()).isFalse();
        assertThat(elections()).isOne();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 200})
    void busySessionsAndPlainCommandsShareALinkWithoutAFailure(int count) {
        startWithSlow("link");
        List<Session> sessions = open(count, nodes.get(0));
        callers.keepPending(200, 30, caller -> sessions.get(caller % count).propose(COMMAND, Duration.ofSeconds(10)));

        callers.offer(1, 30, any -> nodes.get(0).propose(SMALL));
        callers.pass(10);

        assertThat(callers.failures).isEmpty();
        assertThat(callers.successes).isGreaterThan(1400);
    }

    @Test
    void anOperatorSeesTheLimitTheQueueAndTheWait() {
        startWithSlow("link");
        RaftNode leader = nodes.get(0);
        List<Duration> waits = new ArrayList<>();
        leader.observe(new NodeObserver() {
            @Override
            public void passed(Stage stage, NodeId server, long nanos) {
                if (stage == Stage.QUEUE) {
                    waits.add(Duration.ofNanos(nanos));
                }
            }
        });
        IntStream.range(0, 400).forEach(i -> callers.record(leader.propose(COMMAND)));

        long secondOfWork = 50L * COMMAND.length();
        callers.pass(4);
        assertThat(queue("admitted").maxBytes()).isCloseTo(secondOfWork, withinPercentage(10));
        assertThat(queue("admitted").bytes()).isCloseTo(secondOfWork, withinPercentage(10));
        assertThat(queue("waiting").bytes()).isCloseTo(3 * secondOfWork, withinPercentage(10));

        callers.pass(5);
        assertThat(queue("admitted").bytes()).isLessThan(1000);
        assertThat(queue("waiting").bytes()).isZero();
        assertThat(Collections.max(waits)).isBetween(Duration.ofMillis(6800), Duration.ofMillis(7200));
    }

    private NodeGauges.Queue queue(String name) {
        return nodes.get(0).gauges().queues().stream()
                .filter(queue -> queue.name().equals(name))
                .findAny()
                .orElseThrow();
    }

    @Test
    void aLockHoldersSmallCommandsPassTheQueue() {
        startWithSlow("link");
        callers.keepPending(400, 20, any -> nodes.get(0).propose(COMMAND));
        callers.pass(5);

        var release = callers.lockHolders.get(0).propose(SMALL);
        var acquisition = callers.lockHolders.get(0).propose(SMALL);
        var plain = nodes.get(0).propose(SMALL);
        callers.pass(2);

        assertThat(release).isCompleted();
        assertThat(acquisition).isCompleted();
        assertThat(plain).isNotDone();
    }

    @Test
    void aSessionWhoseCommandWaitsLongerThanItsTimeoutDoesNotExpire() {
        startWithSlow("link");
        Session session = cluster.get(Session.open(nodes.get(0), Duration.ofSeconds(5)));
        IntStream.range(0, 420).forEach(i -> callers.record(nodes.get(0).propose(COMMAND)));

        var answer = session.propose(COMMAND);
        callers.pass(12);

        assertThat(answer).isCompleted();
        assertThat(session.remaining()).isPositive();
        assertThat(applied).isEqualTo(421);
    }

    @Test
    void closingASessionDoesNotPassItsQueuedCommands() {
        startWithSlow("link");
        Session session = open(1, nodes.get(0)).get(0);
        IntStream.range(0, 300).forEach(i -> callers.record(session.propose(COMMAND)));

        session.close();
        callers.pass(10);

        assertThat(applied).isEqualTo(300);
    }

    @Test
    void aBurstOverALongLinkIsNotRefused() {
        start(RaftConfig.builder().requestTimeout(Duration.ofSeconds(2)).build());
        hardware.oneWay = Duration.ofMillis(60);
        Session session = open(1, nodes.get(1)).get(0);

        IntStream.range(0, 10_000).forEach(i -> callers.record(session.propose(SMALL)));
        callers.pass(2);

        assertThat(callers.successes).isEqualTo(10_000);
    }

    @Test
    void lostForwardsHoldUpTheNextCommandOnlyBriefly() {
        start();
        hardware.isCut = true;
        IntStream.range(0, 90).forEach(i -> callers.record(nodes.get(1).propose(COMMAND)));
        cluster.pass(Duration.ofMillis(50));
        hardware.isCut = false;

        var next = nodes.get(1).propose(SMALL);
        cluster.pass(Duration.ofMillis(1100));

        assertThat(next).isCompleted();
    }

    @Test
    void forwardedCommandsThatWaitAtTheLeaderAreBoundedInBytes() {
        start(RaftConfig.builder()
                .maxPendingBytes(2 << 20)
                .maxCommandBytes(1 << 20)
                .build());
        disks.values().forEach(disk -> disk.sync = Duration.ofMillis(900));
        IntStream.range(0, 80).forEach(i -> callers.record(nodes.get(0).propose(COMMAND))); // fills the log

        IntStream.range(0, 120).forEach(i -> callers.record(nodes.get(1 + i % 2).propose(COMMAND)));
        cluster.pass(Duration.ofMillis(100));

        assertThat(callers.failures).hasSizeBetween(25, 40).allMatch(OverloadedException.class::isInstance);
    }

    @Test
    void aBusySessionLogsEachCommandOnceAfterAChangeOfLeader() {
        start();
        hardware.oneWay = Duration.ofMillis(5);
        Session session = open(1, nodes.get(1)).get(0);
        callers.offer(1000, 1, any -> session.propose(SMALL));

        var _ = nodes.get(0).administration().transferLeadership(nodes.get(2).id());
        callers.offer(1000, 2, any -> session.propose(SMALL));
        long before = nodes.get(2).status().lastIndex();
        double served = callers.offer(1000, 1, any -> session.propose(SMALL));

        assertThat(elections()).isOne();
        assertThat(served).isGreaterThan(900);
        assertThat((double) (nodes.get(2).status().lastIndex() - before)).isLessThan(1.1 * served);
    }
}
