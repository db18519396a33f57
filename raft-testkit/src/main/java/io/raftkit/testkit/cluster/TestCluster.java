package io.raftkit.testkit.cluster;

import io.raftkit.RaftNode;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.spi.StateMachine;
import io.raftkit.testkit.simulation.environment.SkippedTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Real nodes with your state machine in the process of a test, on threads and in real time. They are named {@code n1},
 * {@code n2} and so on. Logs, snapshots and the network are in memory, unless the {@linkplain #builder builder} is
 * given others.
 *
 * <pre>
 * &#64;AutoClose // JUnit closes it after each test; try-with-resources works, too
 * final TestCluster&lt;Counter&gt; cluster = TestCluster.start(3, Counter::new);
 *
 * &#64;Test
 * void sumSurvivesTheLeader() throws Exception {
 *     RaftNode first = cluster.leader();
 *     first.propose(Bytes.utf8("5")).get();
 *     cluster.crash(first.id());
 *     assertThat(cluster.leader().query(Bytes.EMPTY).get().toUtf8()).isEqualTo("5");
 * }
 * </pre>
 *
 * <p>Use it to test code that calls a node. To search for faults in a state machine or an adapter, use {@code
 * Simulation}, which tries far more failures, and repeats exactly.
 *
 * <p>The nodes have the timeouts of production, so the leader changes unasked only if the process pauses for a second.
 * A test that must pass even then sends its commands through a {@link io.raftkit.Session}.
 *
 * <p>A method that waits throws an {@link AssertionError} with the state of each node after the {@linkplain
 * TestClusterBuilder#waitLimit limit}. If a node fails, for example because its state machine throws, those methods and
 * {@link #close} throw one with that cause, unless the test expects the failure by {@link #awaitFailure}. An id that
 * the cluster does not have causes an {@link IllegalArgumentException}, and any use after {@code close} an {@link
 * IllegalStateException}. All methods may be called from any thread, except from those of the nodes.
 *
 * @param <S> the type of the state machine
 */
public final class TestCluster<S> implements AutoCloseable {
    private static final long POLL_MILLIS = 2;

    private final Map<NodeId, TestNode<S>> nodes = new LinkedHashMap<>();
    private final Set<NodeId> isolated = ConcurrentHashMap.newKeySet();
    private final Duration waitLimit;
    private final SkippedTime skipped;
    private volatile boolean isClosed;

    TestCluster(List<Endpoint> members, NodeRecipe<S> recipe, Duration waitLimit) {
        this.waitLimit = waitLimit;
        this.skipped = recipe.time();
        members.forEach(member -> nodes.put(member.id(), new TestNode<>(member.id(), members, recipe, isolated)));
    }

    /**
     * Starts a cluster in memory, and waits until it has a leader.
     *
     * @param size the number of nodes, at least 1
     * @param stateMachines creates a new state machine each time a node starts
     */
    public static <S extends StateMachine> TestCluster<S> start(int size, Supplier<S> stateMachines) {
        return TestCluster.<S>builder(size, id -> stateMachines.get()).start();
    }

    /**
     * Returns a builder for a cluster with other settings, stores or transports.
     *
     * @param size the number of nodes, at least 1
     * @param stateMachines creates a new state machine each time a node starts. One that is {@link AutoCloseable}, such
     *     as a state on disk, is closed after its node
     */
    public static <S extends StateMachine> TestClusterBuilder<S> builder(int size, PerNode<S> stateMachines) {
        return new TestClusterBuilder<>(size, stateMachines, machine -> machine);
    }

    /**
     * Returns a builder for a cluster whose state machines are wrapped for their nodes, while {@link #stateMachine}
     * returns your own object. For a typed state machine:
     *
     * <pre>{@code
     * TestCluster<Bank> cluster = TestCluster.builder(3, id -> new Bank(), protocol::stateMachine).start();
     * }</pre>
     *
     * @param size the number of nodes, at least 1
     * @param stateMachines as for {@link #builder(int, PerNode)}
     * @param wrapper returns the state machine that the node gets
     */
    public static <S> TestClusterBuilder<S> builder(
            int size, PerNode<S> stateMachines, Function<? super S, ? extends StateMachine> wrapper) {
        return new TestClusterBuilder<>(size, stateMachines, wrapper);
    }

    /** Starts all nodes, and waits until each is a member that can vote. If that fails, closes them. */
    TestCluster<S> startAll() {
        // Chosen at random, so that no test comes to rely on one first leader.
        int favourite = ThreadLocalRandom.current().nextInt(nodes.size());
        List<HeadStart> headStarts = new ArrayList<>();
        try {
            for (TestNode<S> node : nodes.values()) {
                HeadStart headStart = new HeadStart(headStarts.size() == favourite);
                headStarts.add(headStart);
                node.start(headStart);
            }
            awaitApplied();
            headStarts.forEach(HeadStart::end);
            return this;
        } catch (RuntimeException | Error e) {
            closeNodes().forEach(e::addSuppressed);
            throw e;
        }
    }

    /**
     * Waits for a leader that is not isolated, and that all running and connected members follow.
     *
     * @throws AssertionError at once if too many nodes are stopped or isolated to elect one
     */
    public RaftNode leader() {
        return awaitValue("a leader", () -> {
            Connected now = connectedMajority();
            return now.leader().map(leader -> now.node(leader.id()));
        });
    }

    /** Waits for the {@link #leader}, and returns the other members that run and are not isolated. */
    public List<RaftNode> followers() {
        RaftNode leader = leader();
        Configuration configuration = leader.status().configuration();
        return nodes().stream()
                .filter(node -> !node.equals(leader) && !isolated.contains(node.id()))
                .filter(node -> configuration.member(node.id()).isPresent())
                .toList();
    }

    /** The nodes that run, isolated or not, in the order of their numbers. */
    public List<RaftNode> nodes() {
        requireOpen();
        return nodes.values().stream().flatMap(node -> node.running().stream()).toList();
    }

    /**
     * A node that runs. After a restart, it is a new object.
     *
     * @throws IllegalStateException if it does not run
     */
    public RaftNode node(NodeId id) {
        return testNode(id).node();
    }

    /**
     * The state machine of a node that runs. The node changes it on a thread of its own: call {@link #awaitApplied}
     * before you read it, and propose nothing meanwhile.
     *
     * @throws IllegalStateException if the node does not run
     */
    public S stateMachine(NodeId id) {
        return testNode(id).stateMachine();
    }

    /**
     * Ends a node as if its process were killed. It sends nothing more, so a leader does not transfer leadership: the
     * other nodes see its connections close, and elect a new leader. Its pending requests fail.
     *
     * <p>Its stores and its state machine are closed, and keep all that was written. {@code Simulation} and {@code
     * DurableStateMachineContract} also test a loss of power.
     *
     * @throws IllegalStateException if it does not run
     */
    public void crash(NodeId id) {
        testNode(id).crash();
    }

    /**
     * Closes a node as {@link RaftNode#close} does: a leader first transfers leadership.
     *
     * @throws IllegalStateException if it does not run
     */
    public void stop(NodeId id) {
        testNode(id).stop();
    }

    /**
     * Starts a node again, with a new state machine, on the log and the snapshots that it had. Does not wait until it
     * has caught up: {@link #awaitApplied} does. If it cannot start, this throws what {@link RaftNode#start} throws,
     * and you can try again.
     *
     * @return the new node
     * @throws IllegalStateException if it still runs
     */
    public RaftNode restart(NodeId id) {
        return testNode(id).start(null);
    }

    /**
     * Drops all messages between a node and the others until {@link #heal}, with any transport, and also after a
     * restart. The node is not told: a leader believes that it leads for up to an election timeout.
     */
    public void isolate(NodeId id) {
        isolated.add(testNode(id).id());
    }

    /** Connects all isolated nodes again. */
    public void heal() {
        requireOpen();
        isolated.clear();
    }

    /**
     * At once advances the clock that timestamps log entries, also for nodes that start later. Timers that become due
     * fire soon afterwards: {@link #await} their effect. Sessions and elections do not notice it, because they count
     * real time.
     *
     * @param time up to 100 years in all
     */
    public void pass(Duration time) {
        List<RaftNode> running = nodes();
        Map<NodeId, CompletableFuture<?>> confirmations = skipped.skip(time);
        for (RaftNode node : running) {
            CompletableFuture<?> confirmed = confirmations.get(node.id());
            if (confirmed == null) {
                throw new IllegalStateException(
                        "configure(..) has replaced the loops of " + node.id() + ", so its time cannot be moved");
            }
            await(
                    "the time to pass at " + node.id(),
                    () -> confirmed.isDone() || !node.health().isLive());
        }
    }

    /**
     * Waits until all running and connected members have applied the leader's log. Their state machines then contain
     * every command that was answered before this call.
     *
     * @throws AssertionError at once if too many nodes are stopped or isolated to elect a leader
     */
    public void awaitApplied() {
        // Read the leader's last index once for each term: the log may keep growing, and a new leader may truncate it.
        Map<Long, Long> ends = new HashMap<>();
        await("all connected members to apply the leader's log", () -> {
            Connected now = connectedMajority();
            return now.leader()
                    .filter(leader -> now.membersHaveApplied(leader, endOfLog(leader, ends)))
                    .isPresent();
        });
    }

    private static long endOfLog(NodeStatus leader, Map<Long, Long> ends) {
        return ends.computeIfAbsent(leader.term(), term -> leader.lastIndex());
    }

    /**
     * Waits until a node has failed, which then does not fail the test. The node is closed, and can be restarted.
     * Failures of other nodes do not end this wait: call it for each node that you expect to fail.
     *
     * @return what {@link RaftNode#failure} returns
     * @throws IllegalStateException if the node was stopped without having failed
     */
    public Throwable awaitFailure(NodeId id) {
        TestNode<S> node = testNode(id);
        node.requireRunningOrFailed();
        return poll("a failure of " + id, node::takeFailure);
    }

    /**
     * Waits until a condition holds, which is checked every few milliseconds. An exception from it ends the wait.
     *
     * @param what completes the message "waited in vain for ..."
     */
    public void await(String what, BooleanSupplier condition) {
        awaitValue(what, () -> condition.getAsBoolean() ? Optional.of(true) : Optional.empty());
    }

    private <T> T awaitValue(String what, Supplier<Optional<T>> attempt) {
        return poll(what, () -> {
            nodes.values().forEach(TestNode::requireNoFailure);
            return attempt.get();
        });
    }

    private <T> T poll(String what, Supplier<Optional<T>> attempt) {
        long begun = System.nanoTime();
        while (true) {
            requireOpen();
            boolean isLast = Duration.ofNanos(System.nanoTime() - begun).compareTo(waitLimit) >= 0;
            Optional<T> value = attempt.get();
            if (value.isPresent()) {
                return value.get();
            }
            if (isLast) {
                throw new AssertionError("waited " + waitLimit.toMillis() + " ms in vain for " + what + ":\n" + this);
            }
            try {
                Thread.sleep(POLL_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new AssertionError("interrupted while waiting for " + what + ":\n" + this, e);
            }
        }
    }

    private Connected connectedMajority() {
        Connected now = new Connected(
                nodes().stream().filter(node -> !isolated.contains(node.id())).toList());
        if (!now.mayElect()) {
            // If a node has failed, report that instead: it is the likely reason for the missing majority.
            nodes.values().forEach(TestNode::requireNoFailure);
            throw new AssertionError("there can be no leader, because no majority runs and is connected:\n" + this);
        }
        return now;
    }

    private TestNode<S> testNode(NodeId id) {
        requireOpen();
        TestNode<S> node = nodes.get(id);
        if (node == null) {
            throw new IllegalArgumentException("the cluster has no node " + id + ", only " + nodes.keySet());
        }
        return node;
    }

    private void requireOpen() {
        if (isClosed) {
            throw new IllegalStateException("the cluster is closed");
        }
    }

    /**
     * Closes all nodes with their stores, transports and threads. Further calls do nothing. Does not wait for
     * followers: call {@link #awaitApplied} first to learn whether they fail at the last commands.
     *
     * @throws AssertionError if a node has failed and the test did not {@linkplain #awaitFailure expect} it, or if a
     *     part of a node cannot be closed
     */
    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        List<AssertionError> problems = closeNodes();
        nodes.values().forEach(node -> node.unexpectedFailure().ifPresent(problems::add));
        if (!problems.isEmpty()) {
            problems.stream().skip(1).forEach(problems.getFirst()::addSuppressed);
            throw problems.getFirst();
        }
    }

    /** Closes all nodes and returns the errors. Crashes them, because leadership transfers would only add delay. */
    private List<AssertionError> closeNodes() {
        isClosed = true;
        List<AssertionError> problems = new ArrayList<>();
        nodes.values().forEach(node -> node.close().ifPresent(problems::add));
        return problems;
    }

    /** One line for each node, with its role, term and log. */
    @Override
    public String toString() {
        return nodes.values().stream().map(TestNode::toString).collect(Collectors.joining("\n"));
    }
}
