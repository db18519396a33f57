package io.raftkit.client.verdict;

import io.raftkit.RaftNode;
import io.raftkit.client.ServerReport;
import io.raftkit.client.ServerVersions;
import io.raftkit.model.NodeGauges;
import io.raftkit.model.NodeId;
import io.raftkit.model.RaftKitVersion;
import io.raftkit.model.Risk;
import java.util.List;

/** Everything that a server says about itself in the reply to one status request at its client port. */
public record StatusReply(ServerReport report, ServerVersions versions, List<Risk> risks, boolean isSpare) {
    public static StatusReply of(RaftNode node) {
        List<NodeId> connected = node.gauges().peers().stream()
                .filter(NodeGauges.Peer::isConnected)
                .map(NodeGauges.Peer::id)
                .toList();
        return new StatusReply(
                new ServerReport(node.status(), node.health(), connected),
                new ServerVersions(
                        RaftKitVersion.current(),
                        node.supportedLevels(),
                        node.declaredVersion(),
                        node.awaitsConfirmation()),
                node.risks(),
                node.isSpare());
    }
}
