package io.raftkit.cli.cluster;

import io.raftkit.RaftAccess;
import io.raftkit.client.RaftClient;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select a cluster: standalone nodes, or one group of hosts. */
public final class Cluster extends ServerOptions {
    @Option(
            names = "--group",
            paramLabel = "NAME",
            description = "On hosts of groups: the group. The contacted hosts need not have a replica of it.")
    private @Nullable GroupId group;

    /** Whether the options name a group. */
    public boolean hasGroup() {
        return group != null;
    }

    /** The group that the options name. */
    public Optional<GroupId> group() {
        return Optional.ofNullable(group);
    }

    /** The advice after a member's removal. A host must keep running, because it may have other groups. */
    String removed(NodeId member) {
        return group == null
                ? "node " + member + " is removed: it can be stopped now"
                : "host " + member + " is removed from group " + group + ": unless it is dead, delete its"
                        + " replica with 'raftkit group remove " + group + " --host " + member + " --yes'";
    }

    /** Connects to the cluster that the options select. */
    public ClusterAccess connect() throws IOException {
        return usesClientPorts() ? new ClientAccess(clientOfGroup(), clientPorts(), group) : http();
    }

    /** Creates a {@link #client}. Fails if several clusters have the name that {@code --group} gives. */
    RaftClient clientOfGroup() throws IOException {
        requireOneGroup();
        return client();
    }

    private void requireOneGroup() throws IOException {
        if (group != null) {
            try (HostsAccess hosts = hosts()) {
                if (hosts.standaloneNodes().isEmpty()) {
                    new Deployment(hosts.survey()).requireUnique(group);
                }
            }
        }
    }

    /** The HTTP server that the options select; for a group, one that has a replica. */
    HttpAccess http() throws IOException {
        requireOneGroup();
        return group == null ? server() : httpHosts().find(group);
    }

    /** The cluster that the options select, through a {@link #client}. */
    RaftAccess groupOf(RaftClient client) {
        return group == null ? client : client.group(group);
    }
}
