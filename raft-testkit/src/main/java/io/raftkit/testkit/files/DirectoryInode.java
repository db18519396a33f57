package io.raftkit.testkit.files;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A directory: its current entries, its durable entries, and the changes between them. */
final class DirectoryInode extends Inode {
    private final SortedMap<String, Inode> seen = new TreeMap<>();
    private final SortedMap<String, Inode> durable = new TreeMap<>();

    /** The changes since the last sync. Each is atomic, and maps names to their new files, or to null if deleted. */
    private final List<Map<String, @Nullable Inode>> unsynced = new ArrayList<>();

    DirectoryInode(Device device) {
        super(device);
    }

    @Nullable
    Inode child(String name) {
        return seen.get(name);
    }

    List<String> names() {
        return List.copyOf(seen.keySet());
    }

    void addDurably(String name, Inode node) {
        seen.put(name, node);
        durable.put(name, node);
    }

    /** Sets the file that a name refers to; null deletes the name. */
    void set(String name, @Nullable Inode node) throws IOException {
        Map<String, @Nullable Inode> change = new LinkedHashMap<>();
        change.put(name, node);
        device().change(() -> add(change));
    }

    /** Renames a file atomically. */
    void rename(String from, String to) throws IOException {
        Map<String, @Nullable Inode> change = new LinkedHashMap<>();
        change.put(from, null);
        change.put(to, seen.get(from));
        device().change(() -> add(change));
    }

    private void add(Map<String, @Nullable Inode> change) {
        apply(change, seen);
        unsynced.add(change);
        if (device().isLikeWindows()) {
            persist();
        }
    }

    private static void apply(Map<String, @Nullable Inode> change, SortedMap<String, Inode> names) {
        change.forEach((name, node) -> {
            if (node == null) {
                names.remove(name);
            } else {
                names.put(name, node);
            }
        });
    }

    @Override
    void persist() {
        for (Map<String, @Nullable Inode> change : unsynced) {
            apply(change, durable);
        }
        unsynced.clear();
    }

    @Override
    void lose() {
        unsynced.clear();
    }

    @Override
    void crash(CrashOutcome survivors) {
        for (Map<String, @Nullable Inode> change : unsynced) {
            if (survivors.keepsChange()) {
                apply(change, durable);
            }
        }
        unsynced.clear();
        seen.clear();
        seen.putAll(durable);
        // Apply the crash to the remaining files. A file has two names if only half of a move has survived.
        seen.values().forEach(node -> node.crash(survivors));
    }

    @Override
    boolean isInUse() {
        return seen.values().stream().anyMatch(Inode::isInUse);
    }

    @Override
    long bytes() {
        return files().distinct().mapToLong(Inode::bytes).sum(); // a file may have several names
    }

    private Stream<Inode> files() {
        return seen.values().stream()
                .flatMap(node -> node instanceof DirectoryInode inner ? inner.files() : Stream.of(node));
    }
}
