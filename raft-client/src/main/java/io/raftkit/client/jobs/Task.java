package io.raftkit.client.jobs;

import io.raftkit.deployment.Step;
import io.raftkit.model.GroupId;
import io.raftkit.model.NodeId;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The work of a job on one group or host. It can be interrupted at any point.
 *
 * @param subject what it changes, such as "group orders-7"
 * @param action a description for the operator, such as "move from n1 to n4"
 * @param target the host that gets a replica, if another could be chosen after a failure
 * @param work starts the task; must not block
 */
public record Task(
        String subject, String action, @Nullable NodeId target, Function<Hosts, CompletableFuture<Void>> work) {
    public static Task of(GroupId group, String action, Function<Hosts, CompletableFuture<Void>> work) {
        return new Task(subject(group), action, null, work);
    }

    public static Task of(GroupId group, String action, NodeId host, Step step) {
        return of(group, action, hosts -> hosts.run(host, step));
    }

    static String subject(GroupId group) {
        return "group " + group;
    }

    public Task withTarget(NodeId host) {
        return new Task(subject, action, host, work);
    }

    /** This task, and if it succeeds, the next one. */
    public Task then(Task next) {
        return new Task(
                subject,
                action + ", " + next.action,
                target == null ? next.target : target,
                hosts -> work.apply(hosts).thenCompose(done -> next.work.apply(hosts)));
    }

    @Override
    public String toString() {
        return subject + ": " + action;
    }
}
