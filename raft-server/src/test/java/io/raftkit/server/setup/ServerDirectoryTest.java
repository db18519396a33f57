package io.raftkit.server.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftkit.StateMachines;
import io.raftkit.model.Bytes;
import io.raftkit.model.NodeId;
import io.raftkit.model.Risk;
import io.raftkit.spi.DurableFiles;
import io.raftkit.spi.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServerDirectoryTest {
    @TempDir
    private Path root;

    @Test
    void newDirectoryIsCreatedAndReopenedByItsNode() {
        Path path = root.resolve("deep/down");

        ServerDirectory.open(path, NodeId.of("1"), false).close();
        try (ServerDirectory again = ServerDirectory.open(path, NodeId.of("1"), false)) {
            assertThat(again.log()).isEqualTo(path.resolve("log"));
            assertThat(again.snapshots()).isEqualTo(path.resolve("snapshots"));
        }
    }

    @Test
    void directoryOfAnotherNodeIsRefused() {
        ServerDirectory.open(root, NodeId.of("1"), false).close();

        assertThatThrownBy(() -> ServerDirectory.open(root, NodeId.of("2"), false))
                .isInstanceOf(BadInputException.class)
                .hasMessageContaining("belongs to node 1, but this is node 2")
                .hasMessageContaining("--data");
    }

    @Test
    void directoryWithoutServerDataIsRefused() throws IOException {
        Files.writeString(root.resolve("owner"), "mine, all mine");

        assertThatThrownBy(() -> ServerDirectory.open(root, NodeId.of("1"), false))
                .isInstanceOf(BadInputException.class)
                .hasMessageContaining("belongs to another program");
    }

    @Test
    void directoryInUseIsRefusedUntilItIsClosed() {
        ServerDirectory held = ServerDirectory.open(root, NodeId.of("1"), false);

        assertThatThrownBy(() -> ServerDirectory.open(root, NodeId.of("1"), false))
                .isInstanceOf(BadInputException.class)
                .hasMessageContaining("is in use by a running server");

        held.close();
        ServerDirectory.open(root, NodeId.of("1"), false).close();
    }

    @Test
    void directoryWithForeignFilesIsRefusedAndNotChanged() throws IOException {
        Files.writeString(root.resolve("thesis.txt"), "years of work");

        assertThatThrownBy(() -> ServerDirectory.open(root, NodeId.of("1"), false))
                .isInstanceOf(BadInputException.class)
                .hasMessageContaining("contains files of another program, such as 'thesis.txt'");

        assertThat(names()).containsExactly("thesis.txt");
    }

    @Test
    void pathThatCannotBeADirectoryIsRefused() throws IOException {
        Path file = Files.writeString(root.resolve("file"), "");

        assertThatThrownBy(() -> ServerDirectory.open(file, NodeId.of("1"), false))
                .isInstanceOf(BadInputException.class)
                .hasMessageContaining("is a file: name a directory");
        assertThatThrownBy(() -> ServerDirectory.open(file.resolve("below"), NodeId.of("1"), false))
                .isInstanceOf(BadInputException.class)
                .hasMessageContaining("cannot write the data directory");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"'/volume'", "~/data", "${HOME}/data", "$HOME/data", "data/$(POD)", "node-$ID", "%APPDATA%/a"})
    void pathThatNeedsAShellIsCreatedOnlyByItsUser(String text) throws IOException {
        Path path = root.resolve(text);

        assertThatThrownBy(() -> ServerDirectory.open(path, NodeId.of("1"), false))
                .hasMessageContainingAll("only a shell replaces", "create it first");
        assertThatThrownBy(() -> ServerDirectory.openForImport(path)).hasMessageContaining("only a shell replaces");
        assertThat(names()).isEmpty();

        ServerDirectory.open(Files.createDirectories(path), NodeId.of("1"), false)
                .close();
    }

    @Test
    void aSecondImportDeletesNoOwnStoreAtWhichTheFirstHasFailed() throws IOException {
        Path rows = Files.writeString(Files.createDirectory(root.resolve("log")).resolve("log.db"), "rows");
        ServerDirectory.openForImport(root, true, Set.of("log")).close();

        assertThatThrownBy(() -> ServerDirectory.openForImport(root)).hasMessageContaining("own store");
        assertThat(rows).exists();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Ann's data", "PROGRA~1", "c$", "Outer$Inner", "a%20b%20c", "(old)"})
    void otherUnusualNamesAreCreated(String name) throws IOException {
        ServerDirectory.open(root.resolve(name), NodeId.of("1"), false).close();

        assertThat(names()).containsExactly(name);
    }

    @Test
    void recordedNameDecidesInPlaceOfTheClass() throws IOException {
        use("com.bank.Accounts", "");
        assertThatThrownBy(() -> use("com.shop.Orders", "shop", "")).hasMessageContaining("data of com.bank.Accounts");
        use("com.bank.Accounts", "bank", "");
        use("org.moved.Accounts", "bank", "");

        assertThatThrownBy(() -> use("org.moved.Accounts", "")).hasMessageContaining("--application-name");
        assertThatThrownBy(() -> use("org.moved.Accounts", "shop", ""))
                .hasMessageContaining("--former-machine to bank");
        use("org.moved.Accounts", "savings", "bank");
    }

    @ParameterizedTest
    @ValueSource(strings = {"io.raftkit.fixtures.Echo", "io.raftkit.fixtures.Renamed", "java.util.function.Consumer"})
    void setupOfGroupsMayBeComposedOrMoveWithinItsProgram(String earlier) throws IOException {
        Consumer<String> setup = group -> {};
        Files.writeString(root.resolve("owner"), "host=1\nmachine=" + earlier);

        host(setup);
        host(setup.andThen(setup));

        assertThat(root.resolve("owner"))
                .hasContent("host=1\nmachine=" + getClass().getName());
    }

    @Test
    void hostRefusesTheDirectoryOfAnotherProgram() throws IOException {
        Files.writeString(root.resolve("owner"), "host=1\nmachine=com.bank.Main");

        assertThatThrownBy(() -> host(group -> {})).hasMessageContaining("contains the data of com.bank.Main");
    }

    private void host(Consumer<String> setup) throws IOException {
        try (ServerDirectory directory = ServerDirectory.openForHost(root, NodeId.of("1"), false)) {
            Files.createDirectories(directory.log());
            directory.claimFor(OwnerFile.classOf(setup), "", "");
        }
    }

    private void use(String machine, String former) throws IOException {
        use(machine, "", former);
    }

    private void use(String machine, String name, String former) throws IOException {
        try (ServerDirectory directory = ServerDirectory.open(root, NodeId.of("1"), false)) {
            directory.claimFor(machine, name, former);
            Files.createDirectories(directory.log());
        }
    }

    @Test
    void dataOfAnotherApplicationIsRefusedUnlessItIsNamed() throws IOException {
        use("com.bank.Accounts", "");
        use("com.bank.AccountsOnDisk", "");

        assertThatThrownBy(() -> use("com.shop.Orders", ""))
                .isInstanceOf(BadInputException.class)
                .hasMessageContaining("contains the data of com.bank.AccountsOnDisk, but this server runs com.shop")
                .hasMessageContaining("--former-machine to com.bank.AccountsOnDisk");
        use("com.shop.Orders", "com.bank.AccountsOnDisk");
        use("com.shop.Orders", "");
        use(StateMachines.class.getName(), "");
    }

    @Test
    void dataOfAnEarlierExampleServerIsOnlyThatOfTheExample() throws IOException {
        Files.createDirectories(root.resolve("log"));
        Files.writeString(root.resolve("owner"), "node=1\n");

        assertThatThrownBy(() -> use("com.bank.Accounts", "")).hasMessageContaining("KeyValueStore");
        use("io.raftkit.examples.kv.DiskKeyValueStore", "");
    }

    @Test
    void restoredDirectoryFitsAnyApplication() throws IOException {
        try (ServerDirectory directory = ServerDirectory.openForImport(root)) {
            Files.createDirectories(directory.log());
            directory.importedBy(NodeId.of("1"));
        }

        use("com.bank.Accounts", "");
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(root)) {
            return files.map(file -> String.valueOf(file.getFileName())).toList();
        }
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void readableVolumeIsARiskOnlyIfAStoredFileIsReadableToo(@TempDir Path volume) throws IOException {
        Path log = Files.createDirectory(volume.resolve("log")); // may be a volume of its own
        Files.setPosixFilePermissions(volume, PosixFilePermissions.fromString("rwxrwxr-x"));
        Files.setPosixFilePermissions(log, PosixFilePermissions.fromString("rwxrwxr-x"));
        assumeTrue(PrivateFiles.isReadableByAll(volume), "the temporary directory is private");
        assertThat(risksOf(volume)).isEmpty();

        DurableFiles.write(log.resolve("segment"), Bytes.EMPTY);
        assertThat(risksOf(volume)).isEmpty();

        Files.setPosixFilePermissions(log.resolve("segment"), PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(risksOf(volume)).singleElement().asString().contains("chmod 700 " + log);

        Files.setPosixFilePermissions(log, PosixFilePermissions.fromString("rwx------"));
        assertThat(risksOf(volume)).isEmpty();
    }

    private static List<Risk> risksOf(Path path) {
        try (ServerDirectory opened = ServerDirectory.open(path, NodeId.of("1"), false)) {
            return opened.risks();
        }
    }
}
