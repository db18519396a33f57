package io.raftkit.client.jobs;

import io.raftkit.deployment.Step;
import io.raftkit.model.NodeId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The hosts of a deployment, as a job reaches them: at their client ports, over HTTP, or in a simulation. */
public interface Hosts {
    /** Collects the state of all hosts. Fails if no host answers. */
    CompletableFuture<Survey> survey();

    /** Runs a {@link Step} on a host that the last {@link #survey} has found. */
    CompletableFuture<Void> run(NodeId host, Step step);

    /** Completes after this time. */
    CompletableFuture<Void> after(Duration delay);

    /** Whether all further steps would fail like this one, as with a wrong token. */
    default boolean isFinal(Throwable failure) {
        return false;
    }
}
