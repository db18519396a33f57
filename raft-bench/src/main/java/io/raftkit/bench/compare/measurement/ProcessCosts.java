package io.raftkit.bench.compare.measurement;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Resources that the measured processes have used since their start. The difference between two readings is the cost of
 * the time in between.
 *
 * @param nanos when they were read, a time of {@link System#nanoTime}
 * @param cpuNanos processor time of all members and proxies, including compilers and garbage collectors
 * @param writtenBytes bytes that all members have written to disks; 0 if the kernel does not say
 * @param allocatedBytes bytes allocated on the heap of this process
 * @param collections number of garbage collections, young and full
 * @param collectionMillis total duration of the garbage collections
 * @param fullCollections number of full garbage collections
 * @param machineCpuNanos processor time of all processes on this machine; -1 if unknown
 * @param stolenNanos processor time that a hypervisor has taken
 */
public record ProcessCosts(
        long nanos,
        long cpuNanos,
        long writtenBytes,
        long allocatedBytes,
        long collections,
        long collectionMillis,
        long fullCollections,
        long machineCpuNanos,
        long stolenNanos) {

    public static ProcessCosts now(Setup setup) {
        OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        long allocated = ClusterJvms.allocatedHere();
        long collections = 0;
        long millis = 0;
        long full = 0;
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            collections += collector.getCollectionCount();
            millis += collector.getCollectionTime();
            if (collector.getName().contains("Old")) {
                full += collector.getCollectionCount();
            }
        }
        long cpu = system.getProcessCpuTime();
        long written = writtenBytes(ProcessHandle.current());
        for (ProcessHandle other : otherProcesses(setup)) {
            cpu += other.info().totalCpuDuration().orElse(Duration.ZERO).toNanos();
            written += writtenBytes(other);
        }
        return new ProcessCosts(
                System.nanoTime(),
                cpu,
                written,
                allocated,
                collections,
                millis,
                full,
                ProcessorTime.usedNanos(),
                ProcessorTime.stolenNanos());
    }

    /**
     * The parent JVM, which runs the proxies, and the members in other processes; empty if all members are in this
     * process and there are no proxies.
     */
    private static List<ProcessHandle> otherProcesses(Setup setup) {
        if (!setup.processes() && setup.roundTripMillis() == 0) {
            return List.of();
        }
        return Stream.concat(ProcessHandle.current().parent().stream(), ClusterJvms.othersWithChildren())
                .toList();
    }

    private static long writtenBytes(ProcessHandle process) {
        return Long.parseLong(Machine.field(Path.of("/proc/" + process.pid() + "/io"), "write_bytes", "0"));
    }

    public ProcessCosts since(ProcessCosts before) {
        return new ProcessCosts(
                nanos - before.nanos,
                cpuNanos - before.cpuNanos,
                writtenBytes - before.writtenBytes,
                allocatedBytes - before.allocatedBytes,
                collections - before.collections,
                collectionMillis - before.collectionMillis,
                fullCollections - before.fullCollections,
                machineCpuNanos < 0 ? -1 : machineCpuNanos - before.machineCpuNanos,
                stolenNanos - before.stolenNanos);
    }

    /** The result of {@link OtherLoad#judge()}, which may take a second; -1 if unknown. */
    public double judgeOtherLoad() {
        return machineCpuNanos < 0
                ? -1
                : OtherLoad.of(machineCpuNanos - cpuNanos, stolenNanos, nanos).judge();
    }
}
