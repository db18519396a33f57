package io.raftkit.bench.compare.process;

import io.raftkit.bench.compare.Host;
import io.raftkit.bench.compare.Member;
import io.raftkit.bench.compare.MemberConfig;
import io.raftkit.bench.compare.RaftLibrary;
import io.raftkit.bench.compare.Requester;
import io.raftkit.bench.compare.measurement.Roles;
import io.raftkit.bench.compare.measurement.Setup;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The members of a cluster that run in this process, each with its own port and directory. */
public final class InProcessCluster implements MeasuredCluster {
    private static final long TIMEOUT_SECONDS = 60;
    private static final long RETRY_MILLIS = 10;
    private static final long IDLE_MILLIS = 200;

    private final List<Member> members = new ArrayList<>();
    private final List<Host> hosts = new ArrayList<>();

    private InProcessCluster() {}

    /** Starts these members. */
    static InProcessCluster start(RaftLibrary library, List<MemberConfig> configs) throws Exception {
        InProcessCluster cluster = new InProcessCluster();
        try {
            for (MemberConfig config : configs) {
                cluster.members.add(library.start(config));
            }
            return cluster;
        } catch (Exception e) {
            cluster.close();
            throw e;
        }
    }

    /** Starts a standalone member for each of {@code configs}, or a {@link Host} for each if the setup has groups. */
    public static InProcessCluster start(RaftLibrary library, List<MemberConfig> configs, Setup setup)
            throws Exception {
        if (setup.groups() == 0) {
            return start(library, configs);
        }
        int count = setup.groups() + setup.idleGroups();
        InProcessCluster cluster = new InProcessCluster();
        try {
            for (MemberConfig config : configs) {
                cluster.hosts.add(library.startHost(config, count));
            }
            cluster.members.add(new GroupLeaders(GroupStarter.start(cluster.hosts, count), setup.groups()));
            return cluster;
        } catch (Exception e) {
            cluster.close();
            throw e;
        }
    }

    @Override
    public List<Requester> awaitRequesters(byte[] command) throws InterruptedException {
        return List.of(awaitLeader(command));
    }

    @Override
    public Optional<Roles> roles(Setup setup) {
        return setup.processes() ? Optional.of(Roles.ofThisLeader()) : Optional.empty();
    }

    @Override
    public void requireNoFailure() {
        members.forEach(Member::requireNoFailure);
    }

    /** Waits until a member in this process leads, which may never happen. */
    void awaitLeadership() throws InterruptedException {
        while (members.stream().noneMatch(Member::isLeader)) {
            requireNoFailure();
            TimeUnit.MILLISECONDS.sleep(IDLE_MILLIS);
        }
    }

    /** Waits until a leader has committed {@code command}, and returns that leader. */
    private Member awaitLeader(byte[] command) throws InterruptedException {
        long begin = System.nanoTime();
        Throwable last = null;
        while (System.nanoTime() - begin < TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS)) {
            for (Member member : members) {
                if (member.isLeader()) {
                    last = commit(member, command);
                    if (last == null) {
                        return member;
                    }
                }
            }
            requireNoFailure();
            TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
        }
        throw new IllegalStateException("no leader has committed a command within " + TIMEOUT_SECONDS + " s", last);
    }

    /** Submits a command and waits. Returns the failure or timeout, or {@code null} if the command was committed. */
    static @Nullable Throwable commit(Requester leader, byte[] command) throws InterruptedException {
        CountDownLatch done = new CountDownLatch(1);
        AtomicReference<@Nullable Throwable> failed = new AtomicReference<>();
        leader.submit(command, failure -> {
            failed.set(failure);
            done.countDown();
        });
        if (!done.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            return new IllegalStateException("a command was not committed within " + TIMEOUT_SECONDS + " s");
        }
        return failed.get();
    }

    @Override
    public void close() {
        members.forEach(Member::close);
        hosts.forEach(Host::close);
    }
}
