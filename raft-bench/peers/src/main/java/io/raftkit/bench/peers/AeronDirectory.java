package io.raftkit.bench.peers;

import io.aeron.CommonContext;
import java.io.File;
import java.nio.file.Path;
import org.agrona.IoUtil;

/**
 * Directories for the buffers of media drivers, which clients use to find their driver. They are in memory, as Aeron
 * recommends. On the disk with the log, the kernel would repeatedly write them back.
 */
final class AeronDirectory {
    /** Parent of the directories of all media drivers. */
    static final Path PARENT =
            Path.of(CommonContext.getAeronDirectoryName()).resolve("..").normalize();

    private static final String PREFIX = "raftkit-bench-aeron-";

    private AeronDirectory() {}

    /** Returns the directory for a member in this process, which need not exist. */
    static String of(int port) {
        deleteLeftovers();
        return PARENT.resolve(PREFIX + ProcessHandle.current().pid() + "-" + port)
                .toString();
    }

    /** Deletes the directories of processes that were killed, because they take memory. */
    private static void deleteLeftovers() {
        File[] all = PARENT.toFile().listFiles((parent, name) -> name.startsWith(PREFIX));
        for (File each : all == null ? new File[0] : all) {
            String pid = each.getName().substring(PREFIX.length()).split("-", 2)[0];
            if (ProcessHandle.of(Long.parseLong(pid)).isEmpty()) {
                IoUtil.delete(each, true);
            }
        }
    }
}
