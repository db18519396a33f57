package io.raftkit.bench.cluster;

import io.raftkit.RaftNode;
import io.raftkit.RaftNodeBuilder;
import io.raftkit.bench.AdapterFactory;
import io.raftkit.model.NodeId;
import io.raftkit.spi.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The factories for the nodes of one cluster. Every RaftKit node of a benchmark is started here. */
public record Adapters(AdapterFactory log, AdapterFactory snapshots, AdapterFactory transport, AdapterFactory state) {
    private static final Logger LOG = LoggerFactory.getLogger(Adapters.class);
    private static final Duration SLOW_START = Duration.ofSeconds(20);

    /**
     * A running node.
     *
     * @param machine its state machine, which is closed after it
     */
    public record Started(RaftNode node, StateMachine machine) implements AutoCloseable {
        @Override
        public void close() {
            node.close();
            closeAll(List.of(machine));
        }
    }

    /** Finds the factories, see {@link AdapterKind#factory}. Equal names get one instance. */
    public static Adapters named(String log, String snapshots, String transport, String state) {
        Map<String, AdapterFactory> found = new HashMap<>();
        BiFunction<AdapterKind, String, AdapterFactory> find =
                (kind, name) -> found.merge(name, kind.factory(name), (first, second) -> first);
        return new Adapters(
                find.apply(AdapterKind.LOG, log),
                find.apply(AdapterKind.SNAPSHOTS, snapshots),
                find.apply(AdapterKind.TRANSPORT, transport),
                find.apply(AdapterKind.STATE, state));
    }

    /** TCP and disk, with a state that counts commands. */
    public static Adapters durable() {
        return named("mapdb", "file", "netty", "counter");
    }

    /** A copy with state machines that {@code machines} opens in their directories. */
    public Adapters withState(Function<Path, StateMachine> machines) {
        return new Adapters(log, snapshots, transport, new AdapterFactory() {
            @Override
            public StateMachine stateMachine(NodeId node, Path directory) {
                return machines.apply(directory);
            }
        });
    }

    /** Opens the adapters below {@code directory}, and starts a node with them. Closes them if that fails. */
    public Started start(RaftNodeBuilder builder, NodeId id, Path directory) throws Exception {
        List<Object> opened = new ArrayList<>();
        StartWatch watch = new StartWatch(SLOW_START, place -> LOG.warn("{} is still starting", id, place));
        try {
            StateMachine machine = kept(opened, state.stateMachine(id, below(directory, AdapterKind.STATE)));
            builder.stateMachine(machine)
                    .log(kept(opened, log.log(id, below(directory, AdapterKind.LOG))))
                    .snapshots(kept(opened, snapshots.snapshots(id, below(directory, AdapterKind.SNAPSHOTS))))
                    .transport(kept(opened, transport.transport(id, below(directory, AdapterKind.TRANSPORT))));
            RaftNode node = builder.build();
            opened = List.of(node, machine); // the node now closes the log, the snapshot store and the transport
            return new Started(node.start(), machine);
        } catch (Exception e) {
            try {
                closeAll(opened);
            } catch (IllegalStateException closing) {
                e.addSuppressed(closing);
            }
            throw e;
        } finally {
            watch.close();
        }
    }

    private static <T> T kept(List<Object> opened, T adapter) {
        opened.add(adapter);
        return adapter;
    }

    private static Path below(Path directory, AdapterKind kind) throws IOException {
        return Files.createDirectories(directory.resolve(kind.toString()));
    }

    private static void closeAll(List<?> parts) {
        for (Object part : parts) {
            if (part instanceof AutoCloseable closeable) {
                try {
                    closeable.close();
                } catch (Exception e) {
                    throw new IllegalStateException("cannot close " + part, e);
                }
            }
        }
    }
}
