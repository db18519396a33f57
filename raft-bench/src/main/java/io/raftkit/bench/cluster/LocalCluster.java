package io.raftkit.bench.cluster;

import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.error.NotLeaderException;
import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.error.ProposalLostException;
import io.raftkit.error.ReadTimeoutException;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.RaftConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongFunction;

/** RaftKit nodes in this process, named {@code n1}, {@code n2} and so on. For one thread. */
public final class LocalCluster implements AutoCloseable {
    /** Followers refuse proposals. Forwarding them would take longer, and so change the result. */
    public static final RaftConfig CONFIG =
            RaftConfig.builder().forwardProposals(false).build();

    /** Operations fail with these when their leader is deposed. */
    private static final Set<Class<?>> LEADER_CHANGED = Set.of(
            NotLeaderException.class,
            OutcomeUnknownException.class,
            ProposalLostException.class,
            ReadTimeoutException.class);

    private static final long TIMEOUT_SECONDS = 300;
    private static final long ELECTION_SECONDS = 30;
    private static final long REQUEST_SECONDS = 60;
    private static final long HUNG_LOG_SECONDS = 20;
    private static final int LEASE_MILLIS = 500;

    private final Adapters adapters;
    private final List<Endpoint> initial;
    private final Function<NodeId, Path> directories;
    private final BiConsumer<NodeId, RaftNodeBuilder> settings;
    private final Map<NodeId, Endpoint> endpoints = new HashMap<>();
    private final Map<NodeId, Adapters.Started> running = new LinkedHashMap<>();

    private LocalCluster(
            Adapters adapters,
            List<Endpoint> initial,
            Function<NodeId, Path> directories,
            BiConsumer<NodeId, RaftNodeBuilder> settings)
            throws Exception {
        this.adapters = adapters;
        this.initial = initial;
        this.directories = directories;
        this.settings = settings;
        try {
            for (Endpoint member : initial) {
                launch(member);
            }
        } catch (Exception e) {
            close();
            throw e;
        }
    }

    /** Starts nodes with {@link #CONFIG}, each in a directory with its name below {@code directory}. */
    public static LocalCluster start(int size, Path directory, Adapters adapters) throws Exception {
        return start(size, directory, adapters, (id, node) -> node.config(CONFIG));
    }

    /** Starts nodes, each in a directory with its name. {@code settings} configures a node at each of its starts. */
    public static LocalCluster start(
            int size, Path directory, Adapters adapters, BiConsumer<NodeId, RaftNodeBuilder> settings)
            throws Exception {
        return new LocalCluster(adapters, freeEndpoints(1, size), id -> directory.resolve(id.value()), settings);
    }

    /** Starts a single node in {@code directory}. Its address is always the same, for a transport in memory. */
    public static LocalCluster ofOne(Path directory, Adapters adapters, RaftConfig config) throws Exception {
        return new LocalCluster(
                adapters, List.of(Endpoint.parse("n1=n1")), id -> directory, (id, node) -> node.config(config));
    }

    /**
     * Endpoints on the loopback address, with free ports. The numbers in their ids, such as {@code n4}, count from
     * {@code first}.
     */
    public static List<Endpoint> freeEndpoints(int first, int count) throws IOException {
        String host = InetAddress.getLoopbackAddress().getHostAddress();
        List<Endpoint> free = new ArrayList<>();
        for (int port : FreePorts.onLoopback(count)) {
            free.add(new Endpoint(NodeId.of("n" + (first + free.size())), host + ":" + port));
        }
        return free;
    }

    private RaftNode launch(Endpoint self) throws Exception {
        RaftNodeBuilder builder = initial.contains(self)
                ? RaftNode.builder().autoInit().id(self.id()).members(initial)
                : RaftNode.builder().join(self, initial.toArray(Endpoint[]::new));
        settings.accept(self.id(), builder);
        Adapters.Started started = adapters.start(builder, self.id(), directories.apply(self.id()));
        endpoints.put(self.id(), self);
        running.put(self.id(), started);
        return started.node();
    }

    /** The running nodes. */
    public List<RaftNode> nodes() {
        return running.values().stream().map(Adapters.Started::node).toList();
    }

    /** Starts a new node with empty directories, which asks to join the cluster. */
    public RaftNode join() throws Exception {
        return launch(freeEndpoints(endpoints.size() + 1, 1).getFirst());
    }

    /** Stops a node and starts it again. */
    public RaftNode restart(NodeId id) throws Exception {
        stop(id);
        return launch(Objects.requireNonNull(endpoints.get(id)));
    }

    /**
     * Removes a node from the cluster, and deletes its files. Retries the membership change until it succeeds, because
     * it can collide with the promotion of that node to a voter.
     */
    public void remove(NodeId id) throws InterruptedException {
        await("the removal of " + id, () -> {
            RaftNode leader = leader();
            NodeStatus status = leader.status();
            return status.configuration().member(id).isEmpty()
                    || leader.administration()
                            .changeMembership(status.configuration().without(id), status.configurationIndex())
                            .handle((index, failure) -> failure == null)
                            .join();
        });
        stop(id);
        ScratchDirectory.delete(directories.apply(id));
    }

    /** Stops a node and collects garbage, because nothing else frees a state that is in direct buffers. */
    private void stop(NodeId id) {
        Objects.requireNonNull(running.remove(id)).close();
        System.gc();
    }

    /** Waits until a node leads, and returns the one with the latest term. */
    public RaftNode leader() {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(ELECTION_SECONDS);
        do {
            Optional<RaftNode> leader = nodes().stream()
                    .filter(node -> node.status().isLeader())
                    .max(Comparator.comparingLong(node -> node.status().term()));
            if (leader.isPresent()) {
                return leader.get();
            }
            requireNoFailure();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        } while (System.nanoTime() < end);
        throw new IllegalStateException("no node leads after " + ELECTION_SECONDS + " s");
    }

    /** See {@link #requireNoFailure(RaftNode)}. */
    public void requireNoFailure() {
        nodes().forEach(LocalCluster::requireNoFailure);
    }

    /**
     * Throws if the node has failed, or if its log stays hung. Otherwise the remaining nodes would continue, and be
     * measured as if they were the whole cluster.
     */
    public static void requireNoFailure(RaftNode node) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(HUNG_LOG_SECONDS);
        while (node.health().cause() == NodeHealth.Cause.LOG_DISK_HUNG) {
            if (System.nanoTime() - end > 0) {
                throw new IllegalStateException(
                        "the log of " + node.id() + " hangs in a disk write, so there is no valid result");
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
        node.failure().ifPresent(cause -> {
            throw new IllegalStateException(node.id() + " has failed, so there is no valid result", cause);
        });
    }

    /**
     * Sends a request to the leader and waits for the answer. If the leader is deposed, sends it again to the next one,
     * so a command may be applied twice.
     */
    public <T> T ask(Function<RaftNode, CompletableFuture<T>> request)
            throws InterruptedException, ExecutionException, TimeoutException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(REQUEST_SECONDS);
        while (true) {
            try {
                return request.apply(leader()).get(REQUEST_SECONDS, TimeUnit.SECONDS);
            } catch (ExecutionException e) {
                if (e.getCause() == null
                        || !LEADER_CHANGED.contains(e.getCause().getClass())
                        || System.nanoTime() - end > 0) {
                    throw e;
                }
                TimeUnit.MILLISECONDS.sleep(10); // during a transfer, the leader refuses commands
            }
        }
    }

    /**
     * Creates the {@link Leadership} for a {@link LoadGenerator}. Whenever it needs a leader, it waits until one has
     * committed {@code probe}, and then gets a client for that node from {@code clients}.
     */
    public Leadership leadership(Bytes probe, Function<RaftNode, Client> clients) throws Exception {
        Callable<Client> election =
                () -> clients.apply(ask(leader -> leader.propose(probe).thenApply(result -> leader)));
        return new Leadership(election.call(), election);
    }

    /** Like {@link #leadership}, with clients that always propose this command. */
    public Leadership writes(Bytes command) throws Exception {
        return writes(number -> command);
    }

    /** Like {@link #leadership}, with clients that get the command for each request number from {@code commands}. */
    public Leadership writes(LongFunction<Bytes> commands) throws Exception {
        return leadership(commands.apply(0), leader -> Client.of(number -> leader.propose(commands.apply(number))));
    }

    /** Sets a lease of {@link #LEASE_MILLIS} (diss. 6.4.1), with which the leader answers reads without messages. */
    public void grantLease() throws InterruptedException, ExecutionException, TimeoutException {
        ask(leader -> {
            NodeStatus status = leader.status();
            return leader.administration()
                    .changeMembership(
                            status.configuration().withLeaseMillis(LEASE_MILLIS), status.configurationIndex());
        });
    }

    /** Waits until all nodes have applied the whole log of the leader. */
    public void awaitAllApplied() throws InterruptedException {
        await("all nodes to apply the log", () -> {
            long last = leader().status().lastIndex();
            return nodes().stream().allMatch(node -> node.status().lastApplied() == last);
        });
    }

    /** Waits for a condition, which {@code what} names in the error. */
    public void await(String what, BooleanSupplier condition) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (!condition.getAsBoolean()) {
            requireNoFailure();
            if (System.nanoTime() > end) {
                throw new IllegalStateException("still waiting for " + what + " after " + TIMEOUT_SECONDS + " s");
            }
            TimeUnit.MILLISECONDS.sleep(5);
        }
    }

    @Override
    public void close() {
        running.values().forEach(Adapters.Started::close);
        running.clear();
    }
}
