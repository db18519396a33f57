package io.raftkit.runtime.node;

import io.raftkit.spi.EventLoop;
import io.raftkit.spi.EventLoops;
import io.raftkit.spi.NodeListener;

/**
 * The parts of a node that exist before it starts. They are needed early, because the node can already be observed and
 * closed, and its log store reports disk events during recovery. Dagger passes each of them to the other parts that
 * need it.
 */
public record PreStartServices(
        Lifecycle lifecycle,
        Measurements measurements,
        Availability availability,
        EventReporter reporter,
        DiskPolicy diskPolicy,
        Risks risks) {
    /** Creates the parts, and opens the loop that calls the listener. */
    public static PreStartServices create(
            NodeSettings settings, NodeListener listener, EventLoops loops, GroupWatch watch) {
        EventLoop events = loops.open(settings + "-events");
        Measurements measurements = new Measurements(settings);
        Availability availability = new Availability(settings, events);
        EventReporter reporter = new EventReporter(settings, listener, events, availability, measurements, watch);
        return new PreStartServices(
                new Lifecycle(settings),
                measurements,
                availability,
                reporter,
                new DiskPolicy(availability, reporter),
                new Risks());
    }
}
