package io.raftkit.testkit.upgrade.run;

import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.Endpoint;
import io.raftkit.model.Incarnation;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftConfig;
import io.raftkit.phrases.Causes;
import io.raftkit.runtime.SkippingLoops;
import io.raftkit.spi.Admission;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.StateMachine;
import io.raftkit.testkit.simulation.environment.LocalClock;
import io.raftkit.testkit.simulation.environment.SkippedTime;
import io.raftkit.testkit.simulation.environment.VirtualLoops;
import io.raftkit.testkit.simulation.environment.VirtualTime;
import io.raftkit.testkit.upgrade.run.Server.Deployment;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs nodes in virtual time. Their stores are in memory, and survive restarts. Letting time pass throws as soon as a
 * node has failed.
 */
final class Servers implements AutoCloseable {
    static final List<NodeId> FOUNDERS =
            Stream.of("n1", "n2", "n3").map(NodeId::of).toList();

    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final Duration POLL = Duration.ofMillis(20);
    private static final long JITTER_NANOS = 1_000_000;

    private final VirtualTime time = new VirtualTime();
    private final LocalClock clock = new LocalClock(time, 0, 0, 1, () -> 0, () -> 0);
    private final SkippedTime skipped = new SkippedTime();
    private final String directory = "upgrade-" + UUID.randomUUID();
    private final Map<NodeId, MemoryLogStore> logs = new TreeMap<>();
    private final Map<NodeId, Deployment> deployed = new TreeMap<>();
    private final Map<NodeId, Server> running = new TreeMap<>();
    private final SplittableRandom random;
    private final RaftConfig config;
    private final Journal journal;
    private final MemoryNetwork network;

    /**
     * Whether nodes save a checkpoint, a copy of their state, when they stop cleanly. In a run without snapshots they
     * do not, so that they replay the log as after a crash, and the results of that replay are compared.
     */
    private final boolean savesCheckpoints;

    private boolean isCrashing;
    private long skippedMillis;

    /** Event loops that tell a closing node whether to imitate a crash, in which case it saves no copy of its state. */
    private final class CrashingLoops implements SkippingLoops {
        private final VirtualLoops loops;

        CrashingLoops(NodeId id) {
            loops = loops().following(skipped, id);
        }

        @Override
        public boolean isCrashing() {
            return isCrashing || !savesCheckpoints;
        }

        @Override
        public void connect(LongFunction<CompletableFuture<?>> skipTo) {
            loops.connect(skipTo);
        }

        @Override
        public EventLoop open(String name) {
            return loops.open(name);
        }

        @Override
        public void close() {
            loops.close();
        }
    }

    Servers(SplittableRandom random, boolean compacts, Journal journal) {
        this.random = random;
        this.config = compacts ? RaftConfig.builder().trailingEntries(0).build() : RaftConfig.DEFAULTS;
        this.journal = journal;
        this.savesCheckpoints = compacts;
        this.network = new MemoryNetwork(loops().open("network"));
    }

    VirtualLoops loops() {
        return new VirtualLoops(time, VirtualTime.Owner.SIMULATION, clock, random.split(), JITTER_NANOS);
    }

    /**
     * The log store of a node. Its {@link Incarnation} (identity) is derived from the id. Ids, addresses and
     * incarnations must not change, because recorded samples contain them.
     */
    MemoryLogStore log(NodeId id) {
        return logs.computeIfAbsent(
                id,
                any -> MemoryLogStore.of(new Incarnation(new UUID(1, id.value().hashCode()))));
    }

    private static Endpoint endpoint(NodeId id) {
        return new Endpoint(id, "memory:" + id);
    }

    MemoryNetwork network() {
        return network;
    }

    List<Server> running() {
        return List.copyOf(running.values());
    }

    /** The version that each node was last started with, also for nodes that are down. */
    Map<NodeId, Deployment> deployed() {
        return new TreeMap<>(deployed);
    }

    /** Starts a node, unless it is running. A node that is not an initial member joins the cluster. */
    void start(NodeId id, Deployment deployment) {
        if (running.containsKey(id)) {
            return;
        }
        deployed.put(id, deployment);
        String name = Server.name(id, deployment);
        Endpoint[] founders = FOUNDERS.stream().map(Servers::endpoint).toArray(Endpoint[]::new);
        RaftNodeBuilder builder = FOUNDERS.contains(id)
                ? RaftNode.builder().id(id).members(List.of(founders)).autoInit()
                : RaftNode.builder().id(id).join(endpoint(id), founders);
        try {
            StateMachine machine = deployment.version().machines().apply(directory + "/" + id);
            RaftNode node = builder.stateMachine(journal.observe(name, deployment.isNew(), machine))
                    .applicationVersion(deployment.version().number())
                    .holdVersion(deployment.isHeld())
                    .log(log(id))
                    .transport(network.transport(id))
                    .admission(Admission.ANY)
                    .config(config)
                    .loops(new CrashingLoops(id))
                    .random(random.split())
                    .build();
            running.put(id, new Server(node, machine, deployment));
            node.start();
        } catch (RuntimeException e) {
            stop(id);
            deployment.fail(name + " does not start", e);
        }
    }

    /** Stops a node, if it runs. */
    void stop(NodeId id) {
        Optional.ofNullable(running.remove(id)).ifPresent(Server::close);
    }

    /** Ends a node as if it had crashed: it saves no copy of its state, as it may at a clean stop. */
    void crash(NodeId id) {
        isCrashing = true;
        stop(id);
        isCrashing = false;
    }

    /** The timestamp that a command would get now. */
    long timeOfLog() {
        return clock.currentTimeMillis() + skippedMillis;
    }

    /** Advances the time of the log to at least {@code timestamp}, and returns the skipped milliseconds. */
    long skipTo(long timestamp) {
        long millis = Math.max(timestamp, timeOfLog()) - timeOfLog();
        skippedMillis += millis;
        skipped.skip(Duration.ofMillis(millis));
        return millis;
    }

    void pass(Duration duration) {
        long end = time.now() + duration.toNanos();
        while (time.next() <= end) {
            time.step();
        }
        time.advanceTo(end);
        journal.requireAgreement();
        for (Server server : running.values()) {
            server.node().failure().ifPresent(cause -> server.deployment().fail(server + " has stopped", cause));
        }
    }

    /** Lets time pass until the condition holds, at most {@link #MAX_WAIT}, and returns whether it does. */
    boolean reach(BooleanSupplier condition) {
        long end = time.now() + MAX_WAIT.toNanos();
        do {
            pass(POLL);
        } while (!condition.getAsBoolean() && time.now() < end);
        return condition.getAsBoolean();
    }

    void await(String what, BooleanSupplier condition) {
        if (reach(condition)) {
            return;
        }
        for (Server server : running.values()) {
            if (server.deployment().isNew() && server.node().health().cause() == NodeHealth.Cause.REPLICAS_DIFFER) {
                throw new Refusal(server + " is outvoted, which stops the rollout:" + problems(), null);
            }
        }
        throw new AssertionError("waited in vain for " + what + ":" + problems());
    }

    /** Waits for a request, and returns the cause if it fails. */
    Optional<Throwable> failureOf(String what, CompletableFuture<?> request) {
        await(what, request::isDone);
        return request.handle((result, failure) -> Optional.ofNullable(failure))
                .join()
                .map(Causes::of);
    }

    /** Waits until all running nodes are voters, report that they are ready, and have applied the same, whole log. */
    void settle() {
        await("all nodes to apply the log", () -> {
            long last = running.values().stream()
                    .mapToLong(server -> server.node().status().lastIndex())
                    .reduce(journal.lastIndex(), Math::max);
            return running.values().stream()
                    .map(Server::node)
                    .allMatch(node -> node.status().lastApplied() == last
                            && node.status().configuration().isVoter(node.id())
                            && node.health().isReady());
        });
    }

    /** For failure messages: a line for each running node with its progress, health and reported risks. */
    String problems() {
        return running.values().stream()
                .map(server -> "\n  %s has applied %d of %d entries. %s %s"
                        .formatted(
                                server,
                                server.node().status().lastApplied(),
                                server.node().status().lastIndex(),
                                server.node().health().reason(),
                                server.node().risks()))
                .collect(Collectors.joining());
    }

    @Override
    public void close() {
        deployed.keySet().forEach(this::stop);
    }
}
