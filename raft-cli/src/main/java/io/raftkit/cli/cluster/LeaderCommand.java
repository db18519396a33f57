package io.raftkit.cli.cluster;

import io.raftkit.model.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The group of commands for the leader. */
@Command(
        name = "leader",
        description = "Moves the leadership of a running cluster.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  raftkit leader transfer",
            "  raftkit leader transfer 3",
            "",
            "Exit codes: 0 on success, 1 on failure, 2 on wrong usage."
        })
public final class LeaderCommand {
    private static final int POLL_MILLIS = 20;

    @Command(
            name = "transfer",
            description = "Transfers leadership to another member.",
            footer = {"", "Example: raftkit leader transfer 3"})
    int transfer(
            @Mixin Cluster in,
            @Parameters(
                            arity = "0..1",
                            paramLabel = "ID",
                            description = "The next leader. Default: the most suitable one.")
                    @Nullable
                    String id)
            throws IOException, InterruptedException {
        try (ClusterAccess cluster = in.connect()) {
            in.done("node " + handOver(cluster, id, HttpAccess.LIMIT) + " leads");
        }
        return 0;
    }

    /**
     * Transfers leadership and returns the new leader. The transfer completes when the old leader has stepped down. The
     * election is still running then, and other servers may still report the old leader.
     */
    static String handOver(ClusterAccess cluster, @Nullable String target, Duration limit)
            throws IOException, InterruptedException {
        NodeId next = target == null ? null : MemberCommand.parsed(NodeId::of, target);
        String old = awaitLeader(cluster, leader -> true, limit, "nothing was changed");
        cluster.transferLeadership(next);
        Predicate<String> isNext = target == null ? leader -> !leader.equals(old) : target::equals;
        return awaitLeader(cluster, isNext, limit, "the transfer was requested");
    }

    private static String awaitLeader(ClusterAccess cluster, Predicate<String> isAwaited, Duration limit, String state)
            throws IOException, InterruptedException {
        long begun = System.nanoTime();
        while (true) {
            String leader = Objects.toString(cluster.members().leader(), "");
            if (!leader.isEmpty() && isAwaited.test(leader)) {
                return leader;
            }
            if (System.nanoTime() - begun >= limit.toNanos()) {
                throw new IOException(state + ", and after " + limit.toSeconds() + " s "
                        + (leader.isEmpty() ? "no node" : "node " + leader) + " leads: see `raftkit status`");
            }
            Thread.sleep(POLL_MILLIS);
        }
    }
}
