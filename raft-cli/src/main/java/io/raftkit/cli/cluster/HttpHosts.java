package io.raftkit.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkit.client.HostReport;
import io.raftkit.deployment.Hosts;
import io.raftkit.deployment.Survey;
import io.raftkit.model.GroupId;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.Risk;
import io.raftkit.model.ServerRole;
import io.raftkit.server.setup.ErrorText;
import io.raftkit.spi.SnapshotStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** Accesses hosts of groups through the HTTP interface of one, and of the others whose addresses it names. */
final class HttpHosts implements HostsAccess {
    private static final int PIECE_BYTES = 1 << 20;
    private static final byte[] NO_BODY = new byte[0];

    private final HttpAccess first;
    private final HttpJobs jobs;

    /** The hosts that have answered in the last {@link #visit}. */
    private final Map<NodeId, HttpAccess> servers = new LinkedHashMap<>();

    /** The others, each with the reason. */
    private final Map<NodeId, String> problems = new TreeMap<>();

    /** The addresses for other hosts, as far as a host has named them. */
    private final Map<NodeId, String> addresses = new HashMap<>();

    /** The status of each host that has answered. */
    private final Map<NodeId, JsonNode> statuses = new HashMap<>();

    HttpHosts(HttpAccess first) {
        this.first = first;
        this.jobs = new HttpJobs(first);
    }

    @Override
    public Hosts forJobs() {
        return jobs;
    }

    @Override
    public Survey survey() throws IOException {
        return jobs.search().survey();
    }

    private static boolean isOfHost(JsonNode status) {
        return status.has("groups");
    }

    @Override
    public Optional<ClusterAccess> loneNodes() throws IOException {
        return isOfHost(first.get("/status")) ? Optional.empty() : Optional.of(first);
    }

    /** Asks each host for the others that it knows. */
    private void visit() throws IOException {
        servers.clear();
        problems.clear();
        JsonNode own = first.get("/status");
        if (!isOfHost(own)) {
            throw new IOException(first + " is a lone node, not a host of groups");
        }
        servers.put(id(own.path("id")), first);
        statuses.put(id(own.path("id")), own);
        Set<String> tried = new HashSet<>();
        Deque<JsonNode> named = new ArrayDeque<>();
        own.path("hosts").forEach(named::add);
        for (JsonNode host = named.poll(); host != null; host = named.poll()) {
            NodeId id = id(host.path("id"));
            String http = host.path("http").asText("");
            addresses.putIfAbsent(id, host.path("addr").asText());
            if (servers.containsKey(id)) {
                continue;
            }
            if (http.isEmpty()) {
                problems.putIfAbsent(
                        id, host.path("connected").asBoolean(true) ? Deployment.NOT_ASKED : "it is not connected");
            } else if (tried.add(id + "=" + http)) {
                ask(id, first.at(id, http))
                        .ifPresent(status -> status.path("hosts").forEach(named::add));
            }
        }
    }

    private Optional<JsonNode> ask(NodeId id, HttpAccess server) {
        try {
            JsonNode status = server.get("/status");
            if (isOfHost(status) && status.path("id").asText().equals(id.value())) {
                servers.put(id, server);
                statuses.put(id, status);
                problems.remove(id);
                return Optional.of(status);
            }
            problems.put(id, "the server at " + server + " is not the host " + id);
        } catch (IOException e) {
            problems.put(id, e.getCause() instanceof ConnectException ? "no server at " + server : ErrorText.of(e));
        }
        return Optional.empty();
    }

    private static NodeId id(JsonNode value) throws IOException {
        return MemberCommand.parsed(NodeId::of, value.asText());
    }

    private HttpAccess server(NodeId id) throws IOException {
        if (servers.isEmpty()) {
            visit();
        }
        HttpAccess server = servers.get(id);
        if (server == null) {
            throw new IOException(
                    problems.containsKey(id)
                            ? "host " + id + " cannot be asked: " + problems.get(id)
                            : "host " + id + " is not known. Known are " + Deployment.names(servers.keySet()));
        }
        return server;
    }

    /** The routes of a group at the first server, or else at a host whose replica runs and is a member. */
    HttpAccess find(GroupId group) throws IOException {
        if (group.equals(GroupId.DEFAULT) && loneNodes().isPresent()) {
            return first;
        }
        if (row(first, group).filter(HttpHosts::takesPart).isPresent()) {
            return first.of(group);
        }
        visit();
        HttpAccess any = null;
        for (HttpAccess server : servers.values()) {
            Optional<JsonNode> row = row(server, group);
            if (row.filter(HttpHosts::takesPart).isPresent()) {
                return server.of(group);
            }
            any = any == null && row.isPresent() ? server : any;
        }
        if (any == null) {
            throw new IOException("there is no group " + group + " on " + Deployment.names(servers.keySet())
                    + (problems.isEmpty() ? "" : "; " + Deployment.names(problems.keySet()) + " cannot be asked"));
        }
        return any.of(group);
    }

    private static boolean takesPart(JsonNode row) {
        return !Set.of("stopped", "removed", "not_a_member")
                .contains(row.path("cause").asText());
    }

    private static Optional<JsonNode> row(HttpAccess server, GroupId group) throws IOException {
        try {
            return Optional.of(server.of(group).get("")).filter(row -> row.has("name"));
        } catch (IOException e) {
            if (HttpAccess.isNotFound(e)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    @Override
    public List<HostReport> reports() throws IOException {
        visit();
        List<HostReport> reports = new ArrayList<>();
        problems.forEach((id, problem) -> reports.add(new HostReport(id, "", List.of(), problem)));
        for (Map.Entry<NodeId, HttpAccess> host : servers.entrySet()) {
            NodeId id = host.getKey();
            try {
                reports.add(new HostReport(id, addresses.getOrDefault(id, ""), replicas(host.getValue()), ""));
            } catch (IOException e) {
                reports.add(new HostReport(id, "", List.of(), ErrorText.of(e)));
            }
        }
        return reports;
    }

    @Override
    public Optional<String> version(NodeId host) {
        return Optional.ofNullable(statuses.get(host))
                .map(status -> status.path("version").textValue());
    }

    @Override
    public List<Risk> risks(NodeId host) {
        return RiskSummary.parse(Objects.requireNonNull(statuses.get(host)));
    }

    private static List<HostReport.Replica> replicas(HttpAccess server) throws IOException {
        List<HostReport.Replica> replicas = new ArrayList<>();
        String after = "";
        do {
            JsonNode page = server.get("/groups?limit=1000" + (after.isEmpty() ? "" : "&after=" + after));
            for (JsonNode row : page.path("groups")) {
                replicas.add(replica(row));
            }
            after = page.path("next").asText("");
        } while (!after.isEmpty());
        return replicas;
    }

    private static HostReport.Replica replica(JsonNode row) throws IOException {
        List<NodeId> members = new ArrayList<>();
        for (JsonNode member : row.path("members")) {
            members.add(id(member));
        }
        String role = row.path("role").asText().toUpperCase(Locale.ROOT).replace('-', '_');
        return new HostReport.Replica(
                MemberCommand.parsed(GroupId::of, row.path("name").asText()),
                Stream.of(ServerRole.values())
                        .filter(each -> each.name().equals(role))
                        .findAny()
                        .orElse(null),
                row.hasNonNull("leader") ? id(row.path("leader")) : null,
                members,
                row.path("reason").asText(""));
    }

    @Override
    public void confirmVersion(Deployment.Group group, int version) throws IOException {
        server(group.hosts().get(0)).of(group.name()).confirmVersion(version);
    }

    @Override
    public SnapshotStream backup(GroupId group, List<NodeId> hosts) throws IOException {
        Set<String> reasons = new LinkedHashSet<>();
        for (NodeId host : hosts) {
            try {
                return server(host).of(group).backup();
            } catch (IOException e) {
                reasons.add(ErrorText.of(e));
            }
        }
        throw new IOException(String.join("; ", reasons));
    }

    /** A server resolves only the ids of hosts that it knows itself. */
    private String withAddress(String host) {
        return addresses.entrySet().stream()
                .filter(each -> each.getKey().value().equals(host))
                .map(each -> host + "=" + each.getValue())
                .findAny()
                .orElse(host);
    }

    private byte[] body(String field, List<String> hosts) throws IOException {
        return Cluster.JSON.writeValueAsBytes(
                Map.of(field, hosts.stream().map(this::withAddress).toList()));
    }

    @Override
    public void create(GroupId group, List<String> members) throws IOException {
        visit();
        for (HttpAccess server : servers.values()) {
            if (row(server, group).isPresent()) {
                server.of(group).complete("PUT", "", body("members", members)); // only it would notice a conflict
                return;
            }
        }
        first.of(group).complete("PUT", "", body("members", members));
    }

    @Override
    public void join(GroupId group, NodeId host, List<NodeId> known) throws IOException {
        server(host)
                .of(group)
                .complete(
                        "PUT",
                        "",
                        body("join", known.stream().map(NodeId::value).toList()));
    }

    @Override
    public void start(GroupId group, NodeId host) throws IOException {
        server(host).of(group).send("POST", "/start", "");
    }

    @Override
    public void remove(Deployment.Group group) throws IOException {
        List<NodeId> members =
                group.hosts().stream().filter(group.members()::contains).toList();
        if (!group.replicas().keySet().containsAll(group.members()) && !members.isEmpty()) {
            server(members.get(0)).of(group.name()).send("DELETE", "", ""); // it reaches those that this command cannot
        }
        for (NodeId host : group.hosts()) {
            if (row(server(host), group.name()).isPresent()) {
                remove(group.name(), host);
            }
        }
    }

    @Override
    public void remove(GroupId group, NodeId host) throws IOException {
        server(host).of(group).send("DELETE", "?local=true", "");
    }

    @Override
    public void move(GroupId group, NodeId from, String to, Runnable whileWaiting) throws IOException {
        visit();
        HttpAccess source = servers.getOrDefault(from, first).of(group); // any host passes the request on
        byte[] body = Cluster.JSON.writeValueAsBytes(Map.of("from", from.value(), "to", withAddress(to)));
        boolean isComplete = source.complete("POST", "/move", body);
        while (!isComplete) {
            whileWaiting.run();
            try {
                isComplete = source.complete("POST", "/move", body);
            } catch (IOException e) {
                isComplete = HttpAccess.isNotFound(e) && hasMoved(group, from, to); // between two requests
                if (!isComplete) {
                    throw e;
                }
            }
        }
    }

    private boolean hasMoved(GroupId group, NodeId from, String to) throws IOException {
        List<String> members = find(group).members().members().stream()
                .map(member -> member.id().value())
                .toList();
        return !members.contains(from.value()) && members.contains(to.split("=", 2)[0]);
    }

    @Override
    public void drain(NodeId host, List<String> targets, IntConsumer left) throws IOException {
        HttpAccess source = server(host);
        List<String> others = Stream.concat(
                        servers.keySet().stream(),
                        problems.keySet().stream().filter(id -> Deployment.NOT_ASKED.equals(problems.get(id))))
                .filter(id -> !id.equals(host))
                .map(NodeId::value)
                .toList();
        byte[] body = body("to", targets.isEmpty() ? others : targets);
        while (!source.complete("POST", "/drain", body)) {
            left.accept(source.get("/status").path("groups").asInt());
        }
    }

    @Override
    public void restore(Path file, GroupId group, NodeId host, LongConsumer progress) throws IOException {
        HttpAccess target = server(host).of(group);
        long sent = 0;
        try (InputStream source = Files.newInputStream(file)) {
            for (byte[] piece = source.readNBytes(PIECE_BYTES);
                    piece.length > 0;
                    piece = source.readNBytes(PIECE_BYTES)) {
                target.complete("PUT", "/restore?offset=" + sent, piece);
                sent += piece.length;
                progress.accept(sent);
            }
        }
        while (!target.complete("POST", "/restore", NO_BODY)) {
            progress.accept(sent);
        }
    }

    @Override
    public List<NodeId> voters(GroupId group, NodeId host) throws IOException {
        return server(host).of(group).members().members().stream()
                .filter(Member::isVoter)
                .map(Member::id)
                .toList();
    }

    @Override
    public void close() {
        jobs.close();
        first.close();
    }
}
