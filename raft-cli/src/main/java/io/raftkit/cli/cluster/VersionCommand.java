package io.raftkit.cli.cluster;

import io.raftkit.client.jobs.SurveyedGroup;
import io.raftkit.error.RaftException;
import io.raftkit.server.setup.ErrorText;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Ends the hold of an application version. */
@Command(
        name = "version",
        description = "Confirms the version of the application in a running cluster.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  raftkit version confirm 2",
            "  raftkit version confirm 2 --all-groups",
            "",
            "Exit codes: 0 if the version is in force, 1 if not, 2 on wrong usage."
        })
public final class VersionCommand {
    /** Each confirmation waits for a few heartbeats. */
    private static final int CONCURRENT_GROUPS = 16;

    private static final int MAX_REASONS = 5;

    @Command(
            name = "confirm",
            description = {
                "Brings an application version into force that the setting holdVersion holds. All members must run it.",
                "Afterwards, no member can go back to an earlier one. You can repeat this command."
            },
            footer = {"", "Example: raftkit version confirm 2 --group orders-7"})
    int confirm(
            @Mixin Cluster in,
            @Mixin LostHosts lost,
            @Parameters(paramLabel = "VERSION", description = "The applicationVersion of all members.") int version,
            @Option(names = "--all-groups", description = "Confirm it in each group of the hosts.") boolean isOfAll)
            throws IOException {
        if (isOfAll && in.hasGroup()) {
            throw new IOException("name either --group or --all-groups");
        }
        if (isOfAll) {
            try (HostsAccess hosts = in.hosts()) {
                in.done(confirmAll(hosts, lost, version));
            }
        } else {
            try (ClusterAccess cluster = in.connect()) {
                cluster.confirmVersion(version);
                in.done("application version " + version + " is in force");
            }
        }
        return 0;
    }

    /** A group that fails does not stop the others. A host that does not answer may have further groups. */
    private static String confirmAll(HostsAccess hosts, LostHosts lost, int version) throws IOException {
        Deployment deployment = new Deployment(hosts.survey());
        List<String> failures = failures(hosts, deployment, version);
        int total = deployment.groupNames().size();
        String result = "application version " + version + " is in force in " + (total - failures.size()) + " of "
                + HostsSummary.count(total, "group") + " on " + Deployment.names(deployment.answering());
        if (!failures.isEmpty()) {
            throw new IOException(result + ". Repeat this for "
                    + String.join("; ", failures.subList(0, Math.min(failures.size(), MAX_REASONS)))
                    + (failures.size() > MAX_REASONS ? "; and more" : ""));
        }
        lost.requireComplete(deployment.survey(), result);
        return result + deployment.note().map(note -> ". " + note).orElse("");
    }

    private static List<String> failures(HostsAccess hosts, Deployment deployment, int version) {
        ExecutorService pool = Executors.newFixedThreadPool(CONCURRENT_GROUPS);
        try {
            List<CompletableFuture<Optional<String>>> answers = deployment.groups().stream()
                    .map(group ->
                            CompletableFuture.supplyAsync(() -> tryToConfirm(hosts, deployment, group, version), pool))
                    .toList();
            return answers.stream()
                    .flatMap(answer -> answer.join().stream())
                    .distinct()
                    .toList();
        } finally {
            pool.shutdownNow();
        }
    }

    /** Returns the reason of a failure. */
    private static Optional<String> tryToConfirm(
            HostsAccess hosts, Deployment deployment, SurveyedGroup group, int version) {
        try {
            deployment.requireUnique(group.name());
            hosts.confirmVersion(group, version);
            return Optional.empty();
        } catch (IOException | RaftException e) {
            return Optional.of(group.name() + ": " + ErrorText.of(e));
        }
    }
}
