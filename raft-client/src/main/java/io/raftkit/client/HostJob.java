package io.raftkit.client;

import io.raftkit.client.call.Calls;
import io.raftkit.client.call.Servers;
import io.raftkit.client.jobs.Job;
import io.raftkit.client.jobs.Task;
import io.raftkit.model.NodeId;
import io.raftkit.phrases.Causes;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * An administrative operation on many groups, created by {@link RemoteHosts}. Nothing happens until it is
 * {@linkplain #run run}. It runs in this client and stores nothing: after an interruption, run it again, from any
 * client. Run one job at a time.
 *
 * <p>The futures of {@link #plan} and {@link #run} fail with {@code InvalidRequestException} if the request is invalid
 * for the current hosts and groups, and with {@code UnreachableException} if a host does not answer at the start.
 */
public final class HostJob {
    private final Calls calls;
    private final Job job;

    HostJob(Calls calls, Job job) {
        this.calls = calls;
        this.job = job;
    }

    /**
     * Returns a copy of this job that proceeds even if the given hosts do not answer. The job cannot see groups that
     * exist only on those hosts.
     */
    public HostJob without(Collection<NodeId> down) {
        return new HostJob(calls, new Job(job.hosts(), job.goal(), Set.copyOf(down)));
    }

    /** What the job would do now. Changes nothing. */
    public CompletableFuture<JobPlan> plan() {
        return answer(job.plan()
                .thenApply(plan -> new JobPlan(
                        plan.tasks().stream().map(Task::toString).toList(),
                        plan.waits(),
                        plan.warnings(),
                        plan.obstacles())));
    }

    /**
     * Changes a few groups at a time, until the hosts report the desired state. A group that fails does not stop the
     * others. If the future is cancelled, the job starts no work on further groups.
     *
     * @param progress receives progress messages for an operator, one call at a time; must not block
     * @return the {@linkplain JobPlan#warnings warnings}; fails with {@code OutcomeUnknownException} if the job gives
     *     up before it reaches the desired state
     */
    public CompletableFuture<List<String>> run(Consumer<String> progress) {
        return answer(job.run(progress));
    }

    private <T> CompletableFuture<T> answer(CompletableFuture<T> work) {
        CompletableFuture<T> answer = calls.newAnswer();
        Servers servers = calls.servers();
        Runnable stop = () -> answer.completeExceptionally(servers.stopped());
        servers.onClose(stop);
        var _ = work.handle((result, failure) ->
                failure == null ? answer.complete(result) : answer.completeExceptionally(Causes.of(failure)));
        var _ = answer.whenComplete((result, failure) -> {
            servers.forget(stop);
            work.cancel(false);
        });
        return answer;
    }
}
