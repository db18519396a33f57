package io.raftkit.bench.compare.process;

import io.raftkit.bench.cluster.FreePorts;
import io.raftkit.bench.compare.MemberConfig;
import io.raftkit.bench.compare.RaftLibrary;
import io.raftkit.bench.compare.process.ChildJvm.Line;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A cluster with a separate process for each member, see {@link MemberProcess}. */
public final class MultiProcessCluster implements AutoCloseable {
    private static final long TIMEOUT_SECONDS = 60;

    private final ChildJvm.Starter starter;
    private final Path directory;
    private final List<Integer> ports;
    private final List<ChildJvm> members = new ArrayList<>();
    private final BlockingQueue<Line> lines = new LinkedBlockingQueue<>();
    private int leader;

    /** The member that was last made to fail. */
    private @Nullable ChildJvm victim;

    public MultiProcessCluster(JvmLauncher launcher, RaftLibrary library, int size, Path directory) throws IOException {
        this.starter = new ChildJvm.Starter(launcher, library, MemberProcess.class);
        this.directory = directory;
        this.ports = FreePorts.onLoopback(size);
        for (int i = 0; i < size; i++) {
            members.add(start(i));
        }
    }

    private ChildJvm start(int member) throws IOException {
        MemberConfig config = MemberConfig.in(directory, member, ports);
        return starter.start(config, 0, ChildJvm.logOf(config), lines);
    }

    /** Waits until the first leader has committed a command. */
    public void awaitLeader() throws InterruptedException {
        await(MemberProcess.COMMITTED);
    }

    /** Waits for {@code time}, and updates {@link #leader} if another member commits as leader meanwhile. */
    public void settle(Duration time) throws InterruptedException {
        long end = System.nanoTime() + time.toNanos();
        Line next = lines.poll(time.toNanos(), TimeUnit.NANOSECONDS);
        while (next != null) {
            note(next);
            next = lines.poll(end - System.nanoTime(), TimeUnit.NANOSECONDS);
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
        victim = members.get(failed);
        long begin = System.nanoTime();
        fault.inject(victim.process());
        Line next = await(MemberProcess.COMMITTED);
        while (next.sender().equals(victim)) {
            next = await(MemberProcess.COMMITTED);
        }
        victim.kill();
        ChildJvm restarted = start(failed);
        members.set(failed, restarted);
        while (!await(MemberProcess.STARTED).sender().equals(restarted)) {
            // Skips the STARTED lines that other members printed when the whole cluster was started.
        }
        return next.nanos() - begin;
    }

    private Line await(String text) throws InterruptedException {
        Line next;
        do {
            next = lines.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            if (next == null) {
                throw new IllegalStateException(
                        "no member has printed \"" + text + "\" within " + TIMEOUT_SECONDS + " s");
            }
            note(next);
        } while (!text.equals(next.text()));
        return next;
    }

    private void note(Line line) {
        int member = members.indexOf(line.sender());
        if (member >= 0 && MemberProcess.COMMITTED.equals(line.text())) {
            leader = member;
        } else if (member >= 0 && line.text() == null && !line.sender().equals(victim)) {
            throw line.sender().failure("has ended");
        }
    }

    @Override
    public void close() {
        members.forEach(ChildJvm::kill);
    }
}
