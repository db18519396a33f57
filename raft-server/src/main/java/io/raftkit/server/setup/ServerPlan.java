package io.raftkit.server.setup;

import io.raftkit.model.Configuration;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.phrases.Quoting;
import io.raftkit.transport.netty.HostPort;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The membership of a server at its start: one of the initial members, or a new node that joins a cluster.
 *
 * @param others the other initial members, or members of the cluster to join
 * @param file the cluster file; null if the members are not from one
 */
public record ServerPlan(
        ClusterNode self,
        List<Endpoint> others,
        boolean joins,
        @Nullable ClusterFile file) {
    public ServerPlan {
        others = List.copyOf(others);
    }

    /**
     * Node {@code id} of the cluster file.
     *
     * @throws BadInputException if the file has no such node
     */
    public static ServerPlan of(ClusterFile cluster, NodeId id) {
        return new ServerPlan(cluster.node(id), of(cluster.endpoints(), id).others(), false, cluster);
    }

    /**
     * Node {@code id} of these members.
     *
     * @throws BadInputException if it is not among them
     */
    public static ServerPlan of(List<Endpoint> members, NodeId id) {
        List<Endpoint> others = new ArrayList<>(members);
        int own = members.stream().map(Endpoint::id).toList().indexOf(id);
        if (own < 0) {
            throw BadInputException.of(
                    "node {} is not among the members {}: check {id}. A node that joins a running cluster, or has"
                            + " joined one, starts with {join} and {address} instead of the list",
                    id,
                    members);
        }
        Endpoint self = others.remove(own);
        return new ServerPlan(new ClusterNode(self, null, null), others, false, null);
    }

    /**
     * Checks members that are reached by TCP.
     *
     * @throws BadInputException if an address is malformed, or two members have the same address
     */
    public static void requireDistinctAddresses(List<Endpoint> members) {
        Map<HostPort, Endpoint> seen = new HashMap<>();
        for (Endpoint member : members) {
            Endpoint other;
            try {
                other = seen.put(Addresses.parse(member.address()), member);
            } catch (IllegalArgumentException e) {
                throw BadInputException.causedBy(e, "{members} has {}: {}", member, String.valueOf(e.getMessage()));
            }
            if (other != null) {
                throw BadInputException.of("{members} has {} and {} at the same address: change one", other, member);
            }
        }
    }

    /**
     * A new node that asks members of a cluster to add it.
     *
     * @param through members as {@code id=host:port}, at least one
     * @throws BadInputException if a member is malformed or the node itself
     */
    public static ServerPlan joining(ClusterNode self, List<String> through) {
        List<Endpoint> others = new ArrayList<>();
        for (String text : through) {
            Endpoint node = node(text);
            if (node.id().equals(self.id())) {
                throw BadInputException.of(
                        "{join} {} is node {} itself: name members of the cluster, or choose another {id}",
                        text,
                        self.id());
            }
            others.add(node);
        }
        return new ServerPlan(self, others, true, null);
    }

    private static Endpoint node(String text) {
        int separator = text.indexOf('=');
        try {
            if (separator < 0) {
                throw new IllegalArgumentException("expected id=host:port, for instance 1=127.0.0.1:6001");
            }
            return new Endpoint(
                    NodeId.of(text.substring(0, separator)),
                    Addresses.parse(text.substring(separator + 1)).toString());
        } catch (IllegalArgumentException e) {
            throw BadInputException.causedBy(e, "{join} {}: {}", text, String.valueOf(e.getMessage()));
        }
    }

    /** A copy in which {@code changed} replaces {@code self}, to change the HTTP and client addresses. */
    public ServerPlan with(ClusterNode changed) {
        return new ServerPlan(changed, others, joins, file);
    }

    /** The error for an address that cannot be bound. {@code field} is its cluster file field or setting. */
    public Explanation cannotListen(String field, HostPort address, String reason, String remedy) {
        return Explanation.of(
                "node {} cannot listen on {} ({}): {}, or {}",
                self.id(),
                address,
                reason,
                remedy,
                choosingAnother(field));
    }

    /** Advice how to choose another address. */
    Explanation choosingAnother(String field) {
        boolean isOfMember = field.equals("addr") && !joins;
        String setting = isOfMember ? "members" : field.equals("addr") ? "address" : field;
        Explanation bySetting = Explanation.of("choose another with {}", Explanation.naming(setting));
        if (file == null || field.equals("listen")) {
            return bySetting;
        }
        Explanation inFile = Explanation.of("change \"{}\" of node {} in {}", field, self.id(), file.path());
        return isOfMember ? inFile : Explanation.of("{}, or {}", bySetting, inFile);
    }

    /** Advice how to add this node to a cluster whose members do not include it. */
    public String howToJoin(Configuration cluster) {
        String problem = "node " + self.id() + " is not a member of the running cluster " + cluster.members();
        List<ClusterNode> listed = file == null ? List.of() : file.nodes();
        Optional<HostPort> http = listed.stream()
                .filter(node -> cluster.concerns(node.id()))
                .flatMap(node -> Stream.ofNullable(node.http()))
                .findFirst();
        String address = self.endpoint().address();
        String member =
                "{\"id\": " + Json.text(ClusterNode.json(self.id())) + ", \"addr\": " + Json.text(address) + "}";
        return http.isEmpty()
                ? problem + ". To add it, start it with the setting join, or run: raftkit member add " + self.id() + " "
                        + Quoting.argument(address)
                : problem + ". To add it, send this to any member: curl -d " + Quoting.argument(member) + " "
                        + Quoting.argument("http://" + http.get() + "/members");
    }
}
