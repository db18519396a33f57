package io.raftkit.spi;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * Creates a store's files and directories so that only their owner can access them. Existing ones keep their
 * permissions. On file systems without POSIX permissions, new ones get the permissions of their directory.
 */
public final class PrivateFiles {
    private static final FileAttribute<?>[] NONE = {};

    private PrivateFiles() {}

    /** Creates a directory and its missing parents, with {@code rwx------}. */
    public static Path createDirectories(Path directory) throws IOException {
        return Files.createDirectories(directory, permissions(directory, "rwx------"));
    }

    /** Opens a file like {@link FileChannel#open(Path, OpenOption...)}; a new one gets {@code rw-------}. */
    public static FileChannel open(Path file, OpenOption... options) throws IOException {
        return FileChannel.open(file, Set.of(options), permissions(file, "rw-------"));
    }

    private static FileAttribute<?>[] permissions(Path path, String permissions) {
        return hasPermissions(path)
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : NONE;
    }

    static boolean hasPermissions(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    /**
     * Whether every user of this machine can read the file, or list the directory. False if POSIX permissions are
     * unavailable.
     */
    public static boolean isReadableByAll(Path path) {
        try {
            Path real = path.toRealPath();
            boolean isReadable = hasPermissions(real) && allows(real, PosixFilePermission.OTHERS_READ);
            for (Path parent = real.getParent(); isReadable && parent != null; parent = parent.getParent()) {
                isReadable = allows(parent, PosixFilePermission.OTHERS_EXECUTE);
            }
            return isReadable;
        } catch (IOException e) {
            return false;
        }
    }

    private static boolean allows(Path path, PosixFilePermission permission) throws IOException {
        return Files.getPosixFilePermissions(path).contains(permission);
    }
}
