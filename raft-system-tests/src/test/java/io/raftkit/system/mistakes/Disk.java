package io.raftkit.system.mistakes;

import io.raftkit.server.setup.ServerDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The data directory of a server, and what can happen to it. */
final class Disk {

    private final Path path;
    private boolean isSuspect;

    private boolean hasLostNote;

    Disk(Path path) {
        this.path = path;
    }

    Path path() {
        return path;
    }

    /** Whether files were harmed. That may show only later, so {@link Repair} replaces the disk. */
    boolean isSuspect() {
        return isSuspect;
    }

    /** Whether the file that says that a replica is outvoted may be gone, while other data is left. */
    boolean hasLostNote() {
        return hasLostNote;
    }

    boolean isEmpty() throws IOException {
        return files("").isEmpty();
    }

    void empty() throws IOException {
        empty("");
    }

    void empty(String part) throws IOException {
        ServerDirectory.delete(path.resolve(part));
        changed(part);
    }

    /** Leaves no data at the path, as if the disk were not mounted. */
    void unmount(Path aside) throws IOException {
        if (!Files.exists(aside)) {
            move(path, aside);
        }
        empty();
    }

    /** Puts another directory in the place of this one, if it exists. */
    void mount(Path other) throws IOException {
        if (Files.exists(other)) {
            ServerDirectory.delete(path);
            move(other, path);
        }
    }

    /** Deletes the damaged files that the server has set aside. Returns whether there were any. */
    boolean clearDamaged() throws IOException {
        List<Path> aside = files("").stream()
                .map(Path::getParent)
                .filter(directory -> directory.getFileName().toString().startsWith("damaged-"))
                .toList();
        for (Path directory : aside) {
            ServerDirectory.delete(directory);
        }
        return !aside.isEmpty();
    }

    void deleteDisputedStates() throws IOException {
        for (String part : List.of("snapshots", "log")) {
            Files.deleteIfExists(path.resolve(part).resolve("disputed-1.backup"));
            Files.deleteIfExists(path.resolve(part).resolve("disputed-2.backup"));
        }
    }

    void swap(String part, Disk other) throws IOException {
        Path between = path.resolveSibling("swapped");
        move(path.resolve(part), between);
        move(other.path.resolve(part), path.resolve(part));
        move(between, other.path.resolve(part));
        changed(part);
        other.changed(part);
    }

    private void changed(String part) throws IOException {
        boolean isEmpty = isEmpty();
        isSuspect = !isEmpty && (isSuspect || !part.isEmpty());

        hasLostNote = !isEmpty && (hasLostNote || part.equals("snapshots"));
    }

    private static void move(Path from, Path to) throws IOException {
        if (Files.exists(from)) {
            Files.createDirectories(to.getParent());
            Files.move(from, to);
        }
    }

    /** The files in a part that are not empty, sorted by name. */
    private List<Path> files(String part) throws IOException {
        if (!Files.exists(path.resolve(part))) {
            return List.of();
        }
        try (Stream<Path> all = Files.walk(path.resolve(part))) {
            return all.filter(file -> Files.isRegularFile(file) && file.toFile().length() > 0)
                    .sorted()
                    .toList();
        }
    }

    /** Flips a bit in some file, cuts it short or deletes it. Returns what was done. Spares the files of SQLite. */
    String damage(String part, Dice dice) throws IOException {
        List<Path> files = files(files(part).isEmpty() ? "log" : part).stream()
                .filter(file -> !file.toString().endsWith(".db"))
                .toList();
        if (files.isEmpty()) {
            return "there is no file";
        }
        isSuspect = true;
        Path file = dice.oneOf(files);
        if (dice.oneIn(5)) {
            Files.delete(file);
            hasLostNote |= file.endsWith("note.txt");
            return file + " is deleted";
        }
        int offset = usedOffset(file, dice);
        if (dice.oneIn(3)) {
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
                channel.truncate(offset);
            }
            return file + " is cut at " + offset;
        }
        flip(file, offset);
        return file + " has a flipped bit at " + offset;
    }

    /** Avoids the zeros that fill most of a segment. */
    private static int usedOffset(Path file, Dice dice) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(1 << 20);
            int[] used = IntStream.range(0, bytes.length)
                    .filter(at -> bytes[at] != 0)
                    .toArray();
            return used.length == 0 ? 0 : used[dice.below(used.length)];
        }
    }

    static void flip(Path file, long offset) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(offset);
            int old = bytes.read();
            bytes.seek(offset);
            bytes.write(old ^ 1);
        }
    }
}
