package io.raftkit.testkit.contract;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The files of a directory at one moment, which is all that is left if the process ends then. All paths are relative to
 * the directory.
 *
 * @param files contents by path
 * @param links the targets of symbolic links by path
 */
record DirectoryImage(Map<String, byte[]> files, Set<String> directories, Map<String, Path> links) {
    /** Reads a directory that does not change. */
    static DirectoryImage of(Path directory) throws IOException {
        return read(directory, new ArrayList<>());
    }

    /**
     * Reads a directory that other threads may change. Files that were read one after the other need not have existed
     * together, so this reads all of them twice.
     *
     * @return empty if something has changed meanwhile
     */
    static Optional<DirectoryImage> ifUnchanged(Path directory) throws IOException {
        try {
            List<String> firstStamps = new ArrayList<>();
            List<String> secondStamps = new ArrayList<>();
            DirectoryImage first = read(directory, firstStamps);
            DirectoryImage second = read(directory, secondStamps);
            return firstStamps.equals(secondStamps) && first.isSameAs(second) ? Optional.of(first) : Optional.empty();
        } catch (NoSuchFileException deleted) {
            return Optional.empty();
        }
    }

    /**
     * Reads a directory. Adds each file's inode and modification time to {@code stamps}, so that the caller notices a
     * file that was replaced by one with the same name and content.
     */
    private static DirectoryImage read(Path directory, List<String> stamps) throws IOException {
        DirectoryImage image = new DirectoryImage(new TreeMap<>(), new TreeSet<>(), new TreeMap<>());
        for (Path path : tree(directory)) {
            String name = directory.relativize(path).toString();
            BasicFileAttributes found = Files.readAttributes(path, BasicFileAttributes.class, NOFOLLOW_LINKS);
            stamps.add(found.fileKey() + " " + found.lastModifiedTime());
            if (found.isSymbolicLink()) {
                image.links.put(name, Files.readSymbolicLink(path));
            } else if (found.isRegularFile()) {
                // Do not open empty files, which may be lock files. Windows refuses to read a locked file, and on
                // POSIX, closing the file would release the store's lock.
                image.files.put(name, found.size() == 0 ? new byte[0] : Files.readAllBytes(path));
            } else if (found.isDirectory() && !path.equals(directory)) {
                image.directories.add(name);
            }
        }
        return image;
    }

    /** A directory and everything in it; each directory after its content. */
    private static List<Path> tree(Path directory) throws IOException {
        try (Stream<Path> paths = Files.walk(directory)) {
            return paths.sorted(Comparator.reverseOrder()).toList();
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Deletes a directory with its content, if it exists. */
    static void delete(Path directory) throws IOException {
        if (Files.exists(directory)) {
            for (Path path : tree(directory)) {
                Files.delete(path);
            }
        }
    }

    boolean isSameAs(DirectoryImage other) {
        return directories.equals(other.directories)
                && links.equals(other.links)
                && files.keySet().equals(other.files.keySet())
                && files.keySet().stream().allMatch(name -> Arrays.equals(files.get(name), other.files.get(name)));
    }

    /** The same image with {@code content} in place of that of {@code file}. */
    DirectoryImage with(String file, byte[] content) {
        Map<String, byte[]> changed = new TreeMap<>(files);
        changed.put(file, content);
        return new DirectoryImage(changed, directories, links);
    }

    /** Replaces everything in {@code directory} with this image. */
    void writeTo(Path directory) throws IOException {
        delete(directory);
        Files.createDirectories(directory);
        for (String each : directories) {
            Files.createDirectories(directory.resolve(each));
        }
        for (Map.Entry<String, byte[]> each : files.entrySet()) {
            Files.write(directory.resolve(each.getKey()), each.getValue());
        }
        for (Map.Entry<String, Path> each : links.entrySet()) {
            Files.createSymbolicLink(directory.resolve(each.getKey()), each.getValue());
        }
    }
}
