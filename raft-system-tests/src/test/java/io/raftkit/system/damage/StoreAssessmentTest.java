package io.raftkit.system.damage;

import static io.raftkit.system.damage.NodesOnDisk.files;
import static io.raftkit.system.damage.NodesOnDisk.flip;
import static io.raftkit.system.damage.NodesOnDisk.flipValue;
import static io.raftkit.system.damage.NodesOnDisk.tool;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.cli.Main;
import io.raftkit.damage.FileTree;
import io.raftkit.error.StorageException;
import io.raftkit.fixtures.VirtualCluster;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.recovery.Survivor;
import io.raftkit.snapshot.FileSnapshotStore;
import io.raftkit.spi.LogStore;
import io.raftkit.storage.mapdb.MapDbLogStore;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs each finding about stored data through all five users of the assessment. */
@Tag("full")
class StoreAssessmentTest {

    @TempDir
    Path root;

    enum Fault {
        NONE,
        OTHER_CLUSTER,
        OTHER_NODE,
        CORRUPT,
        CORRUPT_WITHOUT_SOURCE,
        DIVERGED,
        MOVED,
        GAP,
        ELSEWHERE
    }

    /** Writes two snapshots and a compacted log, and returns the index of the newer snapshot. */
    private long write(String cluster, String id) {
        try (NodesOnDisk nodes = new NodesOnDisk(root.resolve(cluster), Kept.ON_HEAP, id)) {
            if (!cluster.equals("own")) {
                nodes.cluster.pass(Duration.ofMillis(500)); // virtual clocks would give both clusters equal timestamps
            }
            nodes.outgrowLog();
            nodes.snapshot(id);
            nodes.write("b");
            long index = nodes.snapshot(id).index();
            nodes.write("c");
            return index;
        }
    }

    private void inject(Fault fault, Path snapshots) throws IOException {
        switch (fault) {
            case NONE -> {}
            case OTHER_CLUSTER, OTHER_NODE -> {
                String id = fault == Fault.OTHER_NODE ? "n2" : "n1";
                write("other", id);
                FileTree.delete(snapshots);
                Files.move(root.resolve("other/" + id + "/snapshots"), snapshots);
            }
            case CORRUPT -> flipValue(snapshots);
            case CORRUPT_WITHOUT_SOURCE -> {
                for (Path file : files(snapshots, ".raft")) {
                    flip(file, 30);
                }
            }
            case DIVERGED ->
                Files.writeString(snapshots.resolve("note.txt"), "outvoted in entries 1 to 9 by n2 n3\nn1 differs\n");
            case MOVED -> Files.writeString(snapshots.resolve("note.txt"), "moved to another store\n");
            case GAP -> {
                for (Path file : files(snapshots, ".raft")) {
                    Files.delete(file);
                }
            }
            case ELSEWHERE -> FileTree.delete(snapshots);
        }
    }

    /** Each column has a part of the refusal, or "ok". */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        # fault                | start        | Survivor     | --until     | export      | verify
        NONE                   | ok           | ok           | ok          | ok          | ok
        OTHER_CLUSTER          | to cluster   | to cluster   | to cluster  | to cluster  | to cluster
        OTHER_NODE             | node n2      | node n2      | node n2     | node n2     | node n2
        CORRUPT                | ok           | ok           | ok          | damaged     | damaged
        CORRUPT_WITHOUT_SOURCE | no intact    | no intact    | no snapshot | no snapshot | no intact
        DIVERGED               | ok           | outvoted     | outvoted    | outvoted    | ok
        MOVED                  | was moved    | was moved    | was moved   | was moved   | ok
        GAP                    | begins after | begins after | no snapshot | no snapshot | begins after
        ELSEWHERE              | begins after | begins after | no snapshot | no snapshot | ok
        """)
    void eachUserToleratesOnlyItsOwnFindings(ArgumentsAccessor row) throws IOException {
        long index = write("own", "n1");
        Path data = root.resolve("own/n1");
        inject(Fault.valueOf(String.valueOf(row.get(0))), data.resolve("snapshots"));

        expect(row.getString(5), command("storage", "verify", "--data=" + data));
        expect(row.getString(4), command("snapshot", "export", "--data=" + data, "--file=" + root.resolve("copy")));
        expect(row.getString(3), command("recover", "--data=" + data, "--until=" + index, "--addr=127.0.0.1:7001"));
        expect(row.getString(2), survivor(data));
        expect(row.getString(1), start(data));
    }

    private static void expect(@Nullable String expected, Optional<String> refusal) {
        if ("ok".equals(expected)) {
            assertThat(refusal).isEmpty();
        } else {
            assertThat(refusal.orElse("accepted")).contains(String.valueOf(expected));
        }
    }

    private static Optional<String> command(String... arguments) {
        StringWriter output = new StringWriter();
        int code = Main.commandLine()
                .setOut(new PrintWriter(output))
                .setErr(new PrintWriter(output))
                .execute(arguments);
        return code == 0 ? Optional.empty() : Optional.of(output.toString());
    }

    private static LogStore log(Path data) {
        return MapDbLogStore.open(data.resolve("log"), NodesOnDisk.SMALL_SEGMENTS);
    }

    private static Optional<String> survivor(Path data) {
        try (Survivor survivor = Survivor.open(
                GroupId.DEFAULT, NodeId.of("n1"), log(data), FileSnapshotStore.open(data.resolve("snapshots")))) {
            return survivor.damage();
        } catch (StorageException e) {
            return Optional.of(e.toString());
        }
    }

    private static Optional<String> start(Path data) {
        try (VirtualCluster cluster = new VirtualCluster()) {
            cluster.start(
                    "n1",
                    builder -> builder.stateMachine(Kept.ON_HEAP.open(data))
                            .members(List.of(VirtualCluster.endpoint("n1")))
                            .log(log(data))
                            .snapshots(FileSnapshotStore.open(data.resolve("snapshots"))));
            return Optional.empty();
        } catch (StorageException e) {
            return Optional.of(e.toString());
        }
    }

    @ParameterizedTest
    @CsvSource({"owner, unfinished import", "owner, node=n2", ".log-incarnation, another default"})
    void verificationFailsIfTheServerWouldRefuseTheDirectory(String file, String content) throws IOException {
        write("own", "n1");
        Files.writeString(root.resolve("own/n1").resolve(file), content + "\n");

        assertThat(tool(1, "storage", "verify", "--data", root.resolve("own/n1")))
                .contains("cannot start");
    }

    @Test
    void aCorruptLogDoesNotPreventAnExport() throws IOException {
        write("own", "n1");
        flip(files(root.resolve("own/n1/log"), ".seg").get(0), 300);

        assertThat(tool(0, "snapshot", "export", "--data", root.resolve("own/n1"), "--file", root.resolve("copy")))
                .contains("not compared with the log");
    }
}
