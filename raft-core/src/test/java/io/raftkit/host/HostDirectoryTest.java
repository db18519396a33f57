package io.raftkit.host;

import static io.raftkit.fixtures.VirtualHosts.endpoints;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkit.RaftHost;
import io.raftkit.RaftHostBuilder;
import io.raftkit.fixtures.Text;
import io.raftkit.fixtures.VirtualHosts;
import io.raftkit.memory.MemorySharedLog;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.GroupId;
import io.raftkit.spi.SnapshotStoreProvider;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostDirectoryTest {
    private static final GroupId A = GroupId.of("a");

    private final VirtualHosts hosts = new VirtualHosts();
    private final List<OnDisk> opened = new ArrayList<>();

    @TempDir
    Path root;

    private final class OnDisk extends Text implements AutoCloseable {
        private final Path file;
        private boolean wasClosedWithItsFile;

        OnDisk(Path directory) {
            try {
                file = Files.writeString(Files.createDirectories(directory).resolve("file"), "state");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            opened.add(this);
        }

        @Override
        public void close() {
            wasClosedWithItsFile = Files.exists(file);
        }
    }

    @Test
    void removalClosesTheStateMachineAndDeletesItsDirectory() {
        RaftHost host = start("n1");
        hosts.create("a", "n1");
        Path directory =
                root.resolve("n1/groups/a-" + hosts.log("n1").replicas().get(A));
        assertThat(opened.get(0).file).isEqualTo(directory.resolve("state/file"));

        host.remove(A);

        assertThat(opened.get(0).wasClosedWithItsFile).isTrue();
        assertThat(directory).doesNotExist();
    }

    @Test
    void nextStartDeletesWhatAnInterruptedRemovalHasLeft() throws IOException {
        start("n1");
        hosts.create("a", "n1");
        hosts.create("b", "n1");
        Path foreign = Files.writeString(root.resolve("n1/groups/notes.txt"), "mine");
        hosts.node("n1", "a").close();
        hosts.log("n1").remove(A);
        hosts.host("n1").close();

        start("n1");

        assertThat(opened.get(0).file.resolve("../..").normalize()).doesNotExist();
        assertThat(opened.get(1).file).exists();
        assertThat(foreign).exists();
    }

    @Test
    void hostThatHasLostItsLogKeepsTheFilesOfItsGroups() {
        start("n1");
        hosts.create("a", "n1");
        hosts.host("n1").close();
        MemorySharedLog other = new MemorySharedLog();

        builder("n1").log(other).start().close();
        builder("n1").log(other).start().close();

        assertThat(opened.get(0).file).exists();
    }

    @Test
    void groupFormsAlthoughAHostRestartedBeforeItsFirstElection() {
        start("n1").group("a").members(endpoints("n1", "n2")).start();
        hosts.host("n1").close();
        start("n1");

        start("n2").group("a").members(endpoints("n1", "n2")).start();

        hosts.write("a", "x");
    }

    @Test
    void nextStartUndoesAnInterruptedCreationSoThatTheApplicationRepeatsIt() {
        start("n1");
        hosts.host("n1").group("kept").members(endpoints("n1", "n2")).start();
        hosts.log("n1").create(A);
        hosts.host("n1").close();

        assertThat(start("n1").stored()).containsExactly(GroupId.of("kept"));

        hosts.create("a", "n1");
        hosts.write("a", "x");
    }

    @Test
    void replicaThatHasLostItsFirstMembersKeepsItsEntries() throws IOException {
        start("n1");
        hosts.create("a", "n1");
        hosts.write("a", "x");
        hosts.host("n1").close();
        Files.delete(opened.get(0).file.resolve("../../first-members").normalize());

        start("n1");

        assertThat(hosts.read("n1", "a")).isEqualTo("x");
    }

    @Test
    void directoryOfAnotherHostIsRefused() {
        start("n1").close();

        assertThatThrownBy(() -> builder("n2").directory(root.resolve("n1")).start())
                .hasMessage(root.resolve("n1") + " belongs to host n1 of deployment default, not to host n2 of"
                        + " deployment default: choose another directory");
        assertThatThrownBy(() -> builder("n1").deployment("other").start())
                .hasMessageContaining("not to host n1 of deployment other");
    }

    @Test
    void missingModuleIsNamed() {
        assumeTrue(ServiceLoader.load(SnapshotStoreProvider.class).findFirst().isEmpty());

        assertThatThrownBy(() -> hosts.builder("n1").directory(root).start())
                .hasMessageStartingWith("a host with directory(..) needs the module raft-snapshot");
    }

    private RaftHost start(String id) {
        return hosts.start(builder(id));
    }

    private RaftHostBuilder builder(String id) {
        return hosts.builder(id)
                .directory(root.resolve(id))
                .snapshots((group, incarnation) -> new MemorySnapshotStore())
                .groups(group -> group.stateMachine(OnDisk::new));
    }
}
