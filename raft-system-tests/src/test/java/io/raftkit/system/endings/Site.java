package io.raftkit.system.endings;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.fixtures.BareSnapshotStore;
import io.raftkit.fixtures.VirtualHosts;
import io.raftkit.memory.MemoryLogStore;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.spi.ForwardingStateMachine;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.StateMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The processes of one group in virtual time. Their stores survive a restart. */
final class Site implements AutoCloseable {
    private static final GroupId GROUP = GroupId.of("shop");

    enum Kind {
        NODES,
        /** Their snapshot store keeps no checkpoints. */
        NODES_ON_A_CUSTOM_STORE,
        /** The same store on hosts, which by default keep no checkpoints either. */
        HOSTS_ON_A_CUSTOM_STORE,
        /** The same store, but the hosts keep the checkpoints. */
        HOSTS_WITH_LOCAL_CHECKPOINTS
    }

    private record Running(RaftNode node, Runnable stop) {}

    final VirtualHosts world = new VirtualHosts();
    private final Kind kind;
    private final List<Endpoint> members;
    private final Path directory;
    private final Map<String, MemoryLogStore> logs = new HashMap<>();
    private final Map<String, SnapshotStore> stores = new HashMap<>();
    private final Map<String, Running> running = new TreeMap<>();
    private String dying = "";

    Site(Kind kind, List<String> ids, Path directory) {
        this.kind = kind;
        this.members = ids.stream().map(VirtualHosts::endpoint).toList();
        this.directory = directory;
    }

    void start(String id, StateMachine application, int version) {
        SnapshotStore store = stores.computeIfAbsent(
                id, any -> kind == Kind.NODES ? new MemorySnapshotStore() : new BareSnapshotStore());
        StateMachine machine = new ForwardingStateMachine(application) {
            @Override
            public Capture capture() {
                if (id.equals(dying)) {
                    throw new IllegalStateException("a killed process saves nothing");
                }
                return super.capture();
            }
        };
        if (kind == Kind.HOSTS_ON_A_CUSTOM_STORE || kind == Kind.HOSTS_WITH_LOCAL_CHECKPOINTS) {
            RaftHost host = world.start(world.builder(id)
                    .directory(directory.resolve(id))
                    .snapshots((group, incarnation) -> store)
                    .groups(group -> {
                        group.stateMachine(machine).applicationVersion(version);
                        if (kind == Kind.HOSTS_WITH_LOCAL_CHECKPOINTS) {
                            group.localCheckpoint(true);
                        }
                    }));
            RaftNode node = host.node(GROUP)
                    .orElseGet(() -> host.group(GROUP).members(members).start());
            running.put(id, new Running(node, host::close));
            return;
        }
        RaftNode node = RaftNode.builder()
                .autoInit()
                .id(NodeId.of(id))
                .members(members)
                .stateMachine(machine)
                .applicationVersion(version)
                .log(logs.computeIfAbsent(id, any -> new MemoryLogStore()))
                .snapshots(store)
                .transport(world.network.transport(NodeId.of(id)))
                .loops(world.loop)
                .random(new SplittableRandom(id.hashCode()))
                .build()
                .start();
        running.put(id, new Running(node, node::close));
    }

    void end(String id, boolean isKilled) {
        dying = isKilled ? id : "";
        Objects.requireNonNull(running.remove(id)).stop().run();
        dying = "";
        if (kind == Kind.HOSTS_ON_A_CUSTOM_STORE) {
            try (Stream<Path> files = Files.walk(directory.resolve(id))) {
                assertThat(files).noneMatch(file -> file.endsWith(".raft-checkpoint"));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    List<RaftNode> nodes() {
        return running.values().stream().map(Running::node).toList();
    }

    RaftNode leader() {
        return nodes().stream()
                .filter(node -> node.status().isLeader())
                .findAny()
                .orElseThrow();
    }

    @Override
    public void close() {
        List.copyOf(running.keySet()).forEach(id -> end(id, true));
    }
}
