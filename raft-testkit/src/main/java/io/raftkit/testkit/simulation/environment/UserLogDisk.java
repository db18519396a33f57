package io.raftkit.testkit.simulation.environment;

import io.raftkit.testkit.files.CrashFileSystem;
import java.nio.file.Path;

/** The files of a log store under test, and the contents that the store must recover from them. */
public final class UserLogDisk {

    private final CrashFileSystem files = CrashFileSystem.create();

    private final ExpectedLog expected = new ExpectedLog();

    CrashFileSystem files() {
        return files;
    }

    /** The directory of the store. */
    public Path directory() {
        return files.directory("log");
    }

    /** The contents that the store must recover from these files. */
    ExpectedLog expected() {
        return expected;
    }
}
