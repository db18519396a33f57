package io.raftkit.testkit.simulation.observation;

import io.raftkit.consensus.Message;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.ReplicaDifference;
import io.raftkit.spi.LogWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Notifies a list of observers, and keeps the first violation. An observer throws its violation into the code of a
 * node, which may catch it, so a violation must also be recorded here.
 */
public final class Observers implements Observer {
    private final List<Observer> observers = new ArrayList<>();
    private @Nullable Violation violation;

    /** Adds an observer at the end. */
    public void add(Observer observer) {
        observers.add(observer);
    }

    /**
     * Adds an observer that is notified before all others, and so also receives events in which another one finds a
     * violation.
     */
    public void addFirst(Observer observer) {
        observers.add(0, observer);
    }

    /** The first violation, if there is one. */
    @Nullable
    public Violation violation() {
        return violation;
    }

    /** Records a violation unless there is one already. */
    public void report(Violation found) {
        if (violation == null) {
            violation = found;
        }
    }

    private void notifyEach(Consumer<Observer> event) {
        try {
            for (Observer observer : observers) {
                event.accept(observer);
            }
        } catch (Violation found) {
            report(found);
        }
    }

    @Override
    public void started(NodeView node, NodeStatus status) {
        notifyEach(observer -> observer.started(node, status));
    }

    @Override
    public void writing(NodeView node, LogWrite write) {
        notifyEach(observer -> observer.writing(node, write));
    }

    @Override
    public void written(NodeView node, long from) {
        notifyEach(observer -> observer.written(node, from));
    }

    @Override
    public void reset(NodeView node, LogId lastIncluded) {
        notifyEach(observer -> observer.reset(node, lastIncluded));
    }

    @Override
    public void persisted(NodeView node) {
        notifyEach(observer -> observer.persisted(node));
    }

    @Override
    public void sent(NodeView node, NodeId to, Message message) {
        notifyEach(observer -> observer.sent(node, to, message));
    }

    @Override
    public void received(NodeView node, NodeId from, Message message) {
        notifyEach(observer -> observer.received(node, from, message));
    }

    @Override
    public void changed(NodeView node, NodeStatus before, NodeStatus after) {
        notifyEach(observer -> observer.changed(node, before, after));
    }

    @Override
    public void applied(NodeView node, AppliedCommand applied) {
        notifyEach(observer -> observer.applied(node, applied));
    }

    @Override
    public void restored(NodeView node, long index, long digest) {
        notifyEach(observer -> observer.restored(node, index, digest));
    }

    @Override
    public void stateCommitted(NodeView node, long index) {
        notifyEach(observer -> observer.stateCommitted(node, index));
    }

    @Override
    public void removed(NodeView node) {
        notifyEach(observer -> observer.removed(node));
    }

    @Override
    public void replicaDiffers(NodeView node, ReplicaDifference difference) {
        notifyEach(observer -> observer.replicaDiffers(node, difference));
    }

    @Override
    public void ended(NodeView node) {
        notifyEach(observer -> observer.ended(node));
    }

    @Override
    public void wiped(NodeId node) {
        notifyEach(observer -> observer.wiped(node));
    }

    @Override
    public void paused(NodeId node, long until) {
        notifyEach(observer -> observer.paused(node, until));
    }

    @Override
    public void hung(NodeId node, long until) {
        notifyEach(observer -> observer.hung(node, until));
    }

    @Override
    public void faultInjected(InjectedFault fault) {
        notifyEach(observer -> observer.faultInjected(fault));
    }

    @Override
    public void linksRestored() {
        notifyEach(Observer::linksRestored);
    }

    @Override
    public void linksRestored(NodeId node) {
        notifyEach(observer -> observer.linksRestored(node));
    }

    @Override
    public void faultsEnded() {
        notifyEach(Observer::faultsEnded);
    }

    @Override
    public void noted(String what) {
        notifyEach(observer -> observer.noted(what));
    }

    @Override
    public void invoked(ClientRequest request) {
        notifyEach(observer -> observer.invoked(request));
    }

    @Override
    public void completed(ClientRequest request) {
        notifyEach(observer -> observer.completed(request));
    }
}
