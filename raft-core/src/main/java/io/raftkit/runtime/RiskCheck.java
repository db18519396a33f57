package io.raftkit.runtime;

import io.raftkit.model.ReplicaDifference;
import io.raftkit.model.Risk;
import io.raftkit.runtime.checksum.ReplicaComparison;
import io.raftkit.runtime.node.NodeScope;
import io.raftkit.runtime.node.Risks;
import io.raftkit.runtime.state.StateTrust;
import io.raftkit.spi.RiskSource;
import jakarta.inject.Inject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The one place that lists the risks of a node, as {@link HealthCheck} names the causes that stop its service. */
@NodeScope
final class RiskCheck {

    private final Risks reported;
    private final StateTrust trust;
    private final NodePorts ports;
    private final ReplicaComparison comparison;

    @Inject
    RiskCheck(Risks reported, StateTrust trust, NodePorts ports, ReplicaComparison comparison) {
        this.reported = reported;
        this.trust = trust;
        this.ports = ports;
        this.comparison = comparison;
    }

    /** From any thread. */
    List<Risk> present() {
        List<Risk> risks = new ArrayList<>(reported.present());
        List.of(
                        ports.log(),
                        ports.snapshots(),
                        ports.transport(),
                        ports.application().machine())
                .forEach(port -> risks.addAll(RiskSource.of(port)));
        Optional.ofNullable(trust.damage()).ifPresent(damage -> risks.add(new Risk(Risk.Kind.DAMAGE, damage)));
        for (ReplicaDifference difference : comparison.differences()) {
            risks.add(new Risk(Risk.Kind.REPLICAS_DIFFER, difference.description()));
        }
        return risks.stream().distinct().toList();
    }
}
