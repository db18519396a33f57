package io.raftkit.examples.dagger;

import dagger.BindsInstance;
import dagger.Component;
import io.raftkit.NodeOptions;
import io.raftkit.RaftModule;
import io.raftkit.RaftNode;
import io.raftkit.snapshot.FileSnapshotModule;
import io.raftkit.snapshot.SnapshotDirectory;
import io.raftkit.storage.mapdb.DataDirectory;
import io.raftkit.storage.mapdb.MapDbStorageModule;
import io.raftkit.transport.netty.NettyTransportModule;
import jakarta.inject.Singleton;
import java.nio.file.Path;

/**
 * A durable key-value node, with one Dagger module each for its log, snapshots, transport and state machine.
 *
 * <pre>{@code
 * try (RaftNode node = KeyValueApp.create(
 *                 NodeOptions.of("n1", "n1=host1:7000", "n2=host2:7000", "n3=host3:7000"), Path.of("data"))
 *         .node()
 *         .start()) {
 *     ...
 * }
 * }</pre>
 *
 * <p>Without a log, a transport or a state machine this does not compile, and Dagger names the missing type.
 */
@Singleton
@Component(
        modules = {
            RaftModule.class,
            MapDbStorageModule.class, // or MemoryLogModule
            FileSnapshotModule.class, // or MemorySnapshotModule, or none
            NettyTransportModule.class, // or MemoryTransportModule
            KeyValueModule.class
        })
public interface KeyValueApp {
    /** The node, which is a singleton and not started yet. */
    RaftNode node();

    /** Creates a node with its log and snapshots below {@code data}. */
    static KeyValueApp create(NodeOptions options, Path data) {
        return DaggerKeyValueApp.factory().create(options, data.resolve("log"), data.resolve("snapshots"));
    }

    /** Takes the values that differ between nodes. */
    @Component.Factory
    interface Factory {
        KeyValueApp create(
                @BindsInstance NodeOptions options,
                @BindsInstance @DataDirectory Path log,
                @BindsInstance @SnapshotDirectory Path snapshots);
    }
}
