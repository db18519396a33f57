package io.raftkit.cli.cluster;

import io.raftkit.client.admin.FailureCode;
import io.raftkit.client.jobs.Hosts;
import io.raftkit.client.jobs.Survey;
import io.raftkit.deployment.Step;
import io.raftkit.model.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Lets a {@code Job} query the hosts and send them steps over HTTP. Each pending request has a thread. */
final class HttpJobs implements Hosts, AutoCloseable {
    private final HttpAccess first;
    private final Set<String> excused = ConcurrentHashMap.newKeySet();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private volatile @Nullable HttpSurvey last;

    HttpJobs(HttpAccess first, List<String> excused) {
        this.first = first;
        this.excused.addAll(excused);
    }

    /** Shortens the wait for these hosts in later searches. */
    void excuse(Set<NodeId> hosts) {
        hosts.forEach(id -> excused.add(id.value()));
    }

    /** Discovers the hosts and their HTTP ports anew, and keeps the result for {@link #found}. */
    HttpSurvey search() throws IOException {
        HttpSurvey found = new HttpSurvey(first, id -> excused.contains(id.value()));
        last = found;
        return found;
    }

    /** The result of the last {@link #search}. Searches now if there was none. */
    HttpSurvey found() throws IOException {
        HttpSurvey found = last;
        return found == null ? search() : found;
    }

    @Override
    public CompletableFuture<Survey> survey() {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return search().survey();
                    } catch (IOException e) {
                        throw HttpAccess.asOfClientPort(e);
                    }
                },
                threads);
    }

    @Override
    public CompletableFuture<Void> run(NodeId host, Step step) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        found().run(host, step);
                    } catch (IOException e) {
                        throw HttpAccess.asOfClientPort(e);
                    }
                },
                threads);
    }

    @Override
    public boolean isFinal(Throwable failure) {
        return FailureCode.of(failure) == FailureCode.NOT_ALLOWED;
    }

    @Override
    public CompletableFuture<Void> after(Duration delay) {
        return CompletableFuture.runAsync(
                () -> {},
                CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, HttpAccess.IN_PARALLEL));
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
