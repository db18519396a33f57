package io.raftkit.cli.cluster;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftkit.cli.cluster.Deployment.Group;
import io.raftkit.client.HostReport;
import io.raftkit.model.NodeId;
import io.raftkit.model.Risk;
import io.raftkit.model.ServerRole;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** Prints hosts and groups. The length of the summary does not depend on the number of groups. */
final class HostsSummary {
    private static final int MAX_GROUPS = 20;

    private HostsSummary() {}

    /**
     * Prints each host, and the groups with a problem of their own. Groups that only lack a host are counted in its
     * row. Returns whether all is well; a host that is gone and is no member of any group does not count.
     */
    static boolean show(HostsAccess servers, ServerOptions options, boolean ignoresRisks) throws IOException {
        Deployment deployment = new Deployment(servers.reports());
        Map<NodeId, Long> memberships = deployment.groups().stream()
                .flatMap(group -> group.members().stream())
                .collect(Collectors.groupingBy(id -> id, Collectors.counting()));
        List<Group> troubled = deployment.groups().stream()
                .filter(group -> !deployment.problem(group).isEmpty())
                .toList();
        long degraded = deployment.groups().stream()
                .filter(group -> !deployment.down(group).isEmpty())
                .count();
        ObjectNode document = Cluster.JSON.createObjectNode();
        document.put("groups", deployment.groups().size()).put("degraded", degraded);
        Table hosts = new Table("HOST", "REPLICAS", "LEADERS", "TROUBLED", "PROBLEM");
        Map<NodeId, List<Risk>> risks =
                deployment.answering().stream().collect(Collectors.toMap(id -> id, servers::risks));
        for (HostReport host : deployment.hosts()) {
            NodeId id = host.host();
            document.withObject("/hosts")
                    .set(
                            id.value(),
                            add(host, memberships.getOrDefault(id, 0L), risks.getOrDefault(id, List.of()), hosts));
        }
        for (NodeId id : deployment.answering()) {
            servers.version(id)
                    .ifPresent(version -> document.withObject("/hosts")
                            .withObjectProperty(id.value())
                            .put("version", version)
                            .set("risks", RiskSummary.json(risks.getOrDefault(id, List.of()))));
        }
        List<Risk> allRisks = risks.values().stream().flatMap(List::stream).toList();
        hosts.annotate(VersionSummary.ofHosts(document.path("hosts")) + RiskSummary.note(allRisks));
        document.set("troubled", json(deployment, troubled));
        options.print(document, hosts);
        options.progress("");
        options.progress(count(deployment.groups().size(), "group") + ", "
                + (troubled.isEmpty() ? "none" : troubled.size()) + " with trouble"
                + (degraded == 0 ? "" : ", " + degraded + " with a member that does not answer"));
        if (!troubled.isEmpty()) {
            options.progress("");
            table(deployment, troubled.subList(0, Math.min(troubled.size(), MAX_GROUPS)))
                    .toString()
                    .lines()
                    .forEach(options::progress);
        }
        if (troubled.size() > MAX_GROUPS) {
            options.progress("and " + (troubled.size() - MAX_GROUPS) + " more: see 'raftkit group list --trouble'");
        }
        return troubled.isEmpty() && degraded == 0 && (ignoresRisks || !RiskSummary.hasAlarm(allRisks));
    }

    /** Adds the row of a host, and returns it as JSON. */
    private static ObjectNode add(HostReport host, long memberships, List<Risk> risks, Table table) {
        ObjectNode view = Cluster.JSON.createObjectNode();
        if (host.problem().isEmpty()) {
            long leaders = host.replicas().stream()
                    .filter(each -> each.role() == ServerRole.LEADER)
                    .count();
            long troubled = host.replicas().stream()
                    .filter(each -> !each.problem().isEmpty())
                    .count();
            view.put("replicas", host.replicas().size()).put("leaders", leaders).put("troubled", troubled);
            view.put("reason", "");
            table.add(host.host(), host.replicas().size(), leaders, troubled, RiskSummary.problem("", risks));
        } else {
            String reason = Deployment.isDown(host)
                    ? "no answer, member of " + count(memberships, "group") + ": " + host.problem()
                    : host.problem();
            view.put("reason", reason);
            table.add(host.host(), "-", "-", "-", reason);
        }
        return view;
    }

    /** A number with its noun. */
    static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    /** A problem of the group itself, or else its members that are down. */
    static String problem(Deployment deployment, Group group) {
        String own = deployment.problem(group);
        List<NodeId> down = deployment.down(group);
        return !own.isEmpty() || down.isEmpty() ? own : "no answer from " + Deployment.names(down);
    }

    static Table table(Deployment deployment, List<Group> groups) {
        Table table = new Table("GROUP", "LEADER", "MEMBERS", "PROBLEM");
        for (Group group : groups) {
            String leader = Objects.toString(group.leader(), "-");
            table.add(group.name(), leader, Deployment.names(group.members()), problem(deployment, group));
        }
        return table;
    }

    static ArrayNode json(Deployment deployment, List<Group> groups) {
        ArrayNode rows = Cluster.JSON.createArrayNode();
        for (Group group : groups) {
            ObjectNode row = rows.addObject().put("name", group.name().value());
            row.put("leader", Objects.toString(group.leader(), null));
            ArrayNode members = row.putArray("members");
            group.members().forEach(id -> members.add(id.value()));
            row.put("reason", problem(deployment, group));
        }
        return rows;
    }
}
