package io.raftkit.bench.compare.measurement;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.HdrHistogram.Histogram;

/**
 * The machine of a measurement. The record's components are fields of {@code results.json}.
 *
 * @param jdk name and version of the JVM
 * @param cores number of cores that the JVM may use
 * @param processor model name from the kernel, or the architecture if there is none
 * @param memoryBytes physical memory
 * @param kernel name and version of the operating system
 * @param fileSystem type of the file system with the data
 * @param fsyncMicrosMedian median time in microseconds to write 256 bytes into a preallocated file and sync them with
 *     {@code force(false)}
 * @param fsyncMicrosP99 the 99th percentile of the same
 * @param loadAverage load average of the last minute before the measurement
 */
public record Machine(
        String jdk,
        int cores,
        String processor,
        long memoryBytes,
        String kernel,
        String fileSystem,
        double fsyncMicrosMedian,
        double fsyncMicrosP99,
        double loadAverage) {
    private static final int BLOCK = 256;
    private static final int SYNCS = 2000;
    private static final double NANOS_PER_MICRO = 1000;

    /** Describes this machine, and times {@value #SYNCS} synced writes in {@code directory}. */
    public static Machine inspect(Path directory) throws IOException {
        Histogram syncs = timeSyncs(directory);
        return new Machine(
                System.getProperty("java.vm.name") + " " + System.getProperty("java.runtime.version"),
                Runtime.getRuntime().availableProcessors(),
                field(Path.of("/proc/cpuinfo"), "model name", System.getProperty("os.arch")),
                memory(),
                System.getProperty("os.name") + " " + System.getProperty("os.version"),
                Files.getFileStore(directory).type(),
                syncs.getValueAtPercentile(50) / NANOS_PER_MICRO,
                syncs.getValueAtPercentile(99) / NANOS_PER_MICRO,
                ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
    }

    private static long memory() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
    }

    private static Histogram timeSyncs(Path directory) throws IOException {
        Path file = Files.createTempFile(directory, "sync", null);
        Histogram nanos = new Histogram(3);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            ByteBuffer block = ByteBuffer.allocateDirect(BLOCK);
            ByteBuffer zeros = ByteBuffer.allocateDirect(BLOCK * SYNCS);
            channel.write(zeros, 0);
            channel.force(true);
            for (int i = 0; i < SYNCS; i++) {
                long begin = System.nanoTime();
                channel.write(block.clear(), (long) i * BLOCK);
                channel.force(false);
                nanos.recordValue(System.nanoTime() - begin);
            }
        } finally {
            Files.delete(file);
        }
        return nanos;
    }

    static String field(Path file, String name, String fallback) {
        try {
            for (String line : Files.readAllLines(file)) {
                if (line.startsWith(name) && line.contains(":")) {
                    return line.substring(line.indexOf(':') + 1).strip();
                }
            }
        } catch (IOException e) {
            return fallback;
        }
        return fallback;
    }
}
