package io.raftkit.server.setup;

import io.raftkit.model.Bytes;
import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.spi.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The removed nodes that this node has seen as members. They are stored in a file, so that they survive a restart. */
public final class FormerMembers {
    private final @Nullable Path file;
    private final Set<NodeId> removed = new TreeSet<>();
    private Set<NodeId> members = Set.of();

    /** Reads {@code file}, if it exists. If {@code file} is null, the ids are kept only in memory. */
    public FormerMembers(@Nullable Path file) {
        this.file = file;
        try {
            if (file != null && Files.exists(file)) {
                Files.readAllLines(file).stream().map(NodeId::of).forEach(removed::add);
            }
        } catch (IOException | IllegalArgumentException e) {
            throw new BadInputException(
                    file + " cannot be read: it lists the ids of removed nodes, one per line (" + e.getMessage() + ")",
                    e);
        }
    }

    public synchronized boolean contains(NodeId id) {
        return removed.contains(id);
    }

    /** Records the members of the previous configuration that this one lacks, and forgets those that are back. */
    public synchronized void configured(Configuration configuration) {
        Set<NodeId> present =
                configuration.endpoints().stream().map(Endpoint::id).collect(Collectors.toUnmodifiableSet());
        Set<NodeId> before = Set.copyOf(removed);
        removed.addAll(members);
        removed.removeAll(present);
        members = present;
        if (file != null && !removed.equals(before)) {
            write(file);
        }
    }

    private void write(Path file) {
        try {
            DurableFiles.write(
                    file, Bytes.utf8(removed.stream().map(id -> id + "\n").collect(Collectors.joining())));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot record removed nodes in " + file, e);
        }
    }
}
