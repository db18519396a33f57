package io.raftkit.bench.compare.process;

import io.raftkit.bench.cluster.FreePorts;
import io.raftkit.bench.compare.MemberConfig;
import io.raftkit.bench.compare.RaftLibrary;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Three hosts with the same groups, each a {@link HostProcess}. */
public final class HostProcesses implements AutoCloseable {
    public static final int HOSTS = 3;
    public static final int NONE = -1;

    private static final long MIN_TIMEOUT_SECONDS = 180;
    private static final int GROUPS_PER_SECOND_OF_TIMEOUT = 25;
    private static final long POLL_MILLIS = 20;

    private final ChildJvm.Starter starter;
    private final int groups;
    private final long timeoutSeconds;
    private final Path directory;
    private final List<Integer> ports;
    private final List<ChildJvm> hosts = new ArrayList<>();

    public HostProcesses(JvmLauncher launcher, RaftLibrary library, int groups, Path directory) throws IOException {
        this.starter = new ChildJvm.Starter(launcher, library, HostProcess.class);
        this.groups = groups;
        this.timeoutSeconds = Math.max(MIN_TIMEOUT_SECONDS, groups / GROUPS_PER_SECOND_OF_TIMEOUT);
        this.directory = directory;
        this.ports = FreePorts.onLoopback(HOSTS);
        for (int host = 0; host < HOSTS; host++) {
            hosts.add(start(host));
        }
    }

    private ChildJvm start(int host) throws IOException {
        MemberConfig config = MemberConfig.in(directory, host, ports);
        return starter.start(config, groups, ChildJvm.logOf(config));
    }

    /** Asks a host one of the questions of {@link HostProcess}. It answers once all its groups are started. */
    public String ask(int host, String question) throws InterruptedException {
        return hosts.get(host).ask(question, timeoutSeconds);
    }

    /** The groups that a host leads. */
    public BitSet leads(int host) throws InterruptedException {
        return BitSet.valueOf(Base64.getDecoder().decode(ask(host, HostProcess.LEADS)));
    }

    /** Waits until every group has a leader on a host other than {@code failed}, which may be {@link #NONE}. */
    public void awaitLeaders(int failed) throws InterruptedException {
        long begin = System.nanoTime();
        while (true) {
            BitSet led = new BitSet();
            for (int host = 0; host < HOSTS; host++) {
                led.or(host == failed ? new BitSet() : leads(host));
            }
            if (led.cardinality() == groups) {
                return;
            }
            if (System.nanoTime() - begin > TimeUnit.SECONDS.toNanos(timeoutSeconds)) {
                throw new IllegalStateException((groups - led.cardinality()) + " of " + groups
                        + " groups have no leader after " + timeoutSeconds + " s");
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    /** The processor time of a host since its start, compiler and garbage collector included. */
    public Duration cpuTime(int host) {
        return hosts.get(host)
                .process()
                .info()
                .totalCpuDuration()
                .orElseThrow(() -> new IllegalStateException("the processor time of n" + (host + 1) + " is unknown"));
    }

    public void inject(Fault fault, int host) throws IOException, InterruptedException {
        fault.inject(hosts.get(host).process());
    }

    /** Kills a host, starts it again with its data, and waits until its groups are started. */
    public void restart(int host) throws IOException, InterruptedException {
        hosts.get(host).kill();
        hosts.set(host, start(host));
        var _ = leads(host);
    }

    @Override
    public void close() {
        hosts.forEach(ChildJvm::kill);
    }
}
