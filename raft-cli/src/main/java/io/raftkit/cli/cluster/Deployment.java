package io.raftkit.cli.cluster;

import io.raftkit.client.HostReport;
import io.raftkit.client.HostReport.Replica;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.ServerRole;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The groups of all hosts, put together from their reports. */
public final class Deployment {
    /** The problem of a host that others are connected to, but that this command cannot reach. */
    static final String NOT_ASKED = "not asked: its HTTP address is not known; use --client";

    /**
     * One group.
     *
     * @param replicas those of the hosts that have answered
     * @param members as the leader knows them, otherwise as any replica does
     * @param leader null if no replica knows one
     */
    public record Group(
            GroupId name,
            Map<NodeId, Replica> replicas,
            List<NodeId> members,
            @Nullable NodeId leader) {
        /** The hosts with a replica, those first that most likely can serve. */
        public List<NodeId> hosts() {
            return replicas.keySet().stream()
                    .sorted(Comparator.comparing((NodeId id) -> !id.equals(leader))
                            .thenComparing(id -> !Objects.requireNonNull(replicas.get(id))
                                    .problem()
                                    .isEmpty()))
                    .toList();
        }
    }

    private final Map<NodeId, HostReport> hosts = new TreeMap<>();
    private final Map<GroupId, Group> groups = new TreeMap<>();

    public Deployment(List<HostReport> reports) {
        Map<GroupId, Map<NodeId, Replica>> replicas = new HashMap<>();
        for (HostReport report : reports) {
            hosts.put(report.host(), report);
            report.replicas()
                    .forEach(replica -> replicas.computeIfAbsent(replica.group(), name -> new TreeMap<>())
                            .put(report.host(), replica));
        }
        replicas.forEach((name, its) -> groups.put(name, group(name, its)));
        groups.values().stream()
                .flatMap(group -> group.members().stream())
                .forEach(id -> hosts.computeIfAbsent(
                        id, missing -> new HostReport(id, "", List.of(), "no host knows its address for clients")));
    }

    private static Group group(GroupId name, Map<NodeId, Replica> replicas) {
        Replica best = replicas.values().stream()
                .min(Comparator.comparing((Replica each) -> each.role() != ServerRole.LEADER)
                        .thenComparing(each -> !each.problem().isEmpty())
                        .thenComparing(each -> each.members().isEmpty()))
                .orElseThrow();
        return new Group(name, replicas, best.members().stream().sorted().toList(), best.leader());
    }

    /** All hosts by id, including members that have not answered. */
    Collection<HostReport> hosts() {
        return hosts.values();
    }

    /** All groups by name. */
    public Collection<Group> groups() {
        return groups.values();
    }

    /** The group of this name, if a host has reported it. */
    public Optional<Group> find(GroupId name) {
        return Optional.ofNullable(groups.get(name));
    }

    /** The group of this name, or an error that says which hosts were asked. */
    Group group(GroupId name) throws IOException {
        return find(name)
                .orElseThrow(() -> new IOException("there is no group " + name + " on " + names(answering())
                        + note().map(text -> ". " + text).orElse("")));
    }

    /** The hosts that have answered. */
    public List<NodeId> answering() {
        return hosts.values().stream()
                .filter(host -> host.problem().isEmpty())
                .map(HostReport::host)
                .toList();
    }

    /** A sentence about the hosts that have not answered, if there are any. */
    public Optional<String> note() {
        List<NodeId> silent = new ArrayList<>(hosts.keySet());
        silent.removeAll(answering());
        return silent.isEmpty()
                ? Optional.empty()
                : Optional.of("Groups that are only on " + names(silent) + " are not included: see 'raftkit status'");
    }

    /** The groups that have this host as a member, while it has no replica of them, or one that has no data yet. */
    List<Group> lacking(NodeId host) {
        return groups.values().stream()
                .filter(group -> group.members().contains(host))
                .filter(group -> {
                    Replica replica = group.replicas().get(host);
                    return replica == null || replica.role() == ServerRole.NEWCOMER;
                })
                .toList();
    }

    /** The members of a group that have not answered, although they were asked. */
    List<NodeId> down(Group group) {
        return group.members().stream()
                .filter(id -> isDown(Objects.requireNonNull(hosts.get(id))))
                .toList();
    }

    static boolean isDown(HostReport host) {
        return !host.problem().isEmpty() && !host.problem().equals(NOT_ASKED);
    }

    /** What is wrong with a group on the hosts that have answered: the first problem, and how many follow. */
    String problem(Group group) {
        List<String> problems = new ArrayList<>();
        MixedClusters.in(group).ifPresent(problems::add);
        group.replicas().forEach((id, replica) -> {
            if (!replica.problem().isEmpty()) {
                problems.add(
                        replica.problem().startsWith(id.value()) ? replica.problem() : id + ": " + replica.problem());
            }
        });
        for (NodeId member : group.members()) {
            if (Objects.requireNonNull(hosts.get(member)).problem().isEmpty()
                    && !group.replicas().containsKey(member)) {
                problems.add(member + " is a member, but has no replica: run 'raftkit group repair " + member + "'");
            }
        }
        if (problems.isEmpty()) {
            return group.leader() == null ? "it has no leader" : "";
        }
        return problems.get(0) + (problems.size() > 1 ? " (and " + (problems.size() - 1) + " more)" : "");
    }

    /** Ids, separated by commas. */
    public static String names(Collection<NodeId> ids) {
        return ids.stream().map(NodeId::value).collect(Collectors.joining(", "));
    }
}
