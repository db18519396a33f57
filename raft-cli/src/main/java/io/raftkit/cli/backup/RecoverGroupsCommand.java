package io.raftkit.cli.backup;

import io.raftkit.cli.cluster.HostsAccess;
import io.raftkit.cli.cluster.JobOptions;
import io.raftkit.cli.cluster.ServerOptions;
import io.raftkit.client.jobs.RecoverGroups;
import io.raftkit.model.NodeId;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Recovers all groups that have lost their majority, on running hosts. */
@Command(
        name = "recover",
        description = {
            "Recovers each group that has no majority without the lost hosts, from its most up-to-date survivor.",
            "Writes that only the lost hosts have are lost. If the command is interrupted, run it again."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  raftkit group recover --lost n1,n2 --plan",
            "  raftkit group recover --lost n1,n2 --yes",
            "",
            "Exit codes: 0 if these groups have their former number of voters, 1 if not, 2 on wrong usage."
        })
public final class RecoverGroupsCommand implements Callable<Integer> {
    @Option(
            names = "--lost",
            required = true,
            split = ",",
            paramLabel = "HOST",
            description = "The permanently lost hosts. All other hosts must answer.")
    private List<NodeId> lost = List.of();

    @Option(names = "--yes", description = "Confirm that the lost hosts are stopped and will never start again.")
    private boolean isConfirmed;

    @Mixin
    private JobOptions job = new JobOptions();

    @Mixin
    private ServerOptions servers = new ServerOptions();

    @Override
    public Integer call() throws IOException {
        if (lost.isEmpty()) {
            throw new IOException("name at least one host with --lost");
        }
        RecoverGroups goal = new RecoverGroups(Set.copyOf(lost));
        try (HostsAccess hosts = servers.hosts()) {
            if (!isConfirmed && !job.isPlan()) {
                job.printPlan(servers, hosts.forJobs(), goal);
                throw new IOException("nothing was changed, because an unresponsive host may still be running: make"
                        + " sure that none of " + lost + " runs or starts again, and add --yes");
            }
            job.run(servers, hosts.forJobs(), goal, "all groups that had lost their majority are recovered");
        }
        return 0;
    }
}
