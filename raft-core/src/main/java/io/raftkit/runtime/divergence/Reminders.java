package io.raftkit.runtime.divergence;

import io.raftkit.consensus.Message.ChecksumsResponse;
import io.raftkit.consensus.Message.RequestChecksums;
import io.raftkit.model.NodeId;
import io.raftkit.model.ReplicaDifference;
import io.raftkit.runtime.node.Peers;
import io.raftkit.runtime.state.Divergence;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the differences that other members have reported of themselves, and reminds a member that stops reporting
 * its own. A member that can store no marker has forgotten it in a restart, and compares its state again. Any other
 * member ignores the reminder. On the apply loop.
 *
 * <p>A reminder is a request for an empty range of checksums. Its difference names the sender, so that releases without
 * reminders ignore it too. The response confirms it.
 */
final class Reminders {
    private static final long FIRST_INDEX = 4;

    private final NodeId self;
    private final Peers peers;
    private final Map<NodeId, ReplicaDifference> reported = new HashMap<>();

    Reminders(NodeId self, Peers peers) {
        this.self = self;
        this.peers = peers;
    }

    /** Returns the difference of this node that the request reminds it of; null if it is no reminder. */
    @Nullable
    ReplicaDifference onRequest(NodeId from, RequestChecksums request) {
        ReplicaDifference told = request.difference();
        if (told != null && request.firstIndex() == FIRST_INDEX && request.lastIndex() == 0) {
            return ofThisNode(told);
        }
        remind(from); // nobody polls a leader, so its requests are the only occasion
        return null;
    }

    void onResponse(NodeId from, ChecksumsResponse response) {
        ReplicaDifference difference = response.difference();
        if (difference != null && Divergence.isReported(difference) && peers.isMember(from)) {
            reported.keySet().retainAll(peers.members());
            reported.put(from, difference);
        } else if (response.firstIndex() == FIRST_INDEX && response.lastIndex() == 0) {
            reported.remove(from);
        } else {
            remind(from);
        }
    }

    private void remind(NodeId member) {
        ReplicaDifference difference = reported.get(member);
        if (difference != null) {
            peers.send(member, new RequestChecksums(FIRST_INDEX, 0, ofThisNode(difference)));
        }
    }

    private ReplicaDifference ofThisNode(ReplicaDifference difference) {
        return new ReplicaDifference(self, difference.firstIndex(), difference.lastIndex(), difference.description());
    }
}
