package io.raftkit.bench.compare.measurement;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reads the counters behind {@link Counts} for the processes of one measured library. The system calls of the thread
 * that creates it and of the thread that reads it are left out, because both read hundreds of files in {@code /proc}.
 */
public final class Counters {
    private static final Path THIS_THREAD = Path.of("/proc/thread-self");
    private static final Set<String> CALLS = Set.of("syscr", "syscw");
    private static final Set<String> SWITCHES = Set.of("voluntary_ctxt_switches", "nonvoluntary_ctxt_switches");

    private final List<ProcessHandle> jvms = ClusterJvms.others();
    private final List<Path> processes = Stream.concat(
                    Stream.of(ProcessHandle.current()), ClusterJvms.othersWithChildren())
            .map(process -> Path.of("/proc/" + process.pid()))
            .toList();
    private final Path creator;

    public Counters() throws IOException {
        creator = thisThread();
    }

    /**
     * The counters at one time.
     *
     * @param calls -1 if the kernel does not count them
     * @param switches by thread, because the kernel shows no sum for a process; empty if it does not count them
     */
    public record Reading(long allocatedBytes, long calls, Map<String, Long> switches) {
        /** The increase since an earlier reading by the same thread, divided by the requests in between. */
        public Counts perRequest(Reading before, long requests) {
            double switched = switches.entrySet().stream()
                    .mapToLong(thread ->
                            Math.max(0, thread.getValue() - before.switches.getOrDefault(thread.getKey(), 0L)))
                    .sum();
            double allocated = (double) (allocatedBytes - before.allocatedBytes);
            return new Counts(
                    allocated < 0 ? -1 : allocated / requests,
                    calls < 0 ? -1 : (double) Math.max(0, calls - before.calls) / requests,
                    switches.isEmpty() ? -1 : switched / requests);
        }
    }

    public Reading read() throws IOException {
        long calls = Files.exists(creator.resolve("io"))
                ? calls(processes.stream())
                        - calls(Stream.of(creator, thisThread()).distinct())
                : -1;
        long allocated = ClusterJvms.allocated(jvms);
        Map<String, Long> switches = new HashMap<>();
        for (Path process : processes) {
            Path threads = process.resolve("task");
            for (String id : Objects.requireNonNullElse(threads.toFile().list(), new String[0])) {
                switches.put(id, sum(threads.resolve(id).resolve("status"), SWITCHES));
            }
        }
        return new Reading(allocated, calls, switches);
    }

    private static Path thisThread() throws IOException {
        return Files.exists(THIS_THREAD) ? THIS_THREAD.toRealPath() : THIS_THREAD;
    }

    private static long calls(Stream<Path> tasks) {
        return tasks.mapToLong(task -> sum(task.resolve("io"), CALLS)).sum();
    }

    private static long sum(Path file, Set<String> fields) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1)
                    .lines()
                    .map(line -> line.split(":", 2))
                    .filter(field -> fields.contains(field[0]))
                    .mapToLong(field -> Long.parseLong(field[1].strip()))
                    .sum();
        } catch (IOException e) {
            return 0; // the thread has just ended
        }
    }
}
