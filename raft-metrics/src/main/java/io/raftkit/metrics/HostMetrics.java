package io.raftkit.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.raftkit.RaftHost;
import io.raftkit.RaftNode;
import io.raftkit.model.GroupId;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of a host: the meters of {@link RaftMetrics}, each combined over all groups. The number of meters grows
 * with the number of peer hosts, not of groups. {@code docs/reference/METRICS.md} explains how each is combined.
 *
 * <pre>{@code
 * HostMetrics metrics = new HostMetrics(host);
 * metrics.bindTo(registry);
 * metrics.group(GroupId.of("orders-7")).bindTo(anotherRegistry);
 * }</pre>
 *
 * <p>While they are bound, these metrics {@linkplain RaftNode#addObserver observe} every node of the host.
 */
public final class HostMetrics implements MeterBinder, AutoCloseable {
    private final RaftHost host;
    private final Tags tags;
    private @Nullable HostMeters meters;

    /** The metrics of a host. */
    public HostMetrics(RaftHost host) {
        this(host, Tags.empty());
    }

    /** The metrics of a host, with further tags for each meter. */
    public HostMetrics(RaftHost host, Iterable<Tag> tags) {
        this.host = host;
        this.tags = Tags.of(tags);
    }

    /**
     * Registers the meters, which also include groups that start later.
     *
     * @throws IllegalStateException if the metrics are bound already
     */
    @Override
    public synchronized void bindTo(MeterRegistry registry) {
        if (meters != null) {
            throw new IllegalStateException("these metrics are bound already: create another HostMetrics");
        }
        meters = NodeTag.register(registry, host.id(), "host", tags, all -> new HostMeters(host, registry, all));
        host.addListener(meters);
    }

    /**
     * The metrics of one group alone, with the tag {@code group}. Close them when the group's node is closed. Use
     * another registry than the host's: sums would count the group twice, and Prometheus needs the same tags for all
     * meters of one name.
     *
     * @throws IllegalArgumentException if the group does not run on this host
     */
    public RaftMetrics group(GroupId group) {
        RaftNode node = host.node(group)
                .orElseThrow(
                        () -> new IllegalArgumentException("group " + group + " does not run on host " + host.id()));
        return new RaftMetrics(node, tags.and("group", group.value()));
    }

    /** Removes the gauges, and stops observing the nodes. Counters and timers keep their values. */
    @Override
    public synchronized void close() {
        if (meters != null) {
            host.removeListener(meters);
            meters.close();
            meters = null;
        }
    }
}
