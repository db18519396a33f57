package io.raftkit.system.swarm;

import io.raftkit.consensus.Message;
import io.raftkit.model.NodeId;
import io.raftkit.model.Snapshot;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Records why one replica has received each of its snapshots. */
final class Copies implements Observer {
    private final NodeId server;
    private final Set<Snapshot> offered = new HashSet<>();
    private final Map<Snapshot, StateOrigin> origins = new HashMap<>();
    private BooleanSupplier isAdvised = () -> false;

    Copies(NodeId server) {
        this.server = server;
    }

    /** Only a leader sends {@code InstallSnapshot}. The source of a rebuild does not, even if it leads. */
    @Override
    public void sent(NodeView node, NodeId to, Message message) {
        if (message instanceof Message.InstallSnapshot offer && to.equals(server)) {
            offered.add(offer.snapshot());
        }
    }

    /** The operator has begun a rebuild, which lasts while the condition holds. */
    void advisedWhile(BooleanSupplier isRebuilding) {
        isAdvised = isRebuilding;
    }

    void stored(Snapshot snapshot) {
        StateOrigin ofRebuild = isAdvised.getAsBoolean() ? StateOrigin.ADVICE : StateOrigin.FETCHED;
        origins.put(snapshot, offered.contains(snapshot) ? StateOrigin.LEADER : ofRebuild);
    }

    StateOrigin originOf(Snapshot snapshot) {
        return origins.getOrDefault(snapshot, StateOrigin.OWN);
    }
}
