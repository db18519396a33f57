package io.raftkit.system.released;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Compares the tests of two checkouts. */
record TestSources(Path released, Path current) {
    private static final String RESOURCES = "src/test/resources";
    private static final Pattern READS_RESOURCES = Pattern.compile("getResource|" + RESOURCES);

    /** Whether this source file of the release, or a resource that it may read, has changed or is gone. */
    boolean hasChanged(Path source) {
        if (!Files.exists(source)) {
            return false; // generated from another source file of the same test
        }
        try {
            Path module = released.resolve(released.relativize(source).getName(0));
            boolean readsResources =
                    READS_RESOURCES.matcher(Files.readString(source)).find();
            return differs(source) || (readsResources && differs(module.resolve(RESOURCES)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private boolean differs(Path fileOrDirectory) throws IOException {
        try (Stream<Path> files = Files.exists(fileOrDirectory) ? Files.walk(fileOrDirectory) : Stream.empty()) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path present = current.resolve(released.relativize(file));
                if (!Files.exists(present) || Files.mismatch(file, present) >= 0) {
                    return true;
                }
            }
            return false;
        }
    }
}
