package io.raftkit.system.planted;

import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.Snapshot;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.spi.CheckpointStore;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.StateMachine;
import io.raftkit.spi.Verifiable;
import io.raftkit.testkit.simulation.cluster.Extension;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Gives each simulated node a state of a fixed size, and a {@link FileSnapshotStore} on the disk of its log.
 *
 * @param logDirectory the directory of the log that was opened last
 */
record SnapshotsBesideLog(int stateBytes, Supplier<Path> logDirectory) implements Extension {
    @Override
    public Optional<StateMachine> stateMachine(GroupId group, NodeId node, Path directory) {
        return Optional.of(new StateMachine() {
            private Bytes state = Bytes.wrap(new byte[stateBytes]);

            @Override
            public Bytes apply(ApplyContext context, Bytes command) {
                state = Bytes.wrap(Arrays.copyOf(command.toByteArray(), stateBytes));
                return Bytes.EMPTY;
            }

            @Override
            public Bytes query(Bytes query) {
                return Bytes.EMPTY;
            }

            @Override
            public Capture capture() {
                return state::writeTo;
            }

            @Override
            public void restore(InputStream source) throws IOException {
                state = Bytes.wrap(source.readAllBytes());
            }
        });
    }

    @Override
    public SnapshotStore snapshots(GroupId group, NodeId node, SnapshotStore observed) {
        // Without a lock, which a crashed process would keep.
        SnapshotStore files = FileSnapshotStore.open(logDirectory.get().resolveSibling("snapshots"))
                .ofReplica();
        return (SnapshotStore)
                new Mirror(files, observed).wrap(files, SnapshotStore.class, CheckpointStore.class, Verifiable.class);
    }

    /** Copies each committed snapshot to the simulated store, which the oracles read. */
    private record Mirror(SnapshotStore files, SnapshotStore observed) {
        Object wrap(Object target, Class<?>... types) {
            return Proxy.newProxyInstance(getClass().getClassLoader(), types, (proxy, method, arguments) -> {
                try {
                    Object result = method.invoke(target, arguments);
                    return switch (method.getName()) {
                        case "begin", "receive" -> wrap(result, method.getReturnType());
                        case "commit" -> copy((Snapshot) result);
                        default -> result;
                    };
                } catch (InvocationTargetException e) {
                    throw e.getCause();
                }
            });
        }

        private Snapshot copy(Snapshot snapshot) throws IOException {
            try (InputStream source = files.open(snapshot);
                    SnapshotStore.Writer copy = observed.begin(snapshot.metadata())) {
                source.transferTo(copy.output());
                return copy.commit();
            }
        }
    }
}
