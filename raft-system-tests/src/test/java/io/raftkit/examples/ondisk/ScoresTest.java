package io.raftkit.examples.ondisk;

import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.testkit.contract.DurableStateMachineContract;
import java.nio.file.Path;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;

@Tag("full")
public class ScoresTest extends DurableStateMachineContract {
    @Override
    protected DurableStateMachine open(Path directory) {
        return new Scores(directory);
    }

    @Override
    protected Bytes anyCommand(RandomGenerator random) {
        return Bytes.utf8("player" + random.nextInt(9) + " " + random.nextInt(100));
    }

    @Override
    protected Bytes anyQuery(RandomGenerator random) {
        return Bytes.utf8("player" + random.nextInt(9));
    }
}
