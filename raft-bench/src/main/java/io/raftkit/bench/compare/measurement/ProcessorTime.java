package io.raftkit.bench.compare.measurement;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Processor time of the whole machine since its start, as Linux counts it. */
public final class ProcessorTime {
    /** The process id of the parent of all threads of the Linux kernel. */
    private static final long KTHREADD = 2;

    /** Columns of {@code /proc/stat}: user, nice, system, irq and softirq. */
    private static final int[] CPU_COLUMNS = {1, 2, 3, 6, 7};

    private static final int STEAL_COLUMN = 8;

    /**
     * Fields after the name in {@code /proc/self/stat}: user and system time of this process and its ended children.
     */
    private static final int[] OWN_CPU_FIELDS = {11, 12, 13, 14};

    /** {@code /proc/stat} counts in units of 10 ms, independent of the kernel's timer frequency. */
    private static final long NANOS_PER_TICK = TimeUnit.MILLISECONDS.toNanos(10);

    private ProcessorTime() {}

    /**
     * The processor time of all processes; -1 if unknown. Kernel threads are left out, because they do the disk writes
     * of the benchmark.
     */
    static long usedNanos() {
        try {
            return sum(CPU_COLUMNS) - kernelThreadNanos();
        } catch (IOException e) {
            return -1;
        }
    }

    /** The time for which cores had work, and a hypervisor ran something else; 0 if unknown. */
    public static long stolenNanos() {
        try {
            return sum(STEAL_COLUMN);
        } catch (IOException e) {
            return 0;
        }
    }

    private static long sum(int... columns) throws IOException {
        String[] ticks =
                Files.readAllLines(Path.of("/proc/stat")).getFirst().strip().split("\\s+", -1);
        return IntStream.of(columns)
                        .mapToLong(column -> Long.parseLong(ticks[column]))
                        .sum()
                * NANOS_PER_TICK;
    }

    /** Like {@link #usedNanos}, without this process and its descendants that have ended; 0 if unknown. */
    public static long usedByOthersNanos() {
        try {
            String stat = Files.readString(Path.of("/proc/self/stat"));
            String[] fields = stat.substring(stat.lastIndexOf(") ") + 2).split(" ", -1);
            long own = IntStream.of(OWN_CPU_FIELDS)
                    .mapToLong(field -> Long.parseLong(fields[field]))
                    .sum();
            return usedNanos() - own * NANOS_PER_TICK;
        } catch (IOException e) {
            return 0;
        }
    }

    /** The processor time of the kernel's threads; 0 in a container, which cannot see them. */
    private static long kernelThreadNanos() {
        if (!Machine.field(Path.of("/proc/" + KTHREADD + "/status"), "Name", "").equals("kthreadd")) {
            return 0;
        }
        return ProcessHandle.of(KTHREADD).stream()
                .flatMap(ProcessHandle::children)
                .mapToLong(thread ->
                        thread.info().totalCpuDuration().orElse(Duration.ZERO).toNanos())
                .sum();
    }
}
