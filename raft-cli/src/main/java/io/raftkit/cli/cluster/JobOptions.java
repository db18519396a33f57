package io.raftkit.cli.cluster;

import io.raftkit.client.jobs.Goal;
import io.raftkit.client.jobs.Hosts;
import io.raftkit.client.jobs.Job;
import io.raftkit.client.jobs.Plan;
import io.raftkit.client.jobs.Task;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of a command that runs a {@link Job} on hosts. Also runs the job, and prints its plan or result. */
public final class JobOptions {
    @Option(names = "--plan", description = "Print what would be done, and change nothing.")
    private boolean isPlan;

    @Mixin
    private ExcusedHosts absent = new ExcusedHosts();

    /** Options for a command that has no {@code --plan}, with the {@code --without} hosts of {@code absent}. */
    static JobOptions without(LostHosts absent) {
        JobOptions options = new JobOptions();
        options.absent = absent;
        return options;
    }

    /** Whether this is a dry run. */
    public boolean isPlan() {
        return isPlan;
    }

    /** Connects to the hosts, runs one job or prints its plan, and returns the exit code. */
    int run(ServerOptions on, Goal goal, String done) throws IOException {
        try (HostsAccess hosts = on.hosts()) {
            run(on, hosts.forJobs(), goal, done);
        }
        return 0;
    }

    /** Prints the plan with {@code --plan}. Otherwise runs the job, and prints {@code done} if it succeeds. */
    public void run(ServerOptions on, Hosts hosts, Goal goal, String done) throws IOException {
        run(on, hosts, goal, () -> done);
    }

    void run(ServerOptions on, Hosts hosts, Goal goal, Supplier<String> summary) throws IOException {
        if (isPlan) {
            printPlan(on, hosts, goal);
            return;
        }
        List<String> warnings = await(job(hosts, goal).run(on::progress));
        String done = summary.get();
        if (on.isJson()) {
            on.out()
                    .println(ServerOptions.JSON
                            .createObjectNode()
                            .put("done", done)
                            .putPOJO("warnings", warnings));
        } else {
            on.done(warnings.isEmpty() ? done : done + "; see the warnings above");
        }
    }

    /** Runs a job that waits until the requests that a command has already sent have taken effect. */
    public static void finish(ServerOptions on, HostsAccess hosts, Goal goal) throws IOException {
        await(new Job(hosts.forJobs(), goal).run(on::progress));
    }

    /** Prints the job's plan without running it. Then fails if the plan has obstacles that would stop the job. */
    public void printPlan(ServerOptions on, Hosts hosts, Goal goal) throws IOException {
        Plan plan = await(job(hosts, goal).plan());
        List<String> tasks = plan.tasks().stream().map(Task::toString).toList();
        if (on.isJson()) {
            on.out()
                    .println(ServerOptions.JSON
                            .createObjectNode()
                            .putPOJO("tasks", tasks)
                            .putPOJO("waits", plan.waits())
                            .putPOJO("warnings", plan.warnings())
                            .putPOJO("obstacles", plan.obstacles()));
        }
        tasks.forEach(on::progress);
        plan.waits().forEach(line -> on.progress("waits for " + line));
        plan.warnings().forEach(line -> on.progress("warning: " + line));
        on.progress("the plan has " + HostsSummary.count(tasks.size(), "task") + "; nothing was changed");
        if (!plan.obstacles().isEmpty()) {
            throw new IOException("the job cannot be completed: " + String.join("; ", plan.obstacles()));
        }
    }

    private Job job(Hosts hosts, Goal goal) throws IOException {
        if (hosts instanceof HttpJobs http) {
            http.excuse(goal.lost()); // client ports give up on any silent host soon
        }
        return new Job(hosts, goal, absent.ids());
    }

    private static <T> T await(CompletableFuture<T> work) throws IOException {
        try {
            return work.get();
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            throw new IOException(cause.getMessage(), cause);
        } catch (InterruptedException e) {
            work.cancel(false);
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the job was interrupted: repeat it to continue");
        }
    }
}
