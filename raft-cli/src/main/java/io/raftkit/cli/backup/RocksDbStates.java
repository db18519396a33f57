package io.raftkit.cli.backup;

import io.raftkit.server.setup.BadInputException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Detects the directory of a {@code RocksDbState}, and checks for the RocksDB library, which is too large to be part of
 * the runnable jars.
 */
public final class RocksDbStates {
    private static final String ARTIFACT = "org.rocksdb:rocksdbjni:11.14.0";

    private RocksDbStates() {}

    /** Whether a {@code RocksDbState} has used the directory. Needs no library, and changes nothing. */
    public static boolean isIn(Path directory) {
        return Files.exists(directory.resolve("current")) || Files.exists(directory.resolve("db-1"));
    }

    /**
     * Checks that RocksDB is on the class path.
     *
     * @param user what needs RocksDB, as the subject of the error message
     * @throws BadInputException if RocksDB is missing; the message says how to add it
     */
    public static void requireLibrary(String user) {
        if (RocksDbStates.class.getClassLoader().getResource("org/rocksdb/RocksDB.class") == null) {
            throw new BadInputException(user + " needs RocksDB, which this jar does not contain: put rocksdbjni.jar"
                    + " into the directory of this jar, for instance with 'mvn dependency:copy -Dartifact=" + ARTIFACT
                    + " -Dmdep.stripVersion -DoutputDirectory=DIR'");
        }
    }
}
