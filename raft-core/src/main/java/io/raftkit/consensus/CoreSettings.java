package io.raftkit.consensus;

import io.raftkit.model.RaftConfig;

/**
 * The settings of a {@link RaftCore}, which are fixed at its creation.
 *
 * @param memberPolicy how the server replaces and removes unresponsive members while it leads
 * @param withholdsVersion whether it reports application version 0 until {@link Input.VersionReleased} or a bootstrap
 * @param rejoinsAfterRemoval whether it asks to join again whenever it was removed
 * @param thresholdDivisor divides the log length that needs a {@link WarmUp}; 1 except in simulations
 */
public record CoreSettings(
        RaftConfig config,
        MemberPolicy memberPolicy,
        boolean withholdsVersion,
        boolean rejoinsAfterRemoval,
        int thresholdDivisor) {
    static CoreSettings of(RaftConfig config) {
        return new CoreSettings(config, MemberPolicy.NONE, false, false, 1);
    }
}
