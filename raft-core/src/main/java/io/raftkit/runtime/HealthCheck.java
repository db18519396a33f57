package io.raftkit.runtime;

import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.ReplicaDifference;
import io.raftkit.runtime.apply.Applier;
import io.raftkit.runtime.checksum.ReplicaComparison;
import io.raftkit.runtime.node.Availability;
import io.raftkit.runtime.node.Lifecycle;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.NodeSettings;
import io.raftkit.runtime.node.Peers;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds out whether a node can serve clients, and why not. */
@NodeScope
final class HealthCheck {
    private final NodeSettings settings;
    private final Lifecycle lifecycle;
    private final Availability availability;
    private final Applier applier;
    private final Peers peers;
    private final ReplicaComparison comparison;
    private final SnapshotInstaller installer;

    @Inject
    HealthCheck(
            NodeSettings settings,
            Lifecycle lifecycle,
            Availability availability,
            Applier applier,
            Peers peers,
            ReplicaComparison comparison,
            SnapshotInstaller installer) {
        this.settings = settings;
        this.lifecycle = lifecycle;
        this.availability = availability;
        this.applier = applier;
        this.peers = peers;
        this.comparison = comparison;
        this.installer = installer;
    }

    /** From any thread. */
    NodeHealth of(NodeStatus status) {
        Duration withoutLeader = availability.withoutLeader();
        if (!lifecycle.isRunning()) {
            return new NodeHealth(
                    false,
                    false,
                    withoutLeader,
                    String.valueOf(lifecycle.stopped().getMessage()));
        }
        String obstacle = obstacle(status, withoutLeader);
        String problem = obstacle == null && availability.isDiskFull()
                ? settings + " has no disk space for its log: while it leads, it refuses commands"
                : obstacle;
        Stream<String> differences = comparison.differences().stream()
                .map(ReplicaDifference::description)
                .distinct();
        String reason = Stream.concat(Stream.ofNullable(problem), differences).collect(Collectors.joining("; "));
        return new NodeHealth(true, obstacle == null, withoutLeader, reason);
    }

    /** Why the node cannot serve clients; null if it can. */
    private @Nullable String obstacle(NodeStatus status, Duration withoutLeader) {
        String exclusion = availability.exclusion();
        if (exclusion != null) {
            return exclusion;
        }
        String refusal = installer.refusal(status);
        if (refusal != null) {
            return refusal;
        }
        if (applier.isRestoring()) {
            return settings + " is restoring a snapshot";
        }
        return status.leader() != null
                ? null
                : settings + " has known no leader for " + withoutLeader.toSeconds() + " s: " + connections();
    }

    private String connections() {
        List<String> missing = peers.members().stream()
                .filter(id -> peers.link(id).map(link -> !link.isConnected()).orElse(false))
                .map(NodeId::value)
                .toList();
        if (missing.isEmpty()) {
            return "the members are connected and hold an election";
        }
        int last = missing.size() - 1;
        return last == 0
                ? missing.get(0) + " is not connected"
                : String.join(", ", missing.subList(0, last)) + " and " + missing.get(last) + " are not connected";
    }
}
