package io.raftkit.system.damage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.raftkit.RaftNode;
import io.raftkit.cli.Main;
import io.raftkit.damage.StateDamage;
import io.raftkit.error.StorageException;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.RaftConfig;
import io.raftkit.model.Risk;
import io.raftkit.model.Snapshot;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.spi.StateMachine;
import io.raftkit.storage.mapdb.MapDbLogStore;
import io.raftkit.storage.mapdb.MapDbOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Lone nodes with the directories of a server, and ways to damage them. */
final class NodesOnDisk implements AutoCloseable {
    /** Long enough for a snapshot to link its table file. */
    static final String VALUE = "a" + noise(1) + "needle" + noise(2);

    static final MapDbOptions SMALL_SEGMENTS = MapDbOptions.defaults().withSegmentBytes(96 << 10);

    final VirtualCluster cluster = new VirtualCluster();
    private final Map<String, StateMachine> machines = new TreeMap<>();
    private final Path root;
    private final Kept kept;
    private final List<String> ids;

    /** Starts the nodes, and writes {@link #VALUE}. */
    NodesOnDisk(Path root, Kept kept, String... ids) {
        this.root = root;
        this.kept = kept;
        this.ids = List.of(ids);
        this.ids.forEach(this::start);
        write(VALUE);
    }

    /** Letters that RocksDB cannot compress. */
    private static String noise(int seed) {
        return new String(new SplittableRandom(seed).ints(40_000, 'A', 'y').toArray(), 0, 40_000);
    }

    RaftNode start(String id) {
        Path data = root.resolve(id);
        StateMachine machine = StateDamage.open(() -> kept.open(data.resolve("state")));
        try {
            RaftNode node = cluster.start(
                    id,
                    builder -> (ids.contains(id)
                                    ? builder.members(ids.stream()
                                            .map(VirtualCluster::endpoint)
                                            .toList())
                                    : builder.join(VirtualCluster.endpoint(id), VirtualCluster.endpoint(ids.get(0))))
                            .stateMachine(machine)
                            .config(RaftConfig.builder().trailingBytes(100_000).build())
                            .log(MapDbLogStore.open(data.resolve("log"), SMALL_SEGMENTS))
                            .snapshots(FileSnapshotStore.open(data.resolve("snapshots"))));
            machines.put(id, machine);
            return node;
        } catch (StorageException e) {
            close(machine);
            throw e;
        }
    }

    void stop(String id) {
        try {
            cluster.stop(id);
        } finally {
            close(Objects.requireNonNull(machines.remove(id)));
        }
    }

    private static void close(StateMachine machine) {
        if (machine instanceof AutoCloseable closeable) {
            assertDoesNotThrow(closeable::close);
        }
    }

    /** Also waits until states on disk have committed it. */
    void write(String command) {
        cluster.awaitLeaderOtherThan("none");
        cluster.get(cluster.leader().propose(Bytes.utf8(command)));
        cluster.pass(Duration.ofSeconds(6));
    }

    /** Writes so much that the first segments can be compacted. */
    void outgrowLog() {
        IntStream.range(0, 4).forEach(i -> write("z".repeat(80_000)));
    }

    Snapshot snapshot(String id) {
        return cluster.get(cluster.node(id).snapshot());
    }

    String read(String id) {
        cluster.await(() -> cluster.node(id).health().cause() == NodeHealth.Cause.NONE);
        return kept.text(cluster.get(cluster.node(id).query(Bytes.EMPTY)))
                .replace(VALUE, "VALUE")
                .replace("z", "");
    }

    static List<String> damage(RaftNode node) {
        return node.risks().stream()
                .filter(risk -> risk.kind() == Risk.Kind.DAMAGE)
                .map(Risk::description)
                .toList();
    }

    void awaitMended(RaftNode node) {
        awaitMended(cluster, node);
    }

    static void awaitMended(VirtualCluster cluster, RaftNode node) {
        cluster.pass(Duration.ofSeconds(70));
        assertThat(node.failure()).isEmpty();
        assertThat(damage(node)).singleElement().asString().contains("set aside", "damaged-1");
    }

    /** The files with a name that contains {@code part}, sorted, without those that were set aside below. */
    static List<Path> files(Path directory, String part) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(file -> Files.isRegularFile(file)
                            && file.getFileName().toString().contains(part))
                    .filter(file -> !directory.relativize(file).toString().contains("damaged-"))
                    .sorted()
                    .toList();
        }
    }

    /** Flips a bit of {@link #VALUE} in the last file that has it, and returns that. */
    static Path flipValue(Path directory) throws IOException {
        List<Path> files = new ArrayList<>(files(directory, ""));
        Collections.reverse(files);
        for (Path file : files) {
            int at = Files.readString(file, StandardCharsets.ISO_8859_1).indexOf("needle");
            if (at >= 0) {
                flip(file, at);
                return file;
            }
        }
        throw new AssertionError("no file in " + directory + " has the value");
    }

    static void flip(Path file, int at) throws IOException {
        byte[] content = Files.readAllBytes(file);
        content[at] ^= 1;
        Files.write(file, content);
    }

    /** Runs a command of the command line, and returns its output. */
    static String tool(int exitCode, Object... arguments) {
        StringWriter output = new StringWriter();
        int code = Main.commandLine()
                .setOut(new PrintWriter(output))
                .setErr(new PrintWriter(output))
                .execute(Stream.of(arguments).map(String::valueOf).toArray(String[]::new));
        assertThat(code).as("%s", output).isEqualTo(exitCode);
        return output.toString();
    }

    @Override
    public void close() {
        List.copyOf(machines.keySet()).forEach(this::stop);
    }
}
