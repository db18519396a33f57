package io.raftkit.system.matrix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.RaftNode;
import io.raftkit.error.StorageException;
import io.raftkit.memory.MemoryNetwork;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Takes the cluster of one cell through all steps of its life, and checks the replicas after each. */
final class Life implements AutoCloseable {
    /** The addresses that a life needs: three founders, a new member, and one that joins after the recovery. */
    static final int HOSTS = 5;

    private final Cell cell;
    private final Outcome outcome;
    private final Path root;
    private final List<Host> hosts;
    private final List<Host> founders;
    private final Cluster cluster;
    private final List<Workload> workloads = new ArrayList<>();

    Life(Cell cell, Path root, List<Endpoint> endpoints) {
        MemoryNetwork network = new MemoryNetwork();
        this.cell = cell;
        this.outcome = Outcome.of(cell);
        this.root = root;
        this.hosts = endpoints.stream()
                .map(endpoint -> new Host(endpoint, root.resolve(endpoint.id().toString()), network))
                .toList();
        this.founders = hosts.subList(0, 3);
        this.cluster = new Cluster(cell);
    }

    void run() {
        if (outcome == Outcome.REFUSED) {
            step("the refusal", this::beRefused);
            return;
        }
        step("the first writes", this::begin);
        step("the upgrade", this::upgrade);
        step("the compaction", this::compact);
        step("the restart of all", this::restartAll);
        step("the join of a new member", this::addMember);
        step("the starts with directories of another cluster", this::mistakeDirectories);
        step("the recovery", this::recover);
    }

    private void step(String name, Runnable action) {
        try {
            action.run();
            workloads.forEach(Workload::checkReplicas);
            cluster.requireNoFailure();
            assertThat(cluster.nodes())
                    .as("differences that the checksums show")
                    .flatMap(node -> node.gauges().differences())
                    .isEmpty();
        } catch (RuntimeException | AssertionError e) {
            throw new AssertionError(cell + " failed in " + name + ": " + e + "\n" + cluster, e);
        }
    }

    private void beRefused() {
        assertThatThrownBy(() -> startFounder(founders.get(0), Sharing.UPGRADED))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("keep all parts of the state in one store");
    }

    private void begin() {
        founders.forEach(host -> startFounder(host, cell.sharing().firstVersion()));
        cluster.awaitVoters();
        workloads.add(new LedgerWorkload(cluster, cell.sharing()::first, cell.wayIn().hasSession));
        write();
    }

    /** Restarts one node at a time with the version that has the second state machine, unless all have it. */
    private void upgrade() {
        if (cell.sharing().firstVersion() < Sharing.UPGRADED) {
            for (Host host : founders) {
                cluster.stop(host);
                startFounder(host, Sharing.UPGRADED);
                cluster.awaitVoters();
                write();
            }
            cluster.await(
                    "the new version to be in force",
                    () -> cluster.nodes().stream()
                            .allMatch(node ->
                                    node.status().configuration().levels().application() == Sharing.UPGRADED));
        }
        cell.sharing().second(cluster).ifPresent(workloads::add);
    }

    private void compact() {
        write();
        long written = cluster.node(founders.get(0)).status().lastApplied();
        write();
        writeUntilCompacted(written);
    }

    private void writeUntilCompacted(long index) {
        cluster.await("all logs to begin after entry " + index, () -> {
            boolean isDone = outcome == Outcome.KEEPS_LOG
                    || cluster.nodes().stream().allMatch(node -> node.status().firstIndex() > index);
            if (!isDone) {
                write();
            }
            return isDone;
        });
    }

    private void restartAll() {
        cell.wayIn().use(cluster.nodes(), access -> workloads.forEach(workload -> workload.setTimer(access)));
        cluster.stopAll();
        founders.forEach(host -> startFounder(host, Sharing.UPGRADED));
        cluster.awaitVoters();
        workloads.forEach(Workload::checkReplicas);
        write();
    }

    private void addMember() {
        writeUntilCompacted(1); // a log may find compacted entries again when it is opened
        RaftNode added = join(hosts.get(3), founders.get(0));
        cluster.awaitVoters();
        compact(); // no log has a configuration then, which would tell its cluster
        if (outcome == Outcome.KEEPS_LOG) {
            assertThat(cluster.nodes()).allMatch(node -> node.status().firstIndex() == 1, "has its whole log");
        } else {
            cluster.await("a snapshot at the new member", () -> cluster.hasInstalledSnapshot(added.id()));
        }
    }

    /**
     * Starts the survivor with each directory of a namesake, whose cluster has a longer log. The recovery that follows
     * shows any damage, because no other member can repair it.
     */
    private void mistakeDirectories() {
        Host host = hosts.get(3);
        long applied = cluster.node(host).status().lastApplied();
        cluster.stopAll();
        List<String> directories = new ArrayList<>();
        if (cell.state().isOnDisk()) {
            directories.add(State.DIRECTORY);
        }
        if (cell.snapshots().isDurable) {
            directories.add(Snapshots.DIRECTORY);
        }
        if (directories.isEmpty()) {
            return;
        }
        Host namesake = new Host(host.endpoint, root.resolve("namesake"), new MemoryNetwork());
        fillAnotherCluster(namesake, applied);
        for (String name : directories) {
            host.withDirectoryOf(
                    namesake,
                    name,
                    () -> assertThatThrownBy(
                                    () -> join(host, founders.get(0)), "a start with the %s of another cluster", name)
                            .isInstanceOf(StorageException.class)
                            .hasMessageContaining("cluster"));
        }
    }

    private void fillAnotherCluster(Host host, long entries) {
        try (Cluster other = new Cluster(cell)) {
            RaftNode node = other.start(host, Launch.founding(host, List.of(host)), Sharing.UPGRADED);
            other.awaitVoters();
            Bytes command = cell.commands().encode(new Ledger.Deposit(Cluster.SNAPSHOT_ENTRIES, "another", 1));
            other.ask(() -> CompletableFuture.allOf(Stream.generate(() -> node.propose(command))
                            .limit(2 * entries)
                            .toArray(CompletableFuture<?>[]::new))
                    .thenApply(done -> true));
            if (cell.state().isOnDisk()) {
                other.await("a commit of the other state", () -> node.status().snapshotIndex() > entries);
            }
            other.get(node.snapshot());
        }
    }

    /** The newest member survives, because its state has come from another node. */
    private void recover() {
        Host survivor = hosts.get(3);
        cluster.recover(survivor);
        join(survivor, founders.get(0)); // with its former arguments
        cluster.awaitVoters();
        workloads.forEach(Workload::checkReplicas);
        RaftNode added = join(hosts.get(4), survivor);
        if (outcome == Outcome.KEEPS_LOG) { // only a snapshot carries the state into the new cluster
            cluster.await(
                    "the advice of the new member",
                    () -> added.health().reason().contains("FileSnapshotStore"));
            cluster.stop(hosts.get(4));
            cluster.start(
                    hosts.get(4), Launch.joining(hosts.get(4), survivor), Sharing.UPGRADED, Snapshots.FILE_SNAPSHOTS);
        }
        cluster.awaitVoters();
        write();
    }

    private void write() {
        cell.wayIn().use(cluster.nodes(), access -> workloads.forEach(workload -> workload.write(access)));
    }

    private RaftNode startFounder(Host host, int version) {
        return cluster.start(host, Launch.founding(host, founders), version);
    }

    private RaftNode join(Host host, Host known) {
        return cluster.start(host, Launch.joining(host, known), Sharing.UPGRADED);
    }

    @Override
    public void close() {
        cluster.close();
    }
}
