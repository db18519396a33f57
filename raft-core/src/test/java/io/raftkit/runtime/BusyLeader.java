package io.raftkit.runtime;

import io.raftkit.RaftNode;
import io.raftkit.error.OverloadedException;
import io.raftkit.fixtures.ForwardingLoop;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.NodeId;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.StateMachine;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Three nodes in virtual time. n1 leads, and each of its loops can be busy while time passes for the others. */
final class BusyLeader {
    final VirtualCluster cluster = new VirtualCluster();

    /** While set, the loops for queries begin no task. */
    boolean areQueryLoopsHeld;

    private final List<Loop> loops = new ArrayList<>();

    private final class Loop extends ForwardingLoop {
        private final String name;
        private final Queue<Runnable> tasks = new ArrayDeque<>();
        private boolean isBusy;

        Loop(String name) {
            super(cluster.loop);
            this.name = name;
            loops.add(this);
        }

        @Override
        public EventLoop open(String other) {
            return new Loop(other);
        }

        @Override
        public void execute(Runnable task) {
            tasks.add(task);
            super.execute(this::drain);
        }

        @Override
        public void schedule(long delayNanos, Runnable task) {
            super.schedule(delayNanos, () -> execute(task));
        }

        void drain() {
            while (!isBusy && !tasks.isEmpty() && !(areQueryLoopsHeld && name.endsWith("-query"))) {
                isBusy = true;
                tasks.remove().run();
                isBusy = false;
            }
        }
    }

    /** {@code machines} gets the id of each node. */
    RaftNode start(Function<String, StateMachine> machines) {
        for (String id : List.of("n1", "n2", "n3")) {
            cluster.start(
                    id,
                    node -> node.members("n1=a", "n2=b", "n3=c")
                            .loops(new Loop(id))
                            .stateMachine(machines.apply(id)));
        }
        cluster.awaitLeaderOtherThan("n1");
        cluster.get(cluster.leader().administration().transferLeadership(NodeId.of("n1")));
        cluster.pass(VirtualCluster.ELECTION_TIMEOUT);
        return cluster.node("n1");
    }

    void releaseQueryLoops() {
        areQueryLoopsHeld = false;
        List.copyOf(loops).forEach(Loop::drain);
    }

    static boolean isRefused(CompletableFuture<?> request) {
        return failureOf(request) instanceof OverloadedException refusal && refusal.isBacklog();
    }

    static @Nullable Throwable failureOf(CompletableFuture<?> request) {
        return request.isCompletedExceptionally()
                ? request.handle((result, failure) ->
                                failure instanceof CompletionException ? failure.getCause() : failure)
                        .join()
                : null;
    }
}
