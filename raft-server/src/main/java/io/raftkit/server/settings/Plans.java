package io.raftkit.server.settings;

import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.server.setup.Addresses;
import io.raftkit.server.setup.BadInputException;
import io.raftkit.server.setup.ClusterFile;
import io.raftkit.server.setup.ClusterNode;
import io.raftkit.server.setup.ServerPlan;
import io.raftkit.transport.netty.HostPort;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Derives the members and addresses of a server from its settings. */
final class Plans {
    private Plans() {}

    static ServerPlan of(GivenSettings given) {
        ServerPlan plan = membership(given);
        ClusterNode self = plan.self();
        return plan.with(new ClusterNode(
                self.endpoint(),
                given.find(Settings.HTTP)
                        .orElse(Optional.ofNullable(self.http()))
                        .orElse(null),
                given.find(Settings.CLIENTS).orElse(self.clients())));
    }

    private static void requireNoOtherMembers(GivenSettings given) {
        int members = given.find(Settings.CLUSTER_FILE)
                .map(file -> ClusterFile.read(file).nodes().size())
                .orElse(given.get(Settings.MEMBERS).size());
        if (members > 1 || !given.get(Settings.JOIN).isEmpty()) {
            throw BadInputException.of("{inMemory} runs a single node that shares nothing with the other members:"
                    + " remove it, or remove {members}, {clusterFile} and {join}");
        }
    }

    private static ServerPlan membership(GivenSettings given) {
        NodeId id = given.orNull(Settings.ID);
        if (given.get(Settings.IN_MEMORY)) {
            requireNoOtherMembers(given);
            NodeId alone = id == null ? NodeId.of("n1") : id;
            return ServerPlan.of(List.of(new Endpoint(alone, "memory:1")), alone);
        }
        if (id == null) {
            throw BadInputException.of("a server needs {id} to know which member it is");
        }
        HostPort address = given.orNull(Settings.ADDRESS);
        List<String> join = given.get(Settings.JOIN);
        Path clusterFile = given.orNull(Settings.CLUSTER_FILE);
        List<Endpoint> members = given.get(Settings.MEMBERS);
        boolean usesTcp = !given.has(Settings.TRANSPORT);
        boolean isUnlistedHost = given.has(Settings.GROUPS) && clusterFile == null && members.isEmpty();
        if (address != null && (isUnlistedHost || !join.isEmpty())) {
            return ServerPlan.joining(new ClusterNode(new Endpoint(id, address.toString()), null, null), join);
        }
        if (isUnlistedHost) {
            throw BadInputException.of("host {} needs {members}, {clusterFile} or {address}", id);
        }
        if (clusterFile == null && members.isEmpty()) {
            throw BadInputException.of(
                    join.isEmpty()
                            ? "node {} needs {members}, {clusterFile}, or {join} with {address}"
                            : "node {} needs {address} to join: the address at which the other nodes reach it",
                    id);
        }
        ServerPlan listed =
                clusterFile == null ? ServerPlan.of(members, id) : ServerPlan.of(ClusterFile.read(clusterFile), id);
        if (clusterFile == null && usesTcp) {
            ServerPlan.requireDistinctAddresses(members);
        }
        String own = listed.self().endpoint().address();
        if (address != null && usesTcp && !address.equals(Addresses.parse(own))) {
            throw BadInputException.of(
                    "node {} is listed at {}, but {address} is {}: that setting is for a node with"
                            + " {join}; to bind another address, use {listen}",
                    id,
                    own,
                    address);
        }
        return join.isEmpty() ? listed : ServerPlan.joining(listed.self(), join);
    }
}
