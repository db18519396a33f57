package io.raftkit.client;

import static java.util.concurrent.CompletableFuture.failedFuture;

import io.raftkit.client.admin.FailureCode;
import io.raftkit.client.admin.HostsOfClient;
import io.raftkit.client.admin.Operation;
import io.raftkit.client.admin.Uploads;
import io.raftkit.client.call.AddressBook;
import io.raftkit.client.call.Calls;
import io.raftkit.client.call.HostCensus;
import io.raftkit.client.call.PortHosts;
import io.raftkit.client.call.Servers;
import io.raftkit.client.call.SingleCall;
import io.raftkit.client.jobs.CleanHost;
import io.raftkit.client.jobs.CreateGroups;
import io.raftkit.client.jobs.DrainHost;
import io.raftkit.client.jobs.FillHost;
import io.raftkit.client.jobs.Goal;
import io.raftkit.client.jobs.Job;
import io.raftkit.client.jobs.RecoverGroups;
import io.raftkit.client.jobs.ReplaceHosts;
import io.raftkit.client.jobs.RestoreGroups;
import io.raftkit.client.protocol.Failure;
import io.raftkit.client.protocol.Frame;
import io.raftkit.client.protocol.Frame.Kind;
import io.raftkit.client.protocol.HostReports;
import io.raftkit.client.protocol.Requests;
import io.raftkit.error.RaftException;
import io.raftkit.model.Bytes;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Risk;
import io.raftkit.model.Snapshot;
import io.raftkit.spi.RequestFuture;
import io.raftkit.spi.SnapshotStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

/**
 * Administers hosts of groups from another process. Every client may ask for reports. Changes need the administrator
 * token, and each concerns the replicas of one host, like the method of {@code RaftHost} with the same name.
 *
 * <p>A change has no timeout, because a move takes as long as its replica needs. If the connection is lost, it fails
 * with {@code OutcomeUnknownException} and may continue. Repeat it to wait for it again.
 */
public final class RemoteHosts {
    static {
        HostsOfClient.findWith(remote -> ((RemoteHosts) remote).hosts);
    }

    /** Half of the least {@code maxPendingBytes}. */
    private static final int PIECE_BYTES = 512 << 10;

    private final Calls calls;
    private final Servers servers;
    private final PortHosts hosts;

    RemoteHosts(Calls calls) {
        this.calls = calls;
        this.servers = calls.servers();
        this.hosts = new PortHosts(calls);
    }

    /** Whether the first server that answers is a host of groups, and not a lone node. */
    public CompletableFuture<Boolean> areHosts() {
        AddressBook addresses = servers.client().addresses();
        CompletableFuture<Boolean> answer = calls.newAnswer();
        if (addresses.hasHosts()) {
            answer.complete(true);
            return answer;
        }
        CompletableFuture<NodeStatus> ofLoneNode =
                new RemoteAdministration(servers.client().calls(GroupId.DEFAULT.value())).status();
        var unused = CompletableFuture.anyOf(addresses.firstHost(), ofLoneNode)
                .handleAsync(
                        (result, failure) -> {
                            ofLoneNode.cancel(false);
                            return failure == null
                                    ? answer.complete(addresses.hasHosts())
                                    : answer.completeExceptionally(FailureCode.cause(failure));
                        },
                        servers.client()::deliver);
        return answer;
    }

    /**
     * Asks the listed hosts, and all that they know, directly or through others. Each has one report, also if it does
     * not answer; they are sorted by id. Fails if none answers.
     */
    public CompletableFuture<List<HostReport>> reports() {
        Frame request = Frame.request(Kind.GROUPS, Bytes.EMPTY);
        return RequestFuture.map(HostCensus.take(calls, request, HostReports::decode), census -> {
            Map<NodeId, HostReport> reports = new TreeMap<>(census.answers());
            census.failures().forEach((id, reason) -> reports.put(id, new HostReport(id, "", List.of(), reason)));
            return List.copyOf(reports.values());
        });
    }

    /** The version of RaftKit on a host that is listed or was in {@link #reports}; empty before 0.4.0. */
    public CompletableFuture<Optional<String>> version(NodeId host) {
        Frame request = Frame.request(Kind.GROUPS, Bytes.EMPTY);
        return new SingleCall<>(calls, request, servers.get(host), reply -> HostReports.decodeVersion(reply.body()))
                .send();
    }

    /** The {@linkplain io.raftkit.RaftHost#risks risks} of such a host; none before 0.4.0. */
    public CompletableFuture<List<Risk>> risks(NodeId host) {
        Frame request = Frame.request(Kind.GROUPS, Bytes.EMPTY);
        return new SingleCall<>(calls, request, servers.get(host), reply -> HostReports.decodeRisks(reply.body()))
                .send();
    }

    /**
     * A job that creates the groups {@code prefix-0} to {@code prefix-(count - 1)}, spread over hosts and zones, and
     * succeeds when all serve. It keeps those that exist, which must have the same number of voters.
     */
    public HostJob createGroups(String prefix, int count, int replicas) {
        return newJob(new CreateGroups(prefix, count, replicas));
    }

    /**
     * A job that gives each group of dead hosts new replicas, and removes the dead members. It names the groups that
     * have no majority left, and then fails.
     *
     * @param targets empty for all hosts. A dead host that runs again with an empty disk gets its own replicas back if
     *     it is among them
     */
    public HostJob replaceHosts(Collection<NodeId> dead, Collection<NodeId> targets) {
        return newJob(new ReplaceHosts(List.copyOf(dead), List.copyOf(targets)));
    }

    /** A job that moves replicas from the fullest hosts to this one, until it has its share. */
    public HostJob fillHost(NodeId host) {
        return newJob(new FillHost(host));
    }

    /**
     * A job for a host that returns after it was replaced. It deletes each replica whose removal its leader confirms,
     * and sets those of superseded clusters aside.
     */
    public HostJob cleanHost(NodeId host) {
        return newJob(new CleanHost(host));
    }

    /**
     * A job that moves all replicas off a host. Unlike {@link #drain}, it respects zones. The host takes no replicas
     * until {@link #undrainHost}, also if the job fails.
     *
     * @param targets empty for all other hosts
     */
    public HostJob drainHost(NodeId host, Collection<NodeId> targets) {
        return newJob(new DrainHost(host, List.copyOf(targets)));
    }

    /** A job that lets a drained host take replicas and leaders again. It moves none. */
    public HostJob undrainHost(NodeId host) {
        return newJob(DrainHost.undo(host));
    }

    private HostJob newJob(Goal goal) {
        return new HostJob(calls, new Job(hosts, goal));
    }

    /**
     * Creates and starts a replica, which the application of the host must {@linkplain
     * io.raftkit.RaftHostBuilder#groups set up}. Call it for each member. Succeeds if the replica exists with these
     * members, and fails if the host finds a group of this name on a host that is no member.
     *
     * @param members the first members of the group, with their addresses for other hosts
     */
    public CompletableFuture<Void> create(NodeId host, GroupId group, Collection<Endpoint> members) {
        return place(host, Operation.CREATE_GROUP, group.value(), members);
    }

    /**
     * Creates and starts a replica that joins its group at the known members, unless the host has one. Fails if all of
     * them tell the host that they have no such group.
     */
    public CompletableFuture<Void> join(NodeId host, GroupId group, Collection<Endpoint> known) {
        return place(host, Operation.JOIN_GROUP, group.value(), known);
    }

    /** Starts a replica that has failed or does not run. The host must run 0.4.0 or later. */
    public CompletableFuture<Void> start(NodeId host, GroupId group) {
        return placeNew(host, Requests.of(Operation.START_GROUP, group.value(), 0, Bytes.EMPTY));
    }

    /**
     * Sends a backup to a host of 0.4.0 or later, which creates a group from it like {@code GroupBuilder.restore}.
     * Blocks until the group runs. The host keeps the state in a file meanwhile. It refuses a name that it finds on
     * another host.
     *
     * @param backup is read to its end, and not closed
     * @param progress called with the number of bytes that the host has received
     * @throws IOException if the backup cannot be read
     * @throws RaftException if the host refuses or fails, or the connection is lost
     */
    public void restore(NodeId host, GroupId group, SnapshotStream backup, LongConsumer progress) throws IOException {
        long sent = 0;
        try {
            byte[] piece;
            do {
                piece = backup.state().readNBytes(PIECE_BYTES);
                await(placeNew(host, Requests.of(Operation.UPLOAD_BACKUP, group.value(), sent, Bytes.wrap(piece))));
                sent += piece.length;
                progress.accept(sent);
            } while (piece.length == PIECE_BYTES);
        } catch (IOException e) {
            if (sent > 0) { // a restore without a description fails, and deletes the pieces
                var unused = place(host, Requests.of(Operation.RESTORE_GROUP, group.value(), 0, Bytes.EMPTY));
            }
            throw e;
        }
        Bytes description = backup.snapshot().encode();
        await(place(host, Requests.of(Operation.RESTORE_GROUP, group.value(), 0, description)));
    }

    /**
     * A job that restores groups, each as a new cluster. It changes nothing if another group has one of the names. A
     * group that has begun with the same backup keeps its later writes, and gets the voters that it lacks.
     *
     * @param backups {@code Backups.groupsIn} of raft-server has those of a directory
     * @param replicas of each group; 0 for its former voters, or as many other hosts if one is gone or drained. With
     *     0, an import gets three, and the only survivor of a recovery the number before it, if there are enough hosts
     * @throws IOException if a backup cannot be opened
     */
    public HostJob restoreGroups(Map<GroupId, BackupSource> backups, int replicas) throws IOException {
        Map<GroupId, BackupSource> sources = Map.copyOf(backups);
        SortedMap<GroupId, Snapshot> described = new TreeMap<>();
        for (Map.Entry<GroupId, BackupSource> each : sources.entrySet()) {
            try (SnapshotStream backup = each.getValue().open()) {
                described.put(each.getKey(), backup.snapshot());
            }
        }
        Uploads uploads = new Uploads((group, host) -> {
            try (SnapshotStream backup =
                    Objects.requireNonNull(sources.get(group)).open()) {
                restore(host, group, backup, sent -> {});
            }
        });
        return new HostJob(
                calls,
                new Job(hosts, new RestoreGroups(described, List.of(), replicas, false, Set.of(), uploads::begin)));
    }

    /**
     * A job that recovers each group that has no majority without these hosts. The group begins a new cluster from its
     * most complete survivor, and gets its former number of voters. Writes that only the lost hosts have are given up,
     * as the warnings say for each group. The job refuses if one of these hosts answers, or another does not.
     *
     * @param lostForGood by running the job, you confirm that they do not run, and will not start again
     * @throws IllegalArgumentException if there are none
     */
    public HostJob recoverGroups(Collection<NodeId> lostForGood) {
        return new HostJob(calls, new Job(hosts, new RecoverGroups(Set.copyOf(lostForGood))));
    }

    private static void await(CompletableFuture<Void> step) throws IOException {
        try {
            step.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException failure) {
                throw failure;
            }
            throw new IOException("the restore has failed: " + e.getCause(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the restore was interrupted");
        }
    }

    /** Deletes the replica of this host for good. Call it for each member to delete the group. */
    public CompletableFuture<Void> remove(NodeId host, GroupId group) {
        return place(host, Operation.REMOVE_GROUP, group.value(), List.of());
    }

    /** Moves the replica of this host to a target, which has its address for other hosts. */
    public CompletableFuture<Void> move(NodeId host, GroupId group, Endpoint target) {
        return place(host, Operation.MOVE_GROUP, group.value(), List.of(target));
    }

    /** Moves all replicas of this host to the targets, which have their addresses for other hosts. */
    public CompletableFuture<Void> drain(NodeId host, Collection<Endpoint> targets) {
        return place(host, Operation.DRAIN, "", targets);
    }

    private CompletableFuture<Void> place(
            NodeId host, Operation operation, String group, Collection<Endpoint> endpoints) {
        String lines = endpoints.stream().map(each -> each + "\n").collect(Collectors.joining());
        return place(host, Requests.of(operation, group, 0, Bytes.utf8(lines)));
    }

    private CompletableFuture<Void> place(NodeId host, Frame request) {
        return hosts.change(host, request);
    }

    /** Sends a request that hosts know since 0.4.0. */
    private CompletableFuture<Void> placeNew(NodeId host, Frame request) {
        return calls.asChange(place(host, request)
                .exceptionallyCompose(failure -> failedFuture(
                        Failure.isOfEarlierRelease(failure) ? Failure.needsUpgrade("host " + host) : failure)));
    }
}
