package io.raftkit.testkit.simulation.oracle;

import io.raftkit.RaftNode;
import io.raftkit.model.Risk;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A running node, and the faults that would justify the {@link Risk}s that it reports.
 *
 * @param wasDamaged whether data on its disk was ever corrupted
 * @param hasNamesake whether another cluster has had the name of its group
 * @param isCheckedElsewhere the kinds of risks that an extension of the simulation checks
 */
public record Reporter(
        RaftNode raft, boolean wasDamaged, boolean hasNamesake, Predicate<Risk.Kind> isCheckedElsewhere) {

    /**
     * Returns a reported risk that no injected fault justifies. {@code REPLICAS_DIFFER} is never justified, because the
     * simulation does not make replicas diverge.
     */
    Optional<Risk> falseRisk() {
        return raft.risks().stream()
                .filter(risk -> !isCheckedElsewhere.test(risk.kind()))
                .filter(risk -> switch (risk.kind()) {
                    case DAMAGE -> !wasDamaged;
                    case OTHER_CLUSTER -> !hasNamesake;
                    case REPLICAS_DIFFER -> true;
                    default -> false;
                })
                .findFirst();
    }
}
