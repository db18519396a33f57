package io.raftkit.server.groups;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.raftkit.RaftNode;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeHealth.Cause;
import io.raftkit.server.http.HttpResponse;
import io.raftkit.server.routes.Health;
import io.raftkit.server.setup.ErrorText;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Answers the health probes of a host. One failed group does not fail a probe, because restarting the host or removing
 * it from a load balancer would hurt all other groups. A release that cannot run a group, or is outvoted in it, does
 * fail readiness, because a rolling update would spread it to every replica of that group. Probes need no token, so
 * the answers contain no group names.
 *
 * <ul>
 *   <li>{@code /health/live}: the parts that all groups share work;
 *   <li>{@code /health/ready}: also, each stored group has caught up once since the start, or has a problem that
 *       waiting does not fix; this release can run them all; and at most half of the groups have failed here, or are
 *       missing;
 *   <li>{@code /health/serving}: also, more than half of the groups can serve clients now.
 * </ul>
 */
public final class HostHealth {
    private static final long CHECK_MILLIS = 200;

    /** Problems that waiting does not fix, so readiness does not wait for a group that has one. */
    private static final Set<Cause> LASTING = EnumSet.of(
            Cause.STOPPED,
            Cause.REMOVED,
            Cause.LOST_DATA,
            Cause.NOT_A_MEMBER,
            Cause.STATE_MACHINE_HUNG,
            Cause.NO_QUORUM,
            Cause.REPLICAS_DIFFER);

    private final HostView view;
    private final Duration electionTimeout;

    /** The nodes that must still catch up before the host is ready, each with its latest linearizable read. */
    private final Map<RaftNode, CompletableFuture<?>> starting = new ConcurrentHashMap<>();

    /** The health of a host that has just started its stored groups. */
    public HostHealth(HostView view, Duration electionTimeout) {
        this.view = view;
        this.electionTimeout = electionTimeout;
        view.host().nodes().values().forEach(node -> starting.put(node, completedFuture(0L)));
    }

    /**
     * Confirms with one linearizable read per group that the group has caught up. The read is sent as soon as the group
     * has a leader, before the idle group stops its heartbeats. Skips groups with a lasting problem or without a leader
     * for ten election timeouts. Repeats on {@code timer} until no group is left.
     */
    public void catchUpOn(ScheduledExecutorService timer) {
        starting.forEach((node, read) -> {
            NodeHealth health = node.health();
            if (LASTING.contains(health.cause()) || Health.waitsForOthers(health, electionTimeout)) {
                starting.remove(node);
            } else if (health.isReady() && read.isDone()) {
                starting.replace(node, node.readIndex().thenRun(() -> starting.remove(node)));
            }
        });
        if (!starting.isEmpty()) {
            var _ = timer.schedule(() -> catchUpOn(timer), CHECK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** The number of groups that must still catch up before the host is ready. */
    int starting() {
        return starting.size();
    }

    /** Whether the host passes the readiness probe, although at most half of its groups can serve clients. */
    public boolean waitsForOthers() {
        return view.host().failure().isEmpty()
                && starting.isEmpty()
                && view.host().incompatible().isEmpty()
                && !view.census().mostAreLost()
                && !view.census().mostAreReady();
    }

    /** Whether most groups are missing here, could not start or have lost their storage, so that new ones may too. */
    public boolean hasLostMostGroups() {
        return view.census().mostAreLostByHost();
    }

    /** Answers a probe. {@code live} does not look at the groups. */
    public HttpResponse answer(String path) {
        String probe = path.substring(Health.PATHS.length());
        if (!List.of("live", "ready", "serving").contains(probe)) {
            return Health.UNKNOWN;
        }
        Throwable failure = view.host().failure().orElse(null);
        if (failure != null) {
            return unavailable("has failed: " + ErrorText.of(failure));
        }
        if (probe.equals("live")) {
            return HttpResponse.text("live\n");
        }
        // Read this before incompatible(): while a group catches up, it may learn that it needs a later release.
        int left = starting.size();
        int incompatible = view.host().incompatible().size();
        if (incompatible > 0) {
            return unavailable("cannot run " + incompatible
                    + " of its groups with this release: start the release that they use, and pause the"
                    + " rollout. If a replica is outvoted although this release is correct, rebuild it. See"
                    + " GET /groups?trouble=true");
        }
        if (left > 0) {
            return unavailable("has started, and " + left + " of its groups have not caught up yet");
        }
        return probe.equals("serving") ? serving(view.census()) : ready(view.census());
    }

    /**
     * Fails readiness if most groups have failed or are missing here, for example after the loss of a disk. That stops
     * a rolling update at the first affected host.
     */
    private HttpResponse ready(Census census) {
        if (census.mostAreLost()) {
            String failed =
                    census.failed == 0 ? "" : "; " + census.failed + " have failed: see GET /groups?trouble=true";
            return unavailable("does not run most of its " + census.groups() + " groups" + failed + missing(census));
        }
        return HttpResponse.text("ready" + missing(census) + "\n");
    }

    private String missing(Census census) {
        return census.missing == 0
                ? ""
                : "; it has no replica of " + census.missing + " of its groups: run 'raftkit group repair "
                        + view.host().id() + "'";
    }

    private HttpResponse serving(Census census) {
        String groups = census.ready + " of " + census.groups() + " groups";
        if (census.troubled > 0) {
            groups += census.causes.entrySet().stream()
                    .map(cause -> cause.getValue() + " " + cause.getKey())
                    .collect(Collectors.joining(", ", " (", "): see GET /groups?trouble=true"));
        }
        groups += missing(census);
        return census.mostAreReady() ? HttpResponse.text("serving " + groups + "\n") : unavailable("serves " + groups);
    }

    private HttpResponse unavailable(String why) {
        return HttpResponse.problem(
                HttpResponse.UNAVAILABLE, "host " + view.host().id() + " " + why);
    }
}
