package io.raftkit.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.raftkit.model.NodeId;
import java.util.function.Function;

/**
 * Keeps the meters of two nodes with one id apart. It changes the value of the tag {@code node} and adds no tag,
 * because Prometheus needs the same tags for all meters of one name.
 */
final class NodeTag {
    private NodeTag() {}

    /**
     * Calls {@code meters}, which registers the gauges, with {@code more} and the tag {@code node}: the id, or
     * {@code id/suffix} if a running node has these tags in the registry. Synchronized for nodes that start together.
     */
    static synchronized <T> T register(
            MeterRegistry registry, NodeId id, String suffix, Tags more, Function<Tags, T> meters) {
        Tags plain = Tags.of("node", id.value()).and(more);
        boolean isTaken =
                registry.find("raftkit.live").tags(plain).gauges().stream().anyMatch(live -> live.value() == 1);
        return meters.apply(isTaken ? Tags.of("node", id + "/" + suffix).and(more) : plain);
    }
}
