package io.raftkit.runtime.membership;

import jakarta.inject.Inject;

/** The parts that examine incoming messages about membership before the core gets them. */
public final class MembershipChecks {
    public final ForeignClusterDetector foreignClusters;
    public final JoinRequests joins;
    public final StaleDiskDetector staleDisk;
    public final InitGate initGate;

    @Inject
    MembershipChecks(
            ForeignClusterDetector foreignClusters,
            JoinRequests joins,
            StaleDiskDetector staleDisk,
            InitGate initGate) {
        this.foreignClusters = foreignClusters;
        this.joins = joins;
        this.staleDisk = staleDisk;
        this.initGate = initGate;
    }
}
