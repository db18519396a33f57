package io.raftkit.bench.compare.measurement;

import java.time.Duration;
import java.util.List;

/**
 * The processes of a cluster that runs one process per member. If the current process is not the leader, it runs the
 * clients.
 */
public record Roles(ProcessHandle leader, List<ProcessHandle> followers) {
    /** The roles if this process leads: the other JVMs of its cluster, see {@link ClusterJvms}, are the followers. */
    public static Roles ofThisLeader() {
        return new Roles(ProcessHandle.current(), ClusterJvms.others());
    }

    /** The processor time since the start of each process. */
    public CpuByRole used() {
        ProcessHandle self = ProcessHandle.current();
        return new CpuByRole(
                micros(leader),
                followers.stream().mapToDouble(Roles::micros).average().orElse(0),
                leader.equals(self) ? 0 : micros(self));
    }

    private static double micros(ProcessHandle process) {
        return process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos() / 1e3;
    }
}
