package io.raftkit.testkit.cluster;

import io.raftkit.RaftNodeBuilder;
import io.raftkit.model.NodeId;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.Transport;
import io.raftkit.testkit.simulation.environment.SkippedTime;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** How the parts of a node are created: the choices of a {@link TestClusterBuilder}, with its defaults filled in. */
record NodeRecipe<S>(
        PerNode<S> stateMachines,
        Function<? super S, ? extends StateMachine> wrapper,
        PerNode<? extends LogStore> logs,
        PerNode<? extends SnapshotStore> snapshots,
        PerNode<? extends Transport> transports,
        BiConsumer<NodeId, RaftNodeBuilder> settings,
        SkippedTime time) {}
