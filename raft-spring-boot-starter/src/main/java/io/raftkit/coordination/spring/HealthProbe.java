package io.raftkit.coordination.spring;

import io.raftkit.RaftNode;
import io.raftkit.coordination.Coordination;
import io.raftkit.coordination.Counter;
import io.raftkit.model.NodeHealth;
import io.raftkit.server.RaftServer;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The result of a health indicator, for Spring Boot 3 and 4.
 *
 * @param isUp whether requests can be served
 * @param details what is wrong; empty if nothing is
 */
record HealthProbe(boolean isUp, Map<String, String> details) {
    static final String FAILURE = "the health of the cluster is unknown";
    private static final long TIMEOUT_SECONDS = 2;

    /** Returns the local node's health. Without a local node, tries a read, which needs a leader and a majority. */
    static HealthProbe of(Coordination coordination, @Nullable ClusterLink link) throws InterruptedException {
        Optional<RaftServer> server = link == null ? Optional.empty() : link.server();
        return server.isPresent() ? of(server.get().node()) : read(coordination);
    }

    /**
     * Returns a node's health. Each kind of {@link RaftNode#risks risk} adds an entry to the details, such as
     * {@code risk.snapshots_fail}, but does not change the status.
     */
    static HealthProbe of(RaftNode node) {
        HealthProbe health = of(node.health());
        Map<String, String> details = new LinkedHashMap<>(health.details());
        node.risks()
                .forEach(risk -> details.merge(
                        "risk." + risk.kind().label(), risk.description(), (one, other) -> one + "; " + other));
        return new HealthProbe(health.isUp(), details);
    }

    static HealthProbe of(NodeHealth health) {
        String cause = health.cause().name().toLowerCase(Locale.ROOT);
        return new HealthProbe(
                health.isReady(),
                health.reason().isEmpty() ? Map.of() : Map.of("cause", cause, "reason", health.reason()));
    }

    private static HealthProbe read(Coordination coordination) throws InterruptedException {
        Counter counter = coordination.counter("health");
        if (counter == null) {
            return down("the Coordination is a mock");
        }
        CompletableFuture<?> answer = counter.getAsync();
        try {
            answer.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            return new HealthProbe(true, Map.of());
        } catch (ExecutionException e) {
            return down(
                    String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()));
        } catch (TimeoutException e) {
            return down("the cluster has not answered a read in " + TIMEOUT_SECONDS
                    + " s: its servers cannot be reached, or have no leader");
        } finally {
            answer.cancel(false);
        }
    }

    private static HealthProbe down(String reason) {
        return new HealthProbe(false, Map.of("reason", reason));
    }
}
