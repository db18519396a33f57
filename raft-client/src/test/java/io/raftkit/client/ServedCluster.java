package io.raftkit.client;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.error.RaftException;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.spi.StateMachine;
import io.raftkit.testkit.cluster.TestCluster;
import io.raftkit.testkit.contract.LoopbackPorts;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Three nodes in this process that serve clients over TCP. Their stores survive a restart. */
final class ServedCluster implements AutoCloseable {
    private static final int SECONDS = 120;

    /** As on a machine with eight cores. */
    static final int PORT_THREADS = 4;

    /** This query waits like a command that is held. */
    static final Bytes SLOW = Bytes.utf8("slow");

    private final Function<String, ClientPortOptions> options;
    private final Map<String, Endpoint> addresses = new TreeMap<>();
    private final Map<String, ClientPort> ports = new TreeMap<>();
    private final AtomicInteger queries = new AtomicInteger();
    private volatile CompletableFuture<Boolean> mayApply = CompletableFuture.completedFuture(true);
    private volatile Predicate<String> held = id -> true;
    private final TestCluster<StateMachine> nodes;

    /** Appends commands to a text, which is the answer to every query, and publishes each. */
    private final class Text implements StateMachine {
        private final StringBuilder text = new StringBuilder();
        private final String node;

        Text(String node) {
            this.node = node;
        }

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            if (held.test(node)) {
                mayApply.join();
            }
            text.append(command.toUtf8());
            context.publish(Bytes.copyOf(command.toByteArray()));
            return Bytes.utf8(command.toUtf8().strip() + "@" + text.length());
        }

        @Override
        public Bytes query(Bytes query) {
            queries.incrementAndGet();
            if (query.equals(SLOW) && held.test(node)) {
                mayApply.join();
            }
            return Bytes.utf8(text.toString());
        }

        @Override
        public Capture capture() {
            Bytes state = query(Bytes.EMPTY);
            return state::writeTo;
        }

        @Override
        public void restore(InputStream source) throws IOException {
            text.setLength(0);
            text.append(Bytes.wrap(source.readAllBytes()).toUtf8());
        }
    }

    ServedCluster(ClientPortOptions options) {
        this(id -> options);
    }

    /** {@code options} are those of each node. */
    ServedCluster(Function<String, ClientPortOptions> options) {
        this(options, Supplier::get);
    }

    /** {@code machine} makes the state machine of a node from new texts. */
    ServedCluster(Function<String, ClientPortOptions> options, Function<Supplier<StateMachine>, StateMachine> machine) {

        this.nodes = TestCluster.builder(3, id -> machine.apply(() -> new Text(id.value())))
                .start();
        this.options = options;
        for (String id : List.of("n1", "n2", "n3")) {
            addresses.put(id, LoopbackPorts.endpoint(NodeId.of(id)));
            openPort(id);
        }
    }

    private static <T> T of(Map<String, T> all, String id) {
        return Objects.requireNonNull(all.get(id), id);
    }

    List<Endpoint> servers() {
        return List.copyOf(addresses.values());
    }

    Endpoint server(String id) {
        return of(addresses, id);
    }

    RaftNode node(String id) {
        return nodes.node(NodeId.of(id));
    }

    ClientPort port(String id) {
        return of(ports, id);
    }

    /** Waits until each server knows the client ports of all. */
    void awaitPortsKnown() {
        await(
                "the client ports",
                () -> nodes.nodes().stream().allMatch(node -> node.clientPorts().size() == 3));
    }

    /** The servers, this one first. */
    List<Endpoint> serversFrom(String first) {
        return Stream.concat(Stream.of(server(first)), servers().stream())
                .distinct()
                .toList();
    }

    void start(String id) {
        nodes.restart(NodeId.of(id));
        openPort(id);
    }

    private void openPort(String id) {
        ports.put(id, ClientPort.open(node(id), server(id).address(), options.apply(id), PORT_THREADS));
    }

    void stop(String id) {
        of(ports, id).close();
        ports.remove(id);
        nodes.stop(NodeId.of(id));
    }

    /** Commands get no answer until {@link #releaseCommands}. */
    void holdCommands() {
        mayApply = new CompletableFuture<>();
    }

    /** The state machine of this node hangs in its next command. */
    void holdCommands(String id) {
        held = id::equals;
        holdCommands();
    }

    void releaseCommands() {
        mayApply.complete(true);
    }

    /** Disconnects a node from the others, but not from its clients. */
    void isolate(String id) {
        nodes.isolate(NodeId.of(id));
    }

    /** Waits until all nodes follow one leader, and have applied its log. */
    String leader() {
        return leaderStatus().id().value();
    }

    /** The status of the {@link #leader}. */
    NodeStatus leaderStatus() {
        nodes.awaitApplied();
        return nodes.leader().status();
    }

    /** The number of queries that all state machines have answered. */
    int queries() {
        return queries.get();
    }

    String follower() {
        return nodes.followers().get(0).id().value();
    }

    /** What a linearizable query shows. */
    static String text(RaftClient client) {
        return get(client.query(Bytes.EMPTY, Consistency.LINEARIZABLE)).toUtf8();
    }

    static <T> T get(CompletableFuture<T> answer) {
        try {
            return answer.get(SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RaftException failure ? failure : new IllegalStateException(e.getCause());
        } catch (InterruptedException | TimeoutException e) {
            throw new IllegalStateException("no answer within " + SECONDS + " s", e);
        }
    }

    void await(String what, BooleanSupplier condition) {
        nodes.await(what, condition);
    }

    @Override
    public void close() {
        releaseCommands();
        ports.values().forEach(ClientPort::close);
        nodes.close();
    }
}
