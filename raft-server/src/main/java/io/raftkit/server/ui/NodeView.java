package io.raftkit.server.ui;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.raftkit.RaftNode;
import io.raftkit.model.Member;
import io.raftkit.model.NodeGauges;
import io.raftkit.model.NodeHealth;
import io.raftkit.model.NodeId;
import io.raftkit.model.NodeStatus;
import io.raftkit.model.Risk;
import io.raftkit.phrases.Phrase;
import io.raftkit.server.routes.StatusDocument;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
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
        NodeStatus status = node.status();
        NodeGauges gauges = node.gauges();
        NodeHealth health = node.health();
        Map<String, @Nullable Object> view = new LinkedHashMap<>();
        view.put("role", status.role().name().toLowerCase(Locale.ROOT).replace('_', '-'));
        view.put("term", status.term());
        view.put("leader", status.leader() == null ? null : status.leader().value());
        view.put("last", status.lastIndex());
        view.put("committed", status.commitIndex());
        view.put("applied", status.lastApplied());
        view.put("reason", health.reason());
        view.put("cause", health.cause().name().toLowerCase(Locale.ROOT));
        view.put(
                "members",
                status.configuration().members().stream().map(NodeView::member).toList());
        if (node.isSpare()) {
            view.put("spare", true);
        }
        view.put("connected", connected(gauges));
        Map<String, Long> matches = new TreeMap<>();
        gauges.followers().forEach(each -> matches.put(each.id().value(), each.matchIndex()));
        view.put("matches", matches);
        view.put("stages", stages(node, registry));
        view.putAll(StatusDocument.versions(status.configuration(), node));
        List<Risk> risks = node.risks();
        view.put("risks", StatusDocument.risks(risks));
        view.put(
                "voters",
                status.configuration().voters().stream().map(NodeId::value).toList());
        view.put("outvoted", node.isOutvoted());
        view.put("filesDeleted", risks.stream().map(Risk::description).anyMatch(Phrase.FILES_DELETED::isIn));
        return view;
    }

    private static String member(Member member) {
        return member.id().value()
                + (member.isVoter() ? "" : " (" + member.suffrage().name().toLowerCase(Locale.ROOT) + ")");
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
