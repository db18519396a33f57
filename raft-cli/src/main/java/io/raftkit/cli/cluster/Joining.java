package io.raftkit.cli.cluster;

import io.raftkit.deployment.ReplicaFacts;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Waits for hosts that join a group. */
public final class Joining {
    private static final int POLL_MILLIS = 100;
    private static final int POLLS_PER_LINE = 50;
    private static final int POLLS_PER_SURVEY = 20;
    private static final int REPORT_MILLIS = 1_000;
    private static final int REPORTS_PER_LINE = 5;
    private static final Duration LIMIT = Duration.ofHours(1);

    private Joining() {}

    /**
     * Returns the first survey in which the replicas of a host in these groups have no problem.
     * A member that has lost its data counts as a
     * voter until the leader re-adds it, so {@link #await} alone would return at once.
     */
    static Deployment awaitReplicas(HostsAccess hosts, List<GroupId> groups, NodeId host, Consumer<String> progress)
            throws IOException, InterruptedException {
        long begun = System.nanoTime();
        for (int polls = 1; ; polls++) {
            Deployment deployment = new Deployment(hosts.survey());
            List<String> problems = new ArrayList<>();
            for (GroupId group : groups) {
                ReplicaFacts replica = deployment.group(group, host).replicas().get(host);
                if (replica == null || replica.status() == null) {
                    throw new IOException("host " + host + " does not answer, or its replica of group " + group
                            + " does not run: see 'raftkit status'");
                } else if (!replica.problem().isEmpty()) {
                    problems.add(replica.problem());
                }
            }
            if (problems.isEmpty()) {
                return deployment;
            }
            String state = "host " + host + " waits in " + HostsSummary.count(problems.size(), "group")
                    + " to be re-added, a minute after its old replica was last heard";
            if (System.nanoTime() - begun >= LIMIT.toNanos()) {
                throw new IOException("after an hour, " + state + ": " + problems.get(0));
            } else if (polls % REPORTS_PER_LINE == 0) {
                progress.accept(state);
            }
            Thread.sleep(REPORT_MILLIS);
        }
    }

    /** Returns when {@code member} knows all these hosts as voters, with true, or the others are spares. */
    public static boolean await(
            HostsAccess hosts, GroupId group, NodeId member, List<NodeId> joining, Consumer<String> progress)
            throws IOException, InterruptedException {
        long begun = System.nanoTime();
        for (int polls = 1; ; polls++) {
            List<NodeId> left = new ArrayList<>(joining);
            left.removeAll(hosts.voters(group, member));
            if (left.isEmpty()) {
                return true;
            }
            if (polls % POLLS_PER_SURVEY == 0
                    && new Deployment(hosts.survey())
                            .find(group)
                            .filter(found -> left.stream().allMatch(found::hasSpareOn))
                            .isPresent()) {
                return false;
            }
            String state = "group " + group + " waits for " + Deployment.names(left) + " to be admitted and catch up";
            if (System.nanoTime() - begun >= LIMIT.toNanos()) {
                throw new IOException("after an hour, " + state + ": see 'raftkit status'");
            } else if (polls % POLLS_PER_LINE == 0) {
                progress.accept(state);
            }
            Thread.sleep(POLL_MILLIS);
        }
    }
}
