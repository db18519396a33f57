package io.raftkit.snapshot;

import io.raftkit.model.Risk;
import io.raftkit.spi.RiskSource;
import java.io.IOException;
import java.util.List;

/**
 * Reports a risk if old snapshots cannot be deleted, because they fill the disk. The risk is reported only if deletion
 * fails after each of two consecutive snapshots: a single failure is normal on Windows, which cannot delete a file that
 * is being read.
 */
final class FailedDeletions implements RiskSource {

    // Guarded by the store.
    private boolean failedBefore;
    private boolean failedNow;

    private volatile List<Risk> risks = List.of();

    void failed(IOException cause) {
        failedNow = true;
        if (failedBefore) {
            risks = List.of(new Risk(
                    Risk.Kind.SNAPSHOTS_FAIL,
                    "old snapshots cannot be deleted: " + cause + ". Fix the cause, then take a snapshot"));
        }
    }

    /** Ends the round of deletions that follows one snapshot. Clears the risk if none of them failed. */
    void roundEnds() {
        if (!failedNow) {
            risks = List.of();
        }
        failedBefore = failedNow;
        failedNow = false;
    }

    @Override
    public List<Risk> risks() {
        return risks;
    }
}
