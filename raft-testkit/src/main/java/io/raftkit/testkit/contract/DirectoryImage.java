package io.raftkit.testkit.contract;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The files of a directory at one moment, which is all that is left if the process ends then.
 *
 * @param files contents by path, relative to the directory
 */
record DirectoryImage(Map<String, byte[]> files) {
    static DirectoryImage of(Path directory) throws IOException {
        Map<String, byte[]> files = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path file : paths.filter(Files::isRegularFile).toList()) {
                // A lock file is empty. Windows refuses to read it, and POSIX releases the lock afterwards.
                byte[] content = Files.size(file) == 0 ? new byte[0] : Files.readAllBytes(file);
                files.put(directory.relativize(file).toString(), content);
            }
        }
        return new DirectoryImage(files);
    }

    /** The same image with {@code content} in place of that of {@code file}. */
    DirectoryImage with(String file, byte[] content) {
        Map<String, byte[]> changed = new TreeMap<>(files);
        changed.put(file, content);
        return new DirectoryImage(changed);
    }

    /** Replaces everything in {@code directory} with this image. */
    void writeTo(Path directory) throws IOException {
        if (Files.exists(directory)) {
            try (Stream<Path> paths = Files.walk(directory)) {
                for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(path);
                }
            }
        }
        Files.createDirectories(directory);
        for (Map.Entry<String, byte[]> each : files.entrySet()) {
            Path file = directory.resolve(each.getKey());
            Files.createDirectories(file.toAbsolutePath().getParent());
            Files.write(file, each.getValue());
        }
    }
}
