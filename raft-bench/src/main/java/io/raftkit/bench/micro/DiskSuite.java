package io.raftkit.bench.micro;

import io.raftkit.bench.cluster.ScratchDirectory;
import io.raftkit.model.NodeId;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/** The base of benchmarks with data on disk. After each JMH trial, it closes their resources and deletes the data. */
@State(Scope.Benchmark)
public abstract class DiskSuite {
    static final NodeId SELF = NodeId.of("n1");

    /** Parent directory of the data. */
    @Param(ScratchDirectory.PARENT)
    public String dir = "";

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    /** Prepares a JMH trial in an empty directory. */
    abstract void prepare(Path directory) throws Exception;

    /** Registers {@code part} to be closed after the JMH trial, in reverse order of registration, and returns it. */
    final <T extends AutoCloseable> T closing(T part) {
        opened.push(part);
        return part;
    }

    /** Prepares the trial in a new directory. If that fails, calls {@link #stop}, because JMH would not. */
    @Setup
    public void start() throws Exception {
        try {
            prepare(closing(ScratchDirectory.in(dir)).path());
        } catch (Exception e) {
            stop();
            throw e;
        }
    }

    /** Closes everything, and deletes the data. */
    @TearDown
    public void stop() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }
}
