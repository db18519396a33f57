package io.raftkit.client.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.client.ClientPortOptions;
import io.raftkit.client.RaftClient;
import io.raftkit.client.call.ClientSettings.Callbacks;
import io.raftkit.client.port.Advertisement;
import io.raftkit.client.protocol.Frame;
import io.raftkit.client.protocol.Frame.Kind;
import io.raftkit.client.protocol.MemberPorts;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.transport.netty.HostPort;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Which addresses a client learns. Nothing is dialled. */
class ServerListTest {
    private final Connections connections = new Connections(
            new ClientSettings(
                    NodeId.of("client"),
                    null,
                    false,
                    () -> "",
                    Duration.ofSeconds(10),
                    1 << 20,
                    Callbacks.SHARED_THREADS),
            endpoints("n1=a:1", "n2=b:1"));
    private final Servers client = connections.calls("default").servers();

    @AfterEach
    void close() {
        connections.close();
    }

    private static List<Endpoint> endpoints(String... servers) {
        return Stream.of(servers).map(Endpoint::parse).toList();
    }

    /** The client's servers after n1, on another host, has named these members. A member may lack an address. */
    private List<String> learn(long index, String... members) {
        Frame frame = new Frame(Kind.SERVERS, 0, index, "", Bytes.utf8(String.join("\n", members)));
        client.list().learn(MemberPorts.decode(frame), Endpoint.parse("n1=a:1"), false);
        return client.list().all().stream()
                .map(each -> each.server().toString())
                .toList();
    }

    @Test
    void serversMayBeListedInOneString() {
        try (RaftClient listed = RaftClient.connect("n1=:1, n2=:2", "n3=:3")) {
            assertThat(listed.servers()).isEqualTo(endpoints("n1=:1", "n2=:2", "n3=:3"));
        }
    }

    @Test
    void learnedAddressesComeAndGoButListedOnesStay() {
        assertThat(learn(5, "n1=a:1", "n2=b:1", "n3=c:1")).containsExactly("n1=a:1", "n2=b:1", "n3=c:1");
        assertThat(learn(5, "n1=a:1", "n2=moved:1", "n3")).containsExactly("n1=a:1", "n2=b:1", "n3=c:1", "n2=moved:1");
        assertThat(learn(7, "n1=a:1", "n4=d:1")).containsExactly("n1=a:1", "n2=b:1", "n4=d:1");
        assertThat(learn(6, "n1=a:1", "n3=c:1"))
                .as("from a server that lags")
                .containsExactly("n1=a:1", "n2=b:1", "n4=d:1");
        assertThat(client.ids()).map(NodeId::value).containsExactly("n1", "n4");
    }

    @Test
    void aClientBehindNatKeepsToItsListUntilAServerMoves() {
        assertThat(learn(5, "n1=inner1:1", "n2=inner2:1")).containsExactly("n1=a:1", "n2=b:1");
        assertThat(learn(5, "n1=inner1:1", "n2=moved:1")).containsExactly("n1=a:1", "n2=b:1", "n2=moved:1");
    }

    @Test
    void loopbackAddressesOfAnotherHostAreIgnored() {
        assertThat(learn(5, "n1=a:1", "n3=:1", "n4=localhost:1", "n5=[::1]:1")).containsExactly("n1=a:1", "n2=b:1");
    }

    @Test
    void aWildcardIsAdvertisedAsTheHostOfTheMember() {
        HostPort wildcard = HostPort.parse("0.0.0.0:7100");
        assertThat(Advertisement.address(wildcard, Optional.of("host1:7000"))).hasValue(HostPort.parse("host1:7100"));
        assertThat(Advertisement.address(wildcard, Optional.of("memory:n1"))).isEmpty();
        assertThat(Advertisement.address(wildcard, Optional.empty())).isEmpty();
        assertThatThrownBy(() -> ClientPortOptions.DEFAULTS.advertise("[::]:7100"))
                .hasMessageContaining("cannot connect");
    }
}
