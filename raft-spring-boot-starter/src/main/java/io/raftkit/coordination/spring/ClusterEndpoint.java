package io.raftkit.coordination.spring;

import io.raftkit.RaftNode;
import io.raftkit.coordination.LockUse;
import io.raftkit.error.InvalidRequestException;
import io.raftkit.error.RaftException;
import io.raftkit.model.Member;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.server.RaftServer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.core.env.Environment;

/**
 * The actuator endpoint that shows the node, the members and the locks. Spring Boot exposes its write operations only
 * if its access is unrestricted.
 */
@Endpoint(id = "raftkit", defaultAccess = Access.READ_ONLY)
final class ClusterEndpoint {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(30);
    private static final String ACCESS = "management.endpoint.raftkit.access";
    private static final int MAX_LOCKS = 1_000;

    private final ClusterLink link;
    private final boolean isOnlyEnabled;

    ClusterEndpoint(ClusterLink link, Environment environment) {
        this.link = link;
        this.isOnlyEnabled = isOnlyEnabled(environment);
    }

    /**
     * Whether only a legacy {@code enabled} property turns the endpoint on. Spring Boot treats that as unrestricted
     * access, but this endpoint requires an explicit opt-in for writes.
     */
    private static boolean isOnlyEnabled(Environment environment) {
        String access =
                environment.getProperty(ACCESS, environment.getProperty("management.endpoints.access.default", ""));
        return !access.strip().equalsIgnoreCase("unrestricted")
                && Stream.of("management.endpoint.raftkit.enabled", "management.endpoints.enabled-by-default")
                        .anyMatch(name -> environment.getProperty(name, Boolean.class, false));
    }

    /** Describes the cluster. Works without a leader: sections that need a leader then contain an error message. */
    @ReadOperation
    public Map<String, Object> describe() throws InterruptedException {
        Map<String, Object> all = new LinkedHashMap<>();
        Optional<RaftNode> node = link.server().map(RaftServer::node);
        node.ifPresent(own -> {
            all.put("ready", own.health().isReady());
            all.putAll(HealthProbe.of(own).details());
            all.put("supportedApplicationVersion", own.supportedLevels().application());
            all.put("declaredApplicationVersion", own.declaredVersion());
            all.put("awaitsConfirmation", own.awaitsConfirmation());
        });
        try {
            NodeStatus status = node.isPresent()
                    ? node.get().status()
                    : await(link.administration().status(), READ_TIMEOUT);
            all.put("applicationVersion", status.configuration().levels().application());
            all.put("status", status(status));
            all.put(
                    "members",
                    status.configuration().members().stream()
                            .map(ClusterEndpoint::member)
                            .toList());
        } catch (IllegalStateException e) {
            all.put("statusError", String.valueOf(e.getMessage()));
        }
        try {
            List<LockUse> uses = await(link.coordination().locks().listAsync(""), READ_TIMEOUT);
            all.put("lockCount", uses.size());
            all.put(
                    "locks",
                    uses.stream().limit(MAX_LOCKS).map(ClusterEndpoint::lock).toList());
        } catch (IllegalStateException | RaftException e) {
            all.put("locksError", String.valueOf(e.getMessage()));
        }
        return all;
    }

    private static Map<String, Object> status(NodeStatus status) {
        return new TreeMap<>(Map.of(
                "id", status.id().value(),
                "role", text(status.role()),
                "term", status.term(),
                "leader", Objects.toString(status.leader(), ""),
                "commitIndex", status.commitIndex(),
                "lastApplied", status.lastApplied()));
    }

    private static Map<String, Object> member(Member member) {
        return new TreeMap<>(
                Map.of("id", member.id().value(), "address", member.address(), "suffrage", text(member.suffrage())));
    }

    private static Map<String, Object> lock(LockUse use) {
        return new TreeMap<>(Map.of(
                "lock", use.lock(),
                "state", text(use.state()),
                "token", use.token(),
                "since", Objects.toString(use.since(), ""),
                "process", use.process(),
                "label", use.label()));
    }

    private static String text(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    /**
     * Runs an action on {@code target} and waits for it: {@code revoke} a lock, {@code transfer} leadership to a
     * member, {@code remove} a member, or {@code confirm} an application version.
     */
    @WriteOperation
    public Map<String, Object> change(@Selector String action, String target) throws InterruptedException {
        if (isOnlyEnabled) {
            throw new UnsupportedOperationException("this endpoint is read-only: protect the actuator, and set "
                    + ACCESS + "=unrestricted instead of the older property 'enabled'");
        }
        try {
            return switch (action) {
                case "revoke" ->
                    Map.of(
                            "revoked",
                            await(link.coordination().locks().revokeAsync(target, CHANGE_TIMEOUT), CHANGE_TIMEOUT));
                case "transfer" -> transfer(NodeId.of(target));
                case "remove" -> remove(NodeId.of(target));
                case "confirm" -> confirm(version(target));
                default ->
                    throw new IllegalArgumentException(
                            "the action must be confirm, revoke, transfer or remove, not " + action);
            };
        } catch (IllegalArgumentException | IllegalStateException | RaftException e) {
            String reason = String.valueOf(e.getMessage());
            throw isInvalid(e) ? new InvalidEndpointRequestException(reason, reason, e) : e;
        }
    }

    private static boolean isInvalid(@Nullable Throwable failure) {
        return failure instanceof IllegalArgumentException
                || failure instanceof InvalidRequestException
                || (failure != null && isInvalid(failure.getCause()));
    }

    private static int version(String target) {
        try {
            return Integer.parseInt(target);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("the target of confirm must be a version number, not " + target, e);
        }
    }

    private Map<String, Object> transfer(NodeId leader) throws InterruptedException {
        requireMember(leader);
        await(link.administration().transferLeadership(leader).thenApply(done -> true), CHANGE_TIMEOUT);
        return Map.of("leader", leader.value());
    }

    private Map<String, Object> remove(NodeId member) throws InterruptedException {
        requireMember(member);
        await(link.administration().changeMembers(members -> members.without(member)), CHANGE_TIMEOUT);
        return Map.of("removed", member.value());
    }

    private Map<String, Object> confirm(int version) throws InterruptedException {
        await(link.confirmVersion(version).thenApply(done -> true), CHANGE_TIMEOUT);
        return Map.of("applicationVersion", version);
    }

    private void requireMember(NodeId id) throws InterruptedException {
        if (!await(link.administration().status(), CHANGE_TIMEOUT)
                .configuration()
                .concerns(id)) {
            throw new IllegalArgumentException(id + " is not a member");
        }
    }

    private static <T> T await(CompletableFuture<T> answer, Duration limit) throws InterruptedException {
        try {
            return answer.get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new IllegalStateException(
                    Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
        } catch (TimeoutException e) {
            throw new IllegalStateException("no result from the cluster in " + limit.toSeconds() + " s", e);
        } finally {
            answer.cancel(false);
        }
    }
}
