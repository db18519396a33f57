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
 */
public record HostFacts(Endpoint endpoint, String zone, boolean isDrained, int room, List<ReplicaFacts> replicas) {
    public NodeId id() {
        return endpoint.id();
    }
}
