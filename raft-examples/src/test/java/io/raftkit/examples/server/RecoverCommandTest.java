package io.raftkit.examples.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.examples.Main;
import io.raftkit.model.NodeId;
import io.raftkit.server.setup.ServerDirectory;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

@Tag("full")
class RecoverCommandTest {
    @TempDir
    Path directory;

    private final StringWriter printed = new StringWriter();
    private final StringWriter errors = new StringWriter();
    private Path first;

    @BeforeEach
    void aClusterOfThreeHasLostTwoDisks() {
        first = directory.resolve("data-1");
        StoppedServer.write(first, 1, 7, 9);
    }

    @Test
    void withoutConfirmationItOnlyShowsWhatIsThere() {
        assertThat(run("--data", first.toString())).isZero();
        assertThat(printed.toString())
                .contains("data-1: node 1, term 2, last entry 9@2 of ", "no snapshot", "members [1=127.0.0.1:6001, 2=")
                .contains("Writes that were acknowledged after entry 9@2 may be missing.")
                .contains("Nothing was changed. To recover node 1, add --yes.");
        assertThat(first.resolve("recovery.txt")).doesNotExist();

        assertThat(run("--data", first.toString(), "--yes"))
                .as("the second run")
                .isZero();
    }

    @Test
    void theRecoveredServerIsTheOnlyMemberAndHasARecordOfIt() throws IOException {
        assertThat(run("--data", first.toString(), "--yes", "--addr", ":7001")).isZero();
        assertThat(printed.toString())
                .contains("Node 1 is the only member of the new cluster ", "join 1=127.0.0.1:7001");
        assertThat(first.resolve("recovery.txt")).content().contains("recover node 1", "last entry 9@2", "new cluster");

        assertThat(run("--data", first.toString(), "--yes")).isEqualTo(1);
        assertThat(errors.toString()).contains("there is nothing to recover: these are a majority of the voters [1]");
        assertThat(printed.toString()).contains("term 3, last entry 10@3", "members [1=127.0.0.1:7001]");
    }

    @Test
    void scriptsGetJson() throws IOException {
        assertThat(run("--data", first.toString(), "--json")).isZero();
        assertThat(run("--data", first.toString(), "--json", "--yes")).isZero();
        JsonNode both =
                new ObjectMapper().readTree(printed.toString().lines().toList().toString());
        assertThat(both.findValuesAsString("recovered")).containsExactly("false", "true");
        assertThat(both.at("/0/survivors/0/lastIndex").asInt()).isEqualTo(9);
    }

    @Test
    void twoOfThreeElectALeaderByThemselves() {
        Path second = directory.resolve("data-2");
        StoppedServer.write(second, 2, 7, 5);
        assertThat(run("--data", first.toString(), "--data", second.toString(), "--yes"))
                .isEqualTo(1);
        assertThat(errors.toString()).contains("there is nothing to recover: these are a majority");
    }

    @Test
    void aServerThatNeverJoinedIsNoSurvivor() {
        Path fourth = directory.resolve("data-4");
        StoppedServer.writeEmpty(fourth, 4);
        assertThat(run("--data", fourth.toString(), "--yes")).isEqualTo(1);
        assertThat(errors.toString()).contains("node 4 has never joined a cluster");
    }

    @Test
    void dataOfAnotherClusterIsNotMixedIn() {
        Path other = directory.resolve("other");
        StoppedServer.write(other, 2, 8, 5);
        assertThat(run("--data", other.toString(), "--data", first.toString(), "--yes"))
                .isEqualTo(1);
        assertThat(errors.toString()).contains(other + " belongs to another cluster than the data of node 1");
    }

    @Test
    void aServerThatRunsIsRefused() {
        try (ServerDirectory running = ServerDirectory.open(first, NodeId.of("1"), false)) {
            assertThat(run("--data", first.toString(), "--yes")).isEqualTo(1);
            assertThat(errors.toString()).contains(running.log().getParent() + " is in use by a running server");
        }
    }

    @Test
    void aDirectoryWithoutDataIsRefusedAndNotChanged() throws IOException {
        Path empty = Files.createDirectory(directory.resolve("empty"));
        assertThat(run("--data", empty.toString(), "--yes")).isEqualTo(1);
        assertThat(errors.toString()).contains(empty + " contains no server's data");
        assertThat(empty).isEmptyDirectory();
    }

    /** Its node can start there with empty stores, and join the new cluster. */
    @Test
    void dataThatWasSetAsideLeavesAnEmptyDirectory() throws IOException {
        try (ServerDirectory opened = ServerDirectory.open(first, NodeId.of("1"), false)) {
            assertThat(opened.setAside("x")).isDirectoryContaining("glob:**log");
        }
        try (ServerDirectory again = ServerDirectory.open(first, NodeId.of("1"), false)) {
            assertThat(again.log()).doesNotExist();
        }
    }

    private int run(String... arguments) {
        CommandLine commandLine = Main.commandLine();
        commandLine.setOut(new PrintWriter(printed, true));
        commandLine.setErr(new PrintWriter(errors, true));
        String[] all = new String[arguments.length + 1];
        all[0] = "recover";
        System.arraycopy(arguments, 0, all, 1, arguments.length);
        return commandLine.execute(all);
    }
}
