package io.raftkit.system.swarm;

import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** What the {@link Operator} does when a node stops because its replay contradicts the log: one of the two ways on. */
final class ReplayRepair {
    private static final Pattern ACCEPTANCE = Pattern.compile("acceptResultsBefore=(\\S+Z)");

    private final Swarm swarm;

    /** The setting with which all nodes start. */
    Instant acceptedBefore = Instant.MIN;

    ReplayRepair(Swarm swarm) {
        this.swarm = swarm;
    }

    static boolean isAskedFor(@Nullable Throwable failure) {
        return failure != null
                && ACCEPTANCE.matcher(String.valueOf(failure.getMessage())).find();
    }

    /** Whether such a stop is right: the build has changed, or some process has had wrong or varying results. */
    boolean explains(Replica replica, Throwable failure) {
        if (!isAskedFor(failure)) {
            return false;
        }
        return swarm.historyOf(replica.group).hasDiverged()
                || swarm.exempts(Exemption.UNPROVEN_VARIATION, swarm.has(FeatureKind.VARYING_RESULTS));
    }

    /** Goes back to the logic that has written the log. If no build has changed that, accepts the new results. */
    void follow(Replica replica, Throwable failure) {
        if (replica.lacksGuard) {
            swarm.operator.versions.addMissingGuards();
        } else {
            accept(failure);
        }
    }

    void accept(Throwable failure) {
        Matcher advice = ACCEPTANCE.matcher(String.valueOf(failure.getMessage()));
        if (advice.find() && Instant.parse(advice.group(1)).isAfter(acceptedBefore)) {
            acceptedBefore = Instant.parse(advice.group(1));
            swarm.world().note("the operator accepts the results before " + acceptedBefore);
        }
    }
}
