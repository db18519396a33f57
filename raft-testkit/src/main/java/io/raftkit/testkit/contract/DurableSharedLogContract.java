package io.raftkit.testkit.contract;

import io.raftkit.spi.LogStore;
import io.raftkit.spi.SharedLog;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/**
 * The guarantees of a {@link SharedLog} that keeps files: those of {@link SharedLogContract}, and those of {@link
 * DurableLogStoreContract} for each replica. Also, no crash loses or revives a replica, and an idle replica does not
 * keep the store from freeing space.
 *
 * <p>Configure the store to free space in pieces of a few KiB, so that the power also fails while it does so.
 */
@SuppressWarnings("this-escape") // the overridden methods are called only when a test runs
public abstract class DurableSharedLogContract extends DurableLogStoreContract {
    private final SharedLogChecks checks = new SharedLogChecks(this, this::openShared);

    /** For subclasses, which implement {@link #openShared} and {@link #spareBytes}. */
    protected DurableSharedLogContract() {}

    /** By how many bytes the store's files may exceed twice the size of the entries that are not compacted. */
    protected abstract long spareBytes();

    /**
     * Creates a store in {@code directory}; the test calls its {@code recover}. The test opens the same directory again
     * after it has closed the store, or after its power failed.
     */
    protected abstract SharedLog openShared(Path directory);

    /**
     * Returns one replica of {@link #openShared}. Each {@code write} and {@code reset} also changes a second replica in
     * that store.
     */
    @Override
    protected final LogStore open(Path directory) {
        return checks.replicaIn(directory);
    }

    @Test
    void everyNewSharedLogHasAnIncarnationOfItsOwn() {
        checks.storesHaveIncarnationsOfTheirOwn();
    }

    @Test
    void unknownDuplicateAndOpenReplicasAreRefused() {
        checks.misuseIsRefused();
    }

    @Test
    void aClosedReplicaIsKeptAndARemovedOneNeverComesBack() {
        checks.closedAndRemovedReplicasStayAsTheyAre();
    }

    @Test
    void randomHistoriesKeepReplicasApart() {
        checks.randomHistoriesKeepReplicasApart();
    }

    @Test
    void noReplicaIsLostOrRevivedByACrashAtAnyChangeOfTheDisk() {
        checks.everyCrashKeepsAllReplicas();
    }

    @Test
    void randomHistoriesOfSeveralReplicasSurviveCrashAfterCrash() {
        checks.randomHistoriesSurviveCrashes();
    }

    @Test
    void aFailedSyncFailsTheLaterWritesOfAllReplicas() {
        checks.aFailedSyncFailsAllReplicas();
    }

    @Test
    void anIdleReplicaDoesNotPinTheDisk() {
        checks.anIdleReplicaDoesNotPinTheDisk(spareBytes());
    }
}
