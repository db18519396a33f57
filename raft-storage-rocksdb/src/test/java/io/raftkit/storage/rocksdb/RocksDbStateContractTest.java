package io.raftkit.storage.rocksdb;

import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.testkit.contract.DurableStateMachineContract;
import java.nio.file.Path;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Tag("full")
@Tag("stores")
@Execution(ExecutionMode.CONCURRENT)
class RocksDbStateContractTest extends DurableStateMachineContract {
    @Override
    protected DurableStateMachine open(Path directory) {
        return new Words(RocksDbState.open(directory));
    }

    @Override
    protected boolean usesRealFiles() {
        return true;
    }

    @Override
    protected boolean runsOnHosts() {
        return true;
    }

    @Override
    protected Bytes anyCommand(RandomGenerator random) {
        return Words.anyCommand(random);
    }

    @Override
    protected Bytes anyQuery(RandomGenerator random) {
        return Words.anyQuery(random);
    }

    @Override
    protected int commands() {
        return 60;
    }
}
