package io.raftkit.host;

import io.raftkit.model.Bytes;
import io.raftkit.phrases.Log;
import io.raftkit.runtime.startup.LogBinding;
import io.raftkit.spi.DurableFiles;
import io.raftkit.spi.PrivateFiles;
import io.raftkit.store.SharedSync;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Stores the {@link FirstMembers} of replicas, with one sync of {@code groups/} that concurrent creations share.
 *
 * <p>Each file has two hard links. {@code NAME-INCARNATION.first} is beside the replica's directory, so that the same
 * sync makes both durable. It never changes, so replicas with equal members share one file that is already durable.
 * {@code first-members} in the directory takes precedence, and is the only name in the data of 0.3.0. Thread-safe.
 */
final class FirstMemberFiles {
    private static final Log LOG = Log.of(FirstMemberFiles.class);
    private static final Pattern OUTER = Pattern.compile("(" + HostDirectory.OF_REPLICA + ")\\.first(\\.tmp)?");

    private final Path groups;
    private final SharedSync<Path> names;
    private final Map<FirstMembers, Path> durable = new ConcurrentHashMap<>();

    FirstMemberFiles(Path groups) {
        this.groups = groups;
        this.names = new SharedSync<>(created -> DurableFiles.syncDirectory(groups));
    }

    /** Durably creates the directory of a replica, and stores or replaces its members. */
    void write(Path replica, FirstMembers members) throws IOException {
        Bytes content = Bytes.utf8(members.encode());
        if (exists(replica)) {
            DurableFiles.write(inner(replica), content);
            return;
        }
        PrivateFiles.createDirectories(replica);
        Path equal = durable.get(members);
        if (equal != null && link(outer(replica), equal)) {
            names.perform(replica);
        } else {
            DurableFiles.write(outer(replica), content);
            durable.put(members, outer(replica));
        }
        if (!link(inner(replica), outer(replica))) {
            DurableFiles.write(inner(replica), content);
        }
    }

    /** Creates a hard link. Returns false if links are unsupported, or the file is missing or has too many links. */
    private static boolean link(Path name, Path existing) {
        try {
            Files.createLink(name, existing);
            return true;
        } catch (IOException | UnsupportedOperationException e) {
            LOG.debug("{} is written, because it cannot be linked to {}", name, existing, e);
            return false;
        }
    }

    /** Whether the replica may have a file of initial members: false only if both links are certainly missing. */
    boolean exists(Path replica) {
        return !Files.notExists(inner(replica)) || !Files.notExists(outer(replica));
    }

    Optional<FirstMembers> read(Path replica) {
        return LogBinding.read(inner(replica))
                .or(() -> LogBinding.read(outer(replica)))
                .flatMap(FirstMembers::decode);
    }

    /** Deletes the hard link outside the replica's directory. */
    void delete(Path replica) throws IOException {
        durable.values().remove(outer(replica));
        Files.deleteIfExists(outer(replica));
    }

    /**
     * Deletes {@code .first} files whose replica directory is gone, and syncs directory entries that a killed process
     * left unsynced.
     */
    void recover() throws IOException {
        boolean hasAny = false;
        try (Stream<Path> all = Files.list(groups)) {
            for (Path file : all.sorted().toList()) {
                Matcher name = OUTER.matcher(file.getFileName().toString());
                if (name.matches()) {
                    hasAny = true;
                    if (Files.notExists(groups.resolve(name.group(1)))) {
                        Files.delete(file);
                    }
                }
            }
        }
        if (hasAny) {
            DurableFiles.syncDirectory(groups);
        }
    }

    static Path inner(Path replica) {
        return replica.resolve("first-members");
    }

    private static Path outer(Path replica) {
        return replica.resolveSibling(replica.getFileName() + ".first");
    }
}
