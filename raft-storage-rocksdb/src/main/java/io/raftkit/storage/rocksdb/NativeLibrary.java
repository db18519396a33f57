package io.raftkit.storage.rocksdb;

import io.raftkit.libraries.Library;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;

/** Loads RocksDB's native library. */
final class NativeLibrary {
    private static final String VARIABLE = "ROCKSDB_SHAREDLIB_DIR";

    /** Static, as the library is: a class loader can load it only once. */
    private static boolean isLoaded;

    private NativeLibrary() {}

    /**
     * Loads the library, unless it is already loaded.
     *
     * <p>RocksDB extracts the library from its jar, and deletes the copy only when the JVM exits. Each killed process
     * would leave 17 MB behind, so this method deletes the copy right after loading it, except on Windows, which
     * refuses.
     */
    static synchronized void load() {
        if (isLoaded) {
            return;
        }
        String parent = Objects.requireNonNullElse(System.getenv(VARIABLE), System.getProperty("java.io.tmpdir"));
        try {
            Path directory = Files.createTempDirectory(Path.of(parent), "raftkit-rocksdb");
            directory.toFile().deleteOnExit();
            try {
                NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
                RocksDB.loadLibrary();
            } finally {
                StoreDirectory.discard(directory);
            }
            isLoaded = true;
        } catch (IOException | RuntimeException | UnsatisfiedLinkError e) {
            String reason = Library.explainDenial(e, "rocksdbjni")
                    .map(denial -> "because " + denial)
                    .orElse("from " + parent + " (" + e + "): set " + VARIABLE + " to a writable directory whose files"
                            + " may be executed, or use MapDbState on a platform that RocksDB does not support");
            throw new IllegalStateException("RocksDB's native library cannot be loaded " + reason, e);
        }
    }
}
