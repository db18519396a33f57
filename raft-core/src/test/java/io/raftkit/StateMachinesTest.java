package io.raftkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.error.InvalidRequestException;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.machines.MachinePrefix;
import io.raftkit.model.Bytes;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.StateMachine.ApplyContext;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Several state machines in one log. Each appends its commands to a text, publishes them, and notes ended sessions. */
class StateMachinesTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");

    private final VirtualCluster cluster = new VirtualCluster();

    @AfterEach
    void close() {
        cluster.close();
    }

    private static StateMachines ordersAndStock() {
        return StateMachines.of("orders", new Text()).and("stock", new Text());
    }

    private void start(Supplier<StateMachine> machine) {
        IDS.forEach(id -> start(id, machine, 0));
        cluster.awaitLeaderOtherThan("none");
    }

    private void start(String id, Supplier<StateMachine> machine, int version) {
        cluster.start(
                id,
                builder -> builder.stateMachine(machine.get())
                        .applicationVersion(version)
                        .members(IDS.stream().map(VirtualCluster::endpoint).toList()));
    }

    private void upgrade(String id, Supplier<StateMachine> machine, int version) {
        cluster.stop(id);
        start(id, machine, version);
        cluster.pass(Duration.ofSeconds(3));
    }

    private Session session(String machine) {
        return cluster.get(Session.open(cluster.leader().machine(machine)));
    }

    private String write(Session session, String command) {
        return cluster.text(session.propose(Bytes.utf8(command)));
    }

    private String read(String id, String machine) {
        return cluster.text(cluster.node(id).machine(machine).query(Bytes.EMPTY, Consistency.LINEARIZABLE));
    }

    private List<String> events(String id, String machine) {
        return events(cluster.node(id).machine(machine));
    }

    private List<String> events(RaftAccess access) {
        return cluster.get(access.events(0)).stream()
                .flatMap(each -> each.events().stream())
                .map(Bytes::toUtf8)
                .toList();
    }

    @Test
    void eachHasItsOwnCommandsQueriesAndEvents() {
        start(StateMachinesTest::ordersAndStock);
        CompletableFuture<?> waiting = cluster.node("n1").machine("stock").events(0);
        Session orders = session("orders");
        Session stock = session("stock");

        assertThat(write(orders, "a")).startsWith("a@");
        assertThat(waiting).as("events of another state machine").isNotDone();
        assertThat(write(stock, "b")).startsWith("b@");
        orders.close();

        assertThat(read("n2", "orders")).isEqualTo("a");
        assertThat(read("n3", "stock")).isEqualTo("b");
        cluster.get(waiting);
        cluster.pass(Duration.ofSeconds(1));
        assertThat(events("n1", "orders")).containsExactly("a", "the session has ended");
        assertThat(events("n1", "stock")).containsExactly("b", "the session has ended");
    }

    @Test
    void theEventsOfTheFirstAreThoseThatItHadAlone() {
        start(Text::new);
        Supplier<StateMachine> both =
                () -> StateMachines.of("orders", new Text()).and("stock", new Text(), 2);
        upgrade("n1", both, 2);
        cluster.awaitLeaderOtherThan("none");
        cluster.text(cluster.leader().propose(Bytes.utf8("a")));
        cluster.pass(Duration.ofSeconds(1));
        assertThat(cluster.get(cluster.node("n1").events(0)))
                .isEqualTo(cluster.get(cluster.node("n2").events(0)));

        upgrade("n2", both, 2);
        upgrade("n3", both, 2);
        cluster.awaitLeaderOtherThan("none");
        write(session("stock"), "b");
        write(session("orders"), "c");
        cluster.pass(Duration.ofSeconds(1));
        assertThat(events(cluster.node("n1"))).containsExactly("a", "c");
        assertThat(events("n1", "orders")).containsExactly("a", "c");
        assertThat(events("n1", "stock")).containsExactly("b");
    }

    @Test
    void nestedStateMachinesAreReachedAsIfTheyWereNotNested() {
        start(() -> StateMachines.of("other", new Text()).and("shop", ordersAndStock()));
        RaftAccess shop = cluster.leader().machine("shop");

        assertThat(write(cluster.get(Session.open(shop)), "a")).startsWith("a@");
        assertThat(write(cluster.get(Session.open(shop.machine("stock"))), "b")).startsWith("b@");

        assertThat(cluster.text(shop.machine("stock").query(Bytes.EMPTY, Consistency.LINEARIZABLE)))
                .isEqualTo("b");
        assertThat(events(shop)).containsExactly("a");
        assertThat(events(shop.machine("orders"))).containsExactly("a");
        assertThat(events(shop.machine("stock"))).containsExactly("b");
    }

    @Test
    void eachHasItsPartOfTheSnapshot() {
        start(StateMachinesTest::ordersAndStock);
        String large = "x".repeat(200_000);
        write(session("orders"), large);
        write(session("stock"), "b");

        cluster.get(cluster.node("n1").snapshot());
        upgrade("n1", StateMachinesTest::ordersAndStock, 0);

        assertThat(read("n1", "orders")).isEqualTo(large);
        assertThat(read("n1", "stock")).isEqualTo("b");
    }

    /** Members are upgraded one by one; each takes a snapshot, which the older ones must be able to read. */
    @Test
    void anApplicationWithOneStateMachineAddsAnotherAndKeepsItsData() {
        start(Text::new);
        cluster.text(cluster.leader().propose(Bytes.utf8("old ")));
        Supplier<StateMachine> both =
                () -> StateMachines.of("orders", new Text()).and("stock", new Text(), 2);

        upgrade("n1", both, 2);
        cluster.get(cluster.node("n1").snapshot());
        upgrade("n2", both, 2);
        cluster.awaitLeaderOtherThan("n3");
        cluster.text(cluster.leader().propose(Bytes.utf8("new ")));
        Session stock = session("stock");
        assertThatThrownBy(() -> write(stock, "too early"))
                .hasRootCauseInstanceOf(InvalidRequestException.class)
                .hasMessageContaining("not all members have the state machine stock");

        upgrade("n3", both, 2);
        write(stock, "b");
        cluster.get(cluster.node("n3").snapshot());
        upgrade("n3", both, 2);
        for (String id : IDS) {
            assertThat(read(id, "orders")).isEqualTo("old new ");
            assertThat(read(id, "stock")).isEqualTo("b");
        }
    }

    @Test
    void aStateMachineThatWasRemovedLeavesSnapshotsAndLogReadable() {
        start(StateMachinesTest::ordersAndStock);
        write(session("orders"), "a");
        write(session("stock"), "b");
        cluster.get(cluster.node("n1").snapshot());
        write(session("stock"), "c");

        for (String id : IDS) {
            upgrade(id, () -> StateMachines.of("orders", new Text()).removed("stock"), 1);
        }

        assertThat(read("n1", "orders")).isEqualTo("a");
        assertThat(read("n2", "orders")).isEqualTo("a");
        assertThatThrownBy(() -> write(session("stock"), "d")).hasRootCauseInstanceOf(InvalidRequestException.class);
        assertThatThrownBy(() -> read("n1", "stock")).hasRootCauseInstanceOf(InvalidRequestException.class);
    }

    /** One that does not read all of its state, and a snapshot that ends too early. */
    @Test
    void aPartOfTheSnapshotEndsWithTheStateMachine() throws IOException {
        StateMachines all = ordersAndStock();
        all.apply(new ApplyContext(1, 1, 1), MachinePrefix.of("stock").on(Bytes.utf8("b")));
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        all.capture().writeTo(written);
        Bytes snapshot = Bytes.wrap(written.toByteArray());

        StateMachines restored = ordersAndStock();
        restored.restore(snapshot.asInputStream());
        assertThat(restored.query(MachinePrefix.of("stock").header()).toUtf8()).isEqualTo("b");
        for (int length = Long.BYTES; length < snapshot.length(); length++) {
            Bytes cut = snapshot.slice(0, length);
            assertThatThrownBy(() -> ordersAndStock().restore(cut.asInputStream()))
                    .isInstanceOf(IOException.class);
        }
    }

    @Test
    void strangeNamesAreRefused() {
        start(StateMachinesTest::ordersAndStock);
        for (String name : List.of("", "x".repeat(256))) {
            assertThatThrownBy(() -> cluster.node("n1").machine(name)).isInstanceOf(IllegalArgumentException.class);
        }
        assertThatThrownBy(() -> ordersAndStock().and("stock", new Text())).hasMessageContaining("two state machines");
        Bytes cut = MachinePrefix.of("stock").header().slice(0, 10);
        Stream.of(cut, cut.slice(0, 9))
                .forEach(command -> assertThatThrownBy(
                                () -> cluster.get(cluster.leader().propose(command)))
                        .hasRootCauseInstanceOf(InvalidRequestException.class));
        assertThat(read("n1", "stock")).isEmpty();
    }
}
