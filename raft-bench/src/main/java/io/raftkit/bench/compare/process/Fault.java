package io.raftkit.bench.compare.process;

import io.raftkit.bench.compare.UsageException;
import java.io.IOException;
import java.util.Arrays;
import java.util.stream.Collectors;

/** How {@code failover} makes the leader's process fail. */
public enum Fault {
    /** {@code kill -9}: the operating system closes the process's connections. */
    KILLED("killed") {
        @Override
        void inject(Process process) {
            process.destroyForcibly();
        }
    },

    /** {@code kill -STOP}: connections stay open, but the process sends nothing. */
    SILENT("silent") {
        @Override
        void inject(Process process) throws IOException, InterruptedException {
            Process kill = new ProcessBuilder("kill", "-STOP", String.valueOf(process.pid())).start();
            if (kill.waitFor() != 0) {
                throw new IllegalStateException("kill -STOP " + process.pid() + " failed");
            }
        }
    };

    private final String label;

    Fault(String label) {
        this.label = label;
    }

    abstract void inject(Process process) throws IOException, InterruptedException;

    /**
     * Finds a fault by its name on the command line.
     *
     * @throws UsageException if there is none with this name
     */
    public static Fault named(String name) {
        return Arrays.stream(values())
                .filter(fault -> fault.label.equals(name))
                .findFirst()
                .orElseThrow(() -> new UsageException("unknown fault " + name + ", expected one of "
                        + Arrays.stream(values()).map(Fault::toString).collect(Collectors.joining(", "))));
    }

    @Override
    public String toString() {
        return label;
    }
}
