package io.raftkit.coordination.spring;

import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Suffrage;
import io.raftkit.phrases.Log;
import io.raftkit.server.RaftServer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;

/**
 * Reports the application as not live or not ready when its node is not. The states are computed on demand, because
 * published events would race with Spring Boot's startup events, and overwrite the states that the application
 * publishes.
 */
final class NodeAvailability extends ApplicationAvailabilityBean {
    private static final Log LOG = Log.of(NodeAvailability.class);

    /**
     * How long an instance that was ready stays ready without a leader, so that an election does not stop its traffic.
     */
    private static final Duration LONGEST_ELECTION = Duration.ofSeconds(30);

    private final FailureWatch failures;
    private final @Nullable RaftServer server;
    private final boolean lowersReadiness;
    private final boolean isPod;
    private final AtomicBoolean hasExplained = new AtomicBoolean();
    private volatile boolean hasBeenReady;

    NodeAvailability(FailureWatch failures, @Nullable ClusterLink link, boolean lowersReadiness, boolean isPod) {
        this.failures = failures;
        this.server = link == null ? null : link.server().orElse(null);
        this.lowersReadiness = lowersReadiness;
        this.isPod = isPod;
    }

    @Override
    public <S extends AvailabilityState> @Nullable AvailabilityChangeEvent<S> getLastChangeEvent(Class<S> type) {
        Throwable failure = failures.failure().orElse(null);
        if (failure != null && type == LivenessState.class) {
            return new AvailabilityChangeEvent<>(failure, type.cast(LivenessState.BROKEN));
        }
        if (failure != null && type == ReadinessState.class && lowersReadiness) {
            return new AvailabilityChangeEvent<>(failure, type.cast(ReadinessState.REFUSING_TRAFFIC));
        }
        if (server != null && type == ReadinessState.class && lowersReadiness && !isReady(server)) {
            if (!hasExplained.getAndSet(true)) {
                LOG.info(
                        "the application refuses traffic until its RaftKit node is ready;"
                                + " set {}=false to accept traffic regardless of the node",
                        SetupException.property("readiness"));
            }
            return new AvailabilityChangeEvent<>(server, type.cast(ReadinessState.REFUSING_TRAFFIC));
        }
        return super.getLastChangeEvent(type);
    }

    /**
     * Whether to report readiness. A learner that is catching up does not become ready, so that a rolling restart does
     * not go on to the next instance before this one is a voter again.
     */
    private boolean isReady(RaftServer server) {
        // Report ready while waiting for other members: Kubernetes creates a missing pod only while all lower-numbered
        // pods are ready.
        if ((isPod || !hasBeenReady) && server.waitsForOthers()) {
            return true;
        }
        NodeHealth health = server.node().health();
        NodeStatus status = server.node().status();
        boolean isCatchingUp = status.configuration().member(status.id()).stream()
                .anyMatch(self -> self.suffrage() == Suffrage.LEARNER);
        if (health.isReady() && (!isCatchingUp || server.node().isSpare())) {
            hasBeenReady = true;
            return true;
        }
        return switch (health.cause()) {
            case STOPPED, LOST_DATA, REMOVED, NOT_A_MEMBER -> false;
            default ->
                hasBeenReady
                        && !server.node().isOutvoted()
                        && health.withoutLeader().compareTo(LONGEST_ELECTION) < 0;
        };
    }
}
