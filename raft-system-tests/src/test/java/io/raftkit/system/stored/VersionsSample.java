package io.raftkit.system.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftNode;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.server.Backups;
import io.raftkit.server.RaftServer;
import io.raftkit.spi.StateMachine.ApplyContext;
import io.raftkit.spi.StateMachine.Capture;
import io.raftkit.typed.Codec;
import io.raftkit.typed.GenericType;
import io.raftkit.typed.JsonCodec;
import io.raftkit.typed.Protocol;
import io.raftkit.typed.Since;
import io.raftkit.typed.TypedStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Commands of two application versions with the JSON types of feature level 2, a kept result, and a backup. */
final class VersionsSample implements Sample {
    private static final Codec<List<Order>> ORDERS = JsonCodec.of(new GenericType<List<Order>>() {});
    private static final Protocol<Order, String, List<Order>> PROTOCOL =
            new Protocol<>(JsonCodec.of(Order.class), Codec.TEXT, ORDERS);

    private static final Order IN_SNAPSHOT = order(1, null);
    private static final Order IN_LOG = order(2, null);
    private static final Order NEWER = order(3, "only in version 2");

    sealed interface Payment {}

    record Cash(BigDecimal sum, Optional<Duration> delay) implements Payment {}

    record Card(Bytes number, Set<String> tags) implements Payment {}

    record Order(
            Instant at,
            Map<DayOfWeek, LocalDate> due,
            List<Payment> paid,
            @Since(2) @Nullable String note) {}

    private static Order order(int number, @Nullable String note) {
        List<Payment> paid = List.of(
                new Cash(new BigDecimal("1.50"), Optional.of(Duration.ofHours(number))),
                new Cash(BigDecimal.TEN, Optional.empty()),
                new Card(Bytes.utf8("ä"), Set.of("z", "a")));
        return new Order(
                Instant.ofEpochSecond(number, 7), Map.of(DayOfWeek.MONDAY, LocalDate.ofEpochDay(number)), paid, note);
    }

    @Override
    public void write(Path directory) throws IOException {
        try (RaftServer server = start(directory.resolve("server"), 1)) {
            RaftNode node = Nodes.ready(server.node());
            var prepared = PROTOCOL.connect(node, Duration.ofHours(1))
                    .join()
                    .prepare(IN_SNAPSHOT)
                    .join();
            Files.write(directory.resolve("handle"), prepared.handle().toByteArray());
            prepared.propose().join();
            node.snapshot().join();
            Backups.save(node.administration(), directory.resolve("backup.raft"), (done, total) -> {});
            PROTOCOL.client(node).propose(IN_LOG).join();
        }
        PROTOCOL.client(Nodes.ready(start(directory.resolve("server"), 2).node()))
                .propose(NEWER)
                .join();
    }

    @Override
    public void check(Path directory) throws IOException {
        Bytes handle = Bytes.wrap(Files.readAllBytes(directory.resolve("handle")));
        try (RaftServer server = start(directory.resolve("server"), 2);
                var client = PROTOCOL.client(Nodes.ready(server.node()))) {
            assertThat(client.ask(handle, Duration.ofMinutes(3)).join()).containsExactly(IN_SNAPSHOT);
            assertThat(client.propose(IN_LOG).join()).containsExactly(IN_SNAPSHOT, IN_LOG, NEWER, IN_LOG);
        }
        Path restored = directory.resolve("restored");
        Backups.restore(directory.resolve("backup.raft"), restored, Endpoint.parse(Nodes.SELF), (done, total) -> {});
        try (RaftServer server = start(restored, 1);
                var client = PROTOCOL.client(Nodes.ready(server.node()))) {
            assertThat(client.propose(IN_LOG).join()).containsExactly(IN_SNAPSHOT, IN_LOG);
        }
    }

    private static RaftServer start(Path directory, int version) {
        return Nodes.server(directory)
                .set("applicationVersion", Integer.toString(version))
                .stateMachine(PROTOCOL.stateMachine(new Orders()))
                .start();
    }

    private static final class Orders implements TypedStateMachine<Order, String, List<Order>> {
        private List<Order> orders = new ArrayList<>();

        @Override
        public List<Order> apply(ApplyContext context, Order order) {
            orders.add(order);
            return orders;
        }

        @Override
        public List<Order> query(String all) {
            return orders;
        }

        @Override
        public Capture capture() {
            return ORDERS.encode(orders)::writeTo;
        }

        @Override
        public void restore(InputStream source) throws IOException {
            orders = new ArrayList<>(ORDERS.decode(Bytes.wrap(source.readAllBytes())));
        }
    }
}
