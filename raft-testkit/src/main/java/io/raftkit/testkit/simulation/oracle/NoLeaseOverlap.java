package io.raftkit.testkit.simulation.oracle;

import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.testkit.simulation.observation.ClientRequest;
import io.raftkit.testkit.simulation.observation.NodeView;
import io.raftkit.testkit.simulation.observation.Observer;
import io.raftkit.testkit.simulation.observation.Violation;
import java.util.HashMap;
import java.util.Map;

/**
 * Two leaders never answer reads at the same true time. After a later term has a leader, the old leader answers no new
 * read, even if its clock is wrong (diss. 6.4.1).
 */
final class NoLeaseOverlap implements Observer {
    private final Map<NodeId, Long> leads = new HashMap<>();

    /**
     * The reads that an outdated leader received after a later term had a leader. Maps the number of the request to the
     * term of the outdated leader.
     */
    private final Map<Long, Long> late = new HashMap<>();

    private long latest;

    @Override
    public void started(NodeView node, NodeStatus status) {
        leads.remove(node.id());
    }

    @Override
    public void changed(NodeView node, NodeStatus before, NodeStatus after) {
        if (after.isLeader()) {
            leads.put(node.id(), after.term());
            latest = Math.max(latest, after.term());
        } else {
            leads.remove(node.id());
        }
    }

    @Override
    public void invoked(ClientRequest request) {
        Long term = leads.get(request.node());
        if (!request.isWrite() && request.isLinearizable() && term != null && term < latest) {
            late.put(request.number(), term);
        }
    }

    @Override
    public void completed(ClientRequest request) {
        Long term = late.remove(request.number());
        boolean answered = request.outcome() == ClientRequest.Outcome.OK;
        if (answered && term != null && term.equals(leads.get(request.node()))) {
            throw new Violation(
                    "No Lease Overlap",
                    request + ": the node led term " + term
                            + " and answered a read that it received after the election in a later term");
        }
    }
}
