package io.raftkit.storage.mapdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkit.spi.LogStore;
import io.raftkit.testkit.contract.LogStoreKillContract;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/**
 * Kills the process while it begins, truncates, compacts and resets segments. A kill causes no damage, and an
 * inspection of the log reports none.
 */
@Tag("full")
class MapDbLogStoreKillIT extends LogStoreKillContract {
    @Override
    protected LogStore open(Path directory) {
        if (Files.exists(directory.resolve("identity"))) {
            assertThat(LogInspection.of(directory).damages()).isEmpty();
        }
        return MapDbLogStore.open(directory, MapDbOptions.defaults().withSegmentBytes(1 << 16));
    }
}
