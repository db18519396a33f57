package io.raftkit.runtime;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.consensus.Message;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.ClusterId;
import io.raftkit.model.Endpoint;
import io.raftkit.model.EntryType;
import io.raftkit.model.GroupId;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.Transport;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** n3 catches up over a network that delays each message by 5 ms and a random time. */
class ReorderingNetworkTest {
    private static final List<String> FIRST = List.of("n1", "n2", "n3");
    private static final List<Endpoint> MEMBERS =
            FIRST.stream().map(VirtualCluster::endpoint).toList();

    private final VirtualCluster cluster = new VirtualCluster();
    private final SplittableRandom random = new SplittableRandom(1);
    private final Map<String, Transport.Receiver> receivers = new HashMap<>();
    private Duration jitter = Duration.ZERO;
    private long entriesSent;
    private long messagesSent;

    @AfterEach
    void close() {
        cluster.close();
    }

    private Transport delaying(String id) {
        Transport transport = cluster.network.transport(NodeId.of(id));
        return (Transport) Proxy.newProxyInstance(
                Transport.class.getClassLoader(), new Class<?>[] {Transport.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("start")) {
                        receivers.put(id, (Transport.Receiver) arguments[1]);
                    }
                    if (!method.getName().equals("send")) {
                        return method.invoke(transport, arguments);
                    }
                    Envelope envelope = (Envelope) arguments[1];
                    if (envelope.message() instanceof Message.AppendEntries request) {
                        entriesSent += request.entries().size();
                    }
                    long delay = ofMillis(5).toNanos() + random.nextLong(jitter.toNanos() + 1);
                    long tieBreak = messagesSent++;
                    cluster.loop.schedule(delay + tieBreak, () -> transport.send((NodeId) arguments[0], envelope));
                    return null;
                });
    }

    private void start(RaftConfig.Builder config) {
        FIRST.forEach(id -> cluster.start(
                id, node -> node.members(MEMBERS).config(config.build()).transport(delaying(id))));
    }

    private void fallBehind(RaftConfig.Builder config, int entries) {
        start(config);
        fallBehind(entries);
    }

    private void fallBehind(int entries) {
        cluster.awaitLeaderOtherThan("n3");
        cluster.network.disconnect(NodeId.of("n3"));
        for (int i = 0; i < entries; i++) {
            var _ = cluster.leader().propose(Bytes.utf8("x".repeat(100)));
        }
        cluster.pass(ofSeconds(3));
    }

    /** Returns the virtual time that it takes. */
    private Duration catchUp(int jitterMillis) {
        jitter = ofMillis(jitterMillis);
        entriesSent = 0;
        long begun = cluster.loop.nanoTime();
        cluster.network.connect(NodeId.of("n3"));
        cluster.await(() -> cluster.node("n3").status().lastApplied()
                == cluster.leader().status().lastIndex());
        return Duration.ofNanos(cluster.loop.nanoTime() - begun);
    }

    /** The window holds about 32 batches, as it does by default. */
    private static RaftConfig.Builder smallBatches() {
        return RaftConfig.builder().maxCommandBytes(128).maxBatchBytes(2048).maxInFlightBytes(120_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 10, 50})
    @Tag("full")
    void entriesThatOvertakeOthersAreNotSentAgain(int jitterMillis) {
        fallBehind(smallBatches(), 3000);
        catchUp(jitterMillis);
        assertThat(entriesSent).isLessThan(3100);
    }

    /** A node without a cluster cannot tell that the message is foreign. */
    @Test
    void higherTermOfAnotherClusterBeforeTheFirstElectionCausesNoResends() {
        start(smallBatches());
        LogEntry entry = LogEntry.of(new LogId(7, 1), EntryType.COMMAND, 0, Bytes.utf8("foreign"));
        Message foreign = new Message.AppendEntries(7, 1, LogId.ZERO, List.of(entry), 0);
        ClusterId other = new ClusterId(new UUID(9, 9));
        Transport.Receiver n3 = Objects.requireNonNull(receivers.get("n3"));
        n3.receive(NodeId.of("n9"), new Envelope(GroupId.DEFAULT, other, foreign));

        fallBehind(500);
        catchUp(10);

        assertThat(entriesSent).isLessThan(550);
    }

    /** The leader's own timeout would take five heartbeat intervals. */
    @Test
    void lostMessageIsNoticedAfterOneHeartbeatInterval() {
        fallBehind(smallBatches(), 1);
        catchUp(0);
        cluster.network.disconnect(NodeId.of("n3"));
        cluster.get(cluster.leader().propose(Bytes.utf8("lost")));
        var _ = cluster.leader().propose(Bytes.utf8("early"));

        assertThat(catchUp(0)).isLessThan(VirtualCluster.HEARTBEAT.plusMillis(50));
    }

    /** The delays exceed the time after which the leader inquires, so inquiries overtake entries. */
    @Test
    void entriesArriveAlthoughInquiriesOvertakeThem() {
        fallBehind(smallBatches(), 100);
        assertThat(catchUp(700)).isLessThan(ofSeconds(20));
    }

    @Test
    void downloadNeverWaitsForATimeout() {
        fallBehind(
                RaftConfig.builder()
                        .trailingEntries(2)
                        .snapshotChunkBytes(256)
                        .snapshotWindowBytes(4096)
                        .snapshotSendBytesPerSecond(100_000),
                200);
        cluster.get(cluster.leader().snapshot());
        assertThat(catchUp(10)).isLessThan(VirtualCluster.ELECTION_TIMEOUT);
    }
}
