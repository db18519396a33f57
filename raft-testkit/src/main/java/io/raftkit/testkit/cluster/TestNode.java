package io.raftkit.testkit.cluster;

import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One node of a {@link TestCluster} through all its restarts, and any failure of it that the test has not yet expected.
 */
final class TestNode<S> {
    private final NodeId id;
    private final List<Endpoint> members;
    private final NodeRecipe<S> recipe;
    private final Set<NodeId> isolated;

    /**
     * The node as last started; null once this class has closed it. If not null, the node may still have failed or been
     * closed by the test.
     */
    private volatile @Nullable NodeRun<S> run;

    /** The first failure from an earlier start of the node, until the test accepts it through {@link #takeFailure}. */
    private volatile @Nullable Throwable earlierFailure;

    TestNode(NodeId id, List<Endpoint> members, NodeRecipe<S> recipe, Set<NodeId> isolated) {
        this.id = id;
        this.members = members;
        this.recipe = recipe;
        this.isolated = isolated;
    }

    NodeId id() {
        return id;
    }

    /** Starts the node; {@code random} is null for the default. */
    synchronized RaftNode start(@Nullable RandomGenerator random) {
        if (running().isPresent()) {
            throw new IllegalStateException(id + " still runs: crash or stop it before you restart it");
        }
        end();
        RaftNodeBuilder builder = RaftNode.builder().id(id).members(members).autoInit();
        NodeRun<S> started = NodeRun.start(id, random == null ? builder : builder.random(random), recipe, isolated);
        run = started;
        return started.node();
    }

    Optional<RaftNode> running() {
        return liveRun().map(NodeRun::node);
    }

    RaftNode node() {
        return requireRunning().node();
    }

    S stateMachine() {
        return requireRunning().stateMachine();
    }

    private Optional<NodeRun<S>> liveRun() {
        return Optional.ofNullable(run).filter(last -> last.node().health().isLive());
    }

    private NodeRun<S> requireRunning() {
        return liveRun()
                .orElseThrow(() -> failure()
                        .map(cause -> new IllegalStateException(id + " has failed: " + cause, cause))
                        .orElseGet(() -> new IllegalStateException(id + " does not run: restart it first")));
    }

    synchronized void crash() {
        requireRunning().transport().cut();
        end();
    }

    synchronized void stop() {
        requireRunning();
        end();
    }

    /** Crashes the node if it runs, and returns the error if it cannot be closed. */
    synchronized Optional<AssertionError> close() {
        liveRun().ifPresent(last -> last.transport().cut());
        try {
            end();
            return Optional.empty();
        } catch (RuntimeException e) {
            return Optional.of(new AssertionError(id + " cannot be closed: " + e, e));
        }
    }

    private void end() {
        NodeRun<S> last = run;
        if (last != null) {
            try {
                last.close();
            } finally {
                earlierFailure = failure().orElse(null);
                run = null;
            }
        }
    }

    private Optional<Throwable> failure() {
        Optional<Throwable> present =
                Optional.ofNullable(run).flatMap(last -> last.node().failure());
        return Optional.ofNullable(earlierFailure).or(() -> present);
    }

    synchronized void requireRunningOrFailed() {
        if (running().isEmpty() && failure().isEmpty()) {
            throw new IllegalStateException(id + " does not run, so it cannot fail: restart it first");
        }
    }

    /**
     * Returns the node's failure, if any, which then counts as expected. Closes the node if it is no longer running.
     */
    synchronized Optional<Throwable> takeFailure() {
        Optional<Throwable> failure = failure();
        if (failure.isPresent()) {
            if (running().isEmpty()) {
                end();
            }
            earlierFailure = null;
        }
        return failure;
    }

    void requireNoFailure() {
        Optional<AssertionError> error = unexpectedFailure();
        if (error.isPresent()) {
            throw error.get();
        }
    }

    Optional<AssertionError> unexpectedFailure() {
        return failure()
                .map(cause -> new AssertionError(
                        id + " has failed; if the test expects that, call awaitFailure: " + cause, cause));
    }

    @Override
    public String toString() {
        String state = running()
                .map(node -> describe(node.status()))
                .orElseGet(() -> failure().map(cause -> "failed with " + cause).orElse("stopped"));
        return id + ": " + (isolated.contains(id) ? "isolated, " : "") + state;
    }

    private static String describe(NodeStatus status) {
        return status.role().name().toLowerCase(Locale.ROOT) + " in term " + status.term() + ", "
                + (status.leader() == null ? "no leader" : "leader " + status.leader()) + ", last index "
                + status.lastIndex() + ", committed " + status.commitIndex() + ", applied " + status.lastApplied();
    }
}
