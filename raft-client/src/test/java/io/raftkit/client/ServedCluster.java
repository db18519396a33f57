package io.raftkit.client;

import io.raftkit.Consistency;
import io.raftkit.RaftNode;
import io.raftkit.error.RaftException;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.spi.StateMachine;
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
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;

/** Three nodes in this process that serve clients over TCP. Their stores survive a restart. */
final class ServedCluster implements AutoCloseable {
    private static final int SECONDS = 120;
    private static final List<String> MEMBERS = List.of("n1=memory:1", "n2=memory:2", "n3=memory:3");

    private final MemoryNetwork network = new MemoryNetwork();
    private final Function<String, ClientPortOptions> options;
    private final Map<String, Endpoint> addresses = new TreeMap<>();
    private final Map<String, MemoryLogStore> logs = new TreeMap<>();
    private final Map<String, MemorySnapshotStore> snapshots = new TreeMap<>();
    private final Map<String, RaftNode> nodes = new TreeMap<>();
    private final Map<String, ClientPort> ports = new TreeMap<>();
    private final AtomicInteger queries = new AtomicInteger();
    private volatile CompletableFuture<Boolean> mayApply = CompletableFuture.completedFuture(true);

    /** Appends commands to a text, which is the answer to every query, and publishes each. */
    private final class Text implements StateMachine {
        private final StringBuilder text = new StringBuilder();

        @Override
        public Bytes apply(ApplyContext context, Bytes command) {
            mayApply.join();
            text.append(command.toUtf8());
            context.publish(Bytes.copyOf(command.toByteArray()));
            return Bytes.utf8(command.toUtf8().strip() + "@" + text.length());
        }

        @Override
        public Bytes query(Bytes query) {
            queries.incrementAndGet();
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
        this.options = options;
        for (String id : List.of("n1", "n2", "n3")) {
            addresses.put(id, LoopbackPorts.endpoint(NodeId.of(id)));
            logs.put(id, new MemoryLogStore());
            snapshots.put(id, new MemorySnapshotStore());
        }
        addresses.keySet().forEach(this::start);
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
        return of(nodes, id);
    }

    void start(String id) {
        RaftNode node = RaftNode.builder()
                .id(NodeId.of(id))
                .members(MEMBERS.toArray(String[]::new))
                .stateMachine(new Text())
                .log(of(logs, id))
                .snapshots(of(snapshots, id))
                .transport(network.transport(NodeId.of(id)))
                .build()
                .start();
        nodes.put(id, node);
        ports.put(id, ClientPort.open(node, server(id).address(), options.apply(id)));
    }

    void stop(String id) {
        of(ports, id).close();
        of(nodes, id).close();
        ports.remove(id);
        nodes.remove(id);
    }

    /** Commands get no answer until {@link #releaseCommands}. */
    void holdCommands() {
        mayApply = new CompletableFuture<>();
    }

    void releaseCommands() {
        mayApply.complete(true);
    }

    /** Disconnects a node from the others, but not from its clients. */
    void isolate(String id) {
        network.disconnect(NodeId.of(id));
    }

    /** Waits until all nodes know the same leader, and have applied an entry. */
    String leader() {
        AtomicReference<String> found = new AtomicReference<>("");
        await("a leader that all know", () -> {
            List<NodeStatus> all = nodes.values().stream().map(RaftNode::status).toList();
            NodeId leader = all.get(0).leader();
            found.set(String.valueOf(leader));
            return all.stream().anyMatch(NodeStatus::isLeader)
                    && all.stream().allMatch(each -> Objects.equals(each.leader(), leader) && each.lastApplied() > 0);
        });
        return Objects.requireNonNull(found.get());
    }

    /** The number of queries that all state machines have answered. */
    int queries() {
        return queries.get();
    }

    String follower() {
        String leader = leader();
        return nodes.keySet().stream()
                .filter(id -> !id.equals(leader))
                .findFirst()
                .orElseThrow();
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

    /** Repeats steps that fail if the process is paused, or the leader changes. */
    static void eventually(Runnable steps) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
        await("steps that succeed", () -> {
            try {
                steps.run();
                return true;
            } catch (AssertionError | RaftException e) {
                if (System.nanoTime() > end) {
                    throw e;
                }
                return false;
            }
        });
    }

    static void await(String what, BooleanSupplier condition) {
        for (int i = 0; i < SECONDS * 100; i++) {
            if (condition.getAsBoolean()) {
                return;
            }
            get(new CompletableFuture<Boolean>().completeOnTimeout(true, 10, TimeUnit.MILLISECONDS));
        }
        throw new AssertionError("waited " + SECONDS + " s for " + what);
    }

    @Override
    public void close() {
        releaseCommands();
        Stream.of("n1", "n2", "n3").filter(nodes::containsKey).forEach(this::stop);
    }
}
