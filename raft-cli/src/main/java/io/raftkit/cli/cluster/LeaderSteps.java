package io.raftkit.cli.cluster;

import io.raftkit.client.jobs.HostPreconditions;
import io.raftkit.client.jobs.Survey;
import io.raftkit.client.jobs.SurveyedGroup;
import io.raftkit.deployment.Step;
import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** Asks a group's leader (or, if none answered, another member) to replace a member whose host is unreachable. */
record LeaderSteps(HostsAccess hosts, SurveyedGroup group, Consumer<String> progress) {
    private static final int PROGRESS_SECONDS = 5;

    /** Replaces a member whose host does not answer by {@code to}, an id or {@code id=address}. */
    void replace(NodeId silent, String to, Survey survey) throws IOException, InterruptedException {
        Endpoint target = to.contains("=")
                ? MemberCommand.parsed(Endpoint::parse, to)
                : HostPreconditions.answering(survey, MemberCommand.parsed(NodeId::of, to))
                        .endpoint();
        run(new Step.Move(group.name(), group.cluster(), silent, target), target.id());
    }

    private void run(Step step, NodeId target) throws IOException, InterruptedException {
        NodeId asked = group.leader()
                .or(() -> group.members().stream()
                        .filter(id -> group.replicas().containsKey(id))
                        .findFirst())
                .orElseThrow(() -> new IOException("no member of group " + group.name() + " answers"));
        CompletableFuture<Void> done = hosts.forJobs().run(asked, step);
        while (true) {
            try {
                done.get(PROGRESS_SECONDS, TimeUnit.SECONDS);
                return;
            } catch (TimeoutException e) {
                progress.accept("waiting until " + target + " has caught up");
            } catch (ExecutionException e) {
                throw new IOException(
                        Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
            }
        }
    }
}
