package io.raftkit.cli.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftkit.client.HostReport;
import io.raftkit.client.admin.DeploymentText;
import io.raftkit.client.admin.EarlierHosts;
import io.raftkit.client.jobs.Survey;
import io.raftkit.deployment.HostFacts;
import io.raftkit.deployment.Step;
import io.raftkit.model.Bytes;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.ServerRole;
import io.raftkit.phrases.Phrase;
import io.raftkit.server.setup.ErrorText;
import java.io.IOException;
import java.net.ConnectException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The result of one discovery of the hosts' HTTP ports. Hosts without a usable HTTP port are reached through the
 * discovered ones. Not modified after construction.
 */
final class HttpSurvey {
    private static final String NO_HTTP = "its HTTP address is not known";

    private final Map<NodeId, HttpAccess> servers = new LinkedHashMap<>();

    /** The known hosts that cannot be reached over HTTP, each with the reason. */
    private final Map<NodeId, String> problems = new TreeMap<>();

    /** The Raft addresses that the hosts have reported. */
    private final Map<NodeId, String> addresses = new HashMap<>();

    private final Map<NodeId, JsonNode> statuses = new HashMap<>();

    /** Starting at {@code first}, asks each host for the other hosts that it knows. */
    HttpSurvey(HttpAccess first) throws IOException {
        JsonNode own = first.get("/status");
        if (!isOfHost(own)) {
            throw new IOException(first + " is a standalone node, not a host of groups");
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
                problems.putIfAbsent(id, host.path("connected").asBoolean(true) ? NO_HTTP : "it is not connected");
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

    static boolean isOfHost(JsonNode status) {
        return status.has("groups");
    }

    /** The hosts that have answered over HTTP, in the order in which they were found. */
    Map<NodeId, HttpAccess> servers() {
        return servers;
    }

    Map<NodeId, String> problems() {
        return problems;
    }

    Map<NodeId, String> addresses() {
        return addresses;
    }

    /** The hosts that were not asked because they have no usable HTTP port. They are not known to be down. */
    List<NodeId> withoutHttp() {
        return problems.keySet().stream()
                .filter(id -> NO_HTTP.equals(problems.get(id)))
                .toList();
    }

    private boolean knowsSteps(NodeId host) {
        return Objects.requireNonNull(statuses.get(host)).has("version");
    }

    /**
     * The first host of release 0.4.0 or later. It relays requests to the client ports of hosts that HTTP cannot reach.
     */
    private Optional<HttpAccess> relay() {
        return servers.keySet().stream().filter(this::knowsSteps).findFirst().map(servers::get);
    }

    Survey survey() throws IOException {
        List<HostFacts> answers = new ArrayList<>();
        Map<NodeId, String> failures = new TreeMap<>(problems);
        servers.forEach((id, server) -> {
            try {
                answers.add(facts(id, server));
            } catch (IOException | IllegalArgumentException e) {
                failures.put(id, ErrorText.of(e));
            }
        });
        if (answers.isEmpty()) {
            throw new IOException(String.join("; ", failures.values()));
        }
        failures.forEach((id, reason) -> {
            if (Phrase.NEEDS_HTTPS.isIn(reason)) {
                forwardedFacts(id).ifPresent(answers::add);
            }
        });
        Survey direct = Survey.of(answers, failures);
        HttpAccess relay = relay().orElse(null);
        if (direct.silent().isEmpty() || relay == null) {
            return direct;
        }
        try {
            Survey relayed = DeploymentText.survey(Bytes.utf8(relay.send("GET", "/groups?facts=all", "")));
            answers.addAll(relayed.hosts().values());
            relayed.silent().forEach((id, reason) -> failures.merge(id, reason, HttpSurvey::both));
        } catch (IOException | IllegalArgumentException e) {
            failures.replaceAll((id, reason) -> both(reason, ErrorText.of(e)));
        }
        return Survey.of(answers, failures);
    }

    /**
     * Fetches a host's {@link HostFacts} through the {@code --server} host. During a rollout of HTTPS, that server can
     * reach HTTPS hosts, which this plain HTTP client cannot.
     */
    private Optional<HostFacts> forwardedFacts(NodeId id) {
        try {
            HttpAccess first = servers.values().iterator().next();
            return Optional.of(DeploymentText.facts(Bytes.utf8(first.send("GET", "/ui/hosts/" + id + "?facts", ""))));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty(); // the original failure is reported
        }
    }

    private static String both(String overHttp, String atClientPort) {
        return overHttp.equals(NO_HTTP) ? NO_HTTP + ", and " + atClientPort : overHttp;
    }

    private HostFacts facts(NodeId id, HttpAccess server) throws IOException {
        return knowsSteps(id)
                ? DeploymentText.facts(Bytes.utf8(server.send("GET", "/groups?facts=own", "")))
                : EarlierHosts.facts(
                        new HostReport(id, addresses.getOrDefault(id, EarlierHosts.NO_ADDRESS), replicas(server), ""));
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

    /** Sends a {@link Step} of a job to a host, directly or through {@link #relay}, and waits until it is complete. */
    void run(NodeId host, Step step) throws IOException {
        HttpAccess server = servers.get(host);
        if (server == null) {
            server = relay().orElseThrow(() ->
                    EarlierHosts.needsUpgrade(servers.keySet().iterator().next()));
        } else if (!knowsSteps(host)) {
            throw EarlierHosts.needsUpgrade(host);
        }
        String path = "/groups?host=" + host + "&attempt=" + UUID.randomUUID();
        byte[] body = DeploymentText.encode(step).toByteArray();
        while (!server.complete("POST", path, body)) {
            // No sleep is needed: the server holds each request for a few seconds.
        }
    }
}
