package io.raftkit.runtime.node;

import io.raftkit.model.NodeStatus;
import io.raftkit.phrases.Log;
import io.raftkit.spi.NodeObserver;
import java.util.function.Consumer;

/** Passes measurements to the node's observer, if it has one, on the thread that took them. */
public final class Measurements {
    private static final Log LOG = Log.of(Measurements.class);

    private final NodeSettings settings;
    private volatile NodeObserver observer = NodeObserver.NONE;

    public Measurements(NodeSettings settings) {
        this.settings = settings;
    }

    /** Sets the observer that receives measurements. */
    public void observe(NodeObserver next) {
        observer = next;
    }

    /** Whether the node has a {@link NodeObserver}. If not, callers can skip their measurements. */
    public boolean isObserved() {
        return !observer.equals(NodeObserver.NONE);
    }

    /** Reports a measurement. An exception from the observer does not affect the node. */
    public void report(Consumer<NodeObserver> measurement) {
        try {
            measurement.accept(observer);
        } catch (RuntimeException | Error e) {
            LOG.warn("{}: the observer threw an exception", settings, e);
        }
    }

    /** Reports the current role and configuration. */
    public void reportPresent(NodeStatus status) {
        report(each -> each.roleChanged(status));
        report(each -> each.configurationChanged(status.configuration()));
    }
}
