package io.raftkit.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.raftkit.model.NodeId;

/**
 * Keeps the meters of two nodes with one id apart. It changes the value of the tag {@code node} and adds no tag,
 * because Prometheus needs the same tags for all meters of one name.
 */
final class NodeTag {
    private NodeTag() {}

    /**
     * Adds the tag {@code node} to {@code more}: the id, or {@code id/suffix} if a running node has these tags in the
     * registry. The caller locks this class until it has registered its gauges.
     */
    static Tags unusedIn(MeterRegistry registry, NodeId id, String suffix, Tags more) {
        Tags plain = Tags.of("node", id.value()).and(more);
        boolean isTaken =
                registry.find("raftkit.live").tags(plain).gauges().stream().anyMatch(live -> live.value() == 1);
        return isTaken ? Tags.of("node", id + "/" + suffix).and(more) : plain;
    }
}
