package io.raftkit.testkit.cluster;

import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.model.NodeId;
import io.raftkit.runtime.SkippingLoops;
import io.raftkit.runtime.ThreadEventLoops;
import io.raftkit.spi.Admission;
import io.raftkit.spi.EventLoop;
import io.raftkit.spi.EventLoops;
import io.raftkit.testkit.simulation.environment.SkippedTime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;

/** A node from one start to its end, with the state machine and transport that were created for that start. */
record NodeRun<S>(RaftNode node, S stateMachine, CuttableTransport transport) {
    /**
     * Creates the state machine, stores and transport, and starts the node. If that fails, closes all that was opened.
     */
    static <S> NodeRun<S> start(NodeId id, RaftNodeBuilder builder, NodeRecipe<S> recipe, Set<NodeId> isolated) {
        Deque<Object> opened = new ArrayDeque<>();
        try {
            S machine = create(id, "state machine", recipe.stateMachines(), opened);
            builder.stateMachine(recipe.wrapper().apply(machine))
                    .log(create(id, "log", recipe.logs(), opened))
                    .snapshots(create(id, "snapshot store", recipe.snapshots(), opened));
            CuttableTransport transport =
                    new CuttableTransport(id, create(id, "transport", recipe.transports(), opened), isolated);
            builder.admission(Admission.ANY); // a test's client port may have tokens
            recipe.settings().accept(id, builder.transport(transport).loops(new Loops(id, transport, recipe.time())));
            RaftNode node = builder.build();

            opened.clear(); // the node owns its stores and its transport from here on
            opened.push(machine);
            opened.push(node);
            node.start();
            if (!transport.isStarted()) {
                opened.push(transport);
                throw new IllegalStateException("configure(..) has replaced the transport of " + id
                        + ", so the cluster could not isolate it: use TestClusterBuilder.transport(..)");
            }
            return new NodeRun<>(node, machine, transport);
        } catch (RuntimeException | Error e) {
            for (Object part : opened) {
                try {
                    close(id, part);
                } catch (RuntimeException another) {
                    e.addSuppressed(another);
                }
            }
            throw e;
        }
    }

    private static <T> T create(NodeId id, String name, PerNode<T> parts, Deque<Object> opened) {
        T part;
        try {
            part = parts.create(id);
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException("the " + name + " of " + id + " cannot be created: " + e, e);
        }
        opened.push(Objects.requireNonNull(part, () -> "the " + name + " of " + id + " is null"));
        return part;
    }

    /** Closes the node, and then its state machine. */
    void close() {
        try {
            node.close();
        } finally {
            close(node.id(), stateMachine);
        }
    }

    private static void close(NodeId id, Object part) {
        if (part instanceof AutoCloseable closeable) {
            try {
                closeable.close();
            } catch (Exception e) {
                throw new IllegalStateException("a part of " + id + " cannot be closed: " + e, e);
            }
        }
    }

    /**
     * Event loops on ordinary threads. After {@link CuttableTransport#cut}, they report the node as crashing, so that
     * closing a leader does not wait for a leadership transfer.
     */
    private static final class Loops implements SkippingLoops {
        private final EventLoops threads = new ThreadEventLoops();
        private final NodeId id;
        private final CuttableTransport transport;
        private final SkippedTime time;

        Loops(NodeId id, CuttableTransport transport, SkippedTime time) {
            this.id = id;
            this.time = time;
            this.transport = transport;
        }

        @Override
        public void connect(LongFunction<CompletableFuture<?>> skipTo) {
            time.connect(id, skipTo);
        }

        @Override
        public boolean isCrashing() {
            return transport.isCut();
        }

        @Override
        public EventLoop open(String name) {
            return threads.open(name);
        }

        @Override
        public void await(CompletionStage<?> stage, Duration most) {
            if (!transport.isCut()) {
                threads.await(stage, most);
            }
        }

        @Override
        public boolean runWithin(Runnable task, Duration most) {
            return threads.runWithin(task, most);
        }

        @Override
        public boolean pause(Duration time) {
            return threads.pause(time);
        }

        @Override
        public void close() {
            threads.close();
        }
    }
}
