package io.raftkit.cli.cluster;

import io.raftkit.client.jobs.Survey;
import io.raftkit.client.jobs.SurveyedGroup;
import io.raftkit.client.jobs.UnderReplicatedGroups;
import io.raftkit.deployment.ReplicaFacts;
import io.raftkit.model.ClusterId;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import io.raftkit.model.ServerRole;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Looks up the groups of a {@link Survey} (the reports of all reachable hosts) by name, and describes their problems.
 */
public final class Deployment {
    private final Survey survey;
    private final List<SurveyedGroup> groups;
    private final Map<GroupId, List<SurveyedGroup>> byName;
    private final UnderReplicatedGroups unfinished;

    public Deployment(Survey survey) {
        this.survey = survey;
        this.unfinished = new UnderReplicatedGroups(survey);
        this.groups = survey.groups();
        this.byName = groups.stream().collect(Collectors.groupingBy(SurveyedGroup::name));
    }

    public Survey survey() {
        return survey;
    }

    /**
     * All groups, sorted by name. Different clusters may share a name, so call {@link #requireUnique} before a request
     * that identifies a group only by its name.
     */
    public List<SurveyedGroup> groups() {
        return groups;
    }

    /** The sorted names of the groups. */
    public List<GroupId> groupNames() {
        return groups.stream().map(SurveyedGroup::name).distinct().toList();
    }

    /**
     * Like {@link #group(GroupId)}, but ignores leaderless clusters that a recovery or restore has superseded. A
     * superseded cluster with a leader is not ignored, because it may have acknowledged writes that its successor
     * lacks.
     */
    public SurveyedGroup current(GroupId name) throws IOException {
        List<SurveyedGroup> all = named(name);
        List<SurveyedGroup> left = all.stream()
                .filter(group ->
                        !group.isSupersededAmong(all) || group.knownLeader().isPresent())
                .toList();
        return all.size() > 1 && left.size() == 1 ? left.getFirst() : group(name);
    }

    /** The group of this name, if a host has reported it. Fails if there are several. */
    public Optional<SurveyedGroup> find(GroupId name) throws IOException {
        requireUnique(name);
        return named(name).stream().findAny();
    }

    /** The only group of this name, or an error that says which hosts were asked. */
    public SurveyedGroup group(GroupId name) throws IOException {
        return find(name)
                .orElseThrow(() -> new IOException("there is no group " + name + " on " + names(answering())
                        + note().map(text -> ". " + text).orElse("")));
    }

    /** The cluster of this name that has a replica on the host. If there is none, the only cluster of this name. */
    SurveyedGroup group(GroupId name, NodeId host) throws IOException {
        Optional<SurveyedGroup> own = findOn(host, name);
        return own.isPresent() ? own.get() : group(name);
    }

    /** The cluster of this name that has a replica on the host. */
    public SurveyedGroup on(NodeId host, GroupId name) throws IOException {
        return findOn(host, name)
                .orElseThrow(() -> new IOException(
                        "host " + host + " has not reported a replica of group " + name + ": see 'raftkit status'"));
    }

    private Optional<SurveyedGroup> findOn(NodeId host, GroupId name) {
        return named(name).stream()
                .filter(group -> group.replicas().containsKey(host))
                .findAny();
    }

    private List<SurveyedGroup> named(GroupId name) {
        return byName.getOrDefault(name, List.of());
    }

    /** Fails if several clusters have this name. */
    public void requireUnique(GroupId name) throws IOException {
        Optional<String> ambiguity = ambiguity(name);
        if (ambiguity.isPresent()) {
            throw new IOException(ambiguity.get());
        }
    }

    private Optional<String> ambiguity(GroupId name) {
        List<SurveyedGroup> all = named(name);
        if (all.size() < 2) {
            return Optional.empty();
        }
        String clusters = all.stream()
                .map(group -> (group.cluster().equals(ClusterId.NONE) ? "an unknown one" : group.cluster()) + " on "
                        + names(group.replicas().keySet()) + (group.isSupersededAmong(all) ? " (superseded)" : ""))
                .collect(Collectors.joining("; "));
        String remedy = all.stream().anyMatch(group -> group.isSupersededAmong(all))
                ? "Set the superseded replicas aside with 'raftkit host clean HOST'. If the other cluster was"
                        + " only a trial, delete that with 'raftkit group remove " + name + " --host HOST --yes'"
                : SurveyedGroup.adviceForRivals(name.value());
        return Optional.of("different clusters have the name " + name + ": " + clusters + ". " + remedy);
    }

    /** The hosts that have answered. */
    public List<NodeId> answering() {
        return List.copyOf(survey.hosts().keySet());
    }

    /** A sentence about the hosts that have not answered, if there are any. */
    public Optional<String> note() {
        return survey.silent().isEmpty()
                ? Optional.empty()
                : Optional.of(notIncluded(survey.silent().keySet()) + ": see 'raftkit status'");
    }

    static String notIncluded(Collection<NodeId> hosts) {
        return "Groups that are only on " + names(hosts) + " are not included";
    }

    /** The groups that have this host as a member, while it has no replica of them, or one that has no data yet. */
    List<SurveyedGroup> lacking(NodeId host) {
        return groups.stream()
                .filter(group -> group.members().contains(host) && !group.isSupersededAmong(named(group.name())))
                .filter(group -> {
                    ReplicaFacts replica = group.replicas().get(host);
                    return replica == null || replica.is(ServerRole.NEWCOMER);
                })
                .toList();
    }

    /** A group whose leader counts this host as a member, but of which no answering host has a replica. */
    Optional<GroupId> unseen(NodeId host) {
        return Optional.ofNullable(survey.hosts().get(host)).stream()
                .flatMap(facts -> facts.context().missing().stream())
                .filter(name -> named(name).isEmpty())
                .findFirst();
    }

    /** The members of a group that have not answered. */
    List<NodeId> down(SurveyedGroup group) {
        return group.members().stream()
                .filter(survey.silent().keySet()::contains)
                .toList();
    }

    /**
     * What is wrong with a group on the hosts that have answered: the first problem, and how many follow. Empty if
     * there is no problem.
     */
    String problem(SurveyedGroup group) {
        List<String> problems = new ArrayList<>();
        ambiguity(group.name()).ifPresent(problems::add);
        group.replicas().forEach((id, replica) -> {
            if (!replica.problem().isEmpty()) {
                problems.add(
                        replica.problem().startsWith(id.value()) ? replica.problem() : id + ": " + replica.problem());
            }
        });
        for (NodeId member : group.members()) {
            if (survey.hosts().containsKey(member) && !group.replicas().containsKey(member)) {
                problems.add(member + " is a member, but has no replica: run 'raftkit group repair " + member + "'");
            }
        }
        if (group.knownLeader().isPresent()) {
            unfinished.problem(group).ifPresent(text -> problems.add(group.name() + " " + text));
        }
        if (problems.isEmpty()) {
            return group.knownLeader().isEmpty() ? "it has no leader" : "";
        }
        return problems.getFirst() + (problems.size() > 1 ? " (and " + (problems.size() - 1) + " more)" : "");
    }

    /** Ids, separated by commas. */
    public static String names(Collection<NodeId> ids) {
        return ids.stream().map(NodeId::value).collect(Collectors.joining(", "));
    }
}
