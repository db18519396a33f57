package io.raftkit.runtime;

import io.raftkit.model.ReplicaDifference;
import io.raftkit.model.Risk;
import io.raftkit.runtime.checksum.ReplicaComparison;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.Risks;
import io.raftkit.spi.RiskSource;
import jakarta.inject.Inject;
import java.util.ArrayList;
import java.util.List;

/** The one place that lists the risks of a node, as {@link HealthCheck} names the causes that stop its service. */
@NodeScope
final class RiskCheck {

    private final Risks reported;
    private final DamageWatch damage;
    private final NodePorts ports;
    private final ReplicaComparison comparison;

    private final OtherClusters otherClusters;

    @Inject
    RiskCheck(
            Risks reported,
            DamageWatch damage,
            NodePorts ports,
            ReplicaComparison comparison,
            OtherClusters otherClusters) {
        this.otherClusters = otherClusters;
        this.reported = reported;
        this.damage = damage;
        this.ports = ports;
        this.comparison = comparison;
    }

    /** From any thread. */
    List<Risk> present() {
        List<Risk> risks = new ArrayList<>(reported.present());
        otherClusters.risk().ifPresent(risks::add);
        List.of(
                        ports.log(),
                        ports.snapshots(),
                        ports.transport(),
                        ports.application().machine())
                .forEach(port -> risks.addAll(RiskSource.of(port)));
        risks.addAll(damage.risks());
        for (ReplicaDifference difference : comparison.differences()) {
            risks.add(new Risk(Risk.Kind.REPLICAS_DIFFER, difference.description()));
        }
        return risks.stream().distinct().toList();
    }
}
