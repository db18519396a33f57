package io.raftkit.testkit.simulation.host;

import io.raftkit.GroupBuilder;
import io.raftkit.RaftHost;
import io.raftkit.error.RaftException;
import io.raftkit.error.StorageException;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.testkit.files.CrashFileSystem;
import io.raftkit.testkit.simulation.environment.HostDisk;
import io.raftkit.testkit.simulation.environment.Machine;
import io.raftkit.testkit.simulation.environment.MachineFaults;
import io.raftkit.testkit.simulation.environment.SimulatedHostDisk;
import io.raftkit.testkit.simulation.environment.StoreContext;
import io.raftkit.testkit.simulation.environment.UserHostDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A machine with a disk, a clock, and one {@linkplain HostProcess process} of a host after another. */
public final class SimulatedHost implements Machine {

    private static final int MAX_CHANGES_IN_CALL = 8;

    private final Endpoint endpoint;
    private final Deployment deployment;
    private final SplittableRandom random;
    private final double rate;
    private final MachineFaults faults;

    private final StoredReplicas replicas;
    private HostDisk disk;
    private boolean isFull;
    private boolean isDead;
    private CrashFileSystem files = CrashFileSystem.create();
    private long pausedUntil = Long.MIN_VALUE;
    private @Nullable HostProcess process;

    SimulatedHost(NodeId id, Deployment deployment, SplittableRandom random) {
        this.endpoint = new Endpoint(id, id + ":7000");
        this.deployment = deployment;
        this.random = random;
        this.rate = 1 + deployment.settings().drift() * (2 * random.nextDouble() - 1);
        this.faults = new MachineFaults(deployment.time());
        this.disk = emptyDisk();
        this.replicas = new StoredReplicas(this, deployment);
    }

    private HostDisk emptyDisk() {
        UserHostDisk.Store store = deployment.underTest().log();
        return store == null
                ? new SimulatedHostDisk(faults, random.split())
                : new UserHostDisk(store, () -> deployment.settings().disk(), faults, random.split());
    }

    @Override
    public NodeId id() {
        return endpoint.id();
    }

    Endpoint endpoint() {
        return endpoint;
    }

    @Override
    public MachineFaults faults() {
        return faults;
    }

    /** The directory for the host's files other than the log and the snapshots. */
    Path directory() {
        return files.directory("host");
    }

    /**
     * Describes a leftover directory of a removed replica, or log files that are too large; empty if neither exists.
     */
    Optional<String> excess() {
        Path groups = directory().resolve("groups");
        try (Stream<Path> found = Files.exists(groups) ? Files.list(groups) : Stream.empty()) {
            return found.filter(Files::isDirectory)
                    .map(Path::toString)
                    .filter(name -> replicas.all().stream()
                            .noneMatch(replica ->
                                    name.endsWith(replica.incarnation().toString())))
                    .map(name -> "it keeps " + name + ", whose replica is removed")
                    .findFirst()
                    .or(disk::excess);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    StoredReplicas replicas() {
        return replicas;
    }

    @Override
    public boolean isUp() {
        return process != null;
    }

    @Override
    public boolean hasEverStarted() {
        return true;
    }

    @Override
    public boolean isLeading() {
        return replicas.all().stream()
                .flatMap(replica -> replica.node().stream())
                .anyMatch(node -> node.status().isLeader());
    }

    /** Whether the application on this host can act: the host is up, not paused, and has not failed. */
    boolean isActive() {
        return process != null
                && !process.isFailing()
                && pausedUntil <= deployment.time().now();
    }

    /** The running host. */
    RaftHost raft() {
        return Objects.requireNonNull(process).raft();
    }

    /** The number of tasks and timers that wait on the host's event loops. */
    int backlog() {
        return process == null ? 0 : process.backlog();
    }

    /** Starts the host and its stored groups, if it is down and {@link #die} does not keep it down. */
    @Override
    public void start() {
        if (process == null && !isDead) {
            deployment.note(id() + " starts");
            faults.userStoreOpened();
            limitDirectory();
            HostProcess begun = new HostProcess(
                    this, deployment, disk.open(this::storeContext), faults.newClock(rate, random), random.split());
            process = begun;
            if (succeeds(begun::start)) {
                replicas.checkListed(raft());
            } else {
                breakDown();
            }
        }
    }

    /** Cuts the power until {@link #revive}. */
    void die() {
        crash();
        deployment.note(id() + " is dead");
        isDead = true;
    }

    void revive() {
        isDead = false;
        start();
    }

    /** Starts the closed nodes whose {@link SimulatedReplica#closedUntil} has passed. */
    void startClosed() {
        for (SimulatedReplica replica : replicas.all()) {
            if (isActive()
                    && replica.node().isEmpty()
                    && replica.closedUntil() <= deployment.time().now()
                    && !replicas.isHalfRemoved(replica.group().id(), raft())) {
                start(replica.origin());
            }
        }
    }

    /** Runs a call to the host; returns false if an injected disk fault made it fail. Other failures are thrown. */
    boolean succeeds(Runnable call) {
        try {
            call.run();
            return true;
        } catch (StorageException failure) {
            if (!blameDisk(failure)) {
                throw failure;
            }
            return false;
        }
    }

    /** Reports a failure of the disk, if an injected fault explains it. Returns whether one does. */
    private boolean blameDisk(RaftException failure) {
        boolean isExplained = failure instanceof StorageException && faults.explains(failure);
        if (isExplained) {
            deployment.note(id() + " fails: " + failure.getMessage());
            Objects.requireNonNull(process).diskFailed();
        }
        return isExplained;
    }

    /** Ends the process because of its disk. Half of the time, the application closes the host first. */
    void breakDown() {
        deployment.note(id() + " is shut down because of its disk");
        deployment.hostCounters().diskFailures++;
        HostProcess failed = Objects.requireNonNull(process);
        if (failed.hasStarted() && random.nextBoolean()) {
            succeeds(failed::stop);
        }
        crash();
        faults.brokeDown();
    }

    /** Makes the file system of {@link #directory} report no free space as long as the simulated disk is full. */
    void limitDirectory() {
        if (isFull != faults.isFull()) {
            isFull = faults.isFull();
            files.limit(isFull ? files.used() : Long.MAX_VALUE);
        }
        if (isFull) {
            faults.userStoreAffected();
        }
    }

    /** Replaces the disk by an empty one; a host that is up crashes first. */
    void wipe() {
        crash();
        deployment.note(id() + " loses its disk");
        deployment.counters().wipes++;
        faults.corrupt(MachineFaults.Corruption.NONE);
        faults.hangForGood(false);
        disk = emptyDisk();
        files = CrashFileSystem.create();
        isFull = false;
        replicas.wiped();
    }

    private StoreContext storeContext(GroupId id) {
        SimulatedReplica replica = replicas.existing(id);
        return new StoreContext(
                replica.reopen(),
                () -> deployment.settings().disk(),
                faults,
                random.split(),
                replica.group().observers(),
                replica.group().hashes());
    }

    /** Starts the node of a group, and creates its replica if there is none. */
    void start(SimulatedReplica.Origin origin) {
        GroupBuilder builder = raft().group(origin.group().id());
        if (replicas.of(origin.group().id()).isEmpty()) {
            origin.members().accept(builder);
        }
        try {
            builder.start();
            replicas.checkListed(raft());
        } catch (RaftException refusal) {
            // The extension is asked in any case, because an earlier disk fault explains every later storage failure.
            boolean isHandled = !replicas.of(builder.id()).isEmpty()
                    && deployment.extension().handles(builder.id(), id(), refusal);
            if (!blameDisk(refusal) && !isHandled) {
                throw refusal;
            }
        }
    }

    /** Removes a replica. */
    void remove(GroupId group) {
        deployment.note(id() + " removes its replica of " + group);
        if (succeeds(() -> replicas.removing(group, () -> raft().remove(group)))) {
            replicas.checkListed(raft());
        }
    }

    /** Cuts the power, if the host is up. In half of the cases, the other hosts see their connections close. */
    void crash() {
        HostProcess crashed = process;
        if (crashed != null) {
            deployment.note(id() + " crashes");
            deployment.counters().crashes++;
            process = null;
            crashed.crash(files);
            files.crash(random);
            if (random.nextBoolean()) {
                closeConnections();
            }
        }
    }

    /** Cuts the power during a call to the host, or else right after it. */
    void crashDuring(Runnable call) {
        deployment.note(id() + " loses power during the next call");
        Objects.requireNonNull(process).powerOffSoon();
        if (random.nextBoolean()) {
            files.powerOffAfter(random.nextInt(MAX_CHANGES_IN_CALL));
        }
        try {
            call.run();
        } catch (StorageException interrupted) {
            deployment.note(id() + " fails: " + interrupted.getMessage());
        }
        crash();
    }

    /** Closes the host, if it is up. */
    void stop() {
        HostProcess stopped = process;
        if (stopped != null) {
            deployment.note(id() + " stops");
            if (!succeeds(stopped::stop) || stopped.hasLogFailed()) {
                crash(); // a failed disk is repaired while its machine is off
            }
            process = null;
            closeConnections();
        }
    }

    private void closeConnections() {
        for (SimulatedHost other : deployment.hosts()) {
            if (other != this) {
                deployment.network().disconnect(other.id(), id(), random.nextLong(deployment.timeout() / 10));
            }
        }
    }

    void pause(long nanos) {
        deployment.note(String.format(Locale.ROOT, "%s pauses for %.3f s", id(), nanos / 1e9));
        pausedUntil = Math.max(pausedUntil, deployment.time().now() + nanos);
        deployment.allGroups().forEach(group -> group.observers().paused(id(), pausedUntil));
    }

    @Override
    public void suspend(long time) {
        faults.suspend(time);
        pause(time - deployment.time().now());
    }

    @Override
    public void pauseBetweenClocks(long nanos) {
        if (process != null) {
            process.pauseBetweenClocks(nanos);
        }
    }

    long pausedUntil() {
        return pausedUntil;
    }

    void hang(long nanos) {
        deployment.note(String.format(Locale.ROOT, "the disk of %s hangs for %.3f s", id(), nanos / 1e9));
        faults.hang(deployment.time().now() + nanos);
    }

    /** Ends a pause and the temporary disk faults. Crashes a process whose disk has already failed. */
    void heal() {
        pausedUntil = Long.MIN_VALUE;
        faults.resume();
        faults.heal();
        limitDirectory();
        if (process != null && (process.isFailing() || process.hasLogFailed())) {
            crash();
        }
        if (process != null && !faults.hangsForGood()) {
            process.flushSoon();
        }
    }
}
