package io.raftkit.testkit.simulation.host;

import io.raftkit.RaftHost;
import io.raftkit.client.jobs.Hosts;
import io.raftkit.client.jobs.Survey;
import io.raftkit.deployment.HostFacts;
import io.raftkit.deployment.LocalHost;
import io.raftkit.deployment.Step;
import io.raftkit.error.OutcomeUnknownException;
import io.raftkit.error.UnreachableException;
import io.raftkit.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The hosts as a job reaches them. Requests are delayed, so a survey mixes moments, and a step may come late. */
final class JobPorts implements Hosts {
    private final Deployment deployment;
    private final SplittableRandom random;

    JobPorts(Deployment deployment, SplittableRandom random) {
        this.deployment = deployment;
        this.random = random;
    }

    @Override
    public CompletableFuture<Survey> survey() {
        List<HostFacts> answers = new ArrayList<>();
        Map<NodeId, String> failures = new TreeMap<>();
        List<CompletableFuture<?>> all = new ArrayList<>();
        for (SimulatedHost host : deployment.hosts()) {
            all.add(ask(host, local -> CompletableFuture.completedFuture(local.facts()))
                    .handle((facts, failure) ->
                            failure == null ? answers.add(facts) : failures.put(host.id(), "it is down")));
        }
        return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> Survey.of(answers, failures));
    }

    @Override
    public CompletableFuture<Void> run(NodeId host, Step step) {
        return ask(deployment.host(host), local -> {
            deployment.note(host + " runs " + step);
            if (step instanceof Step.Discard discard) { // the deletion of a voter's replica still fails the run
                deployment.host(host).replicas().invite(discard.group());
            }
            return local.run(step);
        });
    }

    @Override
    public CompletableFuture<Void> after(Duration delay) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        deployment.later(
                delay.toMillis() * deployment.timeout() / 1_000,
                () -> over.complete(null)); // as if the timeout were a second
        return over;
    }

    private <T> CompletableFuture<T> ask(SimulatedHost host, Function<LocalHost, CompletableFuture<T>> request) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        RaftHost connected = host.isUp() ? host.raft() : null; // no request outlives its connection
        boolean isLate = !deployment.isCalm() && random.nextInt(20) == 0;
        deployment.later(random.nextLong(isLate ? 5 * deployment.timeout() : deployment.timeout() / 10), () -> {
            if (!host.isActive() || host.raft() != connected) {
                answer.completeExceptionally(new UnreachableException(host.id() + " does not answer"));
                return;
            }
            failWithProcess(host, host.raft(), answer);
            var _ = request.apply(LocalHost.of(host.raft()))
                    .handle((value, failure) ->
                            failure == null ? answer.complete(value) : answer.completeExceptionally(failure));
        });
        return answer;
    }

    private void failWithProcess(SimulatedHost host, RaftHost process, CompletableFuture<?> answer) {
        if (!host.isUp() || host.raft() != process) {
            answer.completeExceptionally(new OutcomeUnknownException("the connection to " + host.id() + " is lost"));
        } else if (!answer.isDone()) {
            deployment.later(deployment.timeout(), () -> failWithProcess(host, process, answer));
        }
    }
}
