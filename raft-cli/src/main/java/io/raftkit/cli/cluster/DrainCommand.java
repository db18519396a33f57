package io.raftkit.cli.cluster;

import io.raftkit.client.jobs.DrainHost;
import io.raftkit.client.jobs.Goal;
import io.raftkit.client.jobs.Survey;
import io.raftkit.model.NodeId;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Moves all replicas of a host to others. */
@Command(
        name = "drain",
        description = {
            "Moves all replicas of a host to other hosts, and waits until it has none.",
            "Draining continues if this command is interrupted. Run it again to resume waiting, or after a failure.",
            "If hosts have zones, this runs 'raftkit host drain' instead."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  raftkit drain n1",
            "  raftkit drain n1 --to n4,n5",
            "",
            "Exit codes: 0 if the host has no replicas, 1 if not, 2 on wrong usage."
        })
public final class DrainCommand implements Callable<Integer> {
    @Mixin
    private ServerOptions servers = new ServerOptions();

    @Mixin
    private LostHosts lost = new LostHosts();

    @Parameters(paramLabel = "HOST", description = "The id of the host.")
    private @Nullable NodeId host;

    @Option(
            names = "--to",
            split = ",",
            paramLabel = "HOST",
            description = "The target hosts, as ID or ID=HOST:PORT. Default: all other hosts that answer.")
    private List<String> targets = List.of();

    @Override
    public Integer call() throws IOException {
        String done = "host " + host + " has no replicas: it can be stopped now";
        try (HostsAccess hosts = servers.hosts()) {
            NodeId source = Objects.requireNonNull(host);
            if (needsPlanner(hosts.survey())) {
                Goal goal = new DrainHost(
                        source,
                        targets.stream()
                                .map(each -> NodeId.of(each.split("=", 2)[0]))
                                .toList());
                JobOptions.without(lost).run(servers, hosts.forJobs(), goal, done);
                return 0;
            }
            hosts.drain(
                    source,
                    targets,
                    left -> servers.progress(HostsSummary.count(left, "replica") + " left on " + host));
            Deployment deployment = new Deployment(hosts.survey());
            int lacking = deployment.lacking(source).size();
            if (lacking > 0) {
                throw new IOException("host " + host + " has no replicas, but is still a member of "
                        + HostsSummary.count(lacking, "group") + ": run 'raftkit group repair " + host
                        + "', and drain it again");
            }
            if (deployment.unseen(source).isPresent()) {
                lost.requireComplete(deployment.survey(), "host " + host + " has no replicas");
            }
        }
        servers.done(done);
        return 0;
    }

    /**
     * Whether this client must plan the moves as a {@code Job}, because some host has a zone. A host that drains itself
     * does not know the other hosts' zones.
     */
    private static boolean needsPlanner(Survey survey) {
        return survey.hosts().values().stream().anyMatch(each -> !each.zone().isEmpty());
    }
}
