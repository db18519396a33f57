package io.raftkit.testkit.simulation.oracle;

import io.raftkit.RaftNode;
import io.raftkit.model.Risk;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The alarms that must end once all faults have. It acts only if there is one, and after all other events of a run. */
public final class LastingRisks {

    /** A late message of a former cluster is reported for 30 s of a clock that may be slow. */
    public static final long OTHER_CLUSTER_NANOS = Duration.ofSeconds(40).toNanos();

    /** The commands of the application under test decide whether its state is in doubt. */
    private final Set<Risk.Kind> justified = EnumSet.of(Risk.Kind.STATE_IN_DOUBT);

    /** @param isMemberGone whether the run ends with a member that is down or has lost its disk */
    public LastingRisks(boolean isMemberGone) {
        if (isMemberGone) {
            justified.addAll(List.of(Risk.Kind.VOTER_GONE, Risk.Kind.UPGRADE_STUCK));
        }
    }

    /** Follows the advice of a failed snapshot, which an idle node does not repeat. It may fail in the application. */
    public void repair(RaftNode node) {
        if (node.risks().stream().anyMatch(risk -> risk.kind() == Risk.Kind.SNAPSHOTS_FAIL)) {
            var unused = node.snapshot().whenComplete((taken, failure) -> {
                if (failure != null) {
                    justified.add(Risk.Kind.SNAPSHOTS_FAIL);
                }
            });
        }
    }

    /** Whether a result of {@link #among} may last for {@link #OTHER_CLUSTER_NANOS}. */
    public static boolean isOfOtherCluster(String finding) {
        return finding.contains(Risk.Kind.OTHER_CLUSTER.name());
    }

    /** Describes the first of these risks that should have ended. */
    public Optional<String> among(Stream<Risk> risks) {
        return risks.filter(risk -> risk.kind().isAlarm() && !justified.contains(risk.kind()))
                .map(risk -> "a risk outlasts all faults: " + risk)
                .findFirst();
    }
}
