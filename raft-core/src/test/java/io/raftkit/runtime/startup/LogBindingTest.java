package io.raftkit.runtime.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkit.error.StorageException;
import io.raftkit.model.Incarnation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogBindingTest {
    private static final Incarnation LOG = new Incarnation(new UUID(1, 2));

    @TempDir
    Path directory;

    @Test
    void aLogThatCannotBeRecordedIsRefused() throws IOException {
        preventWrites();

        assertThatThrownBy(() -> new LogBinding(directory).record(LOG))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining(".log-incarnation");
    }

    @Test
    void aLogThatIsRecordedNeedsNoWrite() throws IOException {
        new LogBinding(directory).record(LOG);
        preventWrites();

        new LogBinding(directory, true).record(LOG);

        assertThat(new LogBinding(directory).recorded()).contains(LOG.toString());
    }

    private void preventWrites() throws IOException {
        Files.createDirectories(directory.resolve(".log-incarnation.tmp/obstacle"));
    }
}
