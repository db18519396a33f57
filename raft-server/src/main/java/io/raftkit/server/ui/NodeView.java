package io.raftkit.server.ui;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.raftkit.RaftNode;
import io.raftkit.client.verdict.ServerView;
import io.raftkit.model.NodeGauges;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The state of one node as JSON, for the {@link LivePage}. */
public final class NodeView {
    private NodeView() {}

    /**
     * Describes a node.
     *
     * @param registry contains the node's metrics
     */
    public static Map<String, @Nullable Object> of(RaftNode node, MeterRegistry registry) {
        Map<String, @Nullable Object> view = ServerView.of(node).toJson();
        Map<String, Long> matches = new TreeMap<>();
        node.gauges().followers().forEach(each -> matches.put(each.id().value(), each.matchIndex()));
        view.put("matches", matches);
        view.put("stages", stages(node, registry));

        return view;
    }

    static List<String> connected(NodeGauges gauges) {
        return gauges.peers().stream()
                .filter(NodeGauges.Peer::isConnected)
                .map(peer -> peer.id().value())
                .toList();
    }

    /** For each commit stage, the number of batches that have passed it, and their total time in seconds. */
    private static Map<String, double[]> stages(RaftNode node, MeterRegistry registry) {
        Map<String, double[]> stages = new TreeMap<>();
        for (Timer timer : registry.find("raftkit.commit.stage")
                .tag("node", node.id().value())
                .timers()) {
            double[] sum = stages.computeIfAbsent(String.valueOf(timer.getId().getTag("stage")), name -> new double[2]);
            sum[0] += timer.count();
            sum[1] += timer.totalTime(TimeUnit.SECONDS);
        }
        return stages;
    }
}
