package io.raftkit.deployment;

import io.raftkit.model.Endpoint;
import io.raftkit.model.NodeId;
import java.util.List;

/**
 * What a host reports about itself.
 *
 * @param endpoint with its address for other hosts
 * @param zone empty if it names none
 * @param room how many more replicas it takes; 0 if its disk is full
 * @param growing its marks for recovered groups that still lack voters
 */
public record HostFacts(
        Endpoint endpoint,
        String zone,
        boolean isDrained,
        int room,
        List<ReplicaFacts> replicas,
        HostContext context,
        List<Step.MarkGrowing> growing) {
    public HostFacts(Endpoint endpoint, String zone, boolean isDrained, int room, List<ReplicaFacts> replicas) {
        this(endpoint, zone, isDrained, room, replicas, HostContext.NONE, List.of());
    }

    public HostFacts with(HostContext other) {
        return new HostFacts(endpoint, zone, isDrained, room, replicas, other, growing);
    }

    /** False before 0.4.0. The statuses of such a host have only the role, the leader and the ids of the members. */
    public boolean knowsSteps() {
        return !context.version().isEmpty();
    }

    public NodeId id() {
        return endpoint.id();
    }
}
