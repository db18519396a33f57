package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.model.NodeId;
import io.raftkit.runtime.node.Peers;
import io.raftkit.runtime.replication.ShortMessages;
import io.raftkit.spi.Transport;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ShortMessagesTest {
    private static final List<Integer> KIB = List.of(100, 32, 32, 1, 64, 1, 2);

    private static List<List<Integer>> splitFor(Transport.@Nullable Link link) {
        Transport transport = (Transport) Proxy.newProxyInstance(
                Transport.class.getClassLoader(),
                new Class<?>[] {Transport.class},
                (proxy, method, arguments) -> Optional.ofNullable(link));
        return ShortMessages.split(KIB, kib -> kib << 10, new Peers(transport, SingleNode.settings()), NodeId.of("n2"));
    }

    @Test
    void aMessageHasAtMost64KiBOrASingleItem() {
        assertThat(splitFor(new Transport.Link(true, 0, 1 << 20))).hasToString("[[100], [32, 32], [1], [64], [1, 2]]");
    }

    @Test
    void aTransportThatMayCountMessagesGetsTheWholeBatch() {
        assertThat(splitFor(null)).containsExactly(KIB);
        assertThat(splitFor(new Transport.Link(true, 0, Long.MAX_VALUE))).containsExactly(KIB);
    }
}
