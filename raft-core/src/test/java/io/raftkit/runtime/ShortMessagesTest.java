package io.raftkit.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.consensus.Input;
import io.raftkit.consensus.Message.AppendEntries;
import io.raftkit.model.Bytes;
import io.raftkit.model.EntryType;
import io.raftkit.model.LogEntry;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.runtime.node.Peers;
import io.raftkit.runtime.replication.ShortMessages;
import io.raftkit.spi.Transport;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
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

    /** A request for the entries {@code first} to {@code last} of term 1, each with {@code kib} KiB. */
    private static AppendEntries entries(long first, long last, int kib) {
        List<LogEntry> entries = LongStream.rangeClosed(first, last)
                .mapToObj(index ->
                        LogEntry.of(new LogId(1, index), EntryType.COMMAND, 0, Bytes.wrap(new byte[kib << 10])))
                .toList();
        return new AppendEntries(1, 0, new LogId(1, first - 1), entries, 0);
    }

    private static List<Input> from(String id, AppendEntries... requests) {
        return List.of(requests).stream()
                .<Input>map(request -> new Input.Receive(NodeId.of(id), request))
                .toList();
    }

    @Test
    void partsThatHaveArrivedTogetherAreJoinedUpToTheSizeOfABatch() {
        List<Input> parts = from("n1", entries(2, 3, 30), entries(4, 5, 30), entries(6, 6, 30), entries(7, 8, 30));

        assertThat(ShortMessages.join(parts, 160 << 10)).isEqualTo(from("n1", entries(2, 6, 30), entries(7, 8, 30)));
    }

    @Test
    void otherMessagesStayApart() {
        AppendEntries head = entries(2, 2, 60);
        AppendEntries tail = entries(3, 3, 60);
        List<List<Input>> pairs = List.of(
                from("n1", entries(2, 2, 1), entries(3, 3, 1)),
                from("n1", head, entries(4, 4, 60)),
                from("n1", head, head),
                from("n1", head, new AppendEntries(2, 0, tail.previous(), tail.entries(), 0)),
                from("n1", head, new AppendEntries(1, 1, tail.previous(), tail.entries(), 0)),
                from("n1", head, new AppendEntries(1, 0, tail.previous(), tail.entries(), 2)),
                from("n1", entries(2, 2, 70), new AppendEntries(1, 0, tail.previous(), List.of(), 0)),
                List.of(from("n1", head).get(0), from("n3", tail).get(0)));

        assertThat(pairs)
                .allSatisfy(
                        pair -> assertThat(ShortMessages.join(pair, 1 << 20)).isEqualTo(pair));
    }
}
