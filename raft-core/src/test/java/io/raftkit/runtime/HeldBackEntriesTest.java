package io.raftkit.runtime;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.consensus.Message;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.Transport;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The answers of n3 are delayed, so the leader holds entries back, and then compacts its log. */
class HeldBackEntriesTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final List<Endpoint> MEMBERS =
            IDS.stream().map(VirtualCluster::endpoint).toList();

    private final VirtualCluster cluster = new VirtualCluster();
    private final List<Runnable> answers = new ArrayList<>();
    private boolean delaysAnswers;
    private boolean losesOffers = true;
    private boolean hasOffered;

    @AfterEach
    void close() {
        cluster.close();
    }

    private Transport transport(String id) {
        Transport transport = cluster.losing(id, this::isLost);
        return (Transport) Proxy.newProxyInstance(
                Transport.class.getClassLoader(), new Class<?>[] {Transport.class}, (proxy, method, arguments) -> {
                    if (delaysAnswers && id.equals("n3") && method.getName().equals("send")) {
                        answers.add(() -> transport.send((NodeId) arguments[0], (Envelope) arguments[1]));
                        return null;
                    }
                    return method.invoke(transport, arguments);
                });
    }

    private boolean isLost(Message message) {
        boolean isOffer = message instanceof Message.InstallSnapshot;
        hasOffered |= isOffer;
        return isOffer && losesOffers;
    }

    private void write(int commands) {
        for (int i = 0; i < commands; i++) {
            var _ = cluster.leader().propose(Bytes.utf8("x".repeat(100)));
        }
        cluster.pass(ofMillis(10));
    }

    @Test
    void followerThatIsOfferedASnapshotGetsNoneOfThem() {
        RaftConfig config = RaftConfig.builder()
                .maxCommandBytes(128)
                .maxBatchBytes(1024)
                .maxInFlightBytes(1024)
                .trailingEntries(2)
                .build();
        for (String id : IDS) {
            cluster.start(id, node -> node.members(MEMBERS).config(config).transport(transport(id)));
        }
        cluster.awaitLeaderOtherThan("n3");
        write(1);
        delaysAnswers = true;
        write(50);
        // The leader inquires after half an election timeout, and keeps the entries in its heap for a whole one.
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT.dividedBy(2).plus(VirtualCluster.HEARTBEAT));
        write(10);
        cluster.get(cluster.leader().snapshot());
        cluster.await(() -> hasOffered);
        long received = cluster.node("n3").status().lastIndex();

        delaysAnswers = false;
        answers.forEach(Runnable::run);
        cluster.pass(ofSeconds(3));
        assertThat(cluster.node("n3").status().lastIndex()).isEqualTo(received).isLessThan(50);

        losesOffers = false;
        cluster.await(() -> cluster.node("n3").status().lastApplied()
                == cluster.leader().status().lastIndex());
    }
}
