package io.raftkit.testkit.simulation;

import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.testkit.simulation.environment.VirtualTime;
import io.raftkit.testkit.simulation.observation.FaultKind;
import io.raftkit.testkit.simulation.observation.InjectedFault;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observer;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/** Reports changes of leadership, faults and the ends of faults to the listener of a simulation. */
final class TimelineReporter implements Observer {
    private final VirtualTime time;
    private final Consumer<Happening> listener;
    private final Set<NodeId> leading = new HashSet<>();
    private final Set<NodeId> down = new HashSet<>();
    private boolean cut;

    /** Reports to {@code listener} from now on. */
    TimelineReporter(VirtualTime time, Consumer<Happening> listener) {
        this.time = time;
        this.listener = listener;
    }

    private void report(Happening.Kind kind, String what) {
        listener.accept(new Happening(Duration.ofNanos(time.now()), kind, what));
    }

    @Override
    public void started(NodeView node, NodeStatus status) {
        if (down.remove(node.id())) {
            report(Happening.Kind.RECOVERY, node.id() + " is back");
        }
    }

    @Override
    public void ended(NodeView node) {
        down.add(node.id());
        leading.remove(node.id());
    }

    @Override
    public void changed(NodeView node, NodeStatus before, NodeStatus after) {
        if (after.isLeader() && (leading.add(node.id()) || before.term() != after.term())) {
            report(Happening.Kind.LEADERSHIP, node.id() + " leads in term " + after.term());
        } else if (!after.isLeader() && leading.remove(node.id())) {
            report(Happening.Kind.LEADERSHIP, node.id() + " is no longer the leader, in term " + after.term());
        }
    }

    @Override
    public void faultInjected(InjectedFault fault) {
        FaultKind kind = fault.id().kind();
        cut |= kind == FaultKind.CUT;
        if (kind != FaultKind.LATE && kind != FaultKind.ALARM) {
            report(Happening.Kind.FAULT, fault.what());
        }
    }

    @Override
    public void linksRestored() {
        if (cut) {
            cut = false;
            report(Happening.Kind.RECOVERY, "all links work again");
        }
    }

    @Override
    public void linksRestored(NodeId node) {
        report(Happening.Kind.RECOVERY, node + " is connected again");
    }

    @Override
    public void faultsEnded() {
        report(Happening.Kind.RECOVERY, "all faults have ended");
    }
}
