package io.raftkit.coordination.spring;

import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.client.RaftClient;
import io.raftkit.coordination.Coordination;
import io.raftkit.error.NodeStoppedException;
import io.raftkit.phrases.Log;
import io.raftkit.server.RaftServer;
import io.raftkit.spi.SessionLink;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextAware;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Watches RaftKit beans, whether the starter or the application created them, for failures that need a restart: failed
 * servers, nodes and hosts, and clients whose cluster no longer exists. Publishes the first failure as
 * {@link LivenessState#BROKEN}.
 */
final class FailureWatch implements DestructionAwareBeanPostProcessor, ApplicationContextAware, AutoCloseable {
    private static final Log LOG = Log.of(FailureWatch.class);

    /** The polling interval. Polling is needed because listeners cannot be added to a server once it is built. */
    private static final long POLL_MILLIS = 500;

    private final Map<String, Supplier<Optional<Throwable>>> watched = new ConcurrentHashMap<>();
    private final AtomicBoolean isPolling = new AtomicBoolean();
    private final CountDownLatch closed = new CountDownLatch(1);
    private @Nullable ConfigurableApplicationContext context;

    /** Receives the context by this callback instead of by injection, for the reason given in {@link FailedStart}. */
    @Override
    public void setApplicationContext(ApplicationContext given) {
        context = (ConfigurableApplicationContext) given;
    }

    private ConfigurableApplicationContext context() {
        return Objects.requireNonNull(context);
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        Supplier<Optional<Throwable>> failure = FailedStart.isSingleton(context(), name) ? failureOf(bean) : null;
        if (failure != null) {
            watched.put(name, failure);
            if (!isPolling.getAndSet(true)) {
                Thread.ofPlatform().name("raftkit-liveness").daemon().start(this::poll);
            }
        }
        return bean;
    }

    @Override
    public void postProcessBeforeDestruction(Object bean, String name) {
        watched.remove(name);
    }

    private static @Nullable Supplier<Optional<Throwable>> failureOf(Object bean) {
        try {
            return switch (bean) {
                case RaftServer server -> server::failure;
                case RaftNode node -> node::failure;
                case RaftHost host -> host::failure;
                case RaftClient client -> endOf(client);
                case ClusterLink link -> link.client().map(FailureWatch::endOf).orElse(null);
                case Coordination coordination -> coordination.server()::failure;
                default -> null;
            };
        } catch (RuntimeException e) { // the bean is a Coordination without a server, or a mock
            LOG.debug("liveness does not depend on a {}", bean.getClass().getName(), e);
            return null;
        }
    }

    /**
     * Reports a failure if the client closes itself, which it does on its own thread when its cluster no longer exists.
     * A close by the application is not a failure.
     */
    private static Supplier<Optional<Throwable>> endOf(RaftClient client) {
        AtomicReference<Optional<Throwable>> end = new AtomicReference<>(Optional.empty());
        SessionLink link = client.sessions();
        link.onClose(() -> {
            if (link.isOwnThread()) {
                end.set(Optional.of(new NodeStoppedException("the cluster of this client no longer exists:"
                        + " its servers were recovered, restored or emptied")));
            }
        });
        return () -> Objects.requireNonNull(end.get());
    }

    Optional<Throwable> failure() {
        return watched.values().stream().flatMap(each -> each.get().stream()).findFirst();
    }

    private void poll() {
        try {
            Optional<Throwable> failure = Optional.empty();
            while (failure.isEmpty() && !closed.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                failure = failure();
            }
            failure.ifPresent(cause -> {
                LOG.error("the application is no longer live, and needs a restart: {}", cause.getMessage());
                AvailabilityChangeEvent.publish(context(), cause, LivenessState.BROKEN);
            });
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
