package io.raftkit.system.stored;

import java.nio.file.Path;

/** An application that stores data. If possible it has one member, so that no other makes up for lost data. */
interface Sample {
    /** Fills an empty directory. The JVM then halts, as in a crash. */
    void write(Path directory) throws Exception;

    /** Starts from that directory, and asserts that all data is there and that a new write works. */
    void check(Path directory) throws Exception;
}
