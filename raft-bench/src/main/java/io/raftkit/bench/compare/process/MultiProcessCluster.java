package io.raftkit.bench.compare.process;

import io.raftkit.bench.cluster.FreePorts;
import io.raftkit.bench.compare.RaftLibrary;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A cluster with a separate process for each member, see {@link MemberProcess}. */
public final class MultiProcessCluster implements AutoCloseable {
    private static final long TIMEOUT_SECONDS = 60;
    private static final String ENDED = "ended";

    private final JvmLauncher launcher;
    private final RaftLibrary library;
    private final Path directory;
    private final List<Integer> ports;
    private final List<Process> processes = new ArrayList<>();
    private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
    private int leader;

    /** The process that was last made to fail. */
    private @Nullable Process victim;

    /** A line that a member has printed, and when it was read. */
    private record Event(Process process, String line, long nanos) {}

    public MultiProcessCluster(JvmLauncher launcher, RaftLibrary library, int size, Path directory) throws IOException {
        this.launcher = launcher;
        this.library = library;
        this.directory = directory;
        this.ports = FreePorts.onLoopback(size);
        for (int i = 0; i < size; i++) {
            processes.add(start(i));
        }
    }

    private Process start(int member) throws IOException {
        String id = "n" + (member + 1);
        Path own = Files.createDirectories(directory.resolve(id));
        String all = ports.stream().map(String::valueOf).collect(Collectors.joining(","));
        List<String> arguments = List.of(library.name(), String.valueOf(member), all, own.toString());
        Process process = launcher.startWithReadableOutput(library, MemberProcess.class, arguments, log(member));
        Thread reader = new Thread(() -> readLines(process), "output of " + id);
        reader.setDaemon(true);
        reader.start();
        return process;
    }

    private Path log(int member) {
        return directory.resolve("n" + (member + 1) + ".log");
    }

    private void readLines(Process process) {
        try (BufferedReader lines = process.inputReader()) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                events.add(new Event(process, line, System.nanoTime()));
            }
        } catch (IOException e) {
            // Killing the process closes its output, so a failed read means that the process has ended.
        }
        events.add(new Event(process, ENDED, System.nanoTime()));
    }

    /** Waits until the first leader has committed a command. */
    public void awaitLeader() throws IOException, InterruptedException {
        await(MemberProcess.COMMITTED);
    }

    /** Waits for {@code time}, and updates {@link #leader} if another member commits as leader meanwhile. */
    public void settle(Duration time) throws IOException, InterruptedException {
        long end = System.nanoTime() + time.toNanos();
        Event next = events.poll(time.toNanos(), TimeUnit.NANOSECONDS);
        while (next != null) {
            note(next);
            next = events.poll(end - System.nanoTime(), TimeUnit.NANOSECONDS);
        }
    }

    /**
     * Makes the leader fail, waits for the next leader, and restarts the failed member.
     *
     * @return nanoseconds from the fault until another member has committed a command as leader
     */
    public long failover(Fault fault) throws IOException, InterruptedException {
        settle(Duration.ZERO);
        int failed = leader;
        victim = processes.get(failed);
        long begin = System.nanoTime();
        fault.inject(victim);
        Event next = await(MemberProcess.COMMITTED);
        while (next.process().equals(victim)) {
            next = await(MemberProcess.COMMITTED);
        }
        victim.destroyForcibly().waitFor();
        Process restarted = start(failed);
        processes.set(failed, restarted);
        while (!await(MemberProcess.STARTED).process().equals(restarted)) {
            // Skips the STARTED lines that other members printed when the whole cluster was started.
        }
        return next.nanos() - begin;
    }

    private Event await(String line) throws IOException, InterruptedException {
        Event next;
        do {
            next = events.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            if (next == null) {
                throw new IllegalStateException(
                        "no member has printed \"" + line + "\" within " + TIMEOUT_SECONDS + " s");
            }
            note(next);
        } while (!next.line().equals(line));
        return next;
    }

    private void note(Event event) throws IOException {
        int member = processes.indexOf(event.process());
        if (member >= 0 && event.line().equals(MemberProcess.COMMITTED)) {
            leader = member;
        } else if (member >= 0 && event.line().equals(ENDED) && !event.process().equals(victim)) {
            throw new IllegalStateException("member n" + (member + 1) + " has ended" + JvmLauncher.tail(log(member)));
        }
    }

    @Override
    public void close() throws IOException {
        for (Process process : processes) {
            process.destroyForcibly().onExit().join();
        }
    }
}
