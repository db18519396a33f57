package io.raftkit.cli.cluster;

import io.raftkit.client.jobs.CleanHost;
import io.raftkit.client.jobs.DrainHost;
import io.raftkit.client.jobs.FillHost;
import io.raftkit.client.jobs.ReplaceHosts;
import io.raftkit.model.NodeId;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The commands that replace, fill, clean and drain hosts. Each runs a {@code Job}, which this client plans from the
 * hosts' current state.
 */
@Command(
        name = "host",
        description = {
            "Replaces, fills, cleans and drains hosts of groups.",
            "Each job moves a few replicas at a time. If it is interrupted, repeat it."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  raftkit host replace n3 --plan",
            "  raftkit host fill n6",
            "",
            "Exit codes: 0 if the job is complete, 1 if not, 2 on wrong usage."
        })
public final class HostCommand {
    private static final String HOST = "The id of the host.";
    private static final String TARGETS = "The ids of the hosts that get the replicas. Default: all others.";

    @Command(
            name = "replace",
            description = {
                "Gives each group of a dead host a new replica, and removes the dead member.",
                "If the host runs again with an empty disk, name it with --to as well."
            },
            footer = {"", "Example: raftkit host replace n3 --to n6"})
    int replace(
            @Mixin ServerOptions on,
            @Mixin JobOptions job,
            @Parameters(arity = "1", split = ",", paramLabel = "DEAD", description = "The ids of the dead hosts.")
                    List<NodeId> dead,
            @Option(names = "--to", split = ",", paramLabel = "HOST", description = TARGETS) @Nullable List<NodeId> to)
            throws IOException {
        HostReplacement goal = new HostReplacement(new ReplaceHosts(dead, to == null ? List.of() : to));
        try (HostsAccess hosts = on.hosts()) {
            job.run(on, hosts.forJobs(), goal, goal::summary);
        }
        return 0;
    }

    @Command(
            name = "fill",
            description = "Moves replicas from the most loaded hosts to this one, until it has its fair share.",
            footer = {"", "Example: raftkit host fill n6"})
    int fill(
            @Mixin ServerOptions on,
            @Mixin JobOptions job,
            @Parameters(paramLabel = "HOST", description = HOST) NodeId host)
            throws IOException {
        return job.run(on, new FillHost(host), "host " + host + " has its share of the replicas");
    }

    @Command(
            name = "clean",
            description = {
                "Deletes a host's replicas that are no longer members, as confirmed by their leaders.",
                "Replicas from before a recovery or restore are moved to the directory set-aside."
            },
            footer = {"", "Example: raftkit host clean n3,n4"})
    int clean(
            @Mixin ServerOptions on,
            @Mixin JobOptions job,
            @Parameters(arity = "1", split = ",", paramLabel = "HOST", description = "The ids of the hosts.")
                    List<NodeId> hosts)
            throws IOException {
        String subject = (hosts.size() == 1 ? "host %s has" : "hosts %s have").formatted(Deployment.names(hosts));
        return job.run(on, new CleanHost(hosts), subject + " no old replicas");
    }

    @Command(
            name = "drain",
            description = "Moves all replicas off a host, which accepts no new ones until it is undrained.",
            footer = {"", "Example: raftkit host drain n1"})
    int drain(
            @Mixin ServerOptions on,
            @Mixin JobOptions job,
            @Parameters(paramLabel = "HOST", description = HOST) NodeId host,
            @Option(names = "--to", split = ",", paramLabel = "HOST", description = TARGETS) @Nullable List<NodeId> to)
            throws IOException {
        return job.run(
                on,
                new DrainHost(host, to == null ? List.of() : to),
                "host " + host + " has no replicas: it can be stopped now");
    }

    @Command(
            name = "undrain",
            description = "Lets a drained host accept replicas and leadership again. Moves no replicas back.",
            footer = {"", "Example: raftkit host undrain n1"})
    int undrain(
            @Mixin ServerOptions on,
            @Mixin JobOptions job,
            @Parameters(paramLabel = "HOST", description = HOST) NodeId host)
            throws IOException {
        return job.run(on, DrainHost.undo(host), "host " + host + " takes replicas again");
    }
}
