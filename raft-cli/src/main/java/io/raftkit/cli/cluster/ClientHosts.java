package io.raftkit.cli.cluster;

import static io.raftkit.cli.cluster.ClientAccess.get;

import io.raftkit.client.HostReport;
import io.raftkit.client.RaftClient;
import io.raftkit.model.Endpoint;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.spi.SnapshotStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;

/** Accesses hosts of groups through their client ports. */
final class ClientHosts implements HostsAccess {
    private static final int PROGRESS_SECONDS = 5;

    private final RaftClient client;
    private final List<Endpoint> listed;
    private List<HostReport> reports = List.of();

    ClientHosts(RaftClient client, List<Endpoint> listed) {
        this.client = client;
        this.listed = listed;
    }

    @Override
    public Optional<ClusterAccess> loneNodes() throws IOException {
        return get(client.hosts().areHosts()) ? Optional.empty() : Optional.of(new ClientAccess(client, listed, null));
    }

    @Override
    public List<HostReport> reports() throws IOException {
        reports = get(client.hosts().reports());
        return reports;
    }

    @Override
    public Optional<String> version(NodeId host) {
        return client.hosts()
                .version(host)
                .exceptionally(failure -> Optional.empty())
                .join();
    }

    private List<HostReport> known() throws IOException {
        return reports.isEmpty() ? reports() : reports;
    }

    /** The host with its address for other hosts, if it answers. */
    private Endpoint running(NodeId id) throws IOException {
        for (HostReport report : known()) {
            if (report.host().equals(id)) {
                if (!report.problem().isEmpty()) {
                    throw new IOException("host " + id + " does not answer: " + report.problem());
                }
                return new Endpoint(id, report.address());
            }
        }
        throw new IOException("host " + id + " is not known: add its client port to --client. Known are "
                + Deployment.names(known().stream().map(HostReport::host).toList()));
    }

    private List<Endpoint> resolve(List<String> hosts) throws IOException {
        List<Endpoint> endpoints = new ArrayList<>();
        for (String host : hosts) {
            endpoints.add(
                    host.contains("=")
                            ? MemberCommand.parsed(Endpoint::parse, host)
                            : running(MemberCommand.parsed(NodeId::of, host)));
        }
        return endpoints;
    }

    @Override
    public SnapshotStream backup(GroupId group, List<NodeId> hosts) throws IOException {
        return get(client.group(group).administration().backup());
    }

    @Override
    public void create(GroupId group, List<String> hosts) throws IOException {
        List<Endpoint> members = resolve(hosts);
        List<NodeId> ids = members.stream().map(Endpoint::id).sorted().toList();
        for (NodeId id : ids) {
            running(id); // before anything is created
        }
        Deployment.Group present = new Deployment(known()).find(group).orElse(null);
        if (present != null) {
            boolean hasBegun = !present.members().isEmpty();
            if (hasBegun ? !present.members().equals(ids) : !ids.containsAll(present.hosts())) {
                throw new IOException("group " + group + " exists with the members "
                        + Deployment.names(hasBegun ? present.members() : present.hosts()));
            }
        }
        onEach(ids, id -> client.hosts().create(id, group, members), "group " + group + " was not created on ");
    }

    /** Asks the hosts in turn, and stops at the first failure. */
    private static void onEach(List<NodeId> hosts, Function<NodeId, CompletableFuture<Void>> request, String failure)
            throws IOException {
        for (int i = 0; i < hosts.size(); i++) {
            try {
                get(request.apply(hosts.get(i)));
            } catch (IOException e) {
                String done = i == 0 ? "" : "; it is done on " + Deployment.names(hosts.subList(0, i));
                throw new IOException(failure + hosts.get(i) + ": " + e.getMessage() + done, e);
            }
        }
    }

    @Override
    public void join(GroupId group, NodeId host, List<NodeId> known) throws IOException {
        List<Endpoint> members = resolve(known.stream().map(NodeId::value).toList());
        get(client.hosts().join(running(host).id(), group, members));
    }

    @Override
    public void remove(Deployment.Group group) throws IOException {
        GroupId name = group.name();
        onEach(group.hosts(), id -> client.hosts().remove(id, name), "group " + name + " was not removed on ");
    }

    @Override
    public void remove(GroupId group, NodeId host) throws IOException {
        get(client.hosts().remove(running(host).id(), group));
    }

    @Override
    public void move(GroupId group, NodeId from, String to, Runnable whileWaiting) throws IOException {
        CompletableFuture<Void> move = client.hosts()
                .move(running(from).id(), group, resolve(List.of(to)).get(0));
        while (!endsSoon(move)) {
            whileWaiting.run();
        }
        get(move);
    }

    @Override
    public void drain(NodeId host, List<String> targets, IntConsumer left) throws IOException {
        List<String> others = new Deployment(known())
                .answering().stream()
                        .filter(id -> !id.equals(host))
                        .map(NodeId::value)
                        .toList();
        CompletableFuture<Void> drain =
                client.hosts().drain(running(host).id(), resolve(targets.isEmpty() ? others : targets));
        while (!endsSoon(drain)) {
            reports().stream()
                    .filter(report ->
                            report.host().equals(host) && report.problem().isEmpty())
                    .forEach(report -> left.accept(report.replicas().size()));
        }
        get(drain);
    }

    private static boolean endsSoon(CompletableFuture<Void> work) {
        return work.handle((done, failure) -> true)
                .completeOnTimeout(false, PROGRESS_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    @Override
    public void restore(Path file, GroupId group, NodeId host, LongConsumer progress) throws IOException {
        throw new IOException("this command needs a server with HTTP: use --server in place of --client. A program"
                + " without one restores a group by GroupBuilder.restore");
    }

    @Override
    public List<NodeId> voters(GroupId group, NodeId host) throws IOException {
        return List.copyOf(get(client.group(group).administration().status())
                .configuration()
                .voters());
    }

    @Override
    public void close() {
        client.close();
    }
}
