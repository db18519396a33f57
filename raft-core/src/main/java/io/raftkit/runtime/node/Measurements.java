package io.raftkit.runtime.node;

import io.raftkit.model.NodeStatus;
import io.raftkit.phrases.Log;
import io.raftkit.spi.NodeObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Passes measurements to the node's observers, on the thread that took them. */
public final class Measurements {
    private static final Log LOG = Log.of(Measurements.class);

    private final NodeSettings settings;

    // Guarded by this object.
    private final List<NodeObserver> added = new ArrayList<>();
    private NodeObserver replaceable = NodeObserver.NONE;

    /** The distinct observers in {@link #added}. An array, because it is read several times for each command. */
    private volatile NodeObserver[] observers = {};

    public Measurements(NodeSettings settings) {
        this.settings = settings;
    }

    /** Like {@link #add}, but removes the observer of the previous call. */
    public synchronized boolean observe(NodeObserver next) {
        remove(replaceable);
        replaceable = next;
        return add(next);
    }

    /** Adds an observer. Returns false if it gets no measurements: it is {@code NONE}, or an equal one gets them. */
    public synchronized boolean add(NodeObserver observer) {
        if (observer.equals(NodeObserver.NONE)) {
            return false;
        }
        boolean isNew = !added.contains(observer);
        added.add(observer);
        observers = added.stream().distinct().toArray(NodeObserver[]::new);
        return isNew;
    }

    /** Undoes one call of {@link #add}. Of equal observers, the first stays longest, because it may have state. */
    public synchronized void remove(NodeObserver observer) {
        int position = added.lastIndexOf(observer);
        if (position >= 0) {
            added.remove(position);
            observers = added.stream().distinct().toArray(NodeObserver[]::new);
        }
    }

    /** Whether the node has a {@link NodeObserver}. If not, callers can skip their measurements. */
    public boolean isObserved() {
        return observers.length > 0;
    }

    /** Reports a measurement. An exception from an observer affects neither the node nor the other observers. */
    public void report(Consumer<NodeObserver> measurement) {
        for (NodeObserver observer : observers) {
            try {
                measurement.accept(observer);
            } catch (RuntimeException | Error e) {
                LOG.warn("{}: an observer threw an exception", settings, e);
            }
        }
    }

    /** Reports the current role and configuration. */
    public void reportPresent(NodeStatus status) {
        reportPresent(status, each -> true);
    }

    /** Reports the current role and configuration to some of the observers. */
    public void reportPresent(NodeStatus status, Predicate<NodeObserver> isChosen) {
        report(each -> {
            if (isChosen.test(each)) {
                each.roleChanged(status);
                each.configurationChanged(status.configuration());
            }
        });
    }
}
