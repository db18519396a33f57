package io.raftkit.system.matrix;

import dagger.BindsInstance;
import dagger.Component;
import io.raftkit.NodeOptions;
import io.raftkit.RaftModule;
import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.spi.LogStore;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.Transport;
import jakarta.inject.Singleton;
import java.util.Optional;

/** The dimension of ways to build a node. */
enum Wiring {
    BUILDER {
        @Override
        RaftNode build(Cell cell, Host host, StateMachine machine, NodeOptions options) {
            RaftNodeBuilder builder = RaftNode.builder()
                    .autoInit()
                    .id(options.id())
                    .members(options.members())
                    .stateMachine(machine)
                    .log(cell.log().create(host))
                    .transport(cell.network().create(host));
            cell.snapshots().create(host).ifPresent(builder::snapshots);
            options.settings().accept(builder);
            return builder.build();
        }
    },

    /** Each adapter comes from a component with its own module, so that no combination needs a component. */
    DAGGER {
        @Override
        RaftNode build(Cell cell, Host host, StateMachine machine, NodeOptions options) {
            LogStore log = cell.log().inject(host);
            Transport transport = cell.network().inject(host, options);
            Optional<SnapshotStore> snapshots = cell.snapshots().inject(host);
            return snapshots.isPresent()
                    ? DaggerWiring_WithSnapshots.factory()
                            .create(options, machine, log, snapshots.get(), transport)
                            .node()
                    : DaggerWiring_WithoutSnapshots.factory()
                            .create(options, machine, log, transport)
                            .node();
        }
    },
    /** One of the groups of a host, which {@link HostedNode} starts. */
    ON_HOST {
        @Override
        RaftNode build(Cell cell, Host host, StateMachine machine, NodeOptions options) {
            throw new UnsupportedOperationException("a host builds its nodes itself");
        }
    };

    /** Builds a lone node. */
    abstract RaftNode build(Cell cell, Host host, StateMachine machine, NodeOptions options);

    @Singleton
    @Component(modules = RaftModule.class)
    interface WithSnapshots {
        RaftNode node();

        @Component.Factory
        interface Factory {
            WithSnapshots create(
                    @BindsInstance NodeOptions options,
                    @BindsInstance StateMachine machine,
                    @BindsInstance LogStore log,
                    @BindsInstance SnapshotStore snapshots,
                    @BindsInstance Transport transport);
        }
    }

    @Singleton
    @Component(modules = RaftModule.class)
    interface WithoutSnapshots {
        RaftNode node();

        @Component.Factory
        interface Factory {
            WithoutSnapshots create(
                    @BindsInstance NodeOptions options,
                    @BindsInstance StateMachine machine,
                    @BindsInstance LogStore log,
                    @BindsInstance Transport transport);
        }
    }
}
