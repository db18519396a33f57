package io.raftkit.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.ClusterId;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.runtime.SingleNode;
import io.raftkit.spi.Envelope;
import io.raftkit.spi.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which servers the transport connects to. */
class PeersTest {
    private static final ClusterId CLUSTER = new ClusterId(new UUID(1, 1));

    /** Keeps the latest configuration. */
    private static final class RecordingTransport implements Transport {
        private ClusterId cluster = ClusterId.NONE;
        private final List<String> members = new ArrayList<>();
        private final List<String> others = new ArrayList<>();

        @Override
        public void start(Local local, Receiver receiver) {}

        @Override
        public void reconfigure(ClusterId newCluster, List<Endpoint> newMembers, List<Endpoint> newOthers) {
            cluster = newCluster;
            members.clear();
            newMembers.forEach(member -> members.add(member.toString()));
            others.clear();
            newOthers.forEach(other -> others.add(other.toString()));
        }

        @Override
        public void send(NodeId to, Envelope envelope) {}

        @Override
        public void close() {}
    }

    private final RecordingTransport transport = new RecordingTransport();
    private final Peers peers = new Peers(
            transport,
            SingleNode.among(
                    Stream.of("n1=a", "n2=b", "n3=c").map(Endpoint::parse).toList()));

    private static Configuration of(String... endpoints) {
        return new Configuration(
                CLUSTER,
                Stream.of(endpoints)
                        .map(Endpoint::parse)
                        .map(endpoint -> new Member(endpoint.id(), endpoint.address(), Incarnation.UNKNOWN))
                        .toList());
    }

    @Test
    void newServerConnectsToTheMembersNamedByTheUser() {
        peers.connect(new Configuration(ClusterId.NONE, List.of()));
        assertThat(transport.cluster).isEqualTo(ClusterId.NONE);
        assertThat(transport.members).containsExactly("n1=a", "n2=b", "n3=c");
        assertThat(transport.others).isEmpty();
    }

    @Test
    void membersAndAddressesInTheLogReplaceThoseNamedByTheUser() {
        peers.connect(of("n1=a", "n2=moved", "n4=d"));
        assertThat(transport.cluster).isEqualTo(CLUSTER);
        assertThat(transport.members).containsExactly("n1=a", "n2=moved", "n4=d");
        assertThat(transport.others).as("named by the user only").containsExactly("n3=c");
    }

    @Test
    void removedMemberStaysKnownByItsLastAddress() {
        peers.connect(of("n1=a", "n2=moved", "n3=c"));
        peers.reconfigured(of("n1=a", "n3=c"));
        assertThat(transport.members).containsExactly("n1=a", "n3=c");
        assertThat(transport.others).containsExactly("n2=moved");
        peers.reconfigured(of("n1=a", "n2=b", "n3=c"));
        assertThat(transport.others).isEmpty();
    }

    @Test
    void removedServerDoesNotConnectToItself() {
        peers.connect(of("n1=a", "n2=b", "n3=c"));
        peers.reconfigured(of("n2=b", "n3=c"));
        assertThat(transport.members).containsExactly("n2=b", "n3=c");
        assertThat(transport.others).isEmpty();
    }

    @Test
    void onlyTheLatestFormerMembersStayKnown() {
        peers.connect(of("n1=a"));
        IntStream.range(0, 100).forEach(i -> peers.reconfigured(of("n1=a", "m" + i + "=x")));
        peers.reconfigured(of("n1=a"));
        assertThat(transport.others).hasSize(64).startsWith("m36=x").endsWith("m99=x");
    }
}
