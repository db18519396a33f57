package io.raftkit.cli.cluster;

import io.raftkit.client.verdict.NodeViews;
import io.raftkit.client.verdict.ServerView;
import io.raftkit.client.verdict.Verdict;
import io.raftkit.model.NodeId;
import io.raftkit.model.Risk;
import io.raftkit.phrases.Quoting;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import tools.jackson.databind.node.ObjectNode;

/** Shows all members of a cluster. */
@Command(
        name = "status",
        description = {
            "Shows the role, log and connections of each member, and what is wrong.",
            "The heading shows the RaftKit versions, the cluster id, and each level as 'ACTIVE of SUPPORTED'.",
            "During an upgrade, a second table on standard error shows which members hold the new version back.",
            "For hosts of groups, without --group: shows each host, and the groups that have trouble."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  raftkit status",
            "  raftkit status --server localhost:8002 --watch",
            "  raftkit status --group orders-7",
            "  raftkit status --can-stop n2",
            "  raftkit status --client n1=host1:7100,n2=host2:7100,n3=host3:7100 --plain-text",
            "",
            "Exit codes: 0 if there is one leader and no problem or risk is shown, 1 if not, 2 on wrong usage."
        })
public final class StatusCommand implements Callable<Integer> {
    @Mixin
    private Cluster cluster = new Cluster();

    @Mixin
    private LostHosts lost = new LostHosts();

    @Option(names = "--watch", description = "Repeat this every second, until you press Ctrl-C.")
    private boolean isWatching;

    @Option(names = "--ignore-risks", description = "Show risks, but exit with 0 if nothing else is wrong.")
    private boolean ignoresRisks;

    @Option(
            names = "--can-stop",
            paramLabel = "ID",
            description = "Only check that each group keeps a majority of healthy voters without this server, and "
                    + "that no other member has diverged from the majority.")
    private @Nullable NodeId stopped;

    @Spec
    private @Nullable CommandSpec command;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (stopped != null) {
            checkStop(stopped);
            cluster.done(stopped + " can stop: a majority remains");
            return 0;
        }
        if (cluster.hasGroup()) {
            try (ClusterAccess group = cluster.connect()) {
                return watch(() -> show(group));
            }
        }
        try (HostsAccess servers = cluster.hosts()) {
            ClusterAccess standalone = servers.standaloneNodes().orElse(null);

            return watch(() ->
                    standalone == null ? HostsSummary.show(servers, cluster, lost, ignoresRisks) : show(standalone));
        }
    }

    private void checkStop(NodeId id) throws IOException, InterruptedException {
        if (isWatching) {
            throw new ParameterException(Objects.requireNonNull(command).commandLine(), "--can-stop excludes --watch");
        }
        if (cluster.hasGroup()) {
            try (ClusterAccess group = cluster.connect()) {
                requireNoManifest();
                StopCheck.ofCluster(group, id);
            }
            return;
        }
        try (HostsAccess servers = cluster.hosts()) {
            ClusterAccess standalone = servers.standaloneNodes().orElse(null);
            if (standalone == null) {
                StopCheck.ofHosts(servers, lost, id);
            } else {
                requireNoManifest();
                StopCheck.ofCluster(standalone, id);
            }
        }
    }

    private void requireNoManifest() throws IOException {
        if (lost.hasManifest()) {
            throw new IOException("--manifest checks all groups of hosts: leave it out for a single cluster or group");
        }
    }

    /** Prints the status, and returns whether all is well. */
    private interface View {
        boolean show() throws IOException;
    }

    private int watch(View view) throws IOException, InterruptedException {
        boolean isHealthy = view.show();
        while (isWatching && !cluster.out().hasFailed()) {
            TimeUnit.SECONDS.sleep(1);
            cluster.out().println("");
            isHealthy = view.show();
        }
        return isHealthy ? 0 : 1;
    }

    private boolean show(ClusterAccess servers) throws IOException {
        requireNoManifest();
        Map<String, ServerView> first = servers.servers();
        // The members answer at different moments, so a transfer between two answers shows two leaders once.
        Map<String, ServerView> nodes = severalLeaders(first).isPresent() ? servers.servers() : first;
        NodeViews views = new NodeViews(nodes);
        Table table = new Table("NODE", "ROLE", "TERM", "COMMITTED", "APPLIED", "CONNECTED TO", "PROBLEM");
        ObjectNode document = Cluster.JSON.createObjectNode();
        Verdict verdict = judge(servers, nodes, table);
        nodes.forEach((id, view) -> {
            ObjectNode member = Cluster.JSON.valueToTree(view.toJson());
            views.hold(id)
                    .ifPresent(
                            hold -> member.put("holdsBackVersion", hold.name().toLowerCase(Locale.ROOT)));
            if (view.isRunning()) {
                put(verdict, member);
            }
            document.set(id, member);
            ServerView.Details own = view.details();
            table.add(
                    id,
                    view.role().isEmpty() ? "-" : view.role(),
                    own == null ? "-" : own.term(),
                    own == null ? "-" : own.committed(),
                    own == null ? "-" : own.applied(),
                    String.join(", ", view.connected()),
                    RiskSummary.problem(view.reason(), view.risks()));
        });
        table.annotate(VersionSummary.ofNodes(nodes.values()) + RiskSummary.note(risks(nodes)));
        cluster.print(document, table);
        VersionSummary.warning(document).ifPresent(cluster::warning);
        if (!cluster.isJson() && views.isUpgrading()) {
            note(holds(nodes, views));
        }
        if (nodes.values().stream().anyMatch(view -> view.seenBy() != null) && !cluster.isJson()) {
            cluster.out()
                    .println("Members without a term are connected, but were not asked: their HTTP is on loopback.");
            cluster.out().println("To see their problems, run this on their machines, or use --client.");
        }
        return hasNoConflict(nodes) && verdict.hasLeader() && isAcceptable(nodes) && !verdict.isAlarm();
    }

    /**
     * Computes the cluster's {@link Verdict}, and adds it to the table heading. If the members cannot be read, returns
     * an unknown verdict instead, so that the table still appears.
     */
    private static Verdict judge(ClusterAccess servers, Map<String, ServerView> nodes, Table table) {
        try {
            Verdict verdict = servers.members().verdict(nodes);
            table.annotate((verdict.kind() == Verdict.Kind.UNKNOWN ? "  (the cluster " : "  (") + verdict.text() + ")");
            return verdict;
        } catch (IOException e) {
            return new NodeViews(nodes).unknown("the list of members cannot be read");
        }
    }

    static void put(Verdict verdict, ObjectNode document) {
        document.put("verdict", verdict.kind().name().toLowerCase(Locale.ROOT));
        verdict.toleratedFailures().ifPresent(count -> document.put("toleratedFailures", count));
    }

    private static Table holds(Map<String, ServerView> nodes, NodeViews views) {
        Table table = new Table("NODE", "RUNS", "IN FORCE", "HOLDS BACK APPLICATION VERSION " + views.newestVersion());
        nodes.forEach((id, view) -> table.add(
                id,
                view.details() == null ? "?" : view.details().versions().supportedApplication(),
                views.activeVersion(),
                views.hold(id).map(NodeViews.Hold::text).orElse("no")));
        return table;
    }

    /** Prints to standard error, because scripts count the lines of standard output. */
    private void note(Table table) {
        PrintWriter errors = Objects.requireNonNull(command).commandLine().getErr();
        errors.println();
        table.toString().lines().forEach(errors::println);
        errors.flush();
    }

    private boolean hasNoConflict(Map<String, ServerView> nodes) {
        Optional<String> problem = MixedClusters.among(nodes).or(() -> severalLeaders(nodes));
        PrintWriter errors = Objects.requireNonNull(command).commandLine().getErr();
        problem.ifPresent(text -> errors.println("error: " + Quoting.line(text)));
        errors.flush();
        return problem.isEmpty();
    }

    /** A former leader whose Raft thread hangs reports no problem for its first few election timeouts. */
    private static Optional<String> severalLeaders(Map<String, ServerView> nodes) {
        List<String> leaders = nodes.keySet().stream()
                .filter(id -> Objects.requireNonNull(nodes.get(id)).isLeader())
                .toList();
        return leaders.size() < 2
                ? Optional.empty()
                : Optional.of("several members report that they lead: " + String.join(", ", leaders)
                        + ". The one with the highest term leads. If this lasts, the others hang");
    }

    private static List<Risk> risks(Map<String, ServerView> nodes) {
        return nodes.values().stream().flatMap(view -> view.risks().stream()).toList();
    }

    private boolean isAcceptable(Map<String, ServerView> nodes) {
        boolean isHealthy = nodes.values().stream().map(ServerView::reason).allMatch(String::isEmpty);
        if (isHealthy && (ignoresRisks || !RiskSummary.hasAlarm(risks(nodes)))) {
            return true;
        }
        boolean allAnswer = nodes.values().stream().allMatch(ServerView::isRunning);
        if (allAnswer && !isWatching) {
            cluster.error(
                    isHealthy
                            ? "a member has a risk; with --ignore-risks, the exit code is 0 all the same"
                            : "a member has a problem");
        }
        return false;
    }
}
