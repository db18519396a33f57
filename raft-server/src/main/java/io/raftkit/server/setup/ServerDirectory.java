package io.raftkit.server.setup;

import io.raftkit.damage.FileTree;
import io.raftkit.error.StorageException;
import io.raftkit.memory.MemorySnapshotStore;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.model.Risk;
import io.raftkit.phrases.Log;
import io.raftkit.phrases.Quoting;
import io.raftkit.recovery.Restore;
import io.raftkit.runtime.startup.LogBinding;
import io.raftkit.runtime.startup.LogMark;
import io.raftkit.spi.DirectoryLock;
import io.raftkit.spi.DurableFiles;
import io.raftkit.spi.PrivateFiles;
import io.raftkit.spi.RiskSource;
import io.raftkit.storage.mapdb.LogInspection;
import io.raftkit.storage.mapdb.LogReport;
import io.raftkit.storage.mapdb.MapDbLogStore;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The data directory of one server. It contains {@code log}, {@code snapshots}, {@code state} (if it is on disk),
 * the {@link OwnerFile}, {@code removed} (the ids of nodes that were
 * removed from the cluster) and {@code lock}. Data from before a recovery is in {@code before-recovery-*}. A host has
 * {@code log}, {@code groups}, {@code uploads}, {@code owner} and {@code lock}.
 *
 * <p>The owner is checked before any file is opened, and again under the lock, so that a start with the wrong directory
 * does not change data. The cluster and its members are not checked here: they are in the log.
 */
public final class ServerDirectory implements RiskSource, AutoCloseable {
    private static final Log LOG = Log.of(ServerDirectory.class);
    private static final String OWNER = OwnerFile.NAME;
    private static final String PREFIX = "node=";
    private static final String HOST = OwnerFile.HOST;
    private static final Pattern OF_HOST = Pattern.compile("host (\\S+) ");

    private static final String UNFINISHED = "unfinished import";
    private static final String ASIDE = "before-recovery-";
    private static final Set<String> IGNORED_FILES =
            Set.of("lock", "owner.new", "lost+found", "#snapshot", "System Volume Information", "$RECYCLE.BIN");

    /** The subdirectories of the stores. Each may be a mount point. */
    private static final Set<String> STORES = Set.of("log", "snapshots", "state", "groups");

    private final Path path;
    private final List<Risk> risks = new CopyOnWriteArrayList<>();
    private final DirectoryLock lock;

    private ServerDirectory(Path path, DirectoryLock lock) {
        this.path = path;
        this.lock = lock;
    }

    /**
     * Opens the directory of node {@code id}, and creates it if it does not exist. It may be one of a node that was
     * built without a server, with only {@code log} and {@code snapshots}.
     *
     * @param allowsForeignFiles whether a new directory may contain files of other programs
     * @throws BadInputException if it belongs to another node, is in use, or cannot be written
     */
    public static ServerDirectory open(Path path, NodeId id, boolean allowsForeignFiles) {
        return open(path, PREFIX + id, name -> allowsForeignFiles);
    }

    /** Like {@link #open(Path, NodeId, boolean)}, for a host of groups. A standalone node refuses this directory. */
    public static ServerDirectory openForHost(Path path, NodeId id, boolean allowsForeignFiles) {
        return openForHost(path, id, name -> allowsForeignFiles);
    }

    /** Opens a host's directory. A new directory may contain only the unknown files that {@code isAllowed} accepts. */
    public static ServerDirectory openForHost(Path path, NodeId id, Predicate<String> isAllowed) {
        return open(path, HOST + id, isAllowed);
    }

    /**
     * Records the application in the {@link OwnerFile}. Fails if the data belongs to another application.
     *
     * @param machine the class of its state machine; like the other arguments, it may be empty
     * @param former the application name or class whose data this application takes over
     * @throws BadInputException if another application has used the directory
     */
    public void claimFor(String machine, String application, String former) {
        try {
            OwnerFile last = OwnerFile.in(path);
            OwnerFile next = last.usedBy(machine, application);
            if (Files.exists(log())
                    || Files.exists(binding().file())
                    || !last.application().isEmpty()) {
                last.requireSameApplication(path, machine, application, former);
            }
            if (!next.equals(last)) {
                next.writeTo(path);
            }
        } catch (IOException e) {
            // A full disk must not stop a start.
            warn("cannot record the application in the owner file of " + path + ": " + ErrorText.of(e));
        }
    }

    /**
     * Opens a directory without data, to import data into it. No server starts there until {@link #importedBy} is
     * called: it would bootstrap a new, empty cluster. A failed import may be repeated.
     *
     * @throws BadInputException if the directory contains data, is in use, or cannot be written
     */
    public static ServerDirectory openForImport(Path path) {
        return openForImport(path, false, Set.of());
    }

    /**
     * Like {@link #openForImport(Path)}, for a server that may have a custom log or snapshot store.
     *
     * @param replaced the subdirectories whose default stores the server does not use; they stay as they are
     */
    public static ServerDirectory openForImport(Path path, boolean allowsForeignFiles, Set<String> replaced) {
        List<String> used =
                STORES.stream().filter(name -> !replaced.contains(name)).toList();
        ServerDirectory directory = open(path, UNFINISHED, name -> allowsForeignFiles && !used.contains(name));
        try {
            directory.protectOwnStores(replaced);
            FailedImport.delete(directory, used);
            return directory;
        } catch (IOException e) {
            directory.close();
            throw new BadInputException(
                    "cannot delete the files of a failed import in " + path + ": " + ErrorText.of(e), e);
        }
    }

    /**
     * Marks non-empty custom stores, so that a repeated import does not delete them as leftovers of a failed import.
     */
    private void protectOwnStores(Set<String> replaced) throws IOException {
        for (String name : STORES) {
            Path mark = path.resolve(".own-" + name);
            if (contentOf(path.resolve(name)).isEmpty()) {
                DurableFiles.delete(mark);
            } else if (replaced.contains(name)) {
                DurableFiles.write(mark, Bytes.EMPTY);
            } else if (Files.exists(mark)) {
                throw new IOException(path.resolve(name)
                        + " has the application's own store, which the import would delete: name another directory");
            }
        }
    }

    /** Leaves a new directory as a failed restore does, for a backup that cannot be opened. */
    public static void markFailedRestore(Path path, Restore server) throws IOException {
        try (ServerDirectory directory = openForImport(path)) {
            server.markFailed(MapDbLogStore.open(directory.log()), new MemorySnapshotStore());
        }
    }

    /** Like {@link #importedBy}, for a host of groups. */
    public void importedByHost(NodeId id) throws IOException {
        OwnerFile.of(HOST + id).writeTo(path);
    }

    /** Ends an import: the directory now belongs to node {@code id}. */
    public void importedBy(NodeId id) throws IOException {
        OwnerFile.of(PREFIX + id).writeTo(path);
    }

    /** Throws {@link BadInputException} if the owner file would keep this node or host from starting. */
    public static void requireOwnedBy(Path path, NodeId id, boolean isHost) throws IOException {
        if (Files.exists(path.resolve(OWNER))) {
            requireOwner(path, (isHost ? HOST : PREFIX) + id, name -> true);
        }
    }

    private static ServerDirectory open(Path path, String owner, Predicate<String> isAllowed) {
        if (path.toString().isEmpty()) {
            throw BadInputException.of("the name of the data directory is empty: set it with {directory}");
        }
        ShellSyntax.inNew(path).ifPresent(name -> {
            throw BadInputException.of(
                    "the path of the data directory contains {}, which only a shell replaces, so the data"
                            + " would go to {}: write it without quotes, ~ and variables or, if you mean that"
                            + " directory, create it first",
                    name,
                    path.toAbsolutePath());
        });
        try {
            requireOwner(path, owner, isAllowed);
            DurableFiles.createDirectories(path);
            ServerDirectory directory = new ServerDirectory(path, lock(path));
            try {
                requireOwner(path, owner, isAllowed);
                directory.claim(owner);
                STORES.stream()
                        .sorted()
                        .map(path::resolve)
                        .filter(ServerDirectory::hasFileReadableByAll)
                        .forEach(store -> directory.warn("every user of this host can read " + store + ": chmod 700 "
                                + Quoting.argument(store)));
                return directory;
            } catch (IOException | RuntimeException e) {
                directory.close();
                throw e;
            }
        } catch (IOException e) {
            if (e instanceof FileAlreadyExistsException && Files.exists(path)) {
                throw BadInputException.causedBy(e, "{} is a file: name a directory with {directory}", path);
            }
            throw BadInputException.causedBy(
                    e,
                    "cannot write the data directory {} ({}): allow this user to write there, or name"
                            + " another directory with {directory}",
                    path,
                    ErrorText.of(e));
        }
    }

    /** A directory's mode alone exposes no data, and a server often cannot change that of a volume's root. */
    private static boolean hasFileReadableByAll(Path path) {
        if (!PrivateFiles.isReadableByAll(path)) {
            return false;
        }
        try (Stream<Path> content = Files.list(path)) {
            return content.filter(each -> !Files.isSymbolicLink(each)).anyMatch(ServerDirectory::hasFileReadableByAll);
        } catch (IOException notListable) {
            return Files.isRegularFile(path);
        }
    }

    private void warn(String text) {
        LOG.warn("{}", text);
        risks.add(new Risk(Risk.Kind.SETUP, text));
    }

    /** The risks that were found at startup. */
    @Override
    public List<Risk> risks() {
        return List.copyOf(risks);
    }

    public Path path() {
        return path;
    }

    /** The subdirectory for uploaded backups that a host is about to restore. */
    public Path uploads() {
        return path.resolve("uploads");
    }

    public Path log() {
        return path.resolve("log");
    }

    /** The record of which log belongs to this directory. */
    public LogBinding binding() {
        return new LogBinding(path);
    }

    /** The file with the ids of nodes that were removed from the cluster. */
    public Path removed() {
        return path.resolve("removed");
    }

    public Path snapshots() {
        return path.resolve("snapshots");
    }

    /** The subdirectory for the state machine's state, if the application keeps it on disk. */
    public Path state() {
        return path.resolve("state");
    }

    /** Releases the lock. */
    @Override
    public void close() {
        try {
            lock.close();
        } catch (IOException e) {
            throw new BadInputException("cannot release the lock of " + path + ": " + ErrorText.of(e), e);
        }
    }

    private static void requireOwner(Path path, String owner, Predicate<String> isAllowed) throws IOException {
        if (!Files.isDirectory(path)) {
            return;
        }
        String actual = Files.exists(path.resolve(OWNER)) ? ownerIn(path) : ownerOfLog(path);
        if (actual != null) {
            if (actual.equals(UNFINISHED) && !owner.equals(UNFINISHED)) {
                throw new BadInputException(path + " is incomplete, because a restore has failed: repeat the"
                        + " restore with an intact file, or delete the directory");
            }
            if (owner.equals(UNFINISHED) && !actual.equals(UNFINISHED)) {
                throw BadInputException.of("{} contains a server's data: name a new directory with {directory}", path);
            }
            if (isOfServer(actual) && actual.startsWith(HOST) != owner.startsWith(HOST)) {
                throw BadInputException.of(
                        "{} belongs to {}, but this is {}: a standalone node and a host of groups keep different"
                                + " files, so name another directory with {directory}. A backup takes the data from"
                                + " one to the other",
                        path,
                        described(actual),
                        described(owner));
            }
            if (!actual.equals(owner)) {
                throw BadInputException.of(
                        "{} belongs to {}, but this is {}: name another directory with {directory}, or the"
                                + " right {id}",
                        path,
                        described(actual),
                        described(owner));
            }
        } else {
            List<String> foreign =
                    foreignIn(path).stream().filter(isAllowed.negate()).toList();
            if (!foreign.isEmpty()) {
                throw BadInputException.of(
                        "{} contains files of another program, such as '{}': name an empty or new directory"
                                + " with {directory}",
                        path,
                        Endpoint.printable(foreign.getFirst()));
            }
        }
    }

    /** The owner of a directory without an owner file; null if it has no log. */
    private static @Nullable String ownerOfLog(Path path) throws IOException {
        String host = hostIn(path);
        if (host != null) {
            return HOST + host;
        }
        if (!Files.exists(path.resolve("log").resolve("identity"))) {
            return null;
        }
        for (String name : names(path)) {
            Path aside = path.resolve(name);
            if (name.startsWith(ASIDE) && Files.exists(aside.resolve(OWNER)) && !Files.exists(aside.resolve("log"))) {
                throw new BadInputException(path + " is incomplete, because a recovery was interrupted: move log,"
                        + " snapshots, state and removed into " + aside);
            }
        }
        return PREFIX + LogInspection.of(path.resolve("log")).owner().node();
    }

    /** The id that a {@code RaftHost} has recorded in its directory; null if the directory is not a host's. */
    private static @Nullable String hostIn(Path path) throws IOException {
        Path file = path.resolve("groups").resolve("host");
        Matcher owner = OF_HOST.matcher(Files.isRegularFile(file) ? Files.readString(file) : "");
        return owner.lookingAt() ? owner.group(1) : null;
    }

    private static String ownerIn(Path path) throws IOException {
        return OwnerFile.in(path).server();
    }

    private static String described(String owner) {
        return isOfServer(owner) ? owner.replace('=', ' ') : "another program";
    }

    private static boolean isOfServer(String owner) {
        return owner.startsWith(PREFIX) || owner.startsWith(HOST);
    }

    private static List<String> names(Path path) throws IOException {
        try (Stream<Path> files = Files.list(path)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .sorted()
                    .toList();
        }
    }

    private static List<String> foreignIn(Path path) throws IOException {
        List<String> foreign = new ArrayList<>();
        for (String name : names(path)) {
            Path entry = path.resolve(name);
            if (isForeign(name)
                    && !(STORES.contains(name)
                            && Files.isDirectory(entry)
                            && contentOf(entry).isEmpty())) {
                foreign.add(name);
            }
        }
        return foreign;
    }

    /** The entries of a store's directory, without those that {@link #isForeign} ignores, such as hidden files. */
    static List<Path> contentOf(Path store) throws IOException {
        return Files.isDirectory(store)
                ? names(store).stream()
                        .filter(ServerDirectory::isForeign)
                        .map(store::resolve)
                        .toList()
                : List.of();
    }

    /**
     * Whether an entry of the directory may belong to another program. Hidden entries do not count, because file
     * systems and their tools create some, such as {@code .snapshot}.
     */
    private static boolean isForeign(String name) {
        return !name.startsWith(".") && !name.startsWith(ASIDE) && !IGNORED_FILES.contains(name);
    }

    /**
     * Moves the data into a subdirectory, so that the node can start with empty stores. The owner file is moved first,
     * so that no server starts here if the move is interrupted.
     */
    public Path setAside(String name) throws IOException {
        Path aside = path.resolve(ASIDE + name);
        DurableFiles.createDirectories(aside);
        for (Path file : List.of(path.resolve(OWNER), binding().file(), log(), snapshots(), state(), removed())) {
            if (Files.exists(file)) {
                DurableFiles.rename(file, aside.resolve(file.getFileName()));
            }
        }
        return aside;
    }

    /** Deletes a directory recursively, if it exists. */
    public static void delete(Path directory) throws IOException {
        FileTree.delete(directory);
    }

    private static DirectoryLock lock(Path path) throws IOException {
        try {
            return DirectoryLock.take(path.resolve("lock"));
        } catch (StorageException e) {
            throw BadInputException.causedBy(
                    e,
                    "{} is in use by a running server: stop that server, or name another directory with"
                            + " {directory}",
                    path);
        }
    }

    private void claim(String owner) throws IOException {
        if (!Files.exists(path.resolve(OWNER))) {
            // The hidden LogBinding file of an earlier log survives if the directory was emptied with "rm -r *".
            DurableFiles.delete(binding().file());
            OwnerFile.of(owner).writeTo(path);
        }
    }

    /**
     * Locks the directory of a stopped server, whichever node owns it. The directory of a node that was built without a
     * server has no owner file, and this method does not create one.
     *
     * @throws BadInputException if there is no server's data, or it is in use
     */
    public static ServerDirectory openStopped(Path path) throws IOException {
        refuseCustomStores(path);
        boolean isUnfinished =
                Files.exists(path.resolve(OWNER)) && ownerIn(path).equals(UNFINISHED);
        if (isUnfinished || !Files.isDirectory(path.resolve("log"))) {
            throw BadInputException.of("{} contains no server's data: name a data directory with {directory}", path);
        }
        if (hostIn(path) != null) {
            throw new BadInputException(path + " belongs to a host of groups, and this works only for a standalone"
                    + " node: back a group up from a running host, and restore it there");
        }
        return new ServerDirectory(path, lock(path));
    }

    /**
     * Refuses a directory with a custom log, for commands that can read only the default stores.
     *
     * @throws BadInputException if a server or a group has used the directory with a custom log, or if a server's log
     *     is missing and its kind was not recorded
     */
    public static void refuseCustomStores(Path path) throws IOException {
        LogBinding binding = new LogBinding(path);
        String owner = Files.isRegularFile(path.resolve(OWNER)) ? ownerIn(path) : "";
        if (owner.equals(UNFINISHED)
                || binding.identityOfDefaultLog().isPresent()
                || Files.exists(path.resolve("identity"))) {
            return;
        }
        // Hosts, and releases before 0.4.0, do not record the kind of their log.
        boolean isUnknown = binding.recorded().isEmpty() && isOfServer(owner) && !Files.exists(path.resolve("log"));
        if (binding.namesCustomLog() || isUnknown) {
            throw new BadInputException(path + (isUnknown ? " has lost its log, or" : "") + " uses custom stores,"
                    + " which this command cannot read. Use 'raftkit backup' on the running server, or open the stores"
                    + " in your program with the classes of io.raftkit.recovery");
        }
    }

    /** Returns the report. Throws if the log is an outdated or unfinished copy that a store migration left behind. */
    public static LogReport requireInUse(LogReport log) {
        // The migration marker is stored as the vote of the log's hard state. In a corrupt log, the last readable vote
        // may be outdated.
        if (log.isSound()) {
            LogMark.requireInUse(log.shape().hardState(), log.owner().node());
        }
        return log;
    }

    /** Whether one of these classes is the state machine of the directory. False without a readable owner file. */
    public static boolean isOfOneOf(Path path, Class<?>... machines) {
        try {
            return Stream.of(machines)
                    .map(Class::getName)
                    .anyMatch(OwnerFile.in(path).machine()::equals);
        } catch (IOException e) {
            return false;
        }
    }
}
