package io.raftkit.server.setup;

import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import io.raftkit.transport.netty.HostPort;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The cluster file, which is the same for all nodes: {@code {"1": {"id": 1, "addr": ":6001"}, ...}}, with an optional
 * {@code "http"} and {@code "clients"} address for each node.
 *
 * @param nodes in the order of their ids, shorter ones first
 * @param withoutHttp the nodes for which the file lists no HTTP address; they may have the default one
 */
public record ClusterFile(Path path, List<ClusterNode> nodes, Set<NodeId> withoutHttp) {
    private static final Set<String> FIELDS = new TreeSet<>(List.of("id", "addr", "http", "clients"));
    private static final String FORM = "expected {\"1\": {\"id\": 1, \"addr\": \":6001\"}, ...}";
    private static final long MAX_BYTES = 1 << 20;
    private static final int FIRST_HTTP_PORT = 8000;

    public ClusterFile {
        Comparator<ClusterNode> byLength =
                Comparator.comparingInt(node -> node.id().value().length());
        nodes = nodes.stream().sorted(byLength.thenComparing(ClusterNode::id)).toList();
        withoutHttp = Set.copyOf(withoutHttp);
    }

    public ClusterFile(Path path, List<ClusterNode> nodes) {
        this(path, nodes, Set.of());
    }

    /**
     * Reads the file.
     *
     * @throws BadInputException if the file is unreadable or invalid; the message names the file and the problem
     */
    public static ClusterFile read(Path path) {
        List<ClusterNode> nodes = new ArrayList<>();
        Set<NodeId> withoutHttp = new TreeSet<>();
        parse(path).forEach((key, value) -> {
            Entry entry = Entry.of(path, key, value);
            nodes.add(entry.node());
            if (!entry.fields().containsKey("http")) {
                withoutHttp.add(entry.id());
            }
        });
        if (nodes.isEmpty()) {
            throw new BadInputException(path + " names no nodes: " + FORM);
        }
        requireDistinctAddresses(path, nodes);
        return new ClusterFile(path, nodes, withoutHttp);
    }

    /**
     * The node with this id.
     *
     * @throws BadInputException if the file has no such node
     */
    public ClusterNode node(NodeId id) {
        return nodes.stream().filter(node -> node.id().equals(id)).findFirst().orElseThrow(() -> {
            List<NodeId> ids = nodes.stream().map(ClusterNode::id).toList();
            return BadInputException.of(
                    "{} names no node {}, only {}: choose one of these with {id}, or add it", path, id, ids);
        });
    }

    /** The addresses at which the nodes reach each other. */
    public List<Endpoint> endpoints() {
        return nodes.stream().map(ClusterNode::endpoint).toList();
    }

    private static Map<String, @Nullable Object> parse(Path path) {
        try {
            if (Files.size(path) > MAX_BYTES) {
                throw new BadInputException(path + " is larger than 1 MiB, the limit for a cluster file: " + FORM);
            }
            return Json.readObject(Files.readAllBytes(path)).orElseGet(HashMap::new);
        } catch (NoSuchFileException e) {
            throw BadInputException.causedBy(e, "there is no cluster file {}: name one with {clusterFile}", path);
        } catch (Json.MalformedException e) {
            throw new BadInputException(path + e.place() + " is not valid JSON: " + e.getMessage(), e);
        } catch (IOException e) {
            throw new BadInputException("cannot read the cluster file " + path + ": " + e.getMessage(), e);
        }
    }

    private static void requireDistinctAddresses(Path path, List<ClusterNode> nodes) {
        List<Use> uses = new ArrayList<>();
        for (ClusterNode node : nodes) {
            for (Use use : Use.allOf(node)) {
                uses.stream().filter(use::conflictsWith).findFirst().ifPresent(other -> {
                    throw new BadInputException(path + ": " + use.name() + " and " + other.name() + " are both "
                            + use.address() + ": change one");
                });
                uses.add(use);
            }
        }
    }

    /**
     * A port that a node listens on. Host names are compared as text: the stale DNS record of a replaced machine may
     * hold the address that another node has now.
     *
     * @param machine the host of the node's Raft address; empty for loopback. Each machine has its own
     *     loopback and wildcard addresses
     */
    private record Use(String name, HostPort address, String host, String machine) {
        static List<Use> allOf(ClusterNode node) {
            InetAddress literal = literal(node.address());
            String machine = literal != null && literal.isLoopbackAddress() ? "" : hostOf(node.address());
            Map<String, @Nullable HostPort> fields = new LinkedHashMap<>();
            fields.put("addr", node.address());
            fields.put("http", node.http());
            fields.put("clients", node.clients());
            List<Use> uses = new ArrayList<>();
            fields.forEach((field, address) -> {
                if (address != null) {
                    uses.add(new Use("\"" + field + "\" of node " + node.id(), address, hostOf(address), machine));
                }
            });
            return uses;
        }

        /** The IP address, if it is known without a lookup. */
        private static @Nullable InetAddress literal(HostPort address) {
            return address.host().equalsIgnoreCase("localhost")
                    ? InetAddress.getLoopbackAddress()
                    : address.toSocketAddress().getAddress();
        }

        private static String hostOf(HostPort address) {
            InetAddress known = literal(address);
            return known == null ? address.host().toLowerCase(Locale.ROOT) : known.getHostAddress();
        }

        boolean conflictsWith(Use other) {
            if (address.port() != other.address.port()) {
                return false;
            }
            if (!address.isReachable() || !other.address.isReachable()) { // a wildcard
                return machine.equals(other.machine);
            }
            return host.equals(other.host) && (machine.equals(other.machine) || !Addresses.isLoopback(address));
        }
    }

    /** The JSON object of one node in the cluster file. */
    private record Entry(Path path, String key, Map<?, ?> fields) {
        static Entry of(Path path, String key, @Nullable Object value) {
            if (value instanceof Map<?, ?> fields) {
                return new Entry(path, key, fields);
            }
            throw new Entry(path, key, Map.of())
                    .problem("expected {\"id\": " + key + ", \"addr\": \"host:port\"}, not " + Json.text(value));
        }

        ClusterNode node() {
            NodeId id = id();
            for (Object name : fields.keySet()) {
                if (!FIELDS.contains(String.valueOf(name))) {
                    throw problem("unknown field \"" + name + "\": expected " + FIELDS);
                }
            }
            Object named = fields.get("id");
            if (!ClusterNode.json(id).equals(named) && !key.equals(named)) {
                throw problem("\"id\" must be " + Json.text(ClusterNode.json(id)) + " like its key, not "
                        + (named == null ? "missing" : Json.text(named)));
            }
            HostPort address = address("addr");
            if (address == null) {
                throw problem("\"addr\" is missing: add \"addr\": \"host:port\"");
            }
            return new ClusterNode(new Endpoint(id, address.toString()), http(), address("clients"));
        }

        private NodeId id() {
            try {
                return NodeId.of(key);
            } catch (IllegalArgumentException e) {
                throw problem(String.valueOf(e.getMessage()));
            }
        }

        /** The listed HTTP address. Without one: loopback port 8000 + id if the id is a number, otherwise null. */
        private @Nullable HostPort http() {
            HostPort address = address("http");
            if (address != null || !ClusterNode.isNumber(key)) {
                return address;
            }
            try {
                return new HostPort(Addresses.LOOPBACK, FIRST_HTTP_PORT + Integer.parseInt(key));
            } catch (IllegalArgumentException e) {
                throw problem("8000 + " + key + " is no port: add \"http\": \"host:port\"");
            }
        }

        private @Nullable HostPort address(String name) {
            try {
                return fields.containsKey(name) ? Addresses.parse(String.valueOf(fields.get(name))) : null;
            } catch (IllegalArgumentException e) {
                throw problem("\"" + name + "\": " + e.getMessage());
            }
        }

        private BadInputException problem(String what) {
            return new BadInputException(path + ", node " + key + ": " + what);
        }
    }
}
