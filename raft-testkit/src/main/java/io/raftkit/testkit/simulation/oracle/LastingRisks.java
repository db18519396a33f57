package io.raftkit.testkit.simulation.oracle;

import io.raftkit.RaftNode;
import io.raftkit.model.Risk;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks that nodes stop reporting alerts (risks for which {@code isAlarm} is true) once all faults have ended. The
 * check runs last, and prolongs the run only if a node still reports such a risk.
 */
public final class LastingRisks {

    /**
     * How long the risk {@code OTHER_CLUSTER} may last. A node reports it for 30 s after a late message from a former
     * cluster, and its clock may be slow.
     */
    public static final long OTHER_CLUSTER_NANOS = Duration.ofSeconds(40).toNanos();

    /**
     * The kinds of risks that may remain. {@code STATE_IN_DOUBT} always may, because it depends on the commands of the
     * application under test.
     */
    private final Set<Risk.Kind> justified = EnumSet.of(Risk.Kind.STATE_IN_DOUBT);

    /** @param isMemberGone whether the run ends with a member that is down or has lost its disk */
    public LastingRisks(boolean isMemberGone) {
        if (isMemberGone) {
            justified.addAll(List.of(Risk.Kind.VOTER_GONE, Risk.Kind.UPGRADE_STUCK));
        }
    }

    /**
     * Requests a snapshot if the node reports failing snapshots, as that risk advises: an idle node does not retry on
     * its own. If this snapshot fails too, the application may be the cause, so the risk may remain.
     */
    public void repair(RaftNode node) {
        if (node.risks().stream().anyMatch(risk -> risk.kind() == Risk.Kind.SNAPSHOTS_FAIL)) {
            var _ = node.snapshot().whenComplete((taken, failure) -> {
                if (failure != null) {
                    justified.add(Risk.Kind.SNAPSHOTS_FAIL);
                }
            });
        }
    }

    /** Whether a result of {@link #among} names {@code OTHER_CLUSTER}, which may last {@link #OTHER_CLUSTER_NANOS}. */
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
