package io.raftkit.host;

import io.raftkit.damage.FileTree;
import io.raftkit.error.StorageException;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.Incarnation;
import io.raftkit.model.Risk;
import io.raftkit.phrases.Log;
import io.raftkit.runtime.startup.LogBinding;
import io.raftkit.spi.DurableFiles;
import io.raftkit.spi.RiskSource;
import io.raftkit.spi.SharedLog;
import io.raftkit.spi.SharedLogProvider;
import io.raftkit.spi.SnapshotStore;
import io.raftkit.spi.SnapshotStoreProvider;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The files of a host.
 *
 * <pre>
 * log/                        the shared log
 * drained, moves/, growing/   see PlacementFiles
 * groups/host                 the host and its deployment; in the second line, the incarnation of its log
 * groups/NAME.removed         see CustomStores
 * groups/NAME-INCARNATION.first  see FirstMemberFiles
 * groups/NAME-INCARNATION/
 *   log/                      for a log of the group's own, with its LogBinding
 *   snapshots/
 *   state/                    for a state machine on disk
 *   .raft-checkpoint          see LocalCheckpoint
 *   first-members             see FirstMembers
 * set-aside/NAME-INCARNATION/ see ClosedReplica.copyAside
 * </pre>
 */
public final class HostDirectory implements RiskSource {
    private static final Log LOG = Log.of(HostDirectory.class);
    static final Pattern OF_REPLICA = Pattern.compile(".+-\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    private final Path root;
    private volatile List<Risk> risks = List.of();
    private final Path groups;
    private final Path ownerFile;
    private final FirstMemberFiles firstMembers;

    public HostDirectory(Path root) {
        this.root = root;
        this.groups = root.resolve("groups");
        this.ownerFile = groups.resolve("host");
        this.firstMembers = new FirstMemberFiles(groups);
    }

    public Path root() {
        return root;
    }

    /** Creates the shared log through the {@link SharedLogProvider} service. */
    public SharedLog log() {
        return provider(SharedLogProvider.class, "raft-storage-mapdb", "log").open(root.resolve("log"));
    }

    SharedLog logForCopy() {
        return provider(SharedLogProvider.class, "raft-storage-mapdb", "log").openForCopy(root.resolve("log"));
    }

    /** Returns a factory for snapshot stores, backed by the {@link SnapshotStoreProvider} service. */
    public BiFunction<GroupId, Incarnation, SnapshotStore> snapshotStores() {
        SnapshotStoreProvider provider = provider(SnapshotStoreProvider.class, "raft-snapshot", "snapshots");
        return (group, incarnation) -> provider.open(snapshots(group, incarnation));
    }

    Path snapshots(GroupId group, Incarnation incarnation) {
        return of(group, incarnation).resolve("snapshots");
    }

    Path state(GroupId group, Incarnation incarnation) {
        return of(group, incarnation).resolve("state");
    }

    Path createLog(GroupId group, Incarnation incarnation) {
        Path log = of(group, incarnation).resolve("log");
        try {
            DurableFiles.createDirectories(log);
            return log;
        } catch (IOException e) {
            throw new StorageException("cannot create " + log + ": " + e, e);
        }
    }

    boolean containsLog(GroupId group, Incarnation incarnation) {
        return Files.exists(of(group, incarnation).resolve("log"));
    }

    LogBinding binding(GroupId group, Incarnation incarnation) {
        return new LogBinding(of(group, incarnation));
    }

    Path setAside(GroupId group, Incarnation incarnation) {
        return root.resolve("set-aside").resolve(group + "-" + incarnation);
    }

    Path removedLog(GroupId group) {
        return groups.resolve(group + ".removed");
    }

    /**
     * Refuses to start with a new, empty log while replica directories of the previous log exist, unless the store
     * itself set the previous log aside as corrupt.
     */
    void checkLog(Incarnation found, SharedLog log) {
        List<String> owner = owner();
        if (owner.size() < 2
                || owner.get(1).equals(found.toString())
                || !log.replicas().isEmpty()) {
            return;
        }
        String identity = new LogBinding(root).identityOfDefaultLog().orElse("");
        boolean isSetAside = identity.contains("incarnation=" + found + "\nformer=");
        try {
            if ((log.isDurable() || !identity.isEmpty())
                    && !isSetAside
                    && !directoriesExcept(Map.of()).isEmpty()) {
                throw new StorageException(root + " belongs to the log with the incarnation " + owner.get(1)
                        + ", but the host's log is empty: start with that log, and drain the host before you change"
                        + " its store. If the log is lost, delete " + ownerFile + ", and join the groups again");
            }
        } catch (IOException | UncheckedIOException e) {
            throw new StorageException("cannot read " + groups + ": " + e, e);
        }
    }

    /** Refuses the directory of another host or of a standalone node, without changing it. */
    void checkOwner(HostSettings host) {
        List<String> owner = owner();
        if (!owner.isEmpty() && !owner.get(0).equals(name(host))) {
            throw new StorageException(
                    root + " belongs to " + owner.get(0) + ", not to " + name(host) + ": choose another directory");
        }
        if (owner.isEmpty() && Files.isRegularFile(root.resolve("identity"))) {
            throw new StorageException(root + " is the directory of a log, such as a lone node's: give " + host
                    + " a directory of its own. A group can keep a lone node's log with GroupBuilder.log(..)");
        }
    }

    /**
     * Records the host and its log as the directory's owner, and deletes the directories left by interrupted removals.
     * If the host has a new log, unknown replica directories are kept, because they may be the last copy of a group;
     * the owner is then not updated.
     */
    void adopt(HostSettings host, Incarnation log, Map<GroupId, Incarnation> replicas) {
        List<String> owner = List.of(name(host), log.toString());
        try {
            DurableFiles.createDirectories(groups);
            List<Path> unknown = directoriesExcept(replicas);
            if (owner().equals(owner)) {
                for (Path leftover : unknown) {
                    LOG.info("{} deletes {}, whose replica was removed", host, leftover);
                    FileTree.delete(leftover);
                }
            } else if (unknown.isEmpty()) {
                DurableFiles.write(ownerFile, Bytes.utf8(String.join("\n", owner) + "\n"));
            } else {
                String warning = host + " has a new log. It keeps " + unknown.size()
                        + " directories of replicas that this log does not have, such as " + unknown.get(0)
                        + ": delete them when you no longer need them";
                LOG.warn("{}", warning);
                risks = List.of(new Risk(Risk.Kind.SETUP, warning));
            }
            firstMembers.recover();
        } catch (IOException | UncheckedIOException e) {
            throw new StorageException(host + " cannot prepare " + groups + ": " + e, e);
        }
    }

    private List<Path> directoriesExcept(Map<GroupId, Incarnation> replicas) throws IOException {
        Set<Path> known = replicas.entrySet().stream()
                .map(replica -> of(replica.getKey(), replica.getValue()))
                .collect(Collectors.toSet());
        try (Stream<Path> all = Files.list(groups)) {
            return all.filter(each -> !known.contains(each))
                    .filter(each ->
                            OF_REPLICA.matcher(each.getFileName().toString()).matches())
                    .sorted()
                    .toList();
        }
    }

    private List<String> owner() {
        return LogBinding.read(ownerFile).map(text -> text.lines().toList()).orElse(List.of());
    }

    private static String name(HostSettings host) {
        return host + " of deployment " + host.deployment();
    }

    /**
     * Durably stores a replica's initial members. Must precede the node's first start: see {@link #hasFirstMembers}.
     */
    void keep(GroupId group, Incarnation incarnation, FirstMembers members) {
        Path file = FirstMemberFiles.inner(of(group, incarnation));
        try {
            firstMembers.write(of(group, incarnation), members);
        } catch (IOException e) {
            throw new StorageException("cannot write " + file + ": " + e, e);
        }
    }

    /** Whether the replica's initial members may be on disk. False proves that an empty replica has never run. */
    boolean hasFirstMembers(GroupId group, Incarnation incarnation) {
        return firstMembers.exists(of(group, incarnation));
    }

    Optional<FirstMembers> firstMembers(GroupId group, Incarnation incarnation) {
        return firstMembers.read(of(group, incarnation));
    }

    /** Deletes the files of a replica that was removed from the host's shared log. */
    void delete(GroupId group, Incarnation incarnation) {
        Path directory = of(group, incarnation);
        try {
            firstMembers.delete(directory);
            FileTree.delete(directory);
        } catch (IOException | UncheckedIOException e) {
            throw new StorageException(
                    "group " + group + " is removed, but " + directory + " stays until the host starts again: " + e, e);
        }
    }

    Path of(GroupId group, Incarnation incarnation) {
        return groups.resolve(group + "-" + incarnation);
    }

    private static <T> T provider(Class<T> service, String module, String setting) {
        return ServiceLoader.load(service, service.getClassLoader())
                .findFirst()
                .or(() -> ServiceLoader.load(service).findFirst())
                .orElseThrow(() -> new IllegalStateException("a host with directory(..) needs the module " + module
                        + ": add it to the dependencies, or set " + setting + "(..). A shaded jar must keep the files"
                        + " in META-INF/services"));
    }

    /** The risks that were found when the host started. */
    @Override
    public List<Risk> risks() {
        return risks;
    }
}
