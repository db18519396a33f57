package io.raftkit.examples.ondisk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.h2.store.fs.FilePath;

/** Lets H2 use files of any file system, by names like {@code any:7/scores}. */
final class NioPath extends FilePath {
    private static final String SCHEME = "any";
    private static final Map<String, Path> DIRECTORIES = new ConcurrentHashMap<>();
    private static final AtomicLong NUMBER = new AtomicLong();

    private final Path path;

    private NioPath(String name, Path path) {
        this.name = name;
        this.path = path;
    }

    /** The name of a file for H2. */
    static String nameOf(Path file) {
        FilePath.register(new NioPath(SCHEME + ":", file));
        String number = String.valueOf(NUMBER.incrementAndGet());
        DIRECTORIES.put(number, file.getParent());
        return SCHEME + ":" + number + "/" + file.getFileName();
    }

    @Override
    public String getScheme() {
        return SCHEME;
    }

    @Override
    public FilePath getPath(String full) {
        int slash = full.indexOf('/');
        String number = slash < 0 ? full.substring(SCHEME.length() + 1) : full.substring(SCHEME.length() + 1, slash);
        Path directory = Objects.requireNonNull(DIRECTORIES.get(number), full);
        return new NioPath(full, slash < 0 ? directory : directory.resolve(full.substring(slash + 1)));
    }

    private interface Access<T> {
        T perform() throws IOException;
    }

    private static <T> T access(Access<T> access) {
        try {
            return access.perform();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public FileChannel open(String mode) throws IOException {
        Set<OpenOption> options = mode.equals("r")
                ? Set.of(StandardOpenOption.READ)
                : Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.CREATE);
        return FileChannel.open(path, options);
    }

    @Override
    public long size() {
        return access(() -> Files.size(path));
    }

    @Override
    public void moveTo(FilePath target, boolean replaces) {
        throw new UnsupportedOperationException();
    }

    @Override
    public boolean createFile() {
        return access(() -> !Files.exists(path) && Files.exists(Files.createFile(path)));
    }

    @Override
    public boolean exists() {
        return Files.exists(path);
    }

    @Override
    public void delete() {
        access(() -> Files.deleteIfExists(path));
    }

    /** Not needed: each store has one file. */
    @Override
    public List<FilePath> newDirectoryStream() {
        throw new UnsupportedOperationException();
    }

    @Override
    public FilePath toRealPath() {
        return this;
    }

    @Override
    public FilePath getParent() {
        return getPath(name.substring(0, name.lastIndexOf('/')));
    }

    @Override
    public boolean isDirectory() {
        return Files.isDirectory(path);
    }

    @Override
    public boolean isRegularFile() {
        return Files.isRegularFile(path);
    }

    @Override
    public boolean isAbsolute() {
        return true;
    }

    @Override
    public long lastModified() {
        return 0;
    }

    @Override
    public boolean canWrite() {
        return true;
    }

    @Override
    public void createDirectory() {
        access(() -> Files.createDirectories(path));
    }

    @Override
    public boolean setReadOnly() {
        return false;
    }
}
