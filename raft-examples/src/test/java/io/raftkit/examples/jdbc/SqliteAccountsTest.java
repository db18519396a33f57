package io.raftkit.examples.jdbc;

import io.raftkit.model.Bytes;
import io.raftkit.spi.DurableStateMachine;
import io.raftkit.testkit.contract.DurableStateMachineContract;
import java.nio.file.Path;
import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;

@Tag("full")
@Tag("runbooks")
public class SqliteAccountsTest extends DurableStateMachineContract {
    private static final List<String> NAMES = List.of("bank", "ada", "bob", "eve");

    @Override
    protected DurableStateMachine open(Path directory) {
        return new SqliteAccounts(directory);
    }

    @Override
    protected boolean usesRealFiles() {
        return true;
    }

    @Override
    protected Bytes anyCommand(RandomGenerator random) {
        return Bytes.utf8(anyName(random) + " " + anyName(random) + " " + random.nextInt(100));
    }

    @Override
    protected Bytes anyQuery(RandomGenerator random) {
        return Bytes.utf8(anyName(random));
    }

    private static String anyName(RandomGenerator random) {
        return NAMES.get(random.nextInt(NAMES.size()));
    }
}
