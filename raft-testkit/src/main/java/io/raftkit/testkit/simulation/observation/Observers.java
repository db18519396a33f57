package io.raftkit.testkit.simulation.observation;

import io.raftkit.consensus.Message;
import io.raftkit.model.LogId;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.ReplicaDifference;
import io.raftkit.spi.LogWrite;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Notifies a list of observers, and keeps the first violation. Observers run inside the code of a node, which might
 * swallow a thrown {@link Violation}, so this class catches and records it.
 */
public final class Observers implements Observer {
    private static final ClassValue<Set<String>> OVERRIDDEN = new ClassValue<>() {
        @Override
        protected Set<String> computeValue(Class<?> type) {
            return Stream.of(type.getMethods())
                    .filter(method -> method.getDeclaringClass() != Observer.class)
                    .map(Method::getName)
                    .collect(Collectors.toSet());
        }
    };

    private final List<Observer> observers = new ArrayList<>();

    /** By the name of an event, the observers that override its method. Most ignore most events. */
    private final Map<String, Observer[]> interested = new HashMap<>();

    private @Nullable Violation violation;

    /** Adds an observer at the end. */
    public void add(Observer observer) {
        observers.add(observer);
        interested.clear();
    }

    /**
     * Adds an observer that is notified before all others, and so also receives events in which another one finds a
     * violation.
     */
    public void addFirst(Observer observer) {
        observers.add(0, observer);
        interested.clear();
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

    private Observer[] interestedIn(String method) {
        Observer[] found = interested.get(method);
        if (found == null) {
            found = observers.stream()
                    .filter(each -> OVERRIDDEN.get(each.getClass()).contains(method))
                    .toArray(Observer[]::new);
            interested.put(method, found);
        }
        return found;
    }

    private void notifyEach(String method, Consumer<Observer> event) {
        try {
            for (Observer observer : interestedIn(method)) {
                event.accept(observer);
            }
        } catch (Violation found) {
            report(found);
        }
    }

    @Override
    public void started(NodeView node, NodeStatus status) {
        notifyEach("started", observer -> observer.started(node, status));
    }

    @Override
    public void writing(NodeView node, LogWrite write) {
        notifyEach("writing", observer -> observer.writing(node, write));
    }

    @Override
    public void written(NodeView node, long from) {
        notifyEach("written", observer -> observer.written(node, from));
    }

    @Override
    public void reset(NodeView node, LogId lastIncluded) {
        notifyEach("reset", observer -> observer.reset(node, lastIncluded));
    }

    @Override
    public void persisted(NodeView node) {
        notifyEach("persisted", observer -> observer.persisted(node));
    }

    @Override
    public void sent(NodeView node, NodeId to, Message message) {
        notifyEach("sent", observer -> observer.sent(node, to, message));
    }

    @Override
    public void received(NodeView node, NodeId from, Message message) {
        notifyEach("received", observer -> observer.received(node, from, message));
    }

    @Override
    public void changed(NodeView node, NodeStatus before, NodeStatus after) {
        notifyEach("changed", observer -> observer.changed(node, before, after));
    }

    @Override
    public void applied(NodeView node, AppliedCommand applied) {
        notifyEach("applied", observer -> observer.applied(node, applied));
    }

    @Override
    public void resultLost(Throwable cause) {
        report(new Violation("No Lost Result", "JsonCodec cannot encode a result: " + cause));
    }

    @Override
    public void restored(NodeView node, long index, long digest) {
        notifyEach("restored", observer -> observer.restored(node, index, digest));
    }

    @Override
    public void stateCommitted(NodeView node, long index) {
        notifyEach("stateCommitted", observer -> observer.stateCommitted(node, index));
    }

    @Override
    public void stateSaved(NodeView node) {
        notifyEach("stateSaved", observer -> observer.stateSaved(node));
    }

    @Override
    public void removed(NodeView node) {
        notifyEach("removed", observer -> observer.removed(node));
    }

    @Override
    public void replicaDiffers(NodeView node, ReplicaDifference difference) {
        notifyEach("replicaDiffers", observer -> observer.replicaDiffers(node, difference));
    }

    @Override
    public void ended(NodeView node) {
        notifyEach("ended", observer -> observer.ended(node));
    }

    @Override
    public void wiped(NodeId node) {
        notifyEach("wiped", observer -> observer.wiped(node));
    }

    @Override
    public void lostWrites(NodeView before, NodeView after) {
        notifyEach("lostWrites", observer -> observer.lostWrites(before, after));
    }

    @Override
    public void paused(NodeId node, long until) {
        notifyEach("paused", observer -> observer.paused(node, until));
    }

    @Override
    public void hung(NodeId node, long until) {
        notifyEach("hung", observer -> observer.hung(node, until));
    }

    @Override
    public void faultInjected(InjectedFault fault) {
        notifyEach("faultInjected", observer -> observer.faultInjected(fault));
    }

    @Override
    public void linksRestored() {
        notifyEach("linksRestored", Observer::linksRestored);
    }

    @Override
    public void linksRestored(NodeId node) {
        notifyEach("linksRestored", observer -> observer.linksRestored(node));
    }

    @Override
    public void faultsEnded() {
        notifyEach("faultsEnded", Observer::faultsEnded);
    }

    @Override
    public void noted(String what) {
        notifyEach("noted", observer -> observer.noted(what));
    }

    @Override
    public void invoked(ClientRequest request) {
        notifyEach("invoked", observer -> observer.invoked(request));
    }

    @Override
    public void completed(ClientRequest request) {
        notifyEach("completed", observer -> observer.completed(request));
    }
}
