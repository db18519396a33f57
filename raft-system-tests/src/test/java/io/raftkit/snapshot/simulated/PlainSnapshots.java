package io.raftkit.snapshot.simulated;

import io.raftkit.system.swarm.VerifiedSnapshots;

/** A node saves disputed states only beside a snapshot store of this package, which it knows not to encrypt. */
public final class PlainSnapshots extends VerifiedSnapshots {
    public PlainSnapshots(VerifiedSnapshots custom) {
        super(custom);
    }
}
