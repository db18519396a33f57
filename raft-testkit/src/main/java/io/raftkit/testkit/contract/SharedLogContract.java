package io.raftkit.testkit.contract;

import io.raftkit.spi.LogStore;
import io.raftkit.spi.SharedLog;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/**
 * The guarantees that a host needs of every {@link SharedLog}: each replica fulfils {@link LogStoreContract} while a
 * second replica is written to, and replicas are created and removed without an effect on the others. A store that
 * keeps files extends {@link DurableSharedLogContract} instead.
 */
@SuppressWarnings("this-escape") // the overridden methods are called only when a test runs
public abstract class SharedLogContract extends LogStoreContract {
    private final SharedLogChecks checks = new SharedLogChecks(this, this::openShared);

    /** For subclasses, which implement {@link #openShared}. */
    protected SharedLogContract() {}

    /**
     * Creates a store in {@code directory}; the test calls its {@code recover}. The test opens the same directory again
     * after it has closed the store. A store in memory may return the same instance again.
     */
    protected abstract SharedLog openShared(Path directory);

    /** Returns one replica of {@link #openShared}. Each write or reset also changes a second replica there. */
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
}
