package io.raftkit.system.mistakes;

import java.io.File;
import java.nio.file.Path;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The steps of one seed, with paths relative to its directory. */
final class Journal {
    private static final Logger LOG = LoggerFactory.getLogger(Journal.class);

    private final Path root;
    private final Queue<String> lines = new ConcurrentLinkedQueue<>();

    Journal(Path root) {
        this.root = root;
    }

    void note(String line) {
        LOG.info("{}", line);
        lines.add(line);
    }

    /** Notes the output only of a command that has failed. */
    void note(String command, Exit exit) {
        note("    $ raftkit " + command
                + (exit.isSuccess() ? "" : "\n" + exit.output().indent(6).stripTrailing()));
    }

    @Override
    public String toString() {
        return String.join("\n", lines).replace(root + File.separator, "");
    }
}
