package io.raftkit.runtime.evidence;

import io.raftkit.runtime.state.Divergence;
import org.jspecify.annotations.Nullable;

/**
 * The verdict on one member.
 *
 * @param divergence null if it is not known or suspected to differ
 * @param isProven whether hashes have shown that the state differs, so that no acceptance ends the report
 * @param acceptedAt the entry at which an operator has accepted the state; 0 if no such decision holds
 * @param asOf the last entry of the state that was judged
 */
public record Standing(@Nullable Divergence divergence, boolean isProven, long acceptedAt, long asOf) {
    public static final Standing CLEAR = new Standing(null, false, 0, 0);

    public boolean isClear() {
        return divergence == null && acceptedAt == 0;
    }

    public boolean isSuspected() {
        return divergence != null && !divergence.isReported();
    }

    public boolean isOutvoted() {
        return divergence != null && divergence.isOutvoted();
    }
}
